package run

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftzab/bench/internal/meter"
	"raftzab/bench/live"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

// A forgetfulCluster removes the files of each server that restarts, like a program that keeps nothing on
// disk.
type forgetfulCluster struct{ *live.Ensemble }

func (c forgetfulCluster) Inject(f fault.Fault) error {
	for _, id := range f.Nodes {
		if dir := filepath.Join(c.Dir(), fmt.Sprint("node", id)); f.Kind == fault.Restart {
			if err := os.RemoveAll(dir); err != nil {
				return err
			}
			if err := os.Mkdir(dir, 0o755); err != nil {
				return err
			}
		}
	}
	return c.Ensemble.Inject(f)
}

// restartCell returns a cell with probes in which all servers crash and restart. The probes then write long
// enough to overwrite every key.
func restartCell() *Cell {
	c := liveCell("raft", 100*ms)
	s := &c.Settings
	c.Loopback, s.Probe.Interval, s.Observe, s.Limit = true, 10*ms, 900*ms, 10_000*ms
	s.Faults = []settings.FaultSpec{{At: random.Always(300 * Time(ms)), Kind: fault.Crash, Target: fault.Servers(1, 2, 3), For: 20 * ms}}
	return c
}

// runUnwarmed runs a trial without the warm-up trial before it.
func runUnwarmed(t *testing.T, w *liveWorker) (results.Trial, *Violation) {
	t.Helper()
	w.warm[w.cell] = true
	row, _, violation, err := w.runTrial(0)
	if err != nil {
		t.Fatal(err)
	}
	return row, violation
}

func TestLaterWritesDoNotHideALoss(t *testing.T) {
	need.Slow(t)
	for _, c := range []struct {
		name              string
		versioned, counts bool
		workload          settings.Workload
		why               string
	}{
		{name: "with versions", versioned: true, why: "cannot create version"},
		{name: "without versions", why: "found the key empty"},
		{name: "clients that only write", counts: true, workload: settings.Workload{Clients: 2, Keys: 1, Rate: 200, Timeout: 100 * ms}, why: "found the key empty"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cell := restartCell()
			cell.Settings.Workload = c.workload
			if c.counts {
				cell.Settings.Probe.Interval, cell.Settings.Columns = 0, []string{"writes_lost"}
			}
			_, w := bootWorker(t, cell)
			w.handler.safety = meter.NewSafety(c.versioned, new(workloadConfig(&cell.Settings, "")).Limit())
			if row, v := runUnwarmed(t, w); v != nil || row.Safety != results.Passed || !(row.CheckedOps >= 10) {
				t.Fatalf("with disks: %s after %v operations: %v", row.Safety, row.CheckedOps, v)
			}
			w.servers = forgetfulCluster{w.servers.(*live.Ensemble)}
			row, v := runUnwarmed(t, w)
			if v == nil || !strings.HasPrefix(v.What, "a write is lost") || !strings.Contains(v.What, c.why) {
				t.Fatalf("without disks: %s: %v", row.Safety, v)
			}
			measured := row.Safety == results.Lost && row.Outcome == results.OK && row.WritesLost > 0
			failed := row.Safety == "violated" && row.Outcome == results.Violated
			if v.IsMeasured() != c.counts || measured != c.counts || failed == c.counts {
				t.Errorf("safety %s, outcome %s, %v lost", row.Safety, row.Outcome, row.WritesLost)
			}
		})
	}
}

// A stoppedCluster restarts no server.
type stoppedCluster struct{ liveCluster }

func (c stoppedCluster) Inject(f fault.Fault) error {
	if f.Kind == fault.Restart {
		return nil
	}
	return c.liveCluster.Inject(f)
}

func TestATrialWithoutLastReadsDoesNotPass(t *testing.T) {
	defer func(d time.Duration) { minPatience = d }(minPatience)
	minPatience = 0
	cell := restartCell()
	cell.Settings.Observe, cell.Settings.Limit, cell.Settings.Columns = 100*ms, 500*ms, []string{"writes_lost"}
	_, w := bootWorker(t, cell)
	w.servers = stoppedCluster{w.servers}
	if row, v := runUnwarmed(t, w); v != nil || row.Safety != results.Unanswered || row.WritesLost == 0 {
		t.Errorf("safety %s, %v lost: %v", row.Safety, row.WritesLost, v)
	}
}
