package figure

import (
	"cmp"
	"encoding/json"
	"strings"

	"raftzab/internal/scenario/stored"
	"raftzab/internal/study/unequal"
	"raftzab/results"
)

// ignoresWriters reports whether the [writers] section has no effect on a system, because the system cannot forward writes.
// Writers that search for the leader with each write begin at their own server in every system.
func ignoresWriters(c *results.Cell, settings json.RawMessage) bool {
	s := stored.Decode(settings)
	return cmp.Or(s.Writers.Attach, "leader") != "leader" && s.Workload.FindLeader != "each" && !c.Forwards()
}

// WritersNote returns the caption note about systems that do not forward writes. It returns "" if the figure
// needs no such note.
func (f *Figure) WritersNote(placed []Placed) string {
	var cells []*results.Cell
	for _, p := range placed {
		cells = append(cells, p.Cell)
	}
	measures := f.expressions()
	if measures == nil { // it may show anything
		measures = []string{"stale"}
	}
	for _, note := range unequal.Notes(cells, measures) {
		if strings.Contains(note, "not forward writes") {
			return note
		}
	}
	return ""
}
