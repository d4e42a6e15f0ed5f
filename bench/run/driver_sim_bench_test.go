package run

import (
	"testing"
	"time"

	"raftzab/internal/fault"
)

// An eventCounter is a simulated worker that counts its events.
type eventCounter interface {
	worker
	events() uint64
}

func (w *simWorker[M]) events() uint64 {
	n, _ := w.cluster.Events()
	return n
}

func powerOffCell(system string, probed bool) *Cell {
	cell := failoverCell(system, fault.PowerOff, 1)
	if !probed {
		cell.Settings.Probe.Interval = 0
	}
	return cell
}

// benchmarkTrials measures whole trials, with all invariants checked. A trial consists of boot, warm-up,
// fault and election. An event is counted when the simulator takes it from the queue and passes it to a
// handler.
func benchmarkTrials(b *testing.B, system string, probed bool) {
	w := openSimWorker(b, powerOffCell(system, probed))
	var events uint64
	trial := 0
	b.ReportAllocs()
	for b.Loop() {
		if _, _, violation, err := w.runTrial(trial); err != nil || violation != nil {
			b.Fatalf("trial %d: error %v, violation %v, want neither", trial, err, violation)
		}
		events += w.(eventCounter).events()
		trial++
	}
	b.ReportMetric(float64(trial)/b.Elapsed().Seconds(), "elections/s")
	b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
	b.ReportMetric(float64(events)/float64(trial), "events/trial")
}

func BenchmarkElection(b *testing.B) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		b.Run(system, func(b *testing.B) { benchmarkTrials(b, system, false) })
	}
}

// BenchmarkAgainstEtcd alternates between our Raft and etcd/raft every third of a second. So changes in the
// machine's speed affect both alike. With shorter turns, more of etcd's garbage would be collected during our
// Raft's turn.
func BenchmarkAgainstEtcd(b *testing.B) {
	ours, theirs := openSimWorker(b, powerOffCell("raft", false)), openSimWorker(b, powerOffCell("etcd", false))
	turn := func(w worker, round, trials int) (each time.Duration) {
		start := time.Now()
		for i := range trials {
			if _, _, violation, err := w.runTrial(round*trials + i); err != nil || violation != nil {
				b.Fatalf("trial %d: error %v, violation %v, want neither", round*trials+i, err, violation)
			}
		}
		return time.Since(start) / time.Duration(trials)
	}
	var our, their time.Duration
	for round := 0; b.Loop(); round++ {
		our += turn(ours, round, 10000)
		their += turn(theirs, round, 1000)
	}
	b.ReportMetric(float64(their)/float64(our), "times-etcd")
}

func BenchmarkProbedElection(b *testing.B) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		b.Run(system, func(b *testing.B) { benchmarkTrials(b, system, true) })
	}
}
