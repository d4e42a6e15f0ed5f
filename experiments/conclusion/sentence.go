package conclusion

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/difference"
	"raftzab/analysis/estimate"
	"raftzab/analysis/expression"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// A Sentence is a text whose findings the report can emphasize.
type Sentence []Phrase

// A Phrase is a part of a Sentence.
type Phrase struct {
	Text      string
	IsFinding bool
}

func plain(text string) Sentence { return Sentence{{Text: text}} }

func (s Sentence) String() (text string) {
	for _, p := range s {
		text += p.Text
	}
	return text
}

// against compares a system with a baseline in a mode at a position. A negligible difference counts as none.
func (p *Panel) against(system, baseline, mode string, x float64) difference.Result {
	a, b := p.Point(system, mode, x), p.Point(baseline, mode, x)
	if a == nil || b == nil {
		return difference.Result{Finding: difference.NotCompared}
	}
	side := func(system string, point *figure.Point) difference.Side {
		return difference.Side{Value: point.Values[0], Cell: analysis.ID{Mode: mode, System: system}, Settings: settings.Of(point.Cell)}
	}
	r := difference.Compare(expression.Parse(p.Expressions[0]), side(system, a), side(baseline, b))
	if r.NearlyEqual {
		r.Finding = difference.None
	}
	return r
}

// An order says which of two systems has the lower value, and by how much. It is empty if no difference is shown.
type order struct {
	lower, higher, amount string
	shares                map[string]string // by system, if the values are shares of elections
}

func (p *Panel) orderAt(a, b, mode string, x float64) order {
	r := p.against(a, b, mode, x)
	amount := p.amount(r.Difference)
	if r.AtLeast {
		amount = "at least " + amount
	}
	o := map[difference.Finding]order{difference.Lower: {a, b, amount, nil}, difference.Higher: {b, a, amount, nil}}[r.Finding]
	if o.lower != "" && !p.Milliseconds {
		o.shares = map[string]string{a: shareIn(p.Point(a, mode, x)), b: shareIn(p.Point(b, mode, x))}
	}
	return o
}

// shareIn returns a text such as "33% [21, 48]" or "none of 30".
func shareIn(point *figure.Point) string {
	e := estimate.OfValue(point.Values[0]).InPercent()
	if e.IsExact() && e.Value == 0 {
		return "none of " + number.Count(e.N)
	}
	value, interval, hasInterval := strings.Cut(e.Short(), " [")
	if !hasInterval {
		return value + number.Percent
	}
	return value + number.Percent + " [" + interval
}

// amount returns the size of a difference, with its interval and unit.
func (p *Panel) amount(e number.Estimate) string {
	if e.Value < 0 && e.Interval != nil {
		e.Interval = &number.Range{Low: -e.Interval.High, High: -e.Interval.Low}
	}
	e.Value, e.Signed = math.Abs(e.Value), false
	if p.Milliseconds {
		return e.String() + " ms"
	}
	return e.InPercent().String() + " points"
}

// RaftAgainstZab says how our two simulated implementations differ at a position. It returns "" if one of them has no value.
func (p *Panel) RaftAgainstZab(x float64) string {
	if o := p.orderAt("raft", "zab", simulated, x); o.lower != "" {
		return nameOf(o.lower) + " is lower by " + o.amount
	}
	r := p.against("raft", "zab", simulated, x)
	if r.Finding == difference.NotCompared {
		return r.Reason
	}
	return "neither is clearly lower"
}

// rank orders two systems by their real servers if these differ, and otherwise by the simulator, which a remark then says.
func (p *Panel) rank(a, b string) (o order, remark string) {
	if o := p.orderAt(a, b, live, p.RealPosition()); o.lower != "" {
		return o, ""
	}
	remark = " (simulated)"
	if p.hasReal(a, b) {
		remark = " (shown only in simulation)"
	}
	return p.orderAt(a, b, simulated, p.RealPosition()), remark
}

func (p *Panel) hasReal(a, b string) bool { return p.shown(a, live) != nil && p.shown(b, live) != nil }

// widestTie is the largest difference that a tie may leave open, as a fraction of the greater mean.
const widestTie = 0.25

