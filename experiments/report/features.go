package report

import (
	"cmp"
	"fmt"
	"slices"

	"raftzab/analysis/confidence"
	"raftzab/analysis/estimate"
	"raftzab/analysis/expression"
	"raftzab/analysis/headline"
	"raftzab/analysis/summary"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

// A feature is a card that follows the main questions on the page.
type feature struct {
	Title, Design string
	Finding       string // what the results show; can be empty
	Scenario      *Scenario
	Figure        *Figure
}

// featureOf returns nil unless the built-in scenario has the trials for its figure. It also does so if the page already opens
// with that scenario.
func featureOf(r *Report, name, title, design string) *feature {
	s, f := r.figureOf(name)
	if f == nil || f.SVG == nil || f.lacksTrials || !s.isBuiltIn() || slices.Contains(r.Answers(), s) {
		return nil
	}
	return &feature{Title: title, Design: design, Scenario: s, Figure: f}
}

// explanationOf returns the card that says how much of the gap in failover time is the protocol, or nil.
func explanationOf(r *Report) *feature {
	x := featureOf(r, headline.Explanation, "How much of the failover gap is the protocol?",
		"Each step keeps the earlier changes. After a crash, the mean gap is failure detection, and vanishes once Raft reacts "+
			"to closed connections. What remains is a tail, because Raft's votes can split, and a split vote costs a whole timeout.")
	if x == nil {
		return nil
	}
	isSimple := func(f Figure) bool { return f.Name == headline.ExplanationFigure && f.SVG != nil && !f.lacksTrials }
	if i := slices.IndexFunc(x.Scenario.Figures, isSimple); i >= 0 { // earlier results have only the full ladder
		x.Figure = &x.Scenario.Figures[i]
	}
	return x
}

// featuresOf returns the cards on Zab's design.
func featuresOf(r *Report) (all []feature) {
	add := func(name, title, design string, finding func(*Scenario) string) {
		if x := featureOf(r, name, title, design); x != nil {
			x.Finding = finding(x.Scenario)
			all = append(all, *x)
		}
	}
	add("who-wins", "Epochs and myid", "A Zab server votes for the highest (epoch, zxid, myid) that it hears of in time. "+
		"A Raft server votes for the first candidate whose log is at least as up to date as its own.",
		func(s *Scenario) string { return s.winners })
	add("observers", "Observers", "An observer receives every committed write and serves reads, but has no vote, "+
		"so no write waits for it. Raft calls such a server a learner.", describeObservers)
	return all
}

// describeWinners says how often the highest myid wins in the rows of who-wins. It returns "" for other results.
func describeWinners(d *results.Data) string {
	if d.Manifest.Scenario != "who-wins" {
		return ""
	}
	const highest = 4 // server 5 is the crashed leader
	// wins has 1 for each election that the highest ID has won, and 0 for the others.
	wins := map[string][]float64{}
	for t := range d.Trials.All() {
		won := 0.0
		if t.Leader == highest {
			won = 1
		}
		if t.Mode == "sim" && t.Case == "equal" {
			wins[t.System] = append(wins[t.System], won)
		}
	}
	if min(len(wins["raft"]), len(wins["zab"])) < results.LeastForInterval {
		return ""
	}
	percentage := func(all []float64) string {
		r, won := confidence.Share(confidence.Independent(all)), 0.0
		for _, x := range all {
			won += x
		}
		e := number.Estimate{Value: won / float64(len(all)), Interval: &number.Range{Low: r.Low, High: r.High}, N: len(all)}
		return withInterval(e.InPercent(), "%")
	}
	return fmt.Sprintf("With equal logs and no packet loss, the highest surviving ID won %s of the simulated elections "+
		"in our Zab, and %s in our Raft.", percentage(wins["zab"]), percentage(wins["raft"]))
}

// describeObservers gives our Zab's simulated throughput with the fewest and the most observers.
func describeObservers(s *Scenario) string {
	observers := func(x summary.Estimate) float64 { return number.Parse(x.Cell.Swept[0].Value) }
	sweep := func(of string) []summary.Estimate {
		rows := slices.DeleteFunc(slices.Clone(s.estimates), func(x summary.Estimate) bool {
			return x.Cell.Case != of || x.Cell.System != "zab" || x.Column != "throughput_ops_s" || len(x.Cell.Swept) != 1 || x.Bounds != nil
		})
		slices.SortFunc(rows, func(a, b summary.Estimate) int { return cmp.Compare(observers(a), observers(b)) })
		return rows
	}
	reads, writes := sweep("reads"), sweep("writes")
	last := len(reads) - 1
	if last < 1 || len(writes) != len(reads) {
		return ""
	}
	var rates []any
	for _, x := range []summary.Estimate{reads[0], reads[last], writes[0], writes[last]} {
		rates = append(rates, withInterval(estimate.OfValue(x.Value), ""))
	}
	if slices.Contains(rates, "") {
		return ""
	}
	change := fmt.Sprintf("from %s to %s reads per second, and from %s to %s writes", rates...)
	return fmt.Sprintf("In the simulator, going from %g to %g observers takes our Zab %s (%ss with 95%% intervals, n = %d). "+
		"These numbers depend on modelled CPU costs, so real servers can differ.",
		observers(reads[0]), observers(reads[last]), change, expression.Parse(reads[0].Statistic).Function(), reads[0].N)
}
