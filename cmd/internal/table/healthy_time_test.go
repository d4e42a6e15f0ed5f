package table

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"testing"
)

// defaultRows returns the entries of a table without figures, by heading and cell.
func defaultRows(cells []testCell) (rows map[string]entry, quantities int) {
	s := newSummary(newEstimator(measurementOf("", cells...)), Options{})
	s.chooseQuantities()
	rows, quantities = map[string]entry{}, len(s.quantities)
	for _, at := range s.print(io.Discard).used {
		rows[at.q.heading+" of "+cells[at.cell].System] = s.entryOf(at.q, at.cell)
	}
	return rows, quantities
}

func TestDoublingObserveChangesNoDefaultRow(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+uint64(*scenarioCount); seed++ {
		random := rand.New(rand.NewPCG(seed, 1))
		keys := jitter + "raft.election_timeout = '150ms-300ms'; " +
			fmt.Sprintf("fault = [{at = '2s', kind = %s, target = '%s', for = '%s'}]; ",
				oneOf(random, "'crash'", "'power-off'", "'isolate'", "'pause'", "'disk', fsync = '200ms'"),
				oneOf(random, "leader", "leader", "follower"), oneOf(random, "100ms", "700ms")) +
			oneOf(random, "", "workload = {clients = 4, rate = 200}; ", "workload = {clients = 6, rate = 300, reads = 0.7, keys = 2}; ",
				"workload = {clients = 6, rate = 300, reads = 0.5, keys = 20}; ")
		short, n := defaultRows(simulate(t, int(seed), 6, raftAndZab, keys+"observe = '4s'"))
		long, _ := defaultRows(simulate(t, int(seed), 6, raftAndZab, keys+"observe = '8s'"))
		if !maps.Equal(short, long) || n == 0 || n > 6 {
			t.Errorf("seed %d: %s has %d quantities, with these rows after 4 s and after 8 s:\n%v\n%v", seed, keys, n, short, long)
		}
	}
}
