package lab_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"raftzab/bench/lab"
	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/internal/settings"
)

const scenario = `
title    = "Two writes"
question = "What becomes of them?"
seed     = 5
warmup   = "0s"
observe  = "3s"

[[run]]
mode    = "sim"
systems = ["raft", "zab"]
trials  = 1

[cluster]
voters = 3

[[request]]
at    = "1s"
to    = "leader"
write = 7

[[request]]
at   = "4500ms"
to   = "leader"
read = "leader"

[[fault]]
at     = "2s"
kind   = "crash"
target = "leader"
for    = "1s"
`

func cells(t *testing.T) []run.Cell {
	t.Helper()
	s, err := experiments.LoadText("writes.toml", []byte(scenario), experiments.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s.Cells
}

type step struct {
	Now      float64 `json:"now_ms"`
	Checksum string
	Timers   []float64
	Events   []struct {
		Kind, Text string
		Entries    []struct{ Value uint64 }
	}
}

func open(t *testing.T, cell *run.Cell) *lab.World {
	t.Helper()
	return openSetup(t, lab.Of(cell, 0))
}

// openSetup opens a trial as the page does, with a Setup that has passed through JSON.
func openSetup(t *testing.T, setup lab.Setup) *lab.World {
	t.Helper()
	text, err := json.Marshal(setup)
	if err != nil {
		t.Fatal(err)
	}
	var s lab.Setup
	if err := json.Unmarshal(text, &s); err != nil {
		t.Fatal(err)
	}
	w, err := lab.Open(&s)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func runUntil(t *testing.T, w *lab.World, until float64) (s step) {
	t.Helper()
	text, err := w.Run(until, true)
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAWorldHasTheSameEventsAsReplay(t *testing.T) {
	for _, cell := range cells(t) {
		_, checksum, violation, err := run.Replay(&cell, 0, nil)
		if err != nil || violation != nil {
			t.Fatalf("Replay gives the error %v and the violation %v, want neither", err, violation)
		}
		w, texts, wrote := open(t, &cell), "", 0
		end := 5000 + w.DelayMS()
		for _, until := range []float64{17, 1000.5, 1001, 2000, end} {
			s := runUntil(t, w, until)
			for _, e := range s.Events {
				texts += e.Text + "\n"
				for _, x := range e.Entries {
					if x.Value == 7 {
						wrote++
					}
				}
			}
			if until == end && s.Checksum != fmt.Sprintf("%016x", checksum) {
				t.Errorf("%s: the checksum is %s, and that of the replay %016x", cell.System, s.Checksum, checksum)
			}
			if len(s.Timers) != 3 {
				t.Errorf("%s: timers %v", cell.System, s.Timers)
			}
		}
		if wrote < 3 {
			t.Errorf("%s: %d servers wrote the value into their logs", cell.System, wrote)
		}
		if !strings.Contains(texts, "7") {
			t.Errorf("%s: nobody has read the value:\n%s", cell.System, texts)
		}
	}
}

func TestRunRejectsAnEarlierTime(t *testing.T) {
	w := open(t, &cells(t)[0])
	runUntil(t, w, 100)
	if _, err := w.Run(50, true); err == nil || !strings.Contains(err.Error(), "open it again") {
		t.Errorf("error of Run to an earlier time = %v, want the advice \"open it again\"", err)
	}
}

func TestOpenRejectsAnInvalidSetup(t *testing.T) {
	s := lab.Of(&cells(t)[0], 0)
	s.Settings.Cluster.Voters = 0
	if _, err := lab.Open(&s); err == nil || !strings.Contains(err.Error(), "0 voters") {
		t.Errorf("error of Open without voters = %v, want one with \"0 voters\"", err)
	}
	s = lab.Of(&cells(t)[1], 0)
	s.Settings.Requests = []settings.Request{{Read: "lease"}}
	if _, err := lab.Open(&s); err == nil || !strings.Contains(err.Error(), "request[0].read") {
		t.Errorf("error of Open with an invalid read mode = %v, want one that names request[0].read", err)
	}
}
