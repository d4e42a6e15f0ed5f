package figure

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// The mark rate evaluates an expression once for each time window, as if the window were the whole trial. So statistics and
// intervals work as in every other figure.

// These columns have a value in each window; see inWindow.
var (
	perSecondColumns = []string{"reads", "writes", "reads_failed", "writes_failed", "throughput_ops_s"}
	windowColumns    = slices.Concat(perSecondColumns, []string{"stale", "k_max", "t_max_ms", "terms"})
)

// isCounter reports whether a registered system declares a column. In a window, it is an increase per second too.
func isCounter(name string) bool { return results.ColumnOf(name).Group == "counters" }

// isPerSecond reports whether the value of an expression in a window is a number per second.
func isPerSecond(text string) bool {
	tree := expression.Parse(text)
	isOther := func(name string) bool { return !slices.Contains(perSecondColumns, name) && !isCounter(name) }
	return !slices.ContainsFunc(tree.Columns(), isOther) && !tree.Uses("*", "/", "share", "n")
}

// inWindow returns a trial whose windowColumns describe only one window. Its other columns remain for conditions.
// So does k_max, unless ofVersions is set, because only an expression that measures it makes a run record it.
func inWindow(t results.Trial, w *results.Window, ofVersions bool) results.Trial {
	seconds := w.Length / 1000
	t.Reads, t.Writes = results.Number(w.Reads)/seconds, results.Number(w.Writes)/seconds
	t.ReadsFailed, t.WritesFailed, t.Throughput = w.ReadsFailed/seconds, w.WritesFailed/seconds, t.Reads+t.Writes
	t.Stale, t.TimeMost, t.Terms = w.Stale, w.TimeMost, w.Terms
	if ofVersions {
		t.VersionsMost = w.VersionsMost
	}
	for _, name := range windowColumns { // A window is exact, even if its trial has only a bound.
		t.States = states.Without(t.States, name)
	}
	t.Counters = nil
	for _, c := range w.Counters {
		t.Counters = append(t.Counters, results.Counter{Column: c.Column, Value: c.Value / seconds})
		t.States = states.Without(t.States, c.Column)
	}
	return t
}

// ShowsMeasuresOverTime reports whether a figure has the mark rate and expressions of its own.
func (f *Figure) ShowsMeasuresOverTime() bool { return f.Mark == Rate && len(f.Expressions()) > 0 }

// scatters reports whether a figure draws each request of a measure, because that is a column of requests without a statistic.
func (f *Figure) scatters(m *verdict.Measure) bool {
	return f.Mark == Rate && m.Fits(true) == nil && column.NamesRequests(m.Tree().String())
}

// ShowsLatencyOverTime reports whether a figure needs the latencies of each time window.
func (f *Figure) ShowsLatencyOverTime() bool {
	return f.Mark == Rate && slices.ContainsFunc(f.Expressions(), column.NamesRequests)
}

// ShowsColumnsOverTime reports whether a figure needs columns such as stale for each time window.
func (f *Figure) ShowsColumnsOverTime() bool {
	return f.Mark == Rate && slices.ContainsFunc(f.Expressions(), func(text string) bool { return !column.NamesRequests(text) })
}

// ShowsVersionsOverTime reports whether a figure needs k_max for each time window.
func (f *Figure) ShowsVersionsOverTime() bool {
	return f.Mark == Rate && slices.ContainsFunc(f.Expressions(), column.MeasuresVersions)
}

