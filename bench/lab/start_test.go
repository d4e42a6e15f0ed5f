package lab_test

import (
	"fmt"
	"slices"
	"testing"

	"raftzab/bench/lab"
	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

const lateLeader = `
run = [{mode = "sim", systems = ["raft", "zab"], trials = 1}]
fault = [{at = "2s", kind = "crash", target = "leader"}]
cluster.voters = 3
raft.election_timeout = "2s-4s"
`

func lateCells(t *testing.T, keys string) []run.Cell {
	t.Helper()
	s, err := experiments.LoadText("late.toml", []byte(lateLeader+keys), experiments.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s.Cells
}

func TestAPostponedTrialIsTheMeasuredOneWithAnySteps(t *testing.T) {
	for _, keys := range []string{"", "cluster.leader = 'node:1'", "cluster.leader = 'node:2'\nwarmup = '1s'", "cluster.leader = 'node:3'",
		"network.delay = '5ms'", "observe = '1s'\nworkload = {clients = 2, rate = 20}"} {
		for _, cell := range lateCells(t, keys) {
			var end float64
			_, want, _, err := run.Replay(&cell, 0, func(e *trace.Event) { end = max(end, float64(e.At)/1e6) })
			if err != nil {
				t.Fatal(err)
			}
			w := open(t, &cell)
			for until := 0.0; until < end; until += 0.7 {
				runUntil(t, w, until)
			}
			// The trial ends up to 10 ms after its last traced event. A message that waits for the CPU is only in the checksum.
			got, sum := runUntil(t, w, end).Checksum, fmt.Sprintf("%016x", want)
			for until := end; got != sum && cell.Settings.CPU.IO > 0 && until < end+10; until += 0.001 {
				got = runUntil(t, w, until).Checksum
			}
			if got != sum {
				t.Errorf("%s with %q does not end with the checksum of the measured trial", cell.System, keys)
			}
		}
	}
}

func TestAnActionInAPostponedTrialOccursAtItsTime(t *testing.T) {
	for _, at := range []protocols.Time{500e6, 1500e6, 2900e6, 9000e6} {
		s := lab.Of(&lateCells(t, "")[0], 0)
		isolate := settings.FaultSpec{At: random.Always(at), Kind: fault.Isolate, Target: fault.Target{Who: fault.Fixed, Node: 1}}
		s.Settings.Faults = append(s.Settings.Faults, isolate)
		s.AddedFaults = 1
		w, err := lab.Open(&s)
		if err != nil {
			t.Fatal(err)
		}
		runUntil(t, w, float64(at)/1e6-0.001)
		events := runUntil(t, w, float64(at)/1e6).Events
		if len(events) == 0 || events[0].Kind != "fault" {
			t.Errorf("the events at %v are %v, want the fault", at, events)
		}
		if at == 9000e6 && w.DelayMS() == 0 {
			t.Error("a late action has changed the start of the trial")
		}
	}
}

// The fixed time and the constant delay make the simulator draw the phases and the ties.
func TestAnActionKeepsThePastOfATrialWithDrawnPhases(t *testing.T) {
	const exact = "fault = [{at = '2s', kind = 'crash', target = 'leader', for = '1s'}]\nnetwork.delay = '5ms'\n"
	for _, keys := range []string{"", "warmup = '1s'"} {
		loaded, err := experiments.LoadText("exact.toml", []byte(exact+keys), experiments.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, cell := range loaded.Cells {
			if got := run.ChanceOf(&cell); !got.Heartbeat || !got.Ties {
				t.Fatalf("%s draws only %+v", &cell, got)
			}
			for _, atMS := range []float64{700, 1500, 2500} {
				s := lab.Of(&cell, 0)
				want := runUntil(t, openSetup(t, s), atMS-0.001).Checksum
				isolate := settings.FaultSpec{At: random.Always(protocols.Time(atMS * 1e6)), Kind: fault.Isolate, Target: fault.Target{Who: fault.Fixed, Node: 1}}
				s.Settings.Faults, s.AddedFaults = append(slices.Clip(s.Settings.Faults), isolate), 1
				w := openSetup(t, s)
				if got := runUntil(t, w, atMS-0.001).Checksum; got != want {
					t.Errorf("%s with %q: an action at %v ms has changed the past", cell.System, keys, atMS)
				}
				if events := runUntil(t, w, atMS).Events; len(events) == 0 || events[0].Kind != "fault" {
					t.Errorf("%s with %q: the events at %v ms are %v, want the fault", cell.System, keys, atMS, events)
				}
			}
		}
	}
}

func TestALargeSeedSurvivesJavaScript(t *testing.T) {
	cell := lateCells(t, "seed = 9007199254740993")[0]
	s := lab.Of(&cell, 0)
	s.Seed = uint64(float64(s.Seed))
	if _, err := lab.Open(&s); err != nil || s.Seed != cell.Seed {
		t.Errorf("seed %d, error %v; want the seed %d", s.Seed, err, cell.Seed)
	}
}
