package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
)

func TestEachColumnThatStaysEmptyIsNamedOnce(t *testing.T) {
	const (
		crash   = "fault = [{at = '2s', kind = 'crash', target = 'leader', for = '1s'}]\n"
		clients = "observe = '1s'\nworkload.clients = 1\n"
	)
	for _, c := range []struct{ mode, keys, want string }{
		{"sim", clients + "columns = ['apply_lag_mean_ms']\nfigure = [{name = 'f', mark = 'bar', y = 'mean(apply_lag_mean_ms)'}]",
			"apply_lag_mean_ms stays empty for sim hashicorp: its simulation does not report this metric"},
		{"sim", crash + "columns = ['recover_ms']\nsweep.'probe.interval' = ['0s', '10ms']",
			"for some cells of sim raft, some cells of sim hashicorp: it needs clients that write; use interval"},
		{"sim", crash + "columns = ['timer_min_ms']\ncase = [{name = 'a'}, {name = 'b', raft.prevote = true}]",
			"hashicorp: this metric applies only to other systems. It also stays empty for some cells of sim raft: it needs"},
		{"live", "columns = ['winner_votes']\ncase = [{name = 'a', observe = '1s'}, {name = 'b', " + crash[:len(crash)-1] + "}]",
			"for some cells of live raft, some cells of live hashicorp: it needs an election"},
		{"sim", crash + "columns = ['winner_votes']", ""},
	} {
		text := fmt.Sprintf("run = [{mode = %q, systems = ['raft', 'hashicorp'], trials = 1}]\ncluster.voters = 3\n", c.mode)
		s := load(t, text+c.keys, Options{})
		all := slices.DeleteFunc(slices.Concat(s.Warnings(), s.Advice()), func(p Problem) bool {
			return !strings.Contains(p.Text, s.Cells[0].Settings.Columns[0])
		})
		if len(all) != min(len(c.want), 1) || !strings.Contains(UserWarnings(s, Options{}).Error(), c.want) {
			t.Errorf("%s\ngot  %v\nwant %s", c.keys, all, c.want)
		}
	}
}

func TestARunOfABuiltInScenarioNamesOnlyTheColumnsOfFlags(t *testing.T) {
	for set, want := range map[string]int{"network.loss=0.01": 0, `columns=["wire_bytes"]`: 1} {
		o := Options{Mode: "sim", Set: []string{set}}
		all, err := Load([]string{"live-power-off"}, o) // it asks Raft for a column of Zab
		if err != nil {
			t.Fatal(err)
		}
		if got := UserWarnings(all[0], o); len(got) != want {
			t.Errorf("with --set %s the warnings are %v, want %d", set, got, want)
		}
	}
}

// askingFor returns the ways in which a file can name a column: in columns, in a figure, and in a rule.
func askingFor(c results.Column) []string {
	statistic, system := "mean(%s)", "raft."
	if !c.Numeric {
		statistic = `share(%s == "ok")`
	}
	if !c.ExistsIn("raft") {
		system = "zab."
	}
	return []string{"columns = ['" + c.Name + "']\n",
		fmt.Sprintf("figure = [{name = 'f', mark = 'dots', y = '"+statistic+"'}]\n", c.Name),
		fmt.Sprintf("claims = ['E1']\nverdict = [{claim = 'E1', says = 's', n = 1, holds = '"+statistic+" > 0'}]\n", system+c.Name)}
}

// firstTrials returns the row of each cell's only trial.
func firstTrials(t *testing.T, s *Scenario) (rows []results.Trial) {
	t.Helper()
	keep := func(_ int, r *run.TrialResult) { rows = append(rows, r.Rows...) }
	for i := range s.Cells {
		if _, err := run.Run(t.Context(), &s.Cells[i], run.Options{Jobs: 1, Ended: keep}); err != nil {
			t.Fatal(err)
		}
	}
	return rows
}

// measures has the columns that are no keys.
var measures = slices.DeleteFunc(slices.Clone(results.Columns), func(c results.Column) bool { return c.Key })

// byChance has the columns that are empty if nothing of their kind happens, such as a refused vote.
var byChance = []string{"timer_refusal_ms", "unread_servers", "idle_faults", "late_servers", "refusals", "cause"}

// isSilent reports whether a column is empty without a reason.
func isSilent(row *results.Trial, name string) bool {
	return row.State(name).Reason == states.NotMeasured && !slices.Contains(byChance, name)
}

// wantSameValues compares a trial with the one that it becomes if a column is listed.
func wantSameValues(t *testing.T, listed string, before, after *results.Trial) {
	t.Helper()
	for _, c := range measures {
		switch {
		case before.State(c.Name).Reason != "", before.Value(c.Name) == after.Value(c.Name):
		case c.Name == "outcome", c.Name == "states": // they also describe the listed column
		case isOfSplitBrain(listed) && c.Family == column.Outage: // its write can delay that of a probe
		default:
			t.Errorf("%s changes %s of %s from %v to %v", listed, c.Name, before.System, before.Value(c.Name), after.Value(c.Name))
		}
	}
}

