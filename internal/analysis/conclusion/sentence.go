package conclusion

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/internal/analysis"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/analysis/winner"
	"raftzab/internal/settings"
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
func (p *Panel) RaftAgainstZab(mode string, x float64) winner.Finding {
	return p.against("raft", "zab", mode, x)
}

func (p *Panel) against(system, baseline, mode string, x float64) winner.Finding {
	a, b := p.Point(system, mode, x), p.Point(baseline, mode, x)
	if a == nil || b == nil {
		return winner.NotCompared
	}
	side := func(point *figure.Point) winner.Side {
		return winner.Side{Value: point.Values[0], Cell: analysis.ID{Mode: mode}, Settings: settings.Of(point.Cell)}
	}
	return winner.Compare(expression.Parse(p.Expressions[0]), side(a), side(b)).Finding
}

// An order ranks two systems. It is empty if neither wins.
type order struct {
	better, worse string
	source        string // a remark after a space, unless real servers decided
}

// rank orders two systems by their real servers if one of these wins, and otherwise by the simulator.
func (p *Panel) rank(a, b string) order {
	sources := map[string]string{simulated: " (simulated)"}
	if p.shown(a, live) != nil && p.shown(b, live) != nil {
		sources[simulated] = " (simulated; the real trials are inconclusive)"
	}
	for _, mode := range []string{live, simulated} {
		switch p.against(a, b, mode, p.RealPosition()) {
		case winner.Better:
			return order{a, b, sources[mode]}
		case winner.Worse:
			return order{b, a, sources[mode]}
		}
	}
	return order{}
}

// compare returns the rest of a sentence that ranks two systems in each measurement.
func (a *Answer) compare(x, y string) (s Sentence) {
	var open string // a measurement without a winner
	for _, m := range a.Measurements {
		o := m.panel.rank(x, y)
		subject, other := o.better, o.worse
		if a.topic.ofHigher {
			subject, other = other, subject
		}
		if subject == "" {
			open = ", but neither clearly wins" + m.when
			continue
		}
		finding := Phrase{Text: nameOf(subject) + " " + a.topic.predicate + m.when, IsFinding: true}
		if s == nil {
			s = Sentence{finding, {Text: " than " + nameOf(other)}, {Text: o.source}}
			continue
		}
		if last := len(s) - 1; s[last].Text == o.source {
			s, o.source = s[:last], strings.Replace(o.source, "(", "(both ", 1)
		}
		s = append(s, Phrase{Text: ", and "}, finding, Phrase{Text: o.source})
	}
	if s == nil {
		return plain(fmt.Sprintf("these trials do not show whether %s or %s %s.", nameOf(x), nameOf(y), a.topic.predicate))
	}
	return append(s, Phrase{Text: open + "."})
}

// reversal returns the nearest position at which the loser of an order wins in a mode.
func (p *Panel) reversal(o order, mode string) (x float64, ok bool) {
	here := p.RealPosition()
	all := slices.DeleteFunc(p.Positions(mode), func(x float64) bool {
		return x == here || p.against(o.worse, o.better, mode, x) != winner.Better
	})
	if len(all) == 0 {
		return 0, false
	}
	return slices.MinFunc(all, func(x, y float64) int { return cmp.Compare(math.Abs(x-here), math.Abs(y-here)) }), true
}

// secondSentence bounds the first one: it names a setting with the opposite order, or else compares the products.
func (a *Answer) secondSentence() Sentence {
	for _, m := range a.Measurements {
		o := m.panel.rank("raft", "zab")
		for _, source := range []struct{ mode, remark string }{{live, ""}, {simulated, " (simulated)"}} {
			if x, ok := m.panel.reversal(o, source.mode); ok {
				condition := a.topic.condition(m.panel.settingsAt(x))
				return plain(fmt.Sprintf("With %s, however, %s wins%s%s.", condition, nameOf(o.worse), m.when, source.remark))
			}
		}
	}
	for _, m := range a.Measurements {
		if m.panel.shown("hashicorp", live) == nil || m.panel.shown("zookeeper", live) == nil {
			return plain("Comparing hashicorp/raft with ZooKeeper needs real trials of both.")
		}
	}
	return plain("At the same setting, " + a.compare("hashicorp", "zookeeper").String())
}
