package warning_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
)

// The tests write a scenario in one line, with "; " between its keys. These are usual parts.
const (
	both   = "run = [{mode = 'sim', systems = ['raft', 'zab'], trials = 2}]; "
	raft   = "run = [{mode = 'sim', systems = ['raft'], trials = 2}]; "
	zab    = "run = [{mode = 'sim', systems = ['zab'], trials = 2}]; "
	given  = "conditions = 'given'; "
	writes = "observe = '2s'; workload.clients = 3; workload.rate = 50; "
	reads  = writes + "workload.reads = 0.5; workload.keys = 2; "
	probes = "probe.interval = '10ms'; "
	farOne = "link = [{from = [1], to = [2, 3], both = true, delay = '20ms'}]; "
)

func fault(kind, target string, more ...string) string {
	keys := append([]string{"at = 'uniform(1s, 2s)'", "kind = '" + kind + "'", "target = '" + target + "'"}, more...)
	return "fault = [{" + strings.Join(keys, ", ") + "}]; "
}

// finderOf simulates a scenario with some flags --set. Its live cells have no trials, as in raftzab check.
func finderOf(t *testing.T, keys string, sets ...string) *warning.Finder {
	t.Helper()
	text := strings.ReplaceAll(keys, "; ", "\n")
	s, err := scenario.LoadText("x.toml", []byte(text), scenario.Options{Set: sets})
	if err != nil {
		t.Fatalf("%v\n%s\nwith %q", err, text, sets)
	}
	d := &results.Data{Manifest: results.Manifest{Text: text, Added: s.Added}, Run: results.Run{Corrections: results.Format}}
	for _, set := range sets {
		d.Manifest.Flags = append(d.Manifest.Flags, "--set "+set)
	}
	var trials []*analysis.Cell
	for i := range s.Cells {
		c := &s.Cells[i]
		settings, _ := json.Marshal(c.Settings)
		stored := results.Cell{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Trials: c.Trials,
			Settings: settings,
			Switch:   c.Mode == run.Live && !c.Loopback}
		rows := &analysis.Cell{ID: warning.IDOf(&stored)}
		d.Manifest.Cells, trials = append(d.Manifest.Cells, stored), append(trials, rows)
		if c.Mode == run.Live {
			continue
		}
		keep := func(_ int, r *run.TrialResult) {
			for _, row := range r.Rows {
				rows.Add(&row)
			}
			if r.Saturated {
				d.Run.Observed = []string{warning.Saturation}
			}
		}
		if _, err := run.Run(t.Context(), c, run.Options{Jobs: 1, Ended: keep}); err != nil {
			t.Fatal(err)
		}
	}
	return warning.WithTrials(d, trials)
}

// warningsOf returns the warnings of some columns, or else of all.
func warningsOf(f *warning.Finder, columns ...string) []warning.Warning {
	if len(columns) == 0 {
		columns = warning.AllColumns
	}
	found := f.OfAll(columns...)
	return found.Warnings()
}

func find(all []warning.Warning, name string) *warning.Warning {
	if i := slices.IndexFunc(all, func(w warning.Warning) bool { return w.Name == name }); i >= 0 {
		return &all[i]
	}
	return nil
}

func TestANarrowTimeoutRangeNeedsWidening(t *testing.T) {
	t.Parallel()
	const narrow = raft + "raft.election_timeout = '150ms-151ms'; network.delay = '40ms'; limit = '5s'; "
	for _, keys := range []string{narrow, narrow + fault("crash", "leader")} {
		w := find(warningsOf(finderOf(t, keys)), "no-leader")
		if w == nil || !strings.Contains(w.Remedy, "wider range for raft.election_timeout") {
			t.Errorf("%s\nhas the warning %v, want the advice to widen the range", keys, w)
		}
	}
}

// printed returns the warnings and notes of a column.
func printed(f *warning.Finder, column string) string {
	found := f.OfAll(column)
	return fmt.Sprint(found.Warnings(), found.Notes())
}

