package lab_test

import (
	"fmt"
	"reflect"
	"testing"

	simulation "raftzab/bench/lab"
	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

func loadCell(t *testing.T, text string) *run.Cell {
	t.Helper()
	s, err := experiments.LoadText("x.toml", []byte(text), experiments.Options{})
	if err != nil {
		t.Fatalf("cannot load the scenario: %v\n%s", err, text)
	}
	return &s.Cells[0]
}

// checksumAt12s returns the checksum of a scenario's first trial, as the page shows it.
func checksumAt12s(t *testing.T, text string) string {
	t.Helper()
	stepper, err := run.NewStepper(loadCell(t, text), 0, nil, nil)
	if err == nil {
		_, err = stepper.Run(12e9)
	}
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("raft %016x", stepper.Checksum())
}

func TestAPostponedTrialIsShownAndSharedAsItWasMeasured(t *testing.T) {
	need.Slow(t)
	const scenario = `seed = 9007199254740993
		run = [{mode = "sim", systems = ["raft"], trials = 1}]
		fault = [{at = "2s", kind = "crash", target = "leader"}]
		cluster.voters = 3
		raft.election_timeout = "2s-4s"`
	page := pageOf(t, map[string]simulation.Setup{"raft": simulation.Of(loadCell(t, scenario), 0)})
	b := openWithDriver(t, page, 1440, 900)
	evaluate[bool](b, `URL.createObjectURL = (file) => { window.shared = file; return "#"; }; return true`)
	for _, actions := range []string{"", "9000_write_2_1,9500_isolate_1"} {
		openAddress(b, "at=12000&raft="+actions)
		press(b, "header [name=share]")
		got := shownText(b, "dialog[open] code")
		if want := checksumAt12s(t, scenario); actions == "" && got != want {
			t.Errorf("the page has the checksum %s, and the measured trial %s", got, want)
		}
		if want := checksumAt12s(t, evaluate[string](b, `return await window.shared.text()`)); got != want {
			t.Errorf("with the actions %q the page has the checksum %s, and its scenario %s", actions, got, want)
		}
		press(b, "dialog[open] [name=close]")
	}
	b.Sound()
}

func TestASharedScenarioHasTheSettingsAndTheTrialOfThePage(t *testing.T) {
	need.Slow(t)
	const restart = "fault = [{at = '2s', kind = 'crash', target = 'leader', for = '1s'}]\n"
	for _, c := range []struct{ name, scenario, actions string }{
		{"defaults", restart + "workload = {rate = 20, reads = 0.5}", ""},
		{"drawn phases", "fault = [{at = '2s', kind = 'crash', target = 'leader'}]\nnetwork.delay = '5ms'", "9000_write_2_1,9500_isolate_1"},
		{"no probes", restart + "await_recovery = false\nprobe.interval = '0s'", ""},
		{"nothing assumed", restart + `conditions = "given"
			clients.near = false
			cpu.costs = "given"
			probe = {interval = "100ms", leader_only = false}
			workload = {clients = 1, reads = 0.5, shuffle = false, return = false, leave_dead = false}`, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			cell := loadCell(t, c.scenario)
			b := openWithDriver(t, pageOf(t, map[string]simulation.Setup{"raft": simulation.Of(cell, 0)}), 1440, 900)
			evaluate[bool](b, `URL.createObjectURL = (file) => { window.shared = file; return "#"; }; return true`)
			openAddress(b, "at=12000&raft="+c.actions)
			press(b, "header [name=share]")
			text := evaluate[string](b, `return await window.shared.text()`)
			if got, want := checksumAt12s(t, text), shownText(b, "dialog[open] code"); got != want {
				t.Errorf("the page has the checksum %s, and its scenario %s:\n%s", want, got, text)
			}
			got, want := settings.InEffect(&loadCell(t, text).Settings, "raft"), settings.InEffect(&cell.Settings, "raft")
			if c.actions == "" && !reflect.DeepEqual(got, want) {
				t.Errorf("the scenario has the settings\n%+v\nwant\n%+v", got, want)
			}
			b.Sound()
		})
	}
}