// compare returns the rest of a sentence that ranks our implementations and then the products, and a further sentence for each
// further measurement.
func (a *Answer) compare() (s Sentence) {
	for i, m := range a.Measurements {
		when := m.when
		if i > 0 {
			when = " " + capital(when)
		}
		o, remark := m.panel.rank("raft", "zab")
		ours := a.topic.clause(o, a.topic.verb+" ", remark)
		s = slices.Concat(s, plain(when), ours)
		if ours == nil {
			s = append(s, m.panel.tie("raft", "zab", "it is open whether our Raft or our Zab "+a.topic.verb+" "+a.topic.comparative)...)
		}
		if m.panel.hasReal("hashicorp", "zookeeper") { // otherwise the summary says which one is missing, and why
			s = append(s, a.compareProducts(m, ours != nil)...)
		}
		s = append(s, Phrase{Text: "."})
	}
	return s
}

// compareProducts returns the clause on hashicorp/raft and ZooKeeper. It does not repeat the verb of a ranking before it.
func (a *Answer) compareProducts(m Measurement, followsRanking bool) Sentence {
	joint, verb := "; ", a.topic.verb+" "
	if followsRanking {
		verb = ""
	}
	if followsRanking && m.panel.Milliseconds { // a clause on shares has its own "and"
		joint = ", and "
	}
	if o, remark := m.panel.rank("hashicorp", "zookeeper"); o.lower != "" {
		return append(plain(joint), a.topic.clause(o, verb, remark)...)
	}
	return append(plain("; "), m.panel.tie("hashicorp", "zookeeper", "hashicorp/raft vs. ZooKeeper is undecided")...)
}

// clause puts an order into words. It returns nil for an empty order.
func (t topic) clause(o order, verb, remark string) Sentence {
	switch {
	case o.lower == "":
		return nil
	case o.shares != nil:
		finding := nameOf(o.higher) + " " + verb + "in " + o.shares[o.higher]
		if verb != "" {
			finding += " of elections"
		}
		return Sentence{{Text: finding, IsFinding: true}, {Text: ", and " + nameOf(o.lower) + " in " + o.shares[o.lower] + remark}}
	}
	finding := nameOf(o.lower) + " " + verb + o.amount + " " + t.comparative
	return Sentence{{Text: finding, IsFinding: true}, {Text: " than " + nameOf(o.higher) + remark}}
}

// tie returns a clause with the most by which the real servers of two systems can differ, if that is little, and otherwise the
// given clause. Trials that merely fail to show a difference are no tie.
func (p *Panel) tie(a, b, undecided string) Sentence {
	gap := p.against(a, b, live, p.RealPosition()).Difference.Interval
	if gap != nil {
		if margin := max(-gap.Low, gap.High); margin <= widestTie*max(p.shown(a, live).Values[0].X, p.shown(b, live).Values[0].X) {
			return Sentence{{Text: nameOf(a) + " ties with " + nameOf(b), IsFinding: true}, {Text: " to within " + p.amount(number.Estimate{Value: margin})}}
		}
	}
	return plain(undecided)
}

// secondSentence bounds the first one: it names the nearest setting at which our implementations have the opposite order, if any.
func (a *Answer) secondSentence() Sentence {
	for _, m := range a.Measurements {
		first, _ := m.panel.rank("raft", "zab")
		here := m.panel.RealPosition()
		for _, source := range []struct{ mode, remark string }{{live, ""}, {simulated, " (simulated)"}} {
			positions := m.panel.Positions(source.mode)
			slices.SortStableFunc(positions, func(x, y float64) int { return cmp.Compare(math.Abs(x-here), math.Abs(y-here)) })
			for _, x := range positions {
				if o := m.panel.orderAt("raft", "zab", source.mode, x); x != here && o.lower != "" && o.lower == first.higher {
					return plain(fmt.Sprintf("With %s, however, %s%s.",
						a.topic.condition(m.panel.settingsAt(x)), m.when, a.topic.clause(o, a.topic.verb+" ", source.remark)))
				}
			}
		}
	}
	return nil
}
