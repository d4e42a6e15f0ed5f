package meter

import (
	"testing"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/workload"
	"raftzab/internal/kv"
)

func TestAStaleReadCountsIfItMissesAWriteFromBeforeTheRecovery(t *testing.T) {
	m := disruptionMeter{timeout: 1000}
	read := func(at, age Time) {
		m.onRead(&workload.Operation{Start: at, End: at + 1}, check.ReadLag{Versions: 1, Age: age})
	}
	write := func(at Time, outcome bench.Outcome) {
		m.record(&workload.Operation{Op: kv.Put, Start: at, End: at + 10, Outcome: outcome})
	}
	for _, step := range []struct {
		what string
		do   func()
		want staleReads
	}{
		{"a read before the fault", func() { read(50, 9) }, staleReads{}},
		{"a read after the fault", func() { m.onFault(100); read(105, 8) }, staleReads{1, 8}},
		{"a read before the first write", func() { read(300, 5); write(400, bench.OK) }, staleReads{2, 8}},
		{"a server that catches up", func() { read(700, 300) }, staleReads{3, 300}},
		{"healthy time", func() { write(800, bench.OK); read(820, 7) }, staleReads{3, 300}},
		{"a later failure", func() { write(900, bench.Refused) }, staleReads{4, 300}},
		{"a read older than a timeout", func() { read(3000, 1500) }, staleReads{5, 1500}},
	} {
		step.do()
		if m.counted != step.want {
			t.Fatalf("after %s, the meter has %+v, want %+v", step.what, m.counted, step.want)
		}
	}
}