func TestDefaultsCauseNoWarning(t *testing.T) {
	t.Parallel()
	const (
		load    = "workload = {rate = 100, reads = 0.5}; "
		regions = "cluster.regions = ['a', 'a', 'b']; link = [{from = 'a', to = 'b', both = true, delay = '80ms'}]; "
		models  = "run = [{systems = ['etcd-server', 'etcd', 'zookeeper'], trials = 2}]; "
	)
	for _, keys := range []string{
		both + fault("power-off", "leader"),
		both + "fault = [{at = '2s', kind = 'pause', target = 'leader', for = '2s'}]; ",
		both + "cluster.voters = 5; fault = [{kind = 'crash', target = 'leader'}, {kind = 'crash', target = 'leader'}]; ",
		both + "cluster.spare = 1; fault = [{kind = 'add', target = 'spare'}, {kind = 'remove', target = 'leader'}]; ",
		both + "zab.tick = '200ms'; " + fault("power-off", "leader"),
		both + "network.delay = '100ms'; " + fault("crash", "leader"),
		both + fault("isolate", "follower", "for = '3s'"),
		both + fault("disk", "leader", "fsync = '20ms'", "for = '1s'"),
		both + regions + fault("crash", "leader"),
		both + regions + load,
		both + load + "network.delay = '100us'; ",
		both + load + fault("power-off", "leader"),
		both + load + fault("crash", "follower", "for = '1s'"),
		models + fault("power-off", "leader"),
		models + "timeouts = 'defaults'; " + fault("power-off", "leader"),
	} {
		// Our model of the recovery from a partition is not validated, and only a scenario that asks for these columns shows them.
		columns := slices.DeleteFunc(slices.Clone(warning.AllColumns), func(name string) bool {
			return name == "follow_ms" || name == "recover_ms" || strings.Contains(name, "bytes")
		})
		if got := warningsOf(finderOf(t, keys), columns...); len(got) > 0 {
			t.Errorf("%s\nhas the warnings %s, want none", keys, got)
		}
	}
}

func TestOneWarningNamesAllDifferencesBetweenSystems(t *testing.T) {
	t.Parallel()
	silent := fault("power-off", "leader")
	const (
		simAndLive = "run = [{systems = ['raft'], trials = 1}, {mode = 'live', systems = ['raft'], set.network.rto_max = '1s'}]; "
		twoRuns    = "run = [{systems = ['raft'], trials = 1}, {systems = ['zab'], trials = 1, set.disk.fsync = '§'}]; disk.fsync = '1ms'; "
	)
	for _, c := range []struct{ column, keys, want string }{
		{"elect_ms", both + silent + given, ""},
		{"elect_ms", both + silent + "zab.tick = '1s'; raft.election_timeout = '1s-2s'; ", ""}, // the table shows timeouts
		{"commit_p50_ms", both + writes + "workload.attach = 'followers'; ", "where clients write (the leader in Raft, but all followers in Zab)"},
		{"commit_p50_ms", both + writes + farOne + "zab.first_leader = 'node:1'; ", "the first leader (any server in Raft, but node:1 in Zab)"},
		{"stale", both + reads + farOne + given + fault("crash", "leader"), "in Zab) and monotonic reads (off in Raft, but on in Zab)"},
		{"down_ms", simAndLive + "observe = '9s'; " + fault("isolate", "follower", "for = '4s'"), "network.rto_max"},
		{"elect_ms", strings.Replace(twoRuns, "§", "2ms", 1) + silent, "disk.fsync"},
		{"elect_ms", strings.Replace(twoRuns, "§", "1ms", 1) + silent, ""},
	} {
		w := find(warningsOf(finderOf(t, c.keys), c.column), "systems-differ")
		if (w != nil) != (c.want != "") || w != nil && !strings.HasSuffix(w.Text, c.want) {
			t.Errorf("%s\nhas the warning %v, want %q", c.keys, w, c.want)
		}
	}
}

func TestADifferenceThatNoDefaultRemovesIsANote(t *testing.T) {
	t.Parallel()
	found := finderOf(t, both+reads+"columns = ['own_write_missed']; writers.attach = 'any'; ").OfAll("commit_p50_ms")
	if notes := fmt.Sprint(found.Notes()); len(found.Warnings()) > 0 || !strings.Contains(notes, "where clients write") {
		t.Errorf("got the warnings %s and the notes %s, want only a note about the writers", found.Warnings(), notes)
	}
}
