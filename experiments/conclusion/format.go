package conclusion

import (
	"fmt"
	"strings"

	"raftzab/analysis/estimate"
	"raftzab/analysis/headline"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/plots/figure"
)

func (p *Panel) simulatedRow() Row {
	return newRow("simulated", func(system string) string { return p.Format(p.shown(system, simulated)) })
}

func (p *Panel) realRow() Row {
	label := "real"
	if headline.IsOnLoopback(p.scenario) {
		label = "loopback"
	}
	return newRow(label, func(system string) string { return p.formatReal(p.shown(system, live)) })
}

func (p *Panel) publishedRow(mode string) Row {
	return newRow("published", func(system string) string {
		point, ok := p.published(system, mode, p.RealPosition())
		if !ok {
			return ""
		}
		return p.inUnit(point.Estimate()).String()
	})
}

// inUnit converts a share to per cent.
func (p *Panel) inUnit(e number.Estimate) number.Estimate {
	if p.Milliseconds {
		return e
	}
	return e.InPercent()
}

// Format formats a point with its interval. It returns "" for nil.
func (p *Panel) Format(point *figure.Point) string {
	if point == nil {
		return ""
	}
	text := p.inUnit(estimate.OfValue(point.Values[0])).String()
	if estimate.AllEqual(p.Expressions[0], point.Values[0]) {
		text += " (all equal)"
	}
	return text + signsOf(point)
}

// signsOf returns the signs for the censored, the left-out and the disturbed trials of a point.
func signsOf(point *figure.Point) (text string) {
	text = number.Incomplete(point.Values[0].Censored, point.Values[0].LeftOut())
	if point.Disturbed > 0 {
		text += number.DisturbedSign
	}
	return text
}

func isFew(point *figure.Point) bool {
	return point == nil || point.Values[0].N < results.LeastForInterval
}

// formatReal formats a point with its number of trials. If these are too few for an interval, it gives their values.
func (p *Panel) formatReal(point *figure.Point) string {
	if point == nil {
		return ""
	}
	v := point.Values[0]
	switch {
	case !isFew(point), v.Bounds != nil, v.N == 1 && p.Milliseconds:
		return fmt.Sprintf("%s n=%d", p.Format(point), v.N)
	case !p.Milliseconds:
		return fmt.Sprintf("%.0f of %s%s", v.X*float64(v.N), prose.Counted(v.N, "trial"), signsOf(point))
	}
	var values []string
	for _, x := range point.Trials {
		values = append(values, number.Format(x))
	}
	return strings.Join(values, ", ") + signsOf(point)
}