// checkOverTime returns the problems of a figure with measures over time.
func (f *Figure) checkOverTime(s verdict.Scope) (problems []Problem) {
	if f.X != "" {
		problems = append(problems, Problem{"x", "the horizontal axis of the mark rate is the time; remove x"})
	}
	if f.Y != "" && f.Measures != nil {
		problems = append(problems, Problem{"y", "cannot be combined with measures; remove one of them"})
	}
	isOfTrials := func(o verdict.Operand) bool { return !expression.Parse(o.Statistic).Statistic().OfRequests() }
	lacksWindows := func(o verdict.Operand) bool {
		isOther := func(name string) bool { return !slices.Contains(windowColumns, name) && !isCounter(name) }
		return isOfTrials(o) && slices.ContainsFunc(expression.Parse(o.Statistic).Statistic().Of.Names(), isOther)
	}
	lacksServers := func(o verdict.Operand) bool {
		isOther := func(name string) bool { return !slices.Contains(serverColumns, name) }
		return slices.ContainsFunc(expression.Parse(o.Statistic).Statistic().Of.Names(), isOther)
	}
	for i, text := range f.Expressions() {
		switch m, err := verdict.CompileMeasure(text, s); {
		case err != nil || m.Fits(false) != nil: // reported for every mark
		case slices.ContainsFunc(m.Operands(), func(o verdict.Operand) bool { return len(o.Fixed) > 0 }):
			problems = append(problems, Problem{f.keyOf(i), "the mark rate draws each series from its own trials; " +
				"remove the system, case or swept value from the expression, and choose cells with the key where"})
		case f.ShowsServersOverTime() && slices.ContainsFunc(m.Operands(), lacksServers):
			problems = append(problems, Problem{f.keyOf(i), "only " + strings.Join(serverColumns, ", ") +
				` are measured by server; try "max(k_max)", or draw this in a figure without "server" in by`})
		case len(m.Operands()) == 0 || slices.ContainsFunc(m.Operands(), lacksWindows):
			problems = append(problems, Problem{f.keyOf(i), "the mark rate can show only " + strings.Join(windowColumns, ", ") +
				`, counters, write_latency_ms and read_latency_ms; try "mean(writes)" or "quantile(write_latency_ms, 0.95)"`})
		case column.NamesRequests(text) && slices.ContainsFunc(m.Operands(), isOfTrials):
			problems = append(problems, Problem{f.keyOf(i), "mixes request latencies with other columns; draw them as separate measures"})
		}
	}
	return problems
}

// A Curve has the values of one expression in consecutive time windows.
type Curve struct {
	Label  string
	Values []verdict.Value // X is NaN in a window without a value

	Unanimous []bool // for each window, whether all trials have the same values

	// If the expression is a column of requests, these are the distinct latencies in each window, and Values has their maxima.
	Requests [][]float64

	Expression   string
	SharedAxis   string // the label of the axis that the curve shares with other measures, or ""
	IsShare      bool   // the value 1 means 100%
	Milliseconds bool   // the values are times
	Missing      string // why no window has a value, or ""
}

// OverTime returns a curve for each expression of f. Each element of windows has the rows of a cell's trials for one time.
func (s *Source) OverTime(f *Figure, cell *results.Cell, windows [][]*results.Window) (curves []Curve, err error) {
	scope := s.scope
	scope.Cells = []verdict.Cell{{Mode: cell.Mode, Case: cell.Case, System: cell.System, Swept: cell.Swept}}
	trials := map[int]*results.Trial{}
	for t := range analysis.CellOf(s.Data, cell).Rows.All() {
		trials[t.Trial] = new(*t)
	}
	for i, text := range f.Expressions() {
		m, err := verdict.CompileMeasure(text, scope)
		if err != nil {
			return nil, err
		}
		var requests *verdict.Measure
		if f.scatters(m) {
			requests = m
			m, _ = verdict.CompileMeasure("max("+text+")", scope)
		}
		curve := Curve{Label: s.labelOverTime(f, i), Expression: text, SharedAxis: s.sharedAxisOverTime(f, text), IsShare: estimate.IsShare(m),
			Milliseconds: expression.Parse(text).Unit() == "ms", Missing: f.whyUnrecorded(text, settings.Of(cell.Settings))}
		if curve.Missing == "" {
			if err := curve.evaluate(m, requests, cell.System, trials, windows); err != nil {
				return nil, err
			}
			curve.Missing = s.whyEmpty(&curve, cell)
		}
		for k := range curve.Values {
			v := &curve.Values[k]
			// A window's value does not depend on the length of the observation.
			v.SetFindings(s.Warnings().Of(warning.IDOf(cell), v.Warning, warning.ColumnsIn(text)...).Recovered())
			s.rows.Warnings.Add(v.Findings)
		}
		curves = append(curves, curve)
	}
	return curves, nil
}

// labelOverTime returns the label of expression i. It omits a statistic that all columns share, because the caption has it.
func (s *Source) labelOverTime(f *Figure, i int) string {
	if i < len(f.Labels) {
		return f.Labels[i]
	}
	text := f.Expressions()[i]
	x, label := expression.Parse(text).Statistic(), s.measureLabel(f, text, s.Words().ShortHeading)
	differs := func(other string) bool {
		return !column.NamesRequests(other) && expression.Parse(other).Statistic().Name != x.Name
	}
	if x.Name != "" && hasColumnLabel(x) && !slices.ContainsFunc(f.Expressions(), differs) {
		label = cmp.Or(s.Words().Column(x.Column), x.Column)
	}
	if isPerSecond(text) && x.Column != "throughput_ops_s" { // whose label says so
		return fmt.Sprintf(s.Words().PerSecond, label)
	}
	return label
}

