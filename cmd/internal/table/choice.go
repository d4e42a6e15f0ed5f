package table

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/analysis"
	"raftzab/analysis/difference"
	"raftzab/experiments/runner"
	"raftzab/internal/column"
	"raftzab/internal/metric"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A rank says which quantities a long table keeps.
type rank int

const (
	essential rank = iota // the most important usual quantities, and those of the first figure
	asked                 // by the key columns, or by another figure
	usual
)

// These limit the quantities that nobody has asked for.
const mostUsual, mostEssential = 6, 3

// addsNews has the conditions of the ranked columns that often repeat another one, or have an obvious value. Such a column is
// shown only if some cell meets its condition.
var addsNews = map[string]func(runner.Cell) bool{
	column.Outage:        hasFailover,
	analysis.LongestWait: hasOtherStall,
	column.Survival:      outlivesFault,
	throughput:           func(c runner.Cell) bool { return settings.HasClosedLoop(&c.Spec.Settings) },
	"settled":            hasTrial(isUnstable),
	"leader_changes":     hasOtherChanges,
	"leader_stayed":      sometimesKeepsLeader,
	"down_ms":            hasOtherDowntime,
	"stale":              func(c runner.Cell) bool { return c.Spec.Settings.Workload.Reads < 1 },
	"split_votes":        hasTrial(func(t *results.Trial) bool { return t.Rounds > 1 && t.SplitVotes == 0 }),
	"failed_prevotes":    hasTrial(func(t *results.Trial) bool { return t.FailedPreVotes > 0 }),
	"leader":             hasUnequalServers,
}

// chooseQuantities fills the table. A statistic that a figure asks for takes the place of the usual one of its subject.
func (s *summary) chooseQuantities() {
	wanted := s.askedMeasures()
	for _, q := range s.usualQuantities() {
		if i := slices.IndexFunc(wanted, func(o measure) bool { return o.subject() == q.subject() }); i >= 0 {
			wanted[i].rank = min(q.rank, wanted[i].rank)
		} else {
			s.quantities = append(s.quantities, q)
		}
	}
	for _, x := range wanted {
		if x.place() < len(results.Ranked) { // a main quantity matters in all cells, also if a figure shows only some
			x.selects = nil
		}
		s.add(x)
	}
	slices.SortStableFunc(s.quantities, func(a, b *quantity) int { return a.place() - b.place() })
	s.addTail()
	s.quantities = append(s.quantities, s.replies()...)
	if s.Verbose {
		s.addDetails()
	}
}

// addTail follows the first quantity, if it is a typical time, by the high quantiles that its trials support.
func (s *summary) addTail() {
	if len(s.quantities) == 0 || s.quantities[0].slowest() == "" || s.quantities[0].tree().Statistic().OfRequests() {
		return
	}
	first := s.quantities[0]
	var tail []*quantity
	for _, p := range []float64{0.99, 0.999, 0.9999} {
		x := newMeasure(fmt.Sprintf("quantile(%s, %g)", first.column(), p)).withPlaceOf(first.measure)
		x.rank = usual
		isSupported := func(r reading) bool { return r.Value != nil && metric.Supports(r.N, p) }
		isShown := func(q *quantity) bool { return q.expression == x.expression }
		isCommon := !s.Scenario.HasRanges || first.all(isSupported) // a plan gives many trials only to a few cells
		if slices.ContainsFunc(first.readings, isSupported) && isCommon && !slices.ContainsFunc(s.quantities, isShown) {
			tail = append(tail, s.read(x))
		}
	}
	s.quantities = slices.Insert(s.quantities, 1, slices.DeleteFunc(tail, (*quantity).isEmpty)...)
}

// usualQuantities returns the first ranked columns that have something to say. It keeps the others for the notes.
func (s *summary) usualQuantities() (all []*quantity) {
	for _, c := range results.Ranked {
		if isNews := addsNews[c.Name]; isNews != nil && !slices.ContainsFunc(s.Cells, isNews) {
			continue
		}
		x := measureOf(c)
		if c.Steady {
			x.selects = func(c runner.Cell) bool { return settings.IsSteady(&c.Spec.Settings) }
		}
		if len(all) < mostEssential {
			x.rank = essential
		}
		switch q := s.estimate(x); {
		case q == nil:
		case c.Bursts && q.all(reading.isZero), all != nil && q.all(func(r reading) bool { return r.words == noElection }):
			s.unseen = append(s.unseen, c)
		case len(all) == mostUsual:
			s.surplus = append(s.surplus, c)
		default:
			all = append(all, q)
		}
	}
	return all
}

