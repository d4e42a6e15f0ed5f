package caption

import (
	"slices"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/warning"
	"raftzab/internal/column"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/describe"
)

// addRate counts the trials in the fullest window of each series.
func (c *draft) addRate() {
	trials := trialCount{}
	var windows labels
	var hasIntervals, hasOpenEnds, omitsFailures, endsDiffer, hasGaps, isScattered bool
	for _, panel := range c.Panels {
		for _, s := range panel.Series {
			most := 0
			isScattered = isScattered || s.Scattered
			for _, x := range s.Points {
				v := x.Values[0]
				most = max(most, v.N)
				hasGaps = hasGaps || v.N == 0 && readsAny(stalenessOverTime, panel.Expressions...)
				hasIntervals = hasIntervals || v.Interval != nil
				hasOpenEnds = hasOpenEnds || estimate.OfValue(v).HasOpenEnd()
				omitsFailures = omitsFailures || v.Warning == analysis.WithoutFailures
			}
			trials.add(s.Mode, most)
			if len(s.Points) > 1 { // Short windows are joined, so the key window can be too small.
				windows.add(settings.TimeInWords(number.Field(s.Points[1].X-s.Points[0].X, 6) + "s"))
			}
			endsDiffer = endsDiffer || len(s.Points) > 0 && s.Points[len(s.Points)-1].Values[0].N < most
		}
	}
	window := "windows"
	if windows != nil {
		window += " of " + describe.Alternatives(windows)
	}
	c.addRecovery()
	c.addKey(c.Remarks.FaultSpans, "Grey areas mark faults")
	if f := c.Figure; !f.ShowsMeasuresOverTime() || f.ShowsColumnsOverTime() {
		c.addf("%s of %s, in %s", c.statisticsOverTime(), (&tally{trials: trials}).sizes(), window)
		c.addIf(endsDiffer, "The trials ended at different times, so the last values have fewer trials")
		window = "the same windows"
	}
	if c.Figure.ShowsLatencyOverTime() {
		c.addf("Requests are grouped by their scheduled start into %s, pooled over n = %s", window, (&tally{trials: trials}).sizes())
		c.addIf(isScattered, "A dot stands for all requests of a window with that latency, within 3%")
	}
	c.addWindowColumns(hasGaps)
	c.addServers()
	if c.Figure.ShowsMeasuresOverTime() {
		c.addIf(hasIntervals, "Bands: 95% intervals, where both ends are known")
	} else {
		c.addIf(hasIntervals, "Bands: 95% intervals")
		c.addIf(hasOpenEnds, "A band that reaches the upper edge is unbounded")
	}
	c.addIf(omitsFailures, "Means exclude failed requests")
	c.addIf(c.Remarks.FaultsDiffer, "Fault times vary; those of the first trial are marked")
}

// statisticsOverTime says how the trials of a window are combined. If the measures differ in that, their labels say it.
func (c *draft) statisticsOverTime() string {
	f := *c.Figure
	if !f.ShowsMeasuresOverTime() {
		return "means"
	}
	f.Y, f.Measures = "", slices.DeleteFunc(append([]string{f.Y}, f.Measures...), column.NamesRequests)
	return statisticsOf(&f)
}

// addWindowColumns says what a column means within one window, where that is not obvious.
func (c *draft) addWindowColumns(hasGaps bool) {
	if c.shows([]string{"reads_failed", "writes_failed"}) {
		text := "Failed requests count at their scheduled start"
		if timeout := c.sharedBy(c.cells, "workload.timeout"); timeout != "" {
			how := "rejected"
			if c.anyCell(func(s *settings.Settings) bool { return s.Workload.LeaveDead }) {
				how += ", abandoned at a dead or deposed server"
			}
			text += "; they were " + how + ", or timed out after " + timeout
		}
		c.add(text)
	}
	rejectsReads := func(cell *analysis.Cell) bool {
		return cell.Count(func(t *results.Trial) bool { return t.ReadsFailed > 0 }) > 0
	}
	if c.shows(stalenessOverTime) && slices.ContainsFunc(c.cellsWithRows(), rejectsReads) {
		c.add("Staleness describes only answered reads, so it also falls when a server stops serving")
	}
	c.addIf(hasGaps, "Staleness has a gap where no read was answered")
	c.addIf(c.shows([]string{"terms"}), "New terms (Zab: epochs) are the increase in the highest term of any running server since the warm-up")
}

var stalenessOverTime = []string{"stale", "k_max", "t_max_ms"}

// addServers says what the curve of a server shows.
func (c *draft) addServers() {
	if !c.Figure.ShowsServersOverTime() {
		return
	}
	c.add("Each curve shows the reads that one server answered")
	c.addIf(c.shows([]string{"reads_failed"}), "A failed read counts at the last server that it tried")
	const mixes = " between trials, so a curve mixes "
	c.addIf(c.Remarks.LeadersDiffer, "The leader differs"+mixes+"leaders and followers")
	c.addIf(c.Remarks.TargetsDiffer, "The targets of the faults differ"+mixes+"affected and unaffected servers")
}

// addRecovery says why a curve may not return to its level when a fault ends, which readers would blame on the protocol.
func (c *draft) addRecovery() {
	var stays, moves, returns, seeksNearest, leaves, backsOff bool
	for _, cell := range c.cells {
		s := settings.Of(cell.Settings)
		if settings.LongestFault(s, isOutage) > 0 && !s.Clients.IsStock() {
			stays, moves = stays || s.Workload.Stay, moves || !s.Workload.Stay
			returns, leaves = returns || s.Workload.Return, leaves || s.Workload.LeaveDead
			isNearest := func(place string) bool { return strings.HasPrefix(place, "nearest") }
			seeksNearest = seeksNearest || slices.ContainsFunc([]string{s.Workload.Attach, s.Readers.Attach, s.Writers.Attach}, isNearest)
		}
		waitsLong := s.Network.Channel != settings.Datagram && time.Duration(s.Network.RTOMax) > time.Second
		backsOff = backsOff || waitsLong && settings.LongestFault(s, cutsLinks) > time.Second
	}
	c.addIf(stays && !moves, "Clients never switch servers")
	when, then := "after a failed request", "do not switch back"
	if leaves {
		when += " or when theirs is dead"
	}
	if seeksNearest {
		then = "those of the nearest server keep trying to return to it"
	} else if returns {
		then = "readers return once their server serves again"
	}
	c.addIf(moves && !stays && !c.showsOnly("terms"), "Clients switch servers "+when+", and "+then)
	c.addIf(backsOff && !slices.ContainsFunc(c.Notes, warning.IsOfBackoff), "A healed link resumes with TCP's next retransmission, which can take as long as the partition")
}

func (c *draft) showsOnly(name string) bool { return slices.Equal(c.columns(), []string{name}) }

func cutsLinks(f settings.FaultSpec) bool { return f.Kind.Has(fault.Cuts) }
func isOutage(f settings.FaultSpec) bool  { return f.Kind.Has(fault.Stops) || f.Kind.Has(fault.Deposes) }
