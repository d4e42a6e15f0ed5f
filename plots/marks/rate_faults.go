package marks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/random"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
)

// describeFaults adds the exact times, the targets and the durations from the settings to the faults of a trial. The labels of
// the given marks list what began or ended in a window of the given width.
func describeFaults(marks []faultMark, faults []settings.FaultSpec, width float64) (described []faultMark) {
	const lateness = 0.1 // of a live fault, in seconds
	for _, m := range marks {
		words, window := strings.Fields(m.Label), m.At
		if words == nil {
			continue
		}
		isInWindow := func(at float64) bool { return at > window-lateness && at < window+width }
		var targets, fsyncs []string
		for _, f := range faults {
			if f.At.Shape != random.Constant { // the settings do not say when it came
				continue
			}
			at, lasts := secondsOf(f.At.A), secondsOf(f.For)
			if f.Kind.String() == words[0] && isInWindow(at) {
				targets = append(targets, f.Target.String())
				m.At, m.Lasts = at, lasts
				if f.Fsync != nil && *f.Fsync != random.Always(0) {
					fsyncs = append(fsyncs, figure.Plain(f.Fsync.String()))
				}
			} else if lasts > 0 && isInWindow(at+lasts) {
				m.At = at + lasts
			}
		}
		m.Label = strings.Join(slices.Compact(words), " ")
		switch n := len(targets); {
		case n == 1 && targets[0] != "":
			m.Label += ": " + targets[0]
		case n > 1 && !slices.ContainsFunc(targets, func(t string) bool { return t != "follower" }):
			m.Label += fmt.Sprintf(": %d followers", n)
		}
		if fsyncs != nil {
			m.Label += ", fsync " + strings.Join(slices.Compact(fsyncs), " and ")
		}
		described = append(described, m)
	}
	return described
}

func secondsOf[T ~int64](t T) float64 { return settings.Milliseconds(t) / 1000 }

// mergeFaults returns the faults of two series in the order of their times, each once.
func mergeFaults(a, b []faultMark) []faultMark {
	all := slices.Concat(a, b)
	slices.SortStableFunc(all, func(x, y faultMark) int { return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(x.Label, y.Label)) })
	return slices.Compact(all)
}
