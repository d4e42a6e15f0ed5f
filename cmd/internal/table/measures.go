package table

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/plots/figure"
)

// A measure is a number or a name that the table has for each cell.
type measure struct {
	expression string // in its canonical spelling; a bare column if its values are names
	heading    string // the same in words, with the unit
	rank       rank
	inPercent  bool // it is a share

	isUsual          bool // nobody has asked for it, so it is left out for the first election of an observed cluster
	namesOnlySubject bool // the table has chosen its statistic

	selects func(runner.Cell) bool // the cells for which it is shown; nil for all
}

// newMeasure returns the form in which the table shows an expression: times in ms, shares in per cent, and IDs as names.
func newMeasure(text string) (m measure) {
	tree := expression.Parse(text)
	unscaled, factor := tree.Unscaled()
	x := unscaled.Statistic()
	m.inPercent = (factor == 1 || factor == 100) && (x.Name == "share" || x.Summarizes() && expression.FactsOf(x.Column).IsShare())
	switch {
	case x.IsBare() && hasNames(x.Column):
		return measure{expression: x.Column, heading: analysis.Label(x.Column)}
	case x.IsBare() && (x.Name == "" || x.Name == "max" && unscaled.Unit() == "ms"): // the usual statistics include the maximum
		m = newMeasure(usualStatistic(x))
		m.namesOnlySubject = true
		return m
	case m.inPercent, unscaled.Unit() == "ms":
		tree = unscaled
	}
	m.expression = tree.String()
	m.heading = cmp.Or(summarizedBy[m.expression].Heading, analysis.Heading(m.expression))
	if m.inPercent {
		m.heading = strings.NewReplacer("mean fraction of ", "", "fraction of ", "", "fraction ", "trials ").Replace(m.heading) + " (%)"
	}
	return m
}

// usualStatistic returns the statistic of a column that is named alone, or with max.
func usualStatistic(x expression.Statistic) string {
	switch {
	case x.OfRequests() && x.Name == "max":
		return "quantile(" + x.Column + ", 0.99)"
	case x.OfRequests():
		return "median(" + x.Column + ")"
	}
	return cmp.Or(results.ColumnOf(x.Column).Statistic, "mean("+x.Column+")") // the reads file has further columns
}

// summarizedBy has the columns by their statistics.
var summarizedBy = func() map[string]results.Column {
	all := map[string]results.Column{}
	for _, c := range results.Columns {
		all[expression.Parse(c.Statistic).String()] = c
	}
	return all
}()

// isPercentile reports whether a column has a trial's own percentile of requests.
func isPercentile(name string) bool { return column.NamesRequests(results.ColumnOf(name).Statistic) }

// place orders the typical values of the columns by their rank. Other quantities come last.
func (m measure) place() int {
	i := slices.IndexFunc(results.Ranked, func(c results.Column) bool { return measureOf(c).subject() == m.subject() })
	if i < 0 {
		return len(results.Ranked)
	}
	return i
}

// measureOf returns the usual measure of a column.
func measureOf(c results.Column) measure {
	m := newMeasure(cmp.Or(c.Statistic, c.Name))
	m.rank, m.isUsual = usual, true
	return m
}

// subject is the same for all measures that give a typical value of one thing.
func (m measure) subject() string {
	switch x := m.tree().Statistic(); {
	case !x.IsBare() || x.Name != "mean" && x.Name != "median":
		return m.expression
	case isPercentile(x.Column):
		return newMeasure(x.Column).subject()
	default:
		return x.Column
	}
}

// slowest returns the expression for the highest value behind a typical time or a p99 of requests, or "".
func (m measure) slowest() string {
	x := m.tree().Statistic()
	isEstimate := isPercentile(x.Column) || x.Column == column.StalenessWindow // its highest value is noise, and no request
	isTypical := (x.Name == "mean" || x.Name == "median") && !isEstimate
	if !x.IsBare() || m.tree().Unit() != "ms" || x.OfRequests() && x.Q != 0.99 || !x.OfRequests() && !isTypical {
		return ""
	}
	return "max(" + x.Column + ")"
}

// withPlaceOf returns the measure with the rank and the cells of another.
func (m measure) withPlaceOf(other measure) measure {
	m.rank, m.selects = other.rank, other.selects
	return m
}

// column returns the first column that the measure names.
func (m measure) column() string {
	for _, name := range m.tree().Columns() {
		if results.ColumnOf(name).Name != "" {
			return name
		}
	}
	return m.expression
}

func (m measure) tree() *expression.Tree { return expression.Parse(m.expression) }

func (m measure) inUnit(e number.Estimate) number.Estimate {
	if m.inPercent {
		return e.InPercent()
	}
	return e
}

// requestedColumns returns the names in the key columns, and the counters.
func requestedColumns(s *scenario.Scenario) (names []string) {
	for i := range s.Cells {
		for _, name := range s.Cells[i].Settings.Columns {
			for _, shown := range columnsFor(name, s, &s.Cells[i]) {
				names = lists.AppendNew(names, shown)
			}
		}
	}
	return append(names, scenario.Counters(s)...)
}

