package marks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/internal/metric"
	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
	"raftzab/plots/question"
)

func (b *builder) effects() (drawn bool, err error) {
	q := b.question()
	var groups [][]question.Ranking
	for _, rankings := range q.Rankings() {
		rankings = slices.DeleteFunc(rankings, func(r question.Ranking) bool { return !b.selects(question.Contest{}, r.At) })
		if len(rankings) > 0 {
			groups = append(groups, rankings)
		}
	}
	if groups == nil {
		b.missing = []string{"it needs simulated trials and a sweep"}
		return false, nil
	}
	rows := [][]string{{"measure", "case", "system", "rank", "key", "from", "to", "value", "low", "high", "depends_on"}}
	for _, r := range slices.Concat(groups...) {
		for i, e := range r.Effects {
			rows = append(rows, slices.Concat([]string{r.Statistic, r.At.Case, r.At.System, fmt.Sprint(i + 1), e.Key, e.From, e.To},
				plainFields(e.Value, e.Low, e.High), []string{cmp.Or(e.Depends, new(question.Dependence)).Key}))
		}
	}
	b.table = escape.CSV(rows)
	var panels []figure.Panel
	for _, rankings := range groups {
		panels = append(panels, b.effectsPanel(q, rankings))
	}
	b.chart.setPanels(panels)
	var ends []string
	for _, key := range question.KeysOf(groups[0]) {
		ends = append(ends, q.KeyName(key)+" "+q.Ends(key))
	}
	b.chart.remarks.Answer = []string{"Each key changes over all values of the others: " + strings.Join(ends, ", "),
		"Bars: 95% intervals. A star: the effect depends strongly on another key, or turns round", q.Sizes()}
	b.f.XLabel = cmp.Or(b.f.XLabel, "change from the first to the last value")
	return b.dots(), nil
}

// effectsPanel has a row for each key, and a series for each system.
func (b *builder) effectsPanel(q *question.Question, rankings []question.Ranking) figure.Panel {
	scale, keys := q.QuantityScale(rankings[0].Statistic), question.KeysOf(rankings)
	title := strings.TrimSuffix(scale.Label()+", "+q.PlaceName(question.Point{Case: rankings[0].At.Case}), ", ")
	panel := figure.Panel{Title: title, Axis: scale.Label(), Neutral: new(0.0)}
	for _, key := range keys {
		panel.Rows = append(panel.Rows, q.KeyName(key))
	}
	for i, r := range rankings {
		s := figure.Series{System: r.At.System, Mode: "sim", Label: q.PlaceName(question.Point{Mode: "sim", System: r.At.System})}
		if _, isBuiltIn := systemStyle(s.System); !isBuiltIn {
			s.Variant = i
		}
		for _, e := range r.Effects {
			row := slices.Index(keys, e.Key)
			ends := metric.Interval{Low: scale.Factor * e.Low, High: scale.Factor * e.High}
			x := figure.Point{X: float64(row), Values: []verdict.Value{{X: scale.Factor * e.Value, Interval: &ends}}}
			if e.Why != "" {
				x.Empty, x.Values[0].Interval = true, nil
				b.chart.unmarked = append(b.chart.unmarked, fmt.Sprintf("%s for %s (%s)", q.KeyName(e.Key), s.Label, e.Why))
			}
			if e.Depends != nil || e.Turns() {
				panel.Rows[row] = q.KeyName(e.Key) + " *"
			}
			s.Points = append(s.Points, x)
		}
		panel.Series = append(panel.Series, s)
	}
	return panel
}
