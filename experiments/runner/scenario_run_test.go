package runner

import (
	"context"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/internal/column/loss"
	"raftzab/internal/results"
)

func TestOnlyALossOfZooKeeperIsCalledKnown(t *testing.T) {
	for _, c := range []struct {
		system, what, version string
		known                 bool
	}{
		{"zookeeper", loss.Title, "3.8.0", true},
		{"mixed", loss.Title, "3.9.2", true},
		{"zookeeper", loss.Title, "3.9.3", true},
		{"zookeeper", loss.Title, "3.9.4", true},
		{"zookeeper", loss.Title, "3.10.0", true},
		{"zookeeper", "the replies are not linearizable", "3.8.0", false},
		{"zab", loss.Title, "3.8.0", false},
	} {
		sr := &scenarioRun{job: newJob(t.Context(), Config{}), s: &scenario.Scenario{Name: "x"}, runInfo: results.Run{ZooKeeper: c.version},
			violations: []*run.Violation{{Cell: &run.Cell{Mode: run.Live, System: c.system}, What: c.what}}}
		if err := sr.reportOutcome(nil); exit.Code(err) != exit.Violated || strings.Contains(err.Error(), "ZOOKEEPER-") != c.known {
			t.Errorf("%+v: error = %v, want a violation that names a known bug: %t", c, err, c.known)
		}
	}
}

// A slowListener presses Ctrl-C, and then takes as long as the test.
type slowListener struct {
	interrupt func()
	until     <-chan struct{}
}

func (l slowListener) Measured(*Measurement) {
	l.interrupt()
	<-l.until
}

func (slowListener) Written(string, bool) {}

func TestCtrlCAbandonsALongAnalysisAndKeepsItsTrials(t *testing.T) {
	s, err := scenario.LoadText("x.toml", []byte(`fault = [{ kind = "crash", target = "leader" }]`), scenario.Options{Trials: 3})
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	config := Config{Out: t.TempDir(), Listener: slowListener{interrupt, t.Context().Done()}}
	dirs, err := Run(exit.WithGrace(ctx, 0), []*scenario.Scenario{s}, config)
	if exit.Code(err) != exit.Interrupted {
		t.Fatalf("error = %v, want an interruption", err)
	}
	if d, err := results.Load(dirs["x"]); err != nil || d.Trials.Len() < 6 || !d.Manifest.Interrupted {
		t.Fatalf("error %v, want interrupted results with the three trials of both systems", err)
	}
	config.Listener = nil
	if _, err := Run(t.Context(), []*scenario.Scenario{s}, config); err != nil || len(Drawn(s, dirs["x"])) == 0 {
		t.Errorf("the next run has the error %v, want none, and figures", err)
	}
}
