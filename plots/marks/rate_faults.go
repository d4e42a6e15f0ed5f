package marks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/fault"
	"raftzab/internal/random"
	"raftzab/internal/settings"
)

// describeFaults adds the exact times, targets, values and durations from the settings to the faults of a trial. The labels
// of the given marks list the kinds that began or ended in a window of the given width.
func describeFaults(marks []faultMark, faults []settings.FaultSpec, width float64) (described []faultMark) {
	matcher := faultMatcher{faults: faults, width: width, began: map[int]float64{}, ambiguous: map[string]bool{}}
	for _, m := range marks {
		kinds, events := strings.Fields(m.Label), map[string]int{}
		for _, kind := range kinds {
			events[kind]++
		}
		matcher.window = m.At
		for _, f := range faults {
			if end := secondsOf(f.At.A) + secondsOf(f.For); f.At.Shape == random.Constant && f.For > 0 && matcher.overlaps(end, end) {
				m.At = end
			}
		}
		var labels []string
		for _, kind := range distinct(kinds) {
			labels = append(labels, withDetails(kind, matcher.details(&m, kind, events[kind])))
		}
		if labels != nil {
			m.Label = strings.Join(labels, "; ")
			described = append(described, m)
		}
	}
	return described
}

// A faultMatcher finds the faults of the scenario behind the kinds that the windows record. Times are in seconds.
type faultMatcher struct {
	faults        []settings.FaultSpec
	window, width float64
	began         map[int]float64 // the window of each fault so far
	ended         []int
	ambiguous     map[string]bool // kinds whose faults can occur in any order; a guessed value could be wrong
}

func (m *faultMatcher) overlaps(from, to float64) bool {
	const lateness = 0.1 // of a live fault
	return to > m.window-lateness && from < m.window+m.width-1e-9
}

// details returns the targets and values of a window's events of one kind, and moves the mark to their exact time.
func (m *faultMatcher) details(mark *faultMark, kind string, events int) []string {
	if m.ambiguous[kind] {
		return nil
	}
	events -= m.endings(kind)
	if events <= 0 {
		return []string{restored}
	}
	var targets, values []string
	for _, i := range m.beginnings(kind, events) {
		f := &m.faults[i]
		m.began[i] = m.window
		targets, values = append(targets, f.Target.String()), append(values, valuesOfFault(f)...)
		if at := secondsOf(f.At.A); f.At.Shape == random.Constant && m.overlaps(at, at) {
			mark.At, mark.Lasts = at, max(mark.Lasts, settings.Length(&settings.Settings{Faults: m.faults}, *f).Seconds())
		}
	}
	if n := len(targets); n > 1 && slices.Equal(distinct(targets), []string{"follower"}) {
		targets = []string{fmt.Sprintf("%d followers", n)}
	} else if n > 1 {
		targets = nil
	}
	return append(targets, values...)
}

// endings counts the events of a kind that end an earlier fault.
func (m *faultMatcher) endings(kind string) (events int) {
	for i, f := range m.faults {
		began, ok := m.began[i]
		undo, _ := fault.Fault{Kind: f.Kind}.Undo()
		isOpen := ok && undo.Back && f.For > 0 && !slices.Contains(m.ended, i)
		if end := began + secondsOf(f.For); isOpen && f.Kind.String() == kind && m.overlaps(end, end+m.width) {
			m.ended, events = append(m.ended, i), events+directions(f)
		}
	}
	return events
}

// beginnings returns the faults that are due in the window, or else those that are still waiting for their target.
func (m *faultMatcher) beginnings(kind string, events int) (due []int) {
	var waiting []int
	for i, f := range m.faults {
		_, hasBegun := m.began[i]
		switch latest, _ := f.At.Most(); {
		case hasBegun || f.Kind.String() != kind:
		case m.overlaps(secondsOf(f.At.Least()), secondsOf(latest)):
			due = append(due, i)
		case secondsOf(latest) < m.window:
			waiting = append(waiting, i)
		}
	}
	if due == nil {
		due = waiting
	}
	for _, i := range due {
		if events <= 0 {
			m.ambiguous[kind] = true
			return nil
		}
		events -= directions(m.faults[i])
	}
	return due
}

func directions(f settings.FaultSpec) int {
	if f.Both {
		return 2
	}
	return 1
}

func secondsOf[T ~int64](t T) float64 { return settings.Milliseconds(t) / 1000 }

// mergeFaults returns the faults of two series in the order of their times, each once.
func mergeFaults(a, b []faultMark) []faultMark {
	all := slices.Concat(a, b)
	slices.SortStableFunc(all, func(x, y faultMark) int { return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(x.Label, y.Label)) })
	return slices.Compact(all)
}