// The tags of a column make a prediction, and the meters are the truth.
func TestASimulatedColumnIsEmptyExactlyIfItLacksANeed(t *testing.T) {
	const (
		restart = "fault = [{at = '1s', kind = 'crash', target = 'leader', for = '1s'}]\n"
		isolate = "fault = [{at = '1s', kind = 'isolate', target = 'leader', for = '1s'}]\n"
		probes  = "probe.interval = '50ms'\n"
		silent  = "probe.interval = '0s'\n"
		clients = "observe = '1500ms'\nworkload = {clients = 2, rate = 100, keys = 1, "
	)
	// These also get each column by itself, in all ways.
	usual := []string{"fault = [{at = '1s', kind = 'crash', target = 'leader'}]\n", isolate, "observe = '0s'\n",
		clients + "reads = 0}\n", restart + clients + "reads = 0.5}\n",
		restart + "observe = '1500ms'\nrequest = [{at = '900ms', write = 1, to = 'leader'}]\n"}
	others := []string{"observe = '0s'\ncluster.leader = 'node:2'\n", "observe = '0s'\n" + probes, "observe = '1s'\n" + probes,
		restart + silent, isolate + probes, restart + silent + "raft.prevote = true\n",
		clients + "reads = 1}\n", clients + "reads = 0.5, attach = 'leader'}\n", clients + "reads = 0.5, attach = 'any'}\n",
		"cluster.spare = 1\n" + clients + "reads = 0.5}\n",
		restart + clients + "reads = 0}\n", restart + probes + clients + "reads = 0.5}\n",
		"observe = '1100ms'\nworkload = {clients = 2, rate = 2000, reads = 0.5}\n", // enough for a 99th percentile
		"cluster.spare = 1\ncluster.snapshot_entries = 5\nfault = [{at = '1s', kind = 'add', target = 'node:4'}]\n" + probes,
		"fault = [{at = '1s', kind = 'partition', target = 'leader', groups = [[1], [2, 3]], for = '1s'}]\n",
		"fault = [{at = '1s', kind = 'crash', target = 'leader', phase = 'heartbeat'}]\n"}
	hasValues := map[string]bool{} // for each column that some scenario accepts
	for n, keys := range slices.Concat(usual, others) {
		t.Run(strings.ReplaceAll(keys, "\n", ";"), func(t *testing.T) {
			textWith := func(systems, more string) string {
				return "run = [{mode = 'sim', systems = [" + systems + "], trials = 1, unsupported = 'skip'}]\n" +
					"cluster.voters = 3\ntimeouts = 'matched'\nraft.election_timeout = '150ms-300ms'\n" + keys + more
			}
			accepted := func(more string) *Scenario {
				if s, err := LoadText("x.toml", []byte(textWith("'raft', 'zab'", more)), Options{}); err == nil {
					return s
				}
				return nil
			}
			plain := load(t, textWith("'raft', 'zab'", ""), Options{})
			before := firstTrials(t, plain)
			var together []string
			for _, c := range measures {
				ways := askingFor(c)
				wantValue := func(way string, rows []results.Trial) {
					if !slices.ContainsFunc(rows, func(row results.Trial) bool { return !isSilent(&row, c.Name) }) {
						t.Errorf("%s is accepted, but stays empty without a reason: %s", c.Name, way)
					}
				}
				s := accepted(ways[0])
				if s != nil {
					together = append(together, c.Name)
				}
				if n >= len(usual) {
					continue
				}
				for _, way := range ways[1:] {
					if accepted(way) != nil {
						wantValue(way, before) // a figure or a rule leaves the cells alone
					}
				}
				if s == nil {
					continue
				}
				load(t, textWith("'raft', 'zab'", strings.Join(ways, "")), Options{}) // so the figure and the rule are valid
				after := firstTrials(t, s)
				wantValue(ways[0], after)
				for i := range after {
					wantSameValues(t, c.Name, &before[i], &after[i])
				}
			}

			all := "columns = ['" + strings.Join(together, "', '") + "']"
			s := load(t, textWith("'raft', 'zab', 'etcd', 'hashicorp', 'zookeeper'", all), Options{})
			for i, row := range firstTrials(t, s) {
				for _, name := range together {
					hasValue := row.State(name).Reason == ""
					hasValues[name] = hasValues[name] || hasValue
					switch need := lacking(&s.Cells[i], name); {
					case need != nil && hasValue:
						t.Errorf("%s has %s, although it lacks the need %s", row.System, name, need.Name)
					case need == nil && isSilent(&row, name):
						t.Errorf("%s leaves %s empty without a reason; add a need to its tags", row.System, name)
					}
				}
			}
		})
	}

	const live = "run = [{mode = 'live', systems = ['zookeeper'], trials = 1}]\n"
	suitable := []string{live + restart + "clients.library = 'stock'\n", live + clients + "reads = 0}\n", declaring}
	for _, c := range measures {
		accepts := func(text string) bool {
			_, err := LoadText("x.toml", []byte(askingFor(c)[0]+text), Options{})
			return err == nil
		}
		hasValue, isSimulated := hasValues[c.Name]
		switch isLive := c.Has("live") || c.Has("sessions") || c.Group == "declared"; {
		case isLive && (isSimulated || !slices.ContainsFunc(suitable, accepts)):
			t.Errorf("%s must be rejected in simulation, and accepted in a live scenario", c.Name)
		case !isLive && !hasValue && !(isSimulated && slices.Contains(byChance, c.Name)):
			t.Errorf("no scenario gives %s a value", c.Name)
		}
	}
	t.Logf("%d columns, of which %d are simulated", len(measures), len(hasValues))
}
