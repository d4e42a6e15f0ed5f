package table

import (
	"fmt"
	"math"
	"strings"

	"raftzab/bench/verdict"
	winner "raftzab/internal/analysis/difference"
	"raftzab/internal/analysis/expression"
	"raftzab/internal/study/runner"
	"raftzab/internal/text/number"
)

// A difference says how a row differs from its base. Its text is the finding, the name of the base, and the amount.
type difference struct {
	finding string // such as "better"; empty if the row is not compared
	link    string // the word before the name of the base
	amount  string // with a leading space or punctuation
}

// text returns the difference in words. The name of the base is empty if the header has it.
func (d difference) text(base string) string {
	if d.finding == "" || base == "" {
		return d.finding + d.amount
	}
	return d.finding + " " + d.link + " " + base + d.amount
}

// compare returns how the k-th measure of a row differs from that of its base.
func (s *summary) compare(k, row, base int) difference {
	if s.values[k][row] == nil || s.values[k][base] == nil || s.Data == nil {
		return difference{}
	}
	x, a, b := s.measures[k], s.side(k, row), s.side(k, base)
	if of := x.tree().Statistic(); of.Column != "" && !of.Filtered && (a.X == 0) != (b.X == 0) {
		a.Affected, b.Affected = s.affected(of.Of, row), s.affected(of.Of, base)
	}
	r := winner.Compare(x.tree(), a, b)
	unit := ""
	if x.inPercent {
		unit = " points"
	} else if x.tree().Unit() == "ms" {
		unit = " ms"
	}
	d, size := difference{finding: string(r.Finding), link: "than"}, x.inUnit(magnitude(r.Difference))
	switch {
	case r.Finding == winner.NotCompared:
		return difference{d.finding, "with", ": " + r.Reason}
	case r.Finding == winner.None && r.Reason != "":
		return difference{d.finding, "from", ": " + r.Reason}
	case r.Finding == winner.None:
		d.link = "from"
		if brackets := x.inUnit(r.Difference).Texts().Brackets(); brackets != "" && !size.HasOpenEnd() && (a.X != 0 || b.X != 0) {
			d.amount = " " + brackets + unit
		}
	case r.AtLeast:
		d.amount = " by " + strings.Replace(number.Bounded(size.Value, math.Inf(1), 3), "≥", "at least", 1) + unit
	case r.ByTrials:
		count := func(v verdict.Value) float64 { return v.X * float64(v.N) }
		d.amount = fmt.Sprintf(" by %s%s; %.0f vs. %.0f trials affected", size, unit, count(a.Affected), count(b.Affected))
	case a.Provisional || b.Provisional: // a ratio would only measure the length of the observation
		d.amount = " by " + size.String() + unit
	default:
		d.amount = " by " + size.String() + unit + relative(a.X, b.X)
	}
	if r.NearlyEqual {
		d.finding = "nearly equal, " + d.finding
	}
	d.amount += signsOf(s.columns[k].Texts[row], s.columns[k].Texts[base])
	if r.Reason != "" {
		d.amount += "; " + r.Reason
	}
	return d
}

func (s *summary) side(k, row int) winner.Side {
	return winner.Side{Value: *s.values[k][row], Cell: runner.IDOf(s.specs[row]), Settings: &s.specs[row].Settings}
}

// affected returns the fraction of a row's trials in which a column is above 0, or the zero Value.
func (s *summary) affected(column *expression.Tree, row int) (v verdict.Value) {
	if m, err := verdict.CompileMeasure(fmt.Sprintf("share(%s > 0)", column), s.scope); err == nil {
		v, _ = m.Value(s.Data, &s.series[row], s.Scenario.Seed)
	}
	return v
}

// magnitude returns a difference without its sign.
func magnitude(e number.Estimate) number.Estimate {
	size := number.Estimate{Value: math.Abs(e.Value), Interval: e.Interval}
	if e.Value < 0 && e.Interval != nil {
		size.Interval = &number.Range{Low: -e.Interval.High, High: -e.Interval.Low}
	}
	return size
}

// relative returns a change in per cent of the base, or as a factor if it is large.
func relative(x, base float64) string {
	switch ratio := x / base; {
	case base <= 0 || x <= 0:
		return ""
	case ratio >= 2:
		return " (" + number.Field(ratio, 2) + "×)"
	case ratio < 1:
		return " (-" + number.Share(1-ratio) + ")"
	default:
		return " (+" + number.Share(ratio-1) + ")"
	}
}

// signsOf returns the signs of the warnings at the ends of some texts. A doubt about a number also concerns its difference.
func signsOf(texts ...string) (signs string) {
	for _, text := range texts {
		for _, sign := range text[len(unsigned(text)):] {
			if !strings.ContainsRune(signs, sign) {
				signs += string(sign)
			}
		}
	}
	return signs
}

func unsigned(text string) string {
	return strings.TrimRight(text, "*"+number.ModesSign+number.NotRecoveredSign)
}