// addDetails adds each summarized or ranked column, and the median and the tail of the ranked times.
func (s *summary) addDetails() {
	for _, c := range results.Columns {
		if c.Summary > 0 || c.Rank > 0 {
			s.add(measureOf(c))
		}
		if c.Rank > 0 && c.Unit == "ms" && !c.Steady {
			for _, text := range []string{"median(%s)", "quantile(%s, 0.95)"} {
				s.add(measureOf(results.Column{Statistic: fmt.Sprintf(text, c.Name)}))
			}
		}
	}
}

// askedMeasures returns the statistics of the figures, and the usual one for each other subject that the scenario names.
func (s *summary) askedMeasures() (all []measure) {
	var named []measure
	for i, f := range s.file.Figures {
		for _, x := range figureMeasures(f, s.scope) {
			x.rank = min(rank(i), asked)
			if x.namesOnlySubject {
				named = append(named, x)
			} else {
				all = append(all, x)
			}
		}
	}
	for _, name := range requestedColumns(s.Scenario) {
		x := newMeasure(name)
		x.rank, named = asked, append(named, x)
	}
	for _, x := range named {
		if i := slices.IndexFunc(all, func(o measure) bool { return o.subject() == x.subject() }); i >= 0 {
			x = all[i].withPlaceOf(x)
		}
		all = append(all, x)
	}
	return all
}

// add adds a measure, if some cell has it. If the table has it already, that quantity takes its rank and its cells.
func (s *summary) add(x measure) {
	q := s.estimate(x)
	if q == nil {
		return
	}
	i := slices.IndexFunc(s.quantities, func(o *quantity) bool { return o.expression == q.expression })
	if i < 0 {
		s.quantities = append(s.quantities, q)
		return
	}
	known := s.quantities[i]
	known.rank = min(known.rank, q.rank)
	for cell, r := range known.readings {
		known.readings[cell] = cmp.Or(r, q.readings[cell])
	}
}

func (s *summary) shows(name string) bool {
	return slices.ContainsFunc(s.quantities, func(q *quantity) bool { return slices.Contains(q.tree().Columns(), name) })
}

// count counts the matching trials of a cell in which the fault began.
func count(c runner.Cell, match func(*results.Trial) bool) int {
	return c.Begun().Count(match)
}

func hasTrial(match func(*results.Trial) bool) func(runner.Cell) bool {
	return func(c runner.Cell) bool { return c.Begun().Has(match) }
}

func isUnstable(t *results.Trial) bool { return t.Settled != "" && t.Settled != results.Stable }
func hasFault(c runner.Cell) bool      { return len(c.Spec.Settings.Faults) > 0 }

func hasFailover(c runner.Cell) bool {
	return hasFault(c) && c.Begun().Has(func(t *results.Trial) bool { return t.LeaderStayed != 1 })
}

// hasOtherStall reports whether the failover time misses the longest write stall of some trial.
func hasOtherStall(c runner.Cell) bool {
	healthy := difference.HealthyStall(&c.Spec.Settings)
	return !settings.OnlyKillsLeader(&c.Spec.Settings) && c.Begun().Has(func(t *results.Trial) bool {
		isFailover := analysis.RangeOf(t, analysis.LongestWait).Low <= max(healthy, 1.2*analysis.RangeOf(t, "outage_ms").Low)
		return !isFailover || t.LeaderStayed == 1 || analysis.EndsWithoutMajority(t)
	})
}

// outlivesFault reports whether an old leader has committed for a noticeable part of an election's length.
func outlivesFault(c runner.Cell) bool {
	return c.Begun().Has(func(t *results.Trial) bool { return t.SurvivalMS > t.ElectMS/10 })
}

// hasOtherChanges reports whether the election latency leaves open how often the leader changed.
func hasOtherChanges(c runner.Cell) bool {
	isIdle := !hasFault(c) && c.Spec.Settings.Workload.Clients == 0
	return isIdle || c.Begun().Has(func(t *results.Trial) bool { return t.LeaderChanges > 1 || t.LeaderChanges > 0 && !hasFault(c) })
}

func sometimesKeepsLeader(c runner.Cell) bool {
	return c.Begun().Has(func(t *results.Trial) bool { return t.LeaderStayed == 0 }) &&
		c.Begun().Has(func(t *results.Trial) bool { return t.LeaderStayed == 1 })
}

// hasOtherDowntime reports whether the longest stall misses most of a trial's downtime, as it does with many short outages.
func hasOtherDowntime(c runner.Cell) bool {
	return c.Begun().Has(func(t *results.Trial) bool {
		return t.DownMS > 0 && (!hasFault(c) || float64(t.DownMS) > 2*analysis.RangeOf(t, analysis.LongestWait).Low)
	})
}

// hasUnequalServers reports whether the scenario gives some servers a better chance to win.
func hasUnequalServers(c runner.Cell) bool {
	x := &c.Spec.Settings
	return settings.PlacesDiffer(x) || len(x.Nodes) > 0 || !x.Cluster.StartsWithMajority()
}
