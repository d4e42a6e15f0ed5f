package figure

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/spelling"
)

// A Problem is an error in a figure. It holds the invalid key and a message that says how to correct it.
type Problem struct{ Key, Text string }

var fileName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9-]*$`)

// splitKeys are the dimensions that vary within a cell.
var splitKeys = []string{"leader", "role", "region"}

// Check returns the settings of f that do not fit its mark or the scenario.
func (f *Figure) Check(s verdict.Scope) (problems []Problem) {
	var splits []string
	for _, d := range f.dimensions() {
		if slices.Contains(splitKeys, d.Value) {
			splits = append(splits, d.Value)
		}
	}
	addProblem := func(key, format string, args ...any) {
		problems = append(problems, Problem{key, fmt.Sprintf(format, args...)})
	}
	if !fileName.MatchString(f.Name) {
		addProblem("name", "%q is not a valid file name; use letters, digits and hyphens, and title = %[1]q for its caption", f.Name)
	}
	problems = append(problems, f.checkPool(s)...)
	if f.ShowsMeasuresOverTime() {
		problems = append(problems, f.checkOverTime(s)...)
	} else if f.hasOwnData() {
		if f.X != "" || f.Y != "" || f.Measures != nil {
			addProblem("mark", "%s needs no numbers; remove x, y and measures", f.Mark)
		}
	} else if (f.Y == "") == (f.Measures == nil) {
		addProblem("y", `needs either y or measures; try y = "median(elect_ms)", or measures for several numbers`)
	}
	varied := slices.Concat([]string{"system", "mode", "case"}, splitKeys, sweptKeys(s))
	for _, d := range f.dimensions() {
		if slices.Contains(varied, d.Value) {
			continue
		}
		if d.Key == "by" && d.Value == measureKey {
			problems = append(problems, f.checkSharedPanel(s)...)
			continue
		}
		if d.Value == serverKey {
			problems = append(problems, f.checkServerSplit(d.Key)...)
			continue
		}
		addProblem(d.Key, "%s", whyNoDimension(d, varied, s))
	}
	if f.hasOwnData() && slices.Contains(splits, "region") {
		addProblem("mark", "%s cannot be split by region; use another mark", f.Mark)
	}
	stacksColumns := f.Mark == Phases && !f.StacksShares()
	checkMeasure := func(key, text string, isColumn bool) {
		m, err := verdict.CompileMeasure(text, s)
		if err == nil {
			err = m.Fits(isColumn || f.scatters(m))
		}
		if err == nil && stacksColumns {
			_, err = verdict.CompileMeasure(meanOfPart(text, text), s)
		}
		if err == nil && splits != nil {
			err = m.FitsSplit(splits...)
		}
		if err != nil {
			addProblem(key, "%v", err)
		}
	}
	for i, text := range f.Expressions() {
		if f.Mark == Heatmap && slices.Contains(varied, text) {
			addProblem(f.keyOf(i), `is the number in the cells, such as "median(elect_ms)"; to choose the rows, use by = %q`, text)
			continue
		}
		checkMeasure(f.keyOf(i), text, f.showsDistribution() || stacksColumns || f.Mark == Box)
	}
	if f.measuresX() {
		checkMeasure("x", f.X, false)
	}
	if f.Tail && f.Mark != CDF {
		addProblem("tail", `has no effect on the mark %s; remove it, or use mark = "cdf"`, f.Mark)
	}
	if why := f.checkBins(); why != "" {
		addProblem("bins", "%s", why)
	}
	if f.Trial != nil && f.Mark != Timeline {
		addProblem("trial", `has no effect on the mark %s; remove it, or use mark = "timeline"`, f.Mark)
	}
	switch {
	case f.Across == "":
	case f.Mark != Table:
		addProblem("across", `has no effect on the mark %s; remove it, or use mark = "table"`, f.Mark)
	case f.Across == f.X, f.Across == f.Panel, slices.Contains(f.By, f.Across):
		addProblem("across", "the rows already show %s; remove it from x, by and panel", f.Across)
	}
	if f.Mark == Map {
		problems = append(problems, f.checkMap(s)...)
	}
	if f.Expected != "" {
		m, err := verdict.CompileMeasure(f.Expected, s)
		if err == nil && splits != nil {
			err = m.FitsSplit(splits...)
		}
		if err != nil {
			addProblem("expected", "%v", err)
		}
	}
	if f.Where != "" {
		if _, err := verdict.CompileFilter(f.Where, s); err != nil {
			addProblem("where", "%v", err)
		}
	}
	if f.Labels != nil && len(f.Labels) != len(f.Expressions()) {
		addProblem("labels", "has %d names for %d numbers; use one for each number", len(f.Labels), len(f.Expressions()))
	}
	return problems
}

// whyNoDimension explains why a key of the figure cannot have its value, and says what to write instead.
func whyNoDimension(d results.Setting, varied []string, s verdict.Scope) string {
	others := "use one of " + strings.Join(varied, ", ")
	_, isSetting := settings.FieldOrProductsField(d.Value)
	m, err := verdict.CompileMeasure(d.Value, s)
	isColumn, isNumber := err == nil && m.Fits(true) == nil, err == nil && m.Fits(false) == nil
	switch {
	case isSetting:
		return fmt.Sprintf("%q does not vary in this scenario; add %[1]q = [...] to [sweep], or %s", d.Value, others)
	case isNumber && d.Key == "x":
		return fmt.Sprintf(`%q is a measurement, which only a line can have as x; use mark = "line", or %s`, d.Value, others)
	case isColumn && d.Key == "x":
		return fmt.Sprintf(`%q is a measured column, not a setting; for its distribution, use mark = "histogram" with y = %[1]q `+
			`and no x; for a line against it, use x = "mean(%[1]s)"; or %s`, d.Value, others)
	case isColumn || isNumber || results.ColumnOf(d.Value).Name != "":
		return fmt.Sprintf(`%q is measured, not set; to divide the trials by it, list measures such as `+
			`"median(where(elect_ms, rounds > 1))", or %s`, d.Value, others)
	}
	nearest := spelling.Nearest(d.Value, varied)
	return fmt.Sprintf("%q is neither a setting nor a column; try %q, or %s", d.Value, nearest, others)
}

// dimensions returns the values of the keys x, panel, across and by that name a dimension.
func (f *Figure) dimensions() (all []results.Setting) {
	if f.X != "" && !f.measuresX() {
		all = append(all, results.Setting{Key: "x", Value: f.X})
	}
	if f.Panel != "" {
		all = append(all, results.Setting{Key: "panel", Value: f.Panel})
	}
	if f.Across != "" {
		all = append(all, results.Setting{Key: "across", Value: f.Across})
	}
	for _, name := range slices.DeleteFunc(slices.Clone(f.By), func(name string) bool { return name == "" }) {
		all = append(all, results.Setting{Key: "by", Value: name})
	}
	return all
}

// keyOf returns the key that has expression i.
func (f *Figure) keyOf(i int) string {
	if f.Measures != nil {
		return fmt.Sprintf("measures[%d]", i)
	}
	return "y"
}

// Ignored returns the keys of f that its mark ignores. They are no errors, because the figure can still be drawn.
func (f *Figure) Ignored() (problems []Problem) {
	for _, k := range []struct {
		key, value string
		marks      []string
	}{
		{"x", f.X, []string{Line, Dots, Bar, Box, Heatmap, Phases, Table, Map}},
		{"x_scale", f.XScale, []string{Line, Dots, CDF, Histogram, Visibility, Boundary}},
		{"y_scale", f.YScale, []string{Line, Dots, Bar, Box, Heatmap, CDF, Histogram, Visibility, Boundary}},
		{"expected", f.Expected, []string{Line}},
		{"published", f.Published, marksWithPublished},
	} {
		fits := slices.Contains(k.marks, f.Mark) || (k.key == "y_scale" && f.ShowsMeasuresOverTime())
		if k.value != "" && !fits {
			problems = append(problems, Problem{k.key, fmt.Sprintf("has no effect on the mark %s; remove it, or choose one of %s", f.Mark, strings.Join(k.marks, ", "))})
		}
	}
	for _, d := range f.dimensions() {
		if d.Key != "x" && f.ignoresSplit(d.Value) {
			text := fmt.Sprintf("%s has no effect on the mark %s; remove it, or use another mark", d.Value, f.Mark)
			problems = append(problems, Problem{d.Key, text})
		}
	}
	if f.Panel != "" && f.Panel == f.X && !f.showsDistribution() {
		problems = append(problems, Problem{"panel", "has no effect, because x shows the same; remove one of them"})
	}
	if f.Mark == CDF && f.XScale != "" && f.YScale == "log" && !f.Tail {
		problems = append(problems, Problem{"y_scale", "has no effect on a cdf with x_scale; for a logarithmic vertical axis, use tail = true"})
	}
	return problems
}