// whyUnrecorded says if the trials of a cell have not recorded what an expression needs.
func (f *Figure) whyUnrecorded(text string, s *settings.Settings) string {
	switch ofRequests := column.NamesRequests(text); {
	case f.ShowsServersOverTime() && !s.WindowServers:
		return "the run did not record it for each server; run the scenario with this figure"
	case ofRequests && !s.WindowLatencies, !ofRequests && !s.WindowColumns,
		column.MeasuresVersions(text) && !s.WindowVersions && !f.ShowsServersOverTime(): // Each server has its k_max anyway.
		return "the run did not record it over time; run the scenario with this figure"
	}
	return ""
}

// whyEmpty returns why a cell's curve has no value at any time, or "" if it has one.
func (s *Source) whyEmpty(c *Curve, cell *results.Cell) string {
	if slices.ContainsFunc(c.Values, func(v verdict.Value) bool { return !math.IsNaN(v.X) }) {
		return ""
	}
	for _, name := range columnsIn(c.Expression) {
		if why := whyUnmeasuredIn(cell, name); why != "" {
			return why
		}
	}
	if slices.ContainsFunc(columnsIn(c.Expression), isCounter) {
		return "the run has no such counts over time"
	}
	return "it has no such requests"
}

// evaluate appends the value of each window. It omits the end of the time series if only incomplete windows remain.
func (c *Curve) evaluate(m, requests *verdict.Measure, system string, trials map[int]*results.Trial,
	windows [][]*results.Window) error {
	ofTrials, ofVersions := !column.NamesRequests(c.Expression), column.MeasuresVersions(c.Expression)
	var length results.Number
	for _, w := range windows[0] {
		length = max(length, w.Length)
	}
	for _, rows := range windows {
		if ofTrials { // The rate in a window's first millisecond would be noise.
			rows = slices.DeleteFunc(slices.Clone(rows), func(w *results.Window) bool { return w.Length < length })
		}
		if len(rows) == 0 {
			break
		}
		d := dataOfWindow(trials, rows, ofTrials, ofVersions)
		v, err := valueInWindow(m, d, system)
		if err != nil {
			return err
		}
		c.Values, c.Unanimous = append(c.Values, v), append(c.Unanimous, ofTrials && isUnanimous(m, d, system))
		if requests != nil {
			steps, _ := requests.Requests(d, &verdict.Series{System: system}) // A window can have none.
			var latencies []float64
			for _, step := range steps {
				latencies = append(latencies, step.Value)
			}
			c.Requests = append(c.Requests, latencies)
		}
	}
	return nil
}

// valueInWindow returns the value of a window. A window with few requests gets a value too, because it often shows a fault.
func valueInWindow(m *verdict.Measure, d *verdict.Data, system string) (verdict.Value, error) {
	v, err := m.Value(d, &verdict.Series{System: system}, 0)
	if errors.Is(err, verdict.ErrAbsent) {
		v, err = m.Value(d, &verdict.Series{System: system, FewRequests: true}, 0)
		if err == nil {
			v.Warning = analysis.SparseWindow
		}
	}
	if dividesByZero := math.IsInf(v.X, 0) && v.Requests == 0; dividesByZero || errors.Is(err, verdict.ErrAbsent) {
		return verdict.Value{X: math.NaN()}, nil
	}
	v.Absent = 0 // A trial without a request in this window is not left out.
	return v, err
}

func isUnanimous(m *verdict.Measure, d *verdict.Data, system string) bool {
	return len(slices.Compact(m.Trials(d, &verdict.Series{System: system}))) == 1
}

// dataOfWindow returns what the trials did in one window. Unless their columns are needed, it has only the trials with requests.
func dataOfWindow(trials map[int]*results.Trial, rows []*results.Window, needsColumns, ofVersions bool) *verdict.Data {
	d := new(verdict.Data)
	for _, w := range rows {
		hasRequests := false
		add := func(operation, histogram string, failed results.Number) {
			if histogram != "" || failed > 0 {
				hasRequests = true
				d.AddLatencies(results.Latencies{Case: w.Case, Mode: w.Mode, System: w.System, Swept: w.Swept, Trial: w.Trial,
					Operation: operation, Failed: int(failed), Histogram: histogram})
			}
		}
		add("read", w.ReadLatencies, w.ReadsFailed)
		add("write", w.WriteLatencies, w.WritesFailed)
		switch t := trials[w.Trial]; {
		case t == nil:
		case needsColumns:
			d.Add(inWindow(*t, w, ofVersions))
		case hasRequests:
			d.Add(*t)
		}
	}
	return d
}
