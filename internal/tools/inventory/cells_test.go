package main

import (
	"maps"
	"slices"
	"testing"

	"raftzab/internal/study/citations"
)

const reference = "../../../results/reference"

// knownWeaknesses counts the cells that miss the plan, by folder and weakness. The sentences that rest on them say so.
var knownWeaknesses = map[string]int{
	"pause-stale-reads: few starts": 2,
	"replace-server: few trials":    6,
	"returning-leader: few trials":  8,
	"rolling-restart: few starts":   1,
	"saturation: few trials":        16,
	"timeouts: few trials":          1,
}

func TestTheReferenceIsCurrentAndMeetsItsPlan(t *testing.T) {
	plan, err := citations.Read(reference)
	if err != nil {
		t.Fatal(err)
	}
	cells, err := readCells(reference)
	if err != nil {
		t.Fatal(err)
	}
	weaknesses := map[string]int{}
	for _, c := range cells {
		if c.outdated != nil {
			t.Errorf("%s: %s has the errors %v; run make reference", c.folder, c.ID, c.outdated)
		}
		if weakness := c.weakness(); weakness != "" {
			weaknesses[c.folder+": "+weakness]++
		}
		if _, isPlanned := plan[c.folder]; c.Mode == "live" && !isPlanned {
			t.Errorf("plan.toml lacks the folder %s", c.folder)
		}
	}
	if !maps.Equal(weaknesses, knownWeaknesses) {
		t.Errorf("cells that are too weak for plan.toml: %v, want %v", weaknesses, knownWeaknesses)
	}
	for folder, needs := range plan {
		for _, need := range needs {
			if !slices.ContainsFunc(cells, func(c cell) bool { return c.folder == folder && need.Covers(c.ID) }) {
				t.Errorf("%s has no cell for %q", folder, need.For)
			}
		}
	}
}
