//go:build !js

package run

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"testing"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/internal/pool"
	"raftzab/bench/safety"
	"raftzab/internal/column/loss"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

func TestTheLogsDecideATrialWhoseRepliesPassed(t *testing.T) {
	type logs = zookeeper.Comparison
	some := []protocols.EntryID{{Epoch: 1, Index: 7}, {Epoch: 1, Index: 8}}
	gap := map[NodeID]zookeeper.Flaws{4: {Missing: 2}}
	for name, c := range map[string]struct {
		found              logs
		err                error
		studied, transient bool
		want, next         string
	}{
		"a gap":                        {found: logs{Lost: some, Servers: gap}, want: "violated", next: "passed"},
		"writes in no log":             {found: logs{Gone: some}, want: "violated", next: "passed"},
		"a studied gap":                {found: logs{Lost: some, Servers: gap}, studied: true, want: "lost", next: "passed"},
		"other bytes in a study":       {found: logs{Different: some}, studied: true, want: "violated", next: "passed"},
		"unacknowledged transactions":  {found: logs{Servers: gap}, want: "passed", next: "passed"},
		"a truncation during the read": {found: logs{Lost: some}, transient: true, want: "passed", next: "passed"},
		"unreadable logs":              {err: fs.ErrPermission, want: "uncompared", next: "uncompared"},
	} {
		reads := 0
		audit := logAudit{compare: func() (logs, error) { // without a version, loss.IgnoreKnownBugs does not apply
			reads++
			if c.transient && reads > 1 {
				return logs{}, nil
			}
			return c.found, c.err
		}}
		w := &liveWorker{cell: &Cell{System: "zookeeper"}, auditLogs: audit.check}
		if c.studied {
			w.cell.Settings.Columns = []string{"writes_lost"}
		}
		for trial, want := range []string{c.want, c.next} {
			row := results.NewTrial()
			row.Safety, w.handler.record = results.Passed, &safety.Record{}
			err := w.checkLogs(&row)
			w.takeViolation(&row, trial)
			hasEvidence := w.handler.record.Failure != ""
			if err != nil || row.Safety != want || hasEvidence != (want == "violated") || (row.WritesLost == 2) != (want == "lost") {
				t.Errorf("%s, trial %d: %s, %v lost, evidence %t, %v", name, trial, row.Safety, row.WritesLost, hasEvidence, err)
			}
		}
	}
}

func TestAGapIsToleratedOnlyIfAKnownBugCanExplainIt(t *testing.T) {
	defer func(was bool) { loss.IgnoreKnownBugs = was }(loss.IgnoreKnownBugs)
	type logs = zookeeper.Comparison
	lost := []protocols.EntryID{{Epoch: 1, Index: 7}, {Epoch: 1, Index: 8}}
	afterSnapshot := logs{Lost: lost, Transferred: lost, CaughtUp: true}
	for name, c := range map[string]struct {
		version, flag string
		found         logs
		explained     bool
	}{
		"an old version after a catch-up":   {"3.8.0", "", logs{Lost: lost, CaughtUp: true}, true},
		"an old version without a catch-up": {"3.8.0", "", logs{Lost: lost}, false},
		"a catch-up without a snapshot":     {"3.9.6", "", logs{Lost: lost, CaughtUp: true}, false},
		"a snapshot with one of two writes": {"3.9.6", "", logs{Lost: lost, Transferred: lost[:1], CaughtUp: true}, false},
		"a snapshot with both writes":       {"3.9.6", "", afterSnapshot, true},
		"the workaround":                    {"3.9.6", "-Dzookeeper.snapshotSizeFactor=-1", afterSnapshot, false},
		"the workaround on an old version":  {"3.9.3", "-Dzookeeper.snapshotSizeFactor=-1", afterSnapshot, true},
	} {
		for _, loss.IgnoreKnownBugs = range []bool{false, true} {
			audit := logAudit{compare: func() (logs, error) { return c.found, nil }, version: c.version, jvm: []string{c.flag}}
			found, _ := audit.check(&Cell{System: "zookeeper"})
			isIgnored := found.what == ""
			if isIgnored != (c.explained && loss.IgnoreKnownBugs) || !isIgnored && loss.IsTolerable(found.what) != c.explained {
				t.Errorf("%s, IgnoreKnownBugs = %t: %q", name, loss.IgnoreKnownBugs, found.what)
			}
		}
	}
}

