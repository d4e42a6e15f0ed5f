package run

import (
	"fmt"
	"runtime"
	"testing"

	"raftzab/bench/check"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/alone"
	"raftzab/internal/testenv/need"
)

func (w *simWorker[M]) margins() *check.Margins { return &w.checks.Margins }

// marginsOf returns the margins of a simulated worker's checks.
func marginsOf(w worker) *check.Margins { return w.(interface{ margins() *check.Margins }).margins() }

// faultyLoad returns a cell with load and snapshots. A fault hits the leader for the time down; 0 is forever.
func faultyLoad(system string, kind fault.Kind, length, down settings.Duration) *Cell {
	cell := loadedCell(system, length)
	s := &cell.Settings
	s.Cluster.SnapshotEntries, s.Workload.Clients, s.Workload.Keys = 500, 10, 20
	s.Raft.Trailing = new(0)
	s.Faults = []settings.FaultSpec{{At: random.Always((1500 * ms).Time()), Kind: kind, Target: fault.Target{Who: fault.Leader}, For: down}}
	return cell
}

// The usual margins suffice. Narrow ones make the trial run again. Neither changes any row.
func TestMarginsDoNotChangeResults(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	for _, system := range []string{"raft", "zab"} {
		for _, kind := range []fault.Kind{fault.Crash, fault.Pause, fault.Isolate} {
			cell := faultyLoad(system, kind, 6000*ms, 4500*ms)
			cell.Settings.Probe.Interval = 5 * ms
			cell.Settings.Workload.Batches = 1
			run := func(m check.Margins) (rows string, repeated bool) {
				w := openSimWorker(t, cell)
				*marginsOf(w) = m
				row, checksum, violation, err := w.runTrial(0)
				if err != nil || violation != nil {
					t.Fatalf("%s, %v, margins %+v: error %v, violation %v, want neither", system, kind, m, err, violation)
				}
				return fmt.Sprint(row, checksum, w.clientRows(&row)), *marginsOf(w) != m
			}
			want, _ := run(check.Margins{})
			if got, repeated := run(checkMargins(&cell.Settings)); got != want || repeated {
				t.Errorf("%s, %v, usual margins, repeated %t:\n%s\nwant\n%s", system, kind, repeated, got, want)
			}
			cell.Settings.Workload.Rate /= 10 // narrow margins need many repetitions, and few operations exceed them
			want, _ = run(check.Margins{})
			if got, repeated := run(check.Margins{Behind: 8, Ahead: 8, Requests: 1}); got != want || !repeated {
				t.Errorf("%s, %v, narrow margins, repeated %t:\n%s\nwant\n%s", system, kind, repeated, got, want)
			}
		}
	}
}

// The test counts the bytes that are reachable after a trial. While a server is absent, a few bytes per
// write must stay, to measure when the write becomes visible there.
func TestMemoryDoesNotGrowWithTheLengthOfATrial(t *testing.T) {
	need.Slow(t)
	alone.Run(t, func(t *testing.T) {
		const short, long = 5, 25 // seconds with 10,000 operations each
		for _, system := range []string{"raft", "zab"} {
			for _, c := range []struct {
				kind       fault.Kind
				down       settings.Duration
				bytesPerOp float64
			}{{fault.Crash, 500 * ms, 8}, {fault.Isolate, 0, 15}} {
				memory := func(seconds settings.Duration) float64 {
					before := reachable()
					w := openSimWorker(t, faultyLoad(system, c.kind, seconds*1000*ms, c.down))
					m := marginsOf(w)
					m.Behind, m.Ahead = 1024, 8192 // both trials must be longer than the margins
					if _, _, violation, err := w.runTrial(0); err != nil || violation != nil {
						t.Fatalf("%s, %v: the trial has error %v, violation %v, want neither", system, c.kind, err, violation)
					}
					defer runtime.KeepAlive(w)
					return reachable() - before
				}
				a, b := memory(short), memory(long)
				if each := (b - a) / ((long - short) * 10_000); each > c.bytesPerOp {
					t.Errorf("%s, %v: %.0f bytes grow to %.0f, by %.1f per operation", system, c.kind, a, b, each)
				}
			}
		}
	})
}

// reachable returns the bytes in use in the whole process. A test that calls it must run alone.
func reachable() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

func TestEtcdWithoutFaultsNeedsConstantMemory(t *testing.T) {
	need.Slow(t)
	alone.Run(t, func(t *testing.T) {
		memory := func(seconds settings.Duration) float64 {
			cell := loadedCell("etcd", seconds*1000*ms)
			cell.Settings.Workload.Keys = 20
			before, w := reachable(), openSimWorker(t, cell)
			if _, _, violation, err := w.runTrial(0); err != nil || violation != nil {
				t.Fatalf("trial of %d s: error %v, violation %v, want neither", seconds, err, violation)
			}
			defer runtime.KeepAlive(w)
			return reachable() - before
		}
		if each := (memory(14) - memory(4)) / 100_000; each > 20 {
			t.Errorf("the memory grows by %.0f bytes per operation", each)
		}
	})
}

// Lost packets cause elections and repeated entries. With a fault in its settings, a worker keeps all entries.
func TestDroppedEntriesOfEtcdDoNotChangeResults(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	for _, channel := range []string{"", settings.Datagram} {
		run := func(faults []settings.FaultSpec) (rows string) {
			cell := loadedCell("etcd", 10_000*ms)
			s := &cell.Settings
			s.Network.Channel, s.Network.Loss, s.Workload.Rate, s.Workload.ReadMode = channel, 0.03, 1000, "readindex"
			s.Faults = faults
			w := openSimWorker(t, cell)
			s.Faults = nil
			h := w.(steppable).trialHandler()
			h.configure(cell, h.config.System)
			for trial := range 3 {
				row, checksum, violation, err := w.runTrial(trial)
				if err != nil || violation != nil {
					t.Fatalf("channel %q, trial %d: error %v, violation %v, want neither", channel, trial, err, violation)
				}
				rows += fmt.Sprintln(row, checksum)
			}
			return rows
		}
		if got, want := run(nil), run([]settings.FaultSpec{{Kind: fault.Crash}}); got != want {
			t.Errorf("channel %q:\n%swant\n%s", channel, got, want)
		}
	}
}
