package run

import (
	"testing"
	"time"

	"raftzab/bench/fault"
)

// counted is a simulated worker that counts its events.
type counted interface {
	worker
	events() uint64
}

func (w *simWorker[M]) events() uint64 {
	n, _ := w.cluster.Events()
	return n
}

// benchmark measures whole trials with all invariants checked: boot, warm-up, fault and election. An event is
// a queue pop that reaches a handler.
func benchmark(b *testing.B, system string, probed bool) {
	w := open(b, failover(system, fault.PowerOff, 1))
	var events uint64
	trial := 0
	b.ReportAllocs()
	for b.Loop() {
		if _, _, violation, err := w.trial(trial, probed); err != nil || violation != nil {
			b.Fatal(err, violation)
		}
		events += w.(counted).events()
		trial++
	}
	b.ReportMetric(float64(trial)/b.Elapsed().Seconds(), "elections/s")
	b.ReportMetric(float64(events)/b.Elapsed().Seconds(), "events/s")
	b.ReportMetric(float64(events)/float64(trial), "events/trial")
}

func BenchmarkElection(b *testing.B) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		b.Run(system, func(b *testing.B) { benchmark(b, system, false) })
	}
}

// BenchmarkAgainstEtcd alternates between our Raft and etcd/raft every third of a second. So changes in the
// machine's speed affect both alike. With shorter turns, our Raft would pay for collecting some of etcd's
// garbage.
func BenchmarkAgainstEtcd(b *testing.B) {
	ours, theirs := open(b, failover("raft", fault.PowerOff, 1)), open(b, failover("etcd", fault.PowerOff, 1))
	turn := func(w worker, round, trials int) (each time.Duration) {
		start := time.Now()
		for i := range trials {
			if _, _, violation, err := w.trial(round*trials+i, false); err != nil || violation != nil {
				b.Fatal(err, violation)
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
		b.Run(system, func(b *testing.B) { benchmark(b, system, true) })
	}
}
