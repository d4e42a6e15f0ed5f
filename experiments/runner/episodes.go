package runner

import (
	"cmp"
	"slices"

	"raftzab/internal/episode"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// episodeBytes is the most that the stored episodes of a cell may take, without the columns that identify them.
const episodeBytes = 90_000

// chooseEpisodes returns the episodes that a cell stores. For each quantity, these are the longest and the median one, and as
// far as there is room, the next longest and the quartiles. A merge or a later run chooses among them again, so its longest
// episode is still exact, and its median one is near. Without new trials, it keeps them all.
func chooseEpisodes(all []results.Episode) (chosen []results.Episode) {
	slices.SortFunc(all, func(a, b results.Episode) int {
		return cmp.Or(cmp.Compare(b.Length, a.Length), cmp.Compare(a.Trial, b.Trial))
	})
	ranked := map[episode.Quantity][]results.Episode{}
	for _, e := range all {
		ranked[episode.Quantity(e.Quantity)] = append(ranked[episode.Quantity(e.Quantity)], e)
	}
	room := episodeBytes
	for turn := range 6 {
		for _, q := range episode.Quantities {
			last := len(ranked[q]) - 1
			if turn > last {
				continue
			}
			ranks := lists.AppendNew([]int{}, 0, last/2, min(1, last), last/4, 3*last/4, 2, 3, 4, 5)
			e := ranked[q][ranks[turn]]
			if size := e.Size(); size <= room {
				chosen, room = append(chosen, e), room-size
			}
		}
	}
	slices.SortStableFunc(chosen, func(a, b results.Episode) int { return cmp.Compare(a.Trial, b.Trial) })
	return chosen
}
