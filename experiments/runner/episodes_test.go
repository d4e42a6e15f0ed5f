package runner

import (
	"slices"
	"strings"
	"testing"

	"raftzab/internal/episode"
	"raftzab/internal/results"
)

func TestACellKeepsItsWorstAndMedianEpisodesWithin100KB(t *testing.T) {
	var all []results.Episode
	for trial := range 101 {
		for _, q := range episode.Quantities {
			all = append(all, results.Episode{Trial: trial, Quantity: string(q), Length: results.Number(trial), Events: strings.Repeat(`"xxxx`, 2400)})
		}
	}
	var trials []int
	for _, e := range chooseEpisodes(all) {
		trials = append(trials, e.Trial)
	}
	if want := []int{50, 50, 50, 100, 100, 100}; !slices.Equal(trials, want) {
		t.Errorf("of episodes with 14 KB it keeps the trials %v, want %v", trials, want)
	}
}

func TestALaterRunKeepsAllStoredEpisodes(t *testing.T) {
	var all []results.Episode
	for trial := range 40 {
		all = append(all, results.Episode{Trial: trial, Quantity: "election", Length: results.Number(trial)})
		stored := chooseEpisodes(all)
		if kept := chooseEpisodes(stored); len(kept) != len(stored) {
			t.Errorf("of %d trials, %d episodes are stored, and %d kept", len(all), len(stored), len(kept))
		}
	}
}