func TestALossInTheLogsDoesNotHideOneThatClientsSaw(t *testing.T) {
	for _, order := range [][]string{{loss.InLogs, loss.Title}, {loss.Title, loss.InLogs}} {
		w := &liveWorker{cell: &Cell{}}
		for _, what := range order {
			w.noteViolation(&Violation{Cell: w.cell, What: what})
		}
		if got := w.violation.What; got != loss.Title+"\n"+loss.InLogs {
			t.Errorf("%q gives %q", order, got)
		}
	}
}

// A passingWorker stands for an ensemble whose trials pass, so that only the last comparison of the logs can find a loss.
type passingWorker struct {
	zookeeperWorker
	lateMS results.Number
}

func (w *passingWorker) runTrial(trial int) (results.Trial, uint64, *Violation, error) {
	row := w.cell.newRow(trial)
	row.Safety, row.WritesLost = results.Passed, 0
	row.LateMS = w.lateMS
	w.handler.trial, w.lastRecord = trial, &safety.Record{}
	return row, 0, nil, nil
}

func (w *passingWorker) switchCell(cell *Cell)                 { w.cell = cell }
func (w *passingWorker) clientRows(*results.Trial) TrialResult { return TrialResult{} }

func TestALossAtShutdownReachesTheRowOfTheLastTrial(t *testing.T) {
	defer func(n int) { maxTries = n }(maxTries)
	maxTries = 3
	for name, c := range map[string]struct {
		columns []string
		lateMS  results.Number
		want    string
	}{
		"a violation":         {want: "violated 0"},
		"a study of losses":   {columns: []string{"writes_lost"}, want: "lost 1"},
		"a disturbed attempt": {lateMS: 1000, want: "violated 0"},
	} {
		cell := &Cell{Mode: Live, System: "zookeeper", Trials: 1, Settings: settings.Settings{Columns: c.columns}}
		var got []string
		r := newLiveRun(t.Context(), []*Cell{cell}, []Options{{Ended: func(_ int, result *TrialResult) {
			got = append(got, fmt.Sprint(result.Rows[0].Safety, " ", result.Rows[0].WritesLost))
		}}})
		boot := func(lateMS results.Number, lost ...protocols.EntryID) pool.Outcome {
			w := &passingWorker{lateMS: lateMS}
			w.logs.compare = func() (zookeeper.Comparison, error) { return zookeeper.Comparison{Lost: lost}, nil }
			p := &pooledCluster{run: r, worker: w, owner: r.cells[0], firstTrials: map[*pooledCell]int{}}
			outcome, err := p.Attempt(0, pool.Trial{})
			err = errors.Join(err, p.Stop())
			if hasEvidence := w.lastRecord.Failure != ""; err != nil || hasEvidence != (lost != nil && c.columns == nil) {
				t.Errorf("%s: error %v, evidence %q", name, err, w.lastRecord.Failure)
			}
			return outcome
		}
		repeats := boot(c.lateMS, protocols.EntryID{Epoch: 1, Index: 7}) == pool.Repeat
		if repeats {
			boot(0)
		}
		if proofs := r.cells[0].sum.Breaches; !slices.Equal(got, []string{c.want}) || len(proofs) != 1 || repeats != (c.lateMS > 0) {
			t.Errorf("%s: rows %q, proofs %v, repeated %t; want %q and one proof", name, got, proofs, repeats, c.want)
		}
	}
}
