package run

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"raftzab/bench/internal/panics"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/protocols"
	"raftzab/raft"
)

// breakHandler causes a panic in the next failover.
func breakHandler(h *trialHandler) {
	h.config.IsElectionMessage = func(uint8) bool { panic("a bug in a meter") }
}

// wantHarnessError measures a trial that must fail because of a panic of the harness.
func wantHarnessError(t *testing.T, cell *Cell, w worker) {
	t.Helper()
	result, err := newRunner(t.Context(), cell, Options{}).measure(w, 0)
	if !errors.Is(err, panics.ErrHarness) || result.Breaches != nil || result.Rows[0].Outcome != results.Failed {
		t.Errorf("%s: error %v, violations %v; want a failed trial and an error of the harness", cell, err, result.Breaches)
	}
}

func TestAPanicOfTheHarnessIsNoViolation(t *testing.T) {
	for name, system := range map[string]*System{"raft": raftSystem, "hashicorp": hashicorpSystem} {
		cell := failoverCell(name, fault.Crash, 1)
		w, err := system.open(t.Context(), cell, nil)
		if err != nil {
			t.Fatal(err)
		}
		switch w := w.(type) {
		case steppable:
			breakHandler(w.trialHandler())
		case *hashicorpWorker:
			breakHandler(&w.handler)
		}
		wantHarnessError(t, cell, w)
	}
}

func TestAPanicOfAReplicaIsAViolation(t *testing.T) {
	broken := func(*settings.Settings, simMembers) factory[raft.Message] {
		return func(NodeID, protocols.Recovered, *rand.Rand) protocols.Replica[raft.Message] {
			return (*raft.Replica)(nil)
		}
	}
	w, err := simOpener("raft", broken, raft.ElectionKind, nil, nil, nil)(t.Context(), failoverCell("raft", fault.Crash, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	what, err := w.(*simWorker[raft.Message]).simulate(0)
	if err != nil || !strings.HasPrefix(what, "panic: ") {
		t.Errorf("violation %q, error %v; want only a violation", what, err)
	}
}
