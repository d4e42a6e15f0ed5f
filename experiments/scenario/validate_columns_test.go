package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"raftzab/bench/run"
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
		{"sim", crash + "probe.interval = '0s'\ncolumns = ['recover_ms']\nsweep.'cluster.voters' = [3, 5]",
			"recover_ms stays empty for sim raft, sim hashicorp: it needs probes; use interval"},
		{"sim", crash + "columns = ['timer_min_ms']\ncase = [{name = 'a'}, {name = 'b', raft.prevote = true}]",
			"hashicorp: this metric applies only to other systems. It also stays empty for some cells of sim raft: it needs"},
		{"live", clients + "columns = ['winner_votes']", "for live raft, live hashicorp: it needs an election"},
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

// The tags of a column make a prediction, and the meters are the truth.
func TestASimulatedColumnIsEmptyExactlyIfItLacksANeed(t *testing.T) {
	const (
		crash   = "fault = [{at = '1s', kind = 'crash', target = 'leader', for = '1s'}]\n"
		isolate = "fault = [{at = '1s', kind = 'isolate', target = 'leader', for = '1s'}]\n"
		probes  = "probe.interval = '50ms'\n"
		clients = "observe = '1500ms'\nworkload = {clients = 2, rate = 100, keys = 1, "
	)
	byChance := []string{"timer_refusal_ms", "unread_servers"} // a trial need not have a refused vote, or such a server
	for _, keys := range []string{"", "cluster.leader = 'node:2'\n", crash, isolate + probes, crash + "raft.prevote = true\n",
		clients + "reads = 0}\n", clients + "reads = 1}\n", clients + "reads = 0.5, attach = 'leader'}\n",
		crash + probes + clients + "reads = 0.5}\n", "cluster.spare = 1\n" + clients + "reads = 0.5}\n",
	} {
		if !strings.Contains(keys, probes) {
			keys += "probe.interval = '0s'\n"
		}
		if !strings.Contains(keys, "fault") && !strings.Contains(keys, clients) {
			keys += "observe = '0s'\n"
		}
		textWith := func(columns ...string) string {
			const systems = "['raft', 'zab', 'etcd', 'hashicorp', 'zookeeper']"
			return "run = [{mode = 'sim', systems = " + systems + ", trials = 1, unsupported = 'skip'}]\n" +
				"cluster.voters = 3\ntimeouts = 'matched'\nraft.election_timeout = '150ms-300ms'\n" +
				keys + "columns = ['" + strings.Join(columns, "', '") + "']"
		}
		columns := slices.DeleteFunc(results.ColumnsIn("columns"), func(name string) bool {
			s, err := LoadText("x.toml", []byte(textWith(name)), Options{})
			return err != nil || s.Cells[0].Settings.Observe > 0 != strings.Contains(keys, clients) // it would affect the others
		})
		s := load(t, textWith(columns...), Options{})
		for i := range s.Cells {
			cell := &s.Cells[i]
			var rows []results.Trial
			_, err := run.Run(t.Context(), cell, run.Options{Jobs: 1, Ended: func(_ int, r *run.TrialResult) { rows = r.Rows }})
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range columns {
				var hasValue, hasState bool
				for _, row := range rows {
					hasValue = hasValue || row.State(name).Reason == ""
					hasState = hasState || row.State(name).Reason != states.NotMeasured
				}
				switch need := lacking(cell, name); {
				case need != nil && hasValue:
					t.Errorf("%s has %s, although it lacks the need %s:\n%s", cell.System, name, need.Name, keys)
				case need == nil && !hasState && !slices.Contains(byChance, name):
					t.Errorf("%s leaves %s empty without a reason; add a need to its tags:\n%s", cell.System, name, keys)
				}
			}
		}
	}
}
