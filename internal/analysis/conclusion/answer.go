package conclusion

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/analysis"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/analysis/winner"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// A quantity is one panel of a main question.
type quantity struct {
	name     string
	scenario string
	panel    string // the end of its title
	unit     string
	finding  string // a format for the protocols with the lower and the higher value
}

var quantities = []quantity{
	{
		name: "failover after a crash", scenario: "failover", panel: "crashes", unit: "ms",
		finding: "%s recovers from a crash sooner than %s",
	},
	{
		name: "silent failover", scenario: "failover", panel: "silent", unit: "ms",
		finding: "%s recovers from a silent failure sooner than %s",
	},
	{
		name: "second rounds", scenario: "election-rounds", unit: "%",
		finding: "%s needs a second round less often than %s",
	},
	{
		name: "stale time", scenario: "stale-reads", unit: "ms",
		finding: "followers are stale for less time in %s than in %s",
	},
}

// An Answer has one sentence on a quantity, and at most two rows of numbers.
type Answer struct {
	Sentence string
	Rows     []Row
}

func (a Answer) isDisturbed() bool {
	return slices.ContainsFunc(a.Rows, func(r Row) bool { return strings.Contains(strings.Join(r.Texts, ""), number.DisturbedSign) })
}

// answer returns the answer from a main question, which can be nil, and compares its points with the published ones.
// The sentence rests on real servers if these show a difference, and otherwise on the simulator.
func (q quantity) answer(main *Question, with *agreement) (a Answer, ok bool) {
	p := main.panel(q.panel)
	if p == nil {
		return a, false
	}
	hasReal := p.Positions(live) != nil
	finding, inSimulator := q.compare(p, live), q.compare(p, simulated)
	switch {
	case finding != "":
		a.Rows = []Row{p.realRow(), p.publishedRow(live)}
	case hasReal:
		a.Rows = []Row{p.simulatedRow(), p.realRow()}
	default:
		a.Rows = []Row{p.simulatedRow(), p.publishedRow(simulated)}
	}
	if finding == "" && inSimulator != "" {
		finding = "in the simulator, " + inSimulator
	} else if finding == "" {
		finding = q.name + ": these trials show no difference between Raft and Zab"
	}
	a.Sentence = fmt.Sprintf("%s (%s; %s).", capital(finding), q.unit, p.setting())
	if hasReal {
		with.add(q.name, p, live)
	} else {
		with.add(q.name, p, simulated)
	}
	return a, true
}

// panel returns the panel whose title has the given end, or nil. The question can be nil.
func (q *Question) panel(end string) *Panel {
	for i := 0; q != nil && i < len(q.Panels); i++ {
		if strings.HasSuffix(q.Panels[i].Title, end) {
			return &q.Panels[i]
		}
	}
	return nil
}

// compare returns the finding on Raft and Zab in a mode, or "" if neither wins.
func (q quantity) compare(p *Panel, mode string) string {
	switch p.RaftAgainstZab(mode, p.RealPosition()) {
	case winner.Better:
		return fmt.Sprintf(q.finding, "Raft", "Zab")
	case winner.Worse:
		return fmt.Sprintf(q.finding, "Zab", "Raft")
	}
	return ""
}

// HasInterval reports whether a point exists and has an interval.
func HasInterval(p *figure.Point) bool { return p != nil && p.Values[0].Interval != nil }

// RaftAgainstZab compares our two implementations in a mode at a position.
func (p *Panel) RaftAgainstZab(mode string, x float64) winner.Finding {
	raft, zab := p.Point("raft", mode, x), p.Point("zab", mode, x)
	if raft == nil || zab == nil {
		return winner.NotCompared
	}
	side := func(point *figure.Point) winner.Side {
		return winner.Side{Value: point.Values[0], Cell: analysis.ID{Mode: mode}, Settings: settings.Of(point.Cell)}
	}
	return winner.Compare(expression.Parse(p.Expressions[0]), side(raft), side(zab)).Finding
}
