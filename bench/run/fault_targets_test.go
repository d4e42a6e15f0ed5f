package run_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/trace"
)

// serversHit returns the servers of each fault that a trial injects at 2 s.
func serversHit(t *testing.T, trial int, kindsAndTargets ...string) (hit []run.NodeID) {
	var faults []string
	for pair := range slices.Chunk(kindsAndTargets, 2) {
		faults = append(faults, fmt.Sprintf(`{at = "2s", kind = %q, target = %q, for = "1s"}`, pair[0], pair[1]))
	}
	cell := &loadFaults(t, "raft", 10, shortTimeouts, faults...).Cells[0]
	if _, _, _, err := run.Replay(cell, trial, func(e *trace.Event) {
		if e.Kind == trace.Fault && e.At == 2e9 {
			hit = append(hit, e.Fault.Nodes...)
		}
	}); err != nil {
		t.Fatal(err)
	}
	return hit
}

func TestFaultsOfOneInstantReadTheRolesTogether(t *testing.T) {
	for _, c := range []struct {
		faults string
		same   bool
	}{
		{"pause leader isolate leader", true}, {"pause follower isolate follower", true}, {"isolate random crash random", true},
		{"crash follower crash follower", false}, {"crash leader crash follower", false}, {"pause follower power-off follower", false},
		{"isolate follower isolate follower", false}, {"crash random crash node:2", false},
	} {
		for trial := range 10 {
			if hit := serversHit(t, trial, strings.Fields(c.faults)...); len(hit) != 2 || (hit[0] == hit[1]) != c.same {
				t.Errorf("%s: trial %d hits the servers %v", c.faults, trial, hit)
			}
		}
	}
}
