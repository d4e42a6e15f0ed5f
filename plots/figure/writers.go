package figure

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"

	"raftzab/internal/scenario/stored"
	"raftzab/results"
)

// If a follower forwards a write, the write is acknowledged later, and fewer reads are stale. Some systems
// cannot forward writes, so their writers always use the leader, whatever the scenario says. The captions of
// figures name these systems.

// writerPlacement reports whether the settings attach writers to servers other than the leader. The second
// result is true if this placement comes from the [writers] section. Writers that search for the leader with each
// write begin at their own server in every system, so they need no note.
func writerPlacement(settings json.RawMessage) (elsewhere, explicit bool) {
	s := stored.Decode(settings)
	if s.Workload.FindLeader == "each" {
		return false, false
	}
	elsewhere = cmp.Or(s.Writers.Attach, s.Workload.Attach, "leader") != "leader"
	return elsewhere, elsewhere && s.Writers.Attach != ""
}

// ignoresWriters reports whether the [writers] section has no effect on a system, because the system cannot
// forward writes.
func ignoresWriters(c *results.Cell, settings json.RawMessage) bool {
	_, explicit := writerPlacement(settings)
	return explicit && !c.Forwards()
}

var stalenessColumns = regexp.MustCompile(`\b(stale|k_max|k_p99|t_max_ms|t_p99_ms|apply_lag_\w+|visible_\w+)\b`)

// WritersNote returns the caption note about systems that do not forward writes. It returns "" if the figure
// needs no such note.
func (f *Figure) WritersNote(cells []Placed) string {
	var names []string
	asked, compared := false, false
	for _, p := range cells {
		elsewhere, explicit := writerPlacement(p.Cell.Settings)
		switch name := p.Cell.Title(); {
		case !elsewhere:
		case p.Cell.Forwards():
			compared = true
		default:
			asked = asked || explicit
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	live := slices.ContainsFunc(cells, func(p Placed) bool { return p.Cell.Mode == "live" })
	matters := f.Mark == Visibility || slices.ContainsFunc(f.expressions(), func(m string) bool { return stalenessColumns.MatchString(m) || live && speedColumns.MatchString(m) })
	if names == nil || !asked && !(compared && matters) {
		return ""
	}
	if len(names) == 1 {
		return names[0] + " does not forward writes, so its writers are at the leader"
	}
	return joinNames(names) + " do not forward writes, so their writers are at the leader"
}