// columnsFor returns what the table shows for a column of a cell. Every membership change implies change_ms, which can consist
// mostly of the scenario's own pauses, so it gives way unless the user has named it.
func columnsFor(name string, s *scenario.Scenario, c *run.Cell) []string {
	switch {
	case name == column.Replies: // each request has its own quantity
		return nil
	case name != "change_ms" || scenario.WhyUnmeasured(c, column.Changing) != "":
		return []string{name}
	case slices.Contains(s.Named, name):
		return []string{column.Changing, name}
	}
	return []string{column.Changing}
}

var (
	phases = []string{"detect_ms", "vote_ms", "activate_ms"}

	// repeatsTheRow lists the statistics that a row has anyway: its trials, and the ends of its interval.
	repeatsTheRow = []string{"n", "low", "high"}
)

// figureMeasures returns the statistics that a figure shows.
func figureMeasures(f figure.Figure, scope verdict.Scope) (all []measure) {
	texts := f.Measures
	if f.Y != "" {
		texts = []string{f.Y}
	}
	isSame := func(text, phase string) bool { return expression.Parse(text).String() == phase }
	if f.Mark == figure.Phases && slices.EqualFunc(texts, phases, isSame) {
		all = append(all, newMeasure("mean(elect_ms)"))
	}
	if slices.Contains(slices.Concat(f.By, []string{f.X, f.Panel, f.Across}), "leader") {
		all = append(all, newMeasure("leader"))
	}
	if expression.Parse(f.X).Statistics() != nil {
		texts = append(slices.Clip(texts), f.X)
	}
	where, _ := verdict.CompileFilter(f.Where, scope) // nil if there is none
	for i, text := range texts {
		text = expression.Parse(text).String()
		measures := measuresOfCell(text, scope)
		for _, m := range measures {
			if label := labelIn(f, i, m); label != "" && len(measures) == 1 {
				m = m.labelled(label, text)
			}
			if own := m.selects; where != nil {
				m.selects = func(c runner.Cell) bool { return where((*verdict.Cell)(&c.ID)) && (own == nil || own(c)) }
			}
			all = append(all, m)
		}
	}
	return all
}

// labelled gives a measure the label of a figure's expression, if that has the same unit.
func (m measure) labelled(label, text string) measure {
	_, factor := expression.Parse(text).Unscaled()
	_, own := m.tree().Unscaled()
	switch {
	case m.inPercent && !estimate.SaysPercent(label), !m.inPercent && factor != own, hasNames(m.expression):
	case m.namesOnlySubject && expression.Parse(text).Statistic().Name != "":
	default:
		m.heading = analysis.LabelledHeading(m.expression, label)
	}
	return m
}

// labelIn returns a figure's label for its i-th expression, or "" if the default heading is clearer without the figure's title.
func labelIn(f figure.Figure, i int, m measure) string {
	isPlain := m.tree().Statistic().Name != "" && m.tree().Statistic().Factor == 1
	switch {
	case f.ShowsColumnsOverTime() && isPlain: // it may say "per second", whereas the table describes whole trials
	case isPlain && (f.Y == "" || m.selects != nil || f.Where != ""): // it may name a series
	case i < len(f.Labels):
		return f.Labels[i]
	case isPlain || f.Y == "":
	case i == 0 && f.Mark != figure.Dots:
		return f.YLabel
	default:
		return f.XLabel
	}
	return ""
}

// measuresOfCell returns the numbers that a single cell has for an expression of a figure. An expression that compares cells,
// such as a ratio of two systems, gives its operands. The results name no system or case, because the table's grid does.
func measuresOfCell(text string, scope verdict.Scope) (all []measure) {
	text = expression.Parse(text).String()
	m, err := verdict.CompileMeasure(text, scope)
	switch {
	case err != nil, slices.Contains(repeatsTheRow, m.Tree().Function()), len(m.Operands()) == 0:
		return nil
	case m.Fits(false) == nil:
	case m.Fits(true) != nil:
		return nil
	case m.Tree().Statistic().IsBare():
		return []measure{newMeasure(text)}
	default:
		return measuresOfCell("mean("+text+")", scope)
	}
	var replacements []string
	first, compares := m.Operands()[0], false
	for _, o := range m.Operands() {
		all, replacements = append(all, ofOperand(o.Statistic, o)), append(replacements, o.Text, o.Statistic)
		compares = compares || !maps.Equal(o.Fixed, first.Fixed)
	}
	switch {
	case compares:
		return all
	case len(first.Fixed) > 0:
		text = strings.NewReplacer(replacements...).Replace(m.Formula())
	}
	return []measure{ofOperand(text, first)}
}

// ofOperand returns a measure of the cells that an operand names.
func ofOperand(text string, o verdict.Operand) measure {
	m := newMeasure(text)
	if len(o.Fixed) > 0 {
		m.selects = func(c runner.Cell) bool { return c.ID.Has(o.Fixed) }
	}
	return m
}
