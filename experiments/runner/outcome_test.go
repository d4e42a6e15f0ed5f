package runner

import (
	"maps"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/column/loss"
	"raftzab/internal/results"
)

func TestWhichLossesFailACommand(t *testing.T) {
	for _, c := range []struct {
		what, version            string
		tolerant, studied, fails bool
	}{
		{what: loss.InLogs, version: "3.9.3", fails: true},
		{what: loss.InLogs, version: "3.9.3", tolerant: true},
		{what: loss.InLogs, version: "3.9.3", studied: true},
		{what: loss.InLogs, version: "3.9.6", fails: true},
		{what: loss.InLogs, version: "3.9.6", tolerant: true},
		{what: loss.InLogs + "\n  " + loss.Unexplained, version: "3.9.6", tolerant: true, fails: true},
		{what: loss.Title, version: "3.9.3", tolerant: true, fails: true},
		{what: loss.LogsDiffer, version: "3.9.3", tolerant: true, studied: true, fails: true},
	} {
		cell := &run.Cell{System: "zookeeper", Mode: run.Live}
		if c.studied {
			cell.Settings.Columns = []string{"writes_lost"}
		}
		var log strings.Builder
		sr := &scenarioRun{job: &job{}, s: &scenario.Scenario{}, violations: []*run.Violation{{Cell: cell, What: c.what}}}
		sr.Log, sr.TolerateKnownLoss, sr.runInfo.ZooKeeper = &log, c.tolerant, c.version
		if err := sr.reportOutcome(nil); (err != nil) != c.fails || !c.fails && !strings.Contains(log.String(), "ZOOKEEPER-2846") {
			t.Errorf("%+v gives the error %v, and the log\n%s", c, err, &log)
		}
	}
}

func TestALossIsAttributedToTheVersionOfItsCell(t *testing.T) {
	cell := &run.Cell{System: "zookeeper", Mode: run.Live}
	sr := &scenarioRun{job: &job{}, s: &scenario.Scenario{}, violations: []*run.Violation{{Cell: cell, What: loss.InLogs}}}
	sr.runInfo = results.Run{ZooKeeper: "3.9.3", Violated: 1, Cells: []results.CellRun{{
		Mode: "live", System: "zookeeper", Violations: []results.Breach{{What: loss.InLogs}},
		Origin: &results.Origin{Versions: map[string]string{"zookeeper": "3.9.6"}},
	}}}
	if err := sr.reportOutcome(nil); err == nil || strings.Contains(err.Error(), "3.9.3") {
		t.Errorf("a loss on 3.9.6 gives the error %v", err)
	}
	for _, sr.TolerateKnownLoss = range []bool{false, true} {
		if sr.failsOn(&results.Data{Run: sr.runInfo}) == sr.TolerateKnownLoss {
			t.Errorf("a stored loss ignores TolerateKnownLoss = %t", sr.TolerateKnownLoss)
		}
	}
}

func TestAStoredNoteOfALossIsAViolation(t *testing.T) {
	safe, unsafe := map[string]int{"passed": 3}, map[string]int{"violated": 1, "suspect": 2}
	for note, want := range map[string]map[string]int{
		"equal byte by byte":                    safe,
		"9 missing in the log of server 2":      safe,
		"3 writes of clients in no log":         safe, // preloaded data
		"40 writes of clients in no log":        unsafe,
		"27 writes of clients lost by a server": unsafe,
		"1 with different bytes":                unsafe,
	} {
		cell := &run.Cell{Scenario: "old", Mode: run.Live, System: "zookeeper", Case: "crash"}
		d := &results.Data{Manifest: results.Manifest{Schema: results.Schema, Scenario: "old"}}
		d.Manifest.Cells = []results.Cell{{Mode: "live", System: "zookeeper", Case: "crash", Settings: []byte("{}")}}
		d.Run.Cells = []results.CellRun{{Mode: "live", System: "zookeeper", Case: "crash", Rows: 3}}
		d.Run.Observed = []string{cell.String() + ": 500 transactions in the logs of all servers, " + note}
		d = storeAndRead(t, d).Data
		for i := range 3 {
			d.Trials.Add(&results.Trial{Mode: "live", System: "zookeeper", Case: "crash", Trial: i, Safety: "passed"})
		}
		got, fails := analysis.SafetyOf(analysis.Cells(d)...).Trials, new(job).failsOn(d)
		if !maps.Equal(got, want) || fails != maps.Equal(want, unsafe) {
			t.Errorf("%s: %v, fails: %t", note, got, fails)
		}
	}
}
