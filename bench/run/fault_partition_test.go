package run_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/trace"
)

// cutTimes replays a trial of three servers. It returns when each direction was cut on its own.
func cutTimes(t *testing.T, trial int, faults ...string) map[string]time.Duration {
	t.Helper()
	cell, cuts := &loadFaults(t, "raft", 1, shortTimeouts+`observe = "3s"`, faults...).Cells[0], map[string]time.Duration{}
	_, _, _, err := run.Replay(cell, trial, func(e *trace.Event) {
		if rest, ok := strings.CutPrefix(e.Text, "cut "); ok && e.Kind == trace.Fault {
			from, to, _ := strings.Cut(strings.NewReplacer("[", "", "]", "").Replace(rest), "->")
			for _, id := range strings.Fields(to) {
				cuts[from+id] = time.Duration(e.At)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return cuts
}

func TestOneWayPartitionCutsOneDirectionOfEachLink(t *testing.T) {
	seen := map[string]bool{}
	for trial := range 30 {
		cuts := cutTimes(t, trial, `{at = "2s", kind = "partition", groups = [[1, 2]], one_way = true}`)
		seen[fmt.Sprint(slices.Sorted(maps.Keys(cuts)))] = true
	}
	if got := fmt.Sprint(slices.Sorted(maps.Keys(seen))); got != "[[13 23] [13 32] [23 31] [31 32]]" {
		t.Errorf("the trials cut the directions %s", got)
	}
}

const spreadPartition = `{at = "2s", kind = "partition", groups = [[1, 2]], spread = "1s"}`

func TestSpreadPartitionCutsEachLinkAtItsOwnTime(t *testing.T) {
	for trial := range 10 {
		cuts := cutTimes(t, trial, spreadPartition)
		first, last := min(cuts["13"], cuts["23"]), max(cuts["13"], cuts["23"])
		if len(cuts) != 4 || cuts["13"] != cuts["31"] || cuts["23"] != cuts["32"] || first == last || first < 2*time.Second || last > 3*time.Second {
			t.Errorf("trial %d cuts %v", trial, cuts)
		}
	}
}

func TestLinksDoNotFailAfterTheirPartitionHasEnded(t *testing.T) {
	for end, ended := range map[string][]string{
		`{at = "2.5s", kind = "heal"}`:                                 {"13", "31", "23", "32"},
		`{at = "2.5s", kind = "heal", from = "node:1", to = "node:3"}`: {"13"},
		`{at = "2.5s", kind = "partition", groups = [[1, 3], [2]]}`:    {"13", "31", "23", "32"},
	} {
		for trial := range 10 {
			want := cutTimes(t, trial, spreadPartition)
			maps.DeleteFunc(want, func(d string, at time.Duration) bool {
				return at > 2500*time.Millisecond && slices.Contains(ended, d)
			})
			if got := cutTimes(t, trial, spreadPartition, end); !maps.Equal(got, want) {
				t.Errorf("%s, trial %d: cuts %v, want %v", end, trial, got, want)
			}
		}
	}
}

func TestFirstLeaderOfZabIsChosen(t *testing.T) {
	for _, system := range []string{"zab", "zookeeper"} {
		for key, want := range map[string]string{"": "3", `zab.first_leader = "node:1"`: "1", `zab.first_leader = "random"`: "123"} {
			var leaders []string
			for _, row := range runFaults(t, system, 20, "columns = [\"roles\"]\n"+key, `{at = "3s", kind = "partition", target = "leader", groups = [[2, 3]]}`) {
				leaders = append(leaders, row.Roles[:1])
			}
			slices.Sort(leaders)
			if got := strings.Join(slices.Compact(leaders), ""); got != want {
				t.Errorf("%s with %q: the leaders are %s, want %s", system, key, got, want)
			}
		}
	}
}

// The leader reaches only the server with role 2, which belongs to a fully connected majority. Both get the
// same log. So the servers vote for the old leader if its number is greater, but most of them cannot reach it.
func TestZabStandsStillIfTheOldLeaderOutranksItsNeighbour(t *testing.T) {
	s := loadFaults(t, "zab", 30, "timeouts = \"matched\"\nobserve = \"10s\"\nprobe.interval = \"50ms\"\ncolumns = [\"roles\"]\nzab.first_leader = \"random\"",
		`{at = "2s", kind = "partition", target = "leader", groups = [[1, 2], [2, 3]]}`)
	cell := &s.Cells[0]
	cell.Settings.Cluster.Voters, cell.Settings.Faults[0].Groups = 5, [][]run.NodeID{{1, 2}, {2, 3, 4}}
	outcomes := map[bool]int{}
	_, err := run.Run(t.Context(), cell, run.Options{Ended: func(_ int, r *run.TrialResult) {
		row := r.Rows[0]
		roles, stands := strings.Fields(row.Roles), row.Settled != results.Stable
		outcomes[stands]++
		if stands != (roles[0] > roles[1]) {
			t.Errorf("with the servers %s, the trial ends as %s", row.Roles, row.Settled)
		}
	}})
	if err != nil || len(outcomes) != 2 {
		t.Errorf("trials by standstill = %v (error %v), want trials with and without one", outcomes, err)
	}
}

func TestLeaderFirstGivesTheLeaderTheNumberOne(t *testing.T) {
	for fault, stayed := range map[string]results.Number{
		`kind = "crash", target = [1]`: 0, `kind = "crash", target = "node:2"`: 1, `kind = "cut", from = "node:1"`: 0,
		`kind = "partition", groups = [[1], [2, 3]]`: 0, `kind = "partition", groups = [[1, 2], [3]]`: 1,
		`kind = "stall", target = [1], down = "2s", up = "1ms", for = "2s"`: 0,
	} {
		for _, row := range runFaults(t, "raft", 10, "cluster.leader_first = true", `{at = "2s", `+fault+`}`) {
			if row.LeaderStayed != stayed {
				t.Errorf("%s: leader_stayed is %v in trial %d", fault, row.LeaderStayed, row.Trial)
			}
		}
	}
}
