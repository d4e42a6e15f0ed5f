package protocoltest

import (
	"strings"
	"testing"

	"raftzab/internal/fault"
	"raftzab/internal/testenv/need"
	"raftzab/protocols"
)

func TestToyConforms(t *testing.T) {
	need.Slow(t)
	var withObservers, restores, transfers, reads int
	for seed := uint64(1); seed <= 150; seed++ {
		r := inspect(toyProtocol(""), seed)
		if r.Violation != "" {
			t.Fatalf("seed %d: %s", seed, r.Violation)
		}
		withObservers += min(1, r.Learners)
		restores += r.Restores
		transfers += r.Faults[fault.Transfer]
		reads += r.Reads[protocols.ReadIndex]
	}
	// A situation that never occurred has not been tested.
	if withObservers < 50 || restores < 30 || transfers < 100 || reads < 100 {
		t.Errorf("the runs prove little: %d with observers, %d snapshots installed, %d transfers, %d linearizable reads",
			withObservers, restores, transfers, reads)
	}
}

// Check detects each kind of contract violation, and reports the right reason.
func TestEachViolationIsDetected(t *testing.T) {
	for flaw, reason := range map[string]string{
		"is not deterministic":                     "two outputs",
		"keeps what it was lent":                   "two outputs",
		"acts when woken early":                    "before its deadline",
		"asks for the past":                        "wants to be woken",
		"forgets its deadline":                     "leaves Wake as it was",
		"counts writes by two":                     "follows write",
		"keeps what it has not got":                "which its log does not have",
		"does not tell of its log":                 "its writes say",
		"delivers twice":                           "delivers",
		"leaves one out":                           "delivers",
		"rewrites a cell":                          "have become",
		"acknowledges before it is durable":        "disks of",
		"counts its own copy before it is durable": "disks of",
		"commits without a majority":               "on 1 disks",
		"does not answer":                          "has not answered",
		"answers twice":                            "which nobody waits for",
		"refuses what it has ordered":              "RefusedKept",
		"trusts the order of datagrams":            "disks of",
		"counts an observer":                       "disks of",
		"reads what is old":                        "ReadFresh",
		"has its log begin behind its snapshot":    "behind its snapshot",
		"goes back to an older snapshot":           "goes back",
		"sends a snapshot before the last":         "its last write names",
		"sends a snapshot that it has not got":     "which it does not have",
		"sends more than there is":                 "of snapshot",
		"installs before all is there":             "never arrived",
		"goes back to the leader's snapshot":       "it has delivered up to",
		"restores before it is durable":            "durable are the writes",
		"delivers while it installs":               "delivers",
		"forgets to restore":                       "delivers",
	} {
		err := Check(toyProtocol(flaw), 200)
		if err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("%s: %.300v; want %q in it", flaw, err, reason)
		}
	}
}
