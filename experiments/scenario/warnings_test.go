package scenario

import (
	"slices"
	"strings"
	"testing"
)

// A setting without effect causes a warning, and the scenario still runs.
func TestSettingsWithoutEffectCauseWarnings(t *testing.T) {
	for _, c := range []struct{ name, add, want, note string }{
		{"a heartbeat for hashicorp and others", runSectionFor("hashicorp") + "[raft]\nheartbeat = \"50ms\"\n",
			"x.toml:15: raft.heartbeat: has no effect on hashicorp: the library sends a heartbeat after 1/10 to 1/5 of the minimum election timeout",
			"raft.heartbeat has no effect on hashicorp: the library sends a heartbeat after 1/10 to 1/5 of the minimum election timeout"},
		{"a setting for nobody", "[etcd]\nwindow = 3\n", "x.toml:11: etcd.window: has no effect: no system uses etcd.window in any mode that x runs", ""},
		{"a quota without costs", "[cpu]\nquota = 0.5\n",
			`x.toml:11: cpu.quota: has no effect on simulated servers without CPU costs; try cpu.costs = "fitted"`, ""},
		{"a case for nobody", "[[case]]\nname = \"a\"\n\"etcd.window\" = 3\n[[case]]\nname = \"b\"\n", "x.toml:10: case[0]: \"a\" does not run: no system uses its keys in any mode that this scenario runs\nx.toml:12: case[0].\"etcd.window\": has no effect: no system uses etcd.window in any mode that x runs", ""},
		{"a sweep for nobody", "[sweep]\n\"zab.tick\" = [\"1s\", \"2s\"]\n", `x.toml:11: sweep."zab.tick"[0]: has no effect: no system uses zab.tick in any mode that x runs`, ""},
		{"a timeout that gives another system its own", strings.Replace(runSectionFor("zab"), "[[run]]", "[raft]\nelection_timeout = \"1s-2s\"\n[[run]]", 1) + "[[case]]\nname = \"a\"\ntimeouts = \"matched\"\n", "", ""},
		{"a setting that another one replaces", runSectionFor("zab") + "[zab]\ntick = \"1s\"\n[[case]]\nname = \"a\"\ntimeouts = \"matched\"\n",
			`x.toml:15: zab.tick: has no effect: timeouts = "matched" sets it to 300ms`,
			`zab.tick has no effect: timeouts = "matched" sets it to 300ms`},
		{"settings that all have an effect", "[raft]\nheartbeat = \"50ms\"\n", "", ""},
	} {
		all, err := Load([]string{writeScenario(t, minimalScenario+c.add)}, Options{})
		if err != nil {
			t.Errorf("%s: cannot load the scenario: %v", c.name, err)
			continue
		}
		if got := all[0].Warnings().Error(); got != c.want {
			t.Errorf("%s\ngot  %s\nwant %s", c.name, got, c.want)
		}
		var notes []string
		for i := range all[0].Cells {
			notes = append(notes, all[0].Cells[i].Ignored...)
		}
		if got := strings.Join(slices.Compact(notes), "\n"); got != c.note {
			t.Errorf("%s: notes %q, want %q", c.name, got, c.note)
		}
	}
}

func TestASweptQuotaLimitsLiveServersAndSimulatedCosts(t *testing.T) {
	for keys, want := range map[string][]float64{
		live("zab"): {0.2, 0.5}, simulated("zab") + readers: {0.2, 0.5}, simulated("zab"): {0, 0},
	} {
		var got []float64
		for _, c := range cellsOf(t, keys+"sweep.'cpu.quota' = [0.2, 0.5]", Options{}) {
			got = append(got, c.Settings.CPU.Quota)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s\nquotas = %v, want %v", keys, got, want)
		}
	}
}

func TestLiveZooKeeperKeepsItsSessionsMonotonic(t *testing.T) {
	checkRemarks(t, []border{
		{live("zookeeper") + readers + "workload.monotonic = §", "true", "false", "its servers decide this themselves"},
	})
}

func TestFlagWithoutEffectCausesAWarning(t *testing.T) {
	all, err := Load([]string{writeScenario(t, minimalScenario)}, Options{Set: []string{"zab.tick=1s", "raft.heartbeat=50ms"}})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := all[0].Warnings().Error(), "--set: zab.tick: has no effect: no system uses zab.tick in any mode that x runs"; got != want {
		t.Errorf("got %s", got)
	}
}
