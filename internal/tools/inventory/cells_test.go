package main

import (
	"slices"
	"testing"

	"raftzab/internal/study/evidence"
)

const reference = "../../../results/reference"

// knownWeaknesses has the cells that miss the plan. The sentences that rest on them say so.
var knownWeaknesses = map[string]string{
	"pause-stale-reads: zookeeper live local":          "few starts",
	"pause-stale-reads: zookeeper live isolated-local": "few starts",
}

func TestTheReferenceIsCurrentAndMeetsItsPlan(t *testing.T) {
	plan, err := evidence.Read(reference)
	if err != nil {
		t.Fatal(err)
	}
	cells, err := readCells(reference)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range cells {
		name := c.folder + ": " + c.ID.String()
		if c.outdated != nil {
			t.Errorf("%s has the errors %v; run make reference", name, c.outdated)
		}
		if got, want := c.weakness(), knownWeaknesses[name]; got != want {
			t.Errorf("%s has the weakness %q, want %q; see plan.toml", name, got, want)
		}
		if _, isPlanned := plan[c.folder]; c.Mode == "live" && !isPlanned {
			t.Errorf("plan.toml lacks the folder %s", c.folder)
		}
	}
	for folder, needs := range plan {
		for _, need := range needs {
			if !slices.ContainsFunc(cells, func(c cell) bool { return c.folder == folder && need.Covers(c.ID) }) {
				t.Errorf("%s has no cell for %q", folder, need.For)
			}
		}
	}
}
