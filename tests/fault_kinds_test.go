package tests

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/experiments/scenario"
	"raftzab/internal/fault"
	"raftzab/internal/text/manual"
	"raftzab/internal/trace"
)

// This file checks every declared kind of fault, with an example that it builds from the kind's keys.

// exampleValues has a value for each key that some kind needs. The faults begin at 2s.
var exampleValues = map[string]string{
	"target": `"node:1"`, "from": `"node:1"`, "groups": "[[1, 2], [3, 4, 5]]", "for": `"1s"`, "down": `"200ms"`, "up": `"200ms"`,
	"delay": `"50ms"`, "loss": "0.5", "bandwidth": "10_000", "fsync": `"500ms"`, "drift": "0.5",
}

// exampleOf returns a fault with the required keys, one of the alternative keys, and the extra keys.
func exampleOf(t *testing.T, kind fault.Kind, extra ...string) string {
	t.Helper()
	keys := kind.Keys()
	names := slices.Concat(keys.Required, extra)
	if keys.OneOf != nil {
		names = append(names, keys.OneOf[max(0, slices.IndexFunc(keys.OneOf, func(key string) bool { return exampleValues[key] != "" }))])
	}
	text := fmt.Sprintf(`at = "2s", kind = "%v"`, kind)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		value := exampleValues[name]
		switch {
		case value == "":
			t.Fatalf("%v needs the key %s; add it to exampleValues", kind, name)
		case name == "target" && (kind == fault.Transfer || kind == fault.Disk): // followers commit without the leader's disk
			value = `"follower"`
		case name == "target" && kind == fault.Add:
			value = `"spare"`
		}
		text += ", " + name + " = " + value
	}
	return "{" + text + "}"
}

// loadExample loads a cell of five voters that server 1 leads. Its links have a constant delay of 1 ms, and always carry a
// heartbeat or its reply.
func loadExample(t *testing.T, system string, faults ...string) (*run.Cell, error) {
	t.Helper()
	text := fmt.Sprintf("title = 't'\nquestion = 'q'\nobserve = '8s'\nnetwork.delay = '1ms'\nprobe.interval = '100ms'\n"+
		"fault = [%s]\nrun = [{mode = 'sim', systems = [%q], trials = 1}]\n", strings.Join(faults, ", "), system)
	text += "raft.heartbeat = '2ms'\n[cluster]\nvoters = 5\nleader = 'node:1'\n"
	if strings.Contains(text, `"spare"`) {
		text += "spare = 1\n"
	}
	file := filepath.Join(t.TempDir(), "x.toml")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	found, err := experiments.Load([]string{file}, experiments.Options{})
	if err != nil {
		return nil, err
	}
	return &found[0].Cells[0], nil
}

// messagesUnder simulates our Raft, and returns the messages between its servers.
func messagesUnder(t *testing.T, faults ...string) []trace.Event {
	t.Helper()
	cell, err := loadExample(t, "raft", faults...)
	if err != nil {
		t.Fatalf("the faults %s are rejected: %v", faults, err)
	}
	recorded, violation, err := run.Record(cell, 0)
	if err != nil || violation != nil {
		t.Fatalf("the faults %s: error %v, violation %v, want neither", faults, err, violation)
	}
	return slices.DeleteFunc(recorded.Events, func(e trace.Event) bool { return e.Kind != trace.Message })
}

// wantHealthy checks that in the ninth second all servers send messages, and that these arrive without delay.
func wantHealthy(t *testing.T, faults ...string) {
	t.Helper()
	senders := map[run.NodeID]bool{}
	for _, m := range messagesUnder(t, faults...) {
		if time.Duration(m.At).Truncate(time.Second) != 8*time.Second {
			continue
		}
		senders[m.Node] = true
		if m.Lost != "" || m.Arrival == 0 || time.Duration(m.Arrival-m.At) > 2*time.Millisecond {
			t.Fatalf("long after the end of %s, a message is lost or late: %+v; see Fault.Undo and package faultstate", faults, m)
		}
	}
	if len(senders) != 5 {
		t.Errorf("long after the end of %s, only the servers %v send messages; see Fault.Undo and package faultstate", faults, senders)
	}
}

func TestEachKindOfFaultHasAnEffectAndEnds(t *testing.T) {
	const heal = `{at = "3s", kind = "heal"}`
	undisturbed := messagesUnder(t, `{at = "2s", kind = "link", loss = 0}`)
	areAlike := func(a, b trace.Event) bool { return a.At == b.At && a.Arrival == b.Arrival && a.Lost == b.Lost }
	for kind := range fault.AllKinds {
		if kind.Has(fault.Repairs) {
			continue // alone, it has nothing to repair
		}
		t.Run(kind.String(), func(t *testing.T) {
			example := exampleOf(t, kind)
			if slices.EqualFunc(messagesUnder(t, example), undisturbed, areAlike) {
				t.Errorf("%s changes no message in the simulator; see its traits, Fault.Covers and bench/sim/inject.go", example)
			}
			if kind.Keys().Has("for") {
				wantHealthy(t, exampleOf(t, kind, "for"))
			}
			if kind.Has(fault.Cuts) {
				wantHealthy(t, example, heal)
			} else if _, err := loadExample(t, "raft", example, heal); err == nil {
				t.Errorf("a heal after %s is accepted, although it ends only the kinds with the trait Cuts", example)
			}
		})
	}
}

func TestEverySystemSupportsEachKindOfLinkFault(t *testing.T) {
	for _, system := range run.Systems {
		for _, kind := range fault.OnLinks.Kinds() {
			for _, mode := range []run.Mode{run.Sim, run.Live} {
				if !system.Supports(run.World{Mode: mode}, kind) {
					t.Errorf("%s does not support %v in mode %v; see internal/catalog/systems.go", system.Name, kind, mode)
				}
			}
		}
	}
}

func TestEachKindOfFaultHasKnownKeysAndIsInTheManual(t *testing.T) {
	for kind := range fault.AllKinds {
		keys := kind.Keys()
		for _, key := range slices.Concat(keys.Required, keys.Optional, keys.OneOf) {
			if !slices.Contains(scenario.Keys(), "fault[0]."+key) {
				t.Errorf("%v accepts the key %s, which is not a field of settings.FaultSpec", kind, key)
			}
		}
		if len(manual.FindFaults(kind.String())) == 0 {
			t.Errorf("%v is missing from the table of kinds in docs/reference/faults.md", kind)
		}
	}
}
