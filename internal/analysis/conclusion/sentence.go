package conclusion

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"raftzab/internal/analysis"
	"raftzab/internal/analysis/difference"
	"raftzab/internal/analysis/expression"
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

// HasInterval reports whether a point exists and has an interval.
func HasInterval(p *figure.Point) bool { return p != nil && p.Values[0].Interval != nil }

// RaftAgainstZab compares our two implementations in a mode at a position.
func (p *Panel) RaftAgainstZab(mode string, x float64) difference.Finding {
	return p.against("raft", "zab", mode, x).Finding
}

func (p *Panel) against(system, baseline, mode string, x float64) difference.Result {
	a, b := p.Point(system, mode, x), p.Point(baseline, mode, x)
	if a == nil || b == nil {
		return difference.Result{Finding: difference.NotCompared}
	}
	return difference.Compare(expression.Parse(p.Expressions[0]), p.side(system, mode, a), p.side(baseline, mode, b))
}

func (p *Panel) side(system, mode string, point *figure.Point) difference.Side {
	return difference.Side{Value: point.Values[0], Cell: analysis.ID{Mode: mode, System: system}, Settings: settings.Of(point.Cell)}
}

// An order ranks two systems. It is empty if neither wins.
type order struct {
	better, worse string
	source        string // a remark after a space, unless real servers decided
}

// rank orders two systems by their real servers if one of these wins, and otherwise by the simulator.
func (p *Panel) rank(a, b string) order {
	sources := map[string]string{simulated: " (simulated)"}
	if p.hasReal(a, b) {
		sources[simulated] = " (shown only in simulation)"
	}
	for _, mode := range []string{live, simulated} {
		switch p.against(a, b, mode, p.RealPosition()).Finding {
		case difference.Lower:
			return order{a, b, sources[mode]}
		case difference.Higher:
			return order{b, a, sources[mode]}
		}
	}
	return order{}
}

func (p *Panel) hasReal(a, b string) bool { return p.shown(a, live) != nil && p.shown(b, live) != nil }

// widestTie is the largest difference that a tie may leave open, as a fraction of the greater mean.
const widestTie = 0.25

// tie returns the most by which the real servers of two systems can differ, if that is little. Trials that merely fail to show
// a difference are no tie.
func (p *Panel) tie(a, b string) (margin float64, ok bool) {
	gap := p.against(a, b, live, p.RealPosition()).Difference.Interval
	if gap == nil {
		return 0, false
	}
	margin = max(-gap.Low, gap.High)
	return margin, margin <= widestTie*max(p.shown(a, live).Values[0].X, p.shown(b, live).Values[0].X)
}

// compare returns the rest of a sentence that ranks our implementations and then the products, and a further sentence for each
// further measurement.
func (a *Answer) compare() (s Sentence) {
	for i, m := range a.Measurements {
		when := m.when
		if i > 0 {
			when = " " + capital(when)
		}
		ours := a.rankInWords(m, "raft", "zab", " "+a.topic.predicate)
		s = slices.Concat(s, plain(when), ours)
		if ours == nil {
			s = append(s, m.unranked("raft", "zab", "it is open whether our Raft or our Zab "+a.topic.predicate)...)
		}
		if m.panel.hasReal("hashicorp", "zookeeper") { // otherwise the summary says which one is missing, and why
			s = append(s, a.compareProducts(m, ours != nil)...)
		}
		s = append(s, Phrase{Text: "."})
	}
	return s
}

// compareProducts returns the clause on hashicorp/raft and ZooKeeper. It repeats no predicate of a ranking before it.
func (a *Answer) compareProducts(m Measurement, followsRanking bool) Sentence {
	joint, predicate := "; ", " "+a.topic.predicate
	if followsRanking {
		joint, predicate = ", and ", ""
	}
	if ranked := a.rankInWords(m, "hashicorp", "zookeeper", predicate); ranked != nil {
		return append(plain(joint), ranked...)
	}
	return append(plain("; "), m.unranked("hashicorp", "zookeeper", "hashicorp/raft vs. ZooKeeper is undecided")...)
}

// rankInWords returns a clause that orders two systems, or nil if neither wins.
func (a *Answer) rankInWords(m Measurement, x, y, predicate string) Sentence {
	o := m.panel.rank(x, y)
	subject, other := o.better, o.worse
	if a.topic.ofHigher {
		subject, other = other, subject
	}
	if subject == "" {
		return nil
	}
	return Sentence{{Text: nameOf(subject) + predicate, IsFinding: true}, {Text: " than " + nameOf(other) + o.source}}
}

// unranked returns a clause that says how closely two systems tie, or else the given one.
func (m Measurement) unranked(x, y, undecided string) Sentence {
	margin, ok := m.panel.tie(x, y)
	if !ok {
		return plain(undecided)
	}
	within := number.Format(m.panel.inUnit(number.Estimate{Value: margin}).Value) + " " + m.differenceUnit()
	return Sentence{{Text: nameOf(x) + " ties with " + nameOf(y), IsFinding: true}, {Text: " to within " + within}}
}

// reversal returns the nearest position at which the loser of an order wins in a mode.
func (p *Panel) reversal(o order, mode string) (x float64, ok bool) {
	here := p.RealPosition()
	all := slices.DeleteFunc(p.Positions(mode), func(x float64) bool {
		return x == here || p.against(o.worse, o.better, mode, x).Finding != difference.Lower
	})
	if len(all) == 0 {
		return 0, false
	}
	return slices.MinFunc(all, func(x, y float64) int { return cmp.Compare(math.Abs(x-here), math.Abs(y-here)) }), true
}

// secondSentence bounds the first one: it names a setting at which our implementations have the opposite order, if there is one.
func (a *Answer) secondSentence() Sentence {
	for _, m := range a.Measurements {
		o := m.panel.rank("raft", "zab")
		for _, source := range []struct{ mode, remark string }{{live, ""}, {simulated, " (simulated)"}} {
			if x, ok := m.panel.reversal(o, source.mode); ok {
				condition := a.topic.condition(m.panel.settingsAt(x))
				return plain(fmt.Sprintf("With %s, however, %s%s beats %s%s.",
					condition, m.when, nameOf(o.worse), nameOf(o.better), source.remark))
			}
		}
	}
	return nil
}
