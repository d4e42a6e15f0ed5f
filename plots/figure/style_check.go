package figure

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"golang.org/x/image/colornames"

	"raftzab/analysis/verdict"
	"raftzab/internal/text/formula"
	"raftzab/internal/text/spelling"
)

// These are the limits of the style keys.
const (
	MinInches, MaxInches     = 1, 20 // width and height
	MinFontSize, MaxFontSize = 4, 36
	MinWidthInLetters        = 15   // width divided by the font size
	MaxAxisEnd               = 1e15 // absolute value of an end of an axis
)

const mostDigits = 8

// A StyleProblem is an error in a style key.
type StyleProblem struct {
	Problem
	Figure int    // index of the [[figure]] section, or -1 for the [style] section
	Entry  string // name in the key's list or table, if the problem concerns one entry
}

func styleProblem(key, entry, format string, args ...any) StyleProblem {
	return StyleProblem{Problem: Problem{key, fmt.Sprintf(format, args...)}, Entry: entry}
}

// CheckStyle returns the errors in the style keys of the given figures and of the [style] section. A key of that
// section must fit at least one figure. The check needs the cells of the manifest, but no trials.
func (s *Source) CheckStyle(figures []Figure) (problems []StyleProblem) {
	add := func(figure int, found ...StyleProblem) {
		for _, p := range found {
			p.Figure = figure
			problems = append(problems, p)
		}
	}
	shared := &s.file.Style
	add(-1, shared.checkValues()...)
	for i := range figures {
		add(i, figures[i].checkValues()...)
	}
	if problems != nil || len(figures) == 0 {
		return problems
	}
	for _, key := range shared.keys() {
		var fitting []Figure
		reason := ""
		for _, f := range figures {
			f.Style = *shared
			if why := s.misfit(&f, key); why != "" {
				reason = why
			} else {
				fitting = append(fitting, f)
			}
		}
		if fitting == nil {
			add(-1, styleProblem(key.name, "", "%s", reason))
		} else {
			add(-1, s.checkNames(key.name, shared, fitting)...)
		}
	}
	for i := range figures {
		f := &figures[i]
		for _, key := range f.keys() {
			if why := s.misfit(f, key); why != "" {
				add(i, styleProblem(key.name, "", "%s", why))
			} else {
				add(i, s.checkNames(key.name, &f.Style, figures[i:i+1])...)
			}
		}
		styled := s.Styled(f)
		for _, p := range append(styled.checkValues(), s.checkRenamed(styled)...) { // Keys of both sections can conflict.
			_, ownEntry := f.Rename[p.Entry]
			if ownEntry || p.Entry == "" && slices.ContainsFunc(f.keys(), func(k styleKey) bool { return k.name == p.Key }) {
				add(i, p)
			} else {
				add(-1, p)
			}
		}
	}
	return problems
}

// Validate returns an error if a key has a value that no figure can be drawn with.
func (s *Style) Validate() error {
	if problems := s.checkValues(); problems != nil {
		return fmt.Errorf("%s: %s", problems[0].Key, problems[0].Text)
	}
	return nil
}

// checkValues returns the values that are invalid for every mark.
func (s *Style) checkValues() (problems []StyleProblem) {
	add := func(key, format string, args ...any) {
		problems = append(problems, styleProblem(key, "", format, args...))
	}
	width, height := s.Size()
	for _, l := range []struct {
		key, text, names string
		inches           float64
	}{{"width", s.Width, `"column", "page", or `, width}, {"height", s.Height, "", height}} {
		switch {
		case l.text == "":
		case l.inches == 0:
			add(l.key, `%q is not a length; use %sa number with mm, cm, in, pt or bp, for example "84mm"`, l.text, l.names)
		case l.inches < MinInches || l.inches > MaxInches:
			add(l.key, `%q is out of range; use a length from "%din" to "%din"`, l.text, MinInches, MaxInches)
		}
	}
	size := *cmp.Or(s.FontSize, new(7.0))
	switch least := MinWidthInLetters * size / 72; {
	case !(size >= MinFontSize && size <= MaxFontSize):
		add("font_size", "%g is out of range; use a size from %d to %d points", size, MinFontSize, MaxFontSize)
	case width >= MinInches && width < least:
		add("width", `%q leaves no room for text of %g points; use at least "%.0fmm", or a smaller font_size`, s.Width, size, math.Ceil(25.4*least))
	}
	for _, l := range []Limits{{"x", s.XMin, s.XMax}, {"y", s.YMin, s.YMax}} {
		for i, end := range []*float64{l.Min, l.Max} {
			if end != nil && !(math.Abs(*end) <= MaxAxisEnd) {
				add(l.Axis+[]string{"_min", "_max"}[i], "%g is out of range; use a smaller number, or remove the key", *end)
			}
		}
		if l.isEmpty() {
			add(l.Axis+"_max", "%g is not above %s_min; use a number above %g", *l.Max, l.Axis, *l.Min)
		}
	}
	switch b := s.Band; {
	case b == nil:
	case len(b) != 2 || !(0 <= b[0] && b[0] < b[1] && b[1] <= 100):
		add("band", "is not a pair of rising percentiles from 0 to 100; try band = [5, 95]")
	case b[1] <= 1:
		add("band", "has fractions, not percentiles; use band = [%.4g, %.4g]", 100*b[0], 100*b[1])
	}
	if r := s.Shade; r != nil && (len(r) != 2 || !(r[0] < r[1])) {
		add("shade", "is not a pair of rising numbers; try shade = [200, 250]")
	}
	for _, name := range slices.Sorted(maps.Keys(s.Colors)) {
		if text := s.Colors[name]; parseColor(text) == nil {
			problems = append(problems, styleProblem("colors", name, `%q is not a colour; try "#1f77b4" or %q`,
				text, spelling.Nearest(strings.ToLower(text), colornames.Names)))
		}
	}
	for _, word := range slices.Sorted(maps.Keys(s.Formulas)) {
		if err := formula.Check(word, s.Formulas[word]); err != nil {
			problems = append(problems, styleProblem("formulas", word, "%v", err))
		}
	}
	if slices.ContainsFunc(s.Digits, func(n int) bool { return n < 0 || n > mostDigits }) {
		add("digits", "is out of range; use from 0 to %d digits after the decimal point", mostDigits)
	}
	if s.PerRow != nil && *s.PerRow < 1 {
		add("panels_per_row", "%d is out of range; use at least 1", *s.PerRow)
	}
	for i, name := range s.Order {
		if slices.Contains(s.Order[:i], name) {
			problems = append(problems, styleProblem("order", name, "%q is listed twice; remove one", name))
		}
	}
	return problems
}

// isEmpty reports whether the ends leave no range between them.
func (l Limits) isEmpty() bool {
	return l.Min != nil && l.Max != nil && *l.Max-*l.Min <= 1e-6*max(math.Abs(*l.Max), 1e-3)
}

// misfit returns why a key that is set in f does not fit the figure, with a remedy. It returns "" if the key fits.
func (s *Source) misfit(f *Figure, key styleKey) string {
	marks := strings.Split(key.marks, ",")
	switch {
	case key.marks == "all":
		return ""
	case f.Mark == Table && !slices.Contains(marks, Table):
		return "has no effect on a table; remove it, or choose another mark"
	case key.marks != "" && !slices.Contains(marks, f.Mark):
		return fmt.Sprintf("has no effect on the mark %s; remove it, or choose one of %s", f.Mark, strings.Join(marks, ", "))
	case key.name == "digits" && len(f.Digits) > 1 && len(f.Digits) != len(f.Expressions()):
		return fmt.Sprintf("has %d numbers; use one number, or one for each of the %d measures", len(f.Digits), len(f.Expressions()))
	case f.Mark == Heatmap && key.name == "legend" && strings.Contains(f.Legend, " "):
		return `would cover cells of a heat map; use "top", "bottom", "right" or "none"`
	case f.Mark == Map:
		return f.misfitOfMap(key.name)
	case f.hasColumns() && (key.name == "x_min" || key.name == "x_max"):
		return fmt.Sprintf("has no effect on the mark %s, whose horizontal axis has no numbers; remove it, or use y%s", f.Mark, key.name[1:])
	case key.name == "band" && f.Mark != Box:
		for _, text := range f.Expressions() {
			if m, err := verdict.CompileMeasure(text, s.scope); err == nil && !m.Spreads() {
				return fmt.Sprintf("%s has no percentiles; remove band, or draw a median, mean or quantile of one column", text)
			}
		}
	case strings.HasSuffix(key.name, "_min") || strings.HasSuffix(key.name, "_max"):
		return f.misfitOfEnd(key.name)
	}
	return ""
}

// misfitOfEnd is like misfit, for a key that sets an end of an axis.
func (f *Figure) misfitOfEnd(key string) string {
	ends := map[string]*float64{"x_min": f.XMin, "x_max": f.XMax, "y_min": f.YMin, "y_max": f.YMax}
	end, isMin := *ends[key], strings.HasSuffix(key, "min")
	limits, vertical := f.Limits()
	scale, verticalScale := f.Scales()
	isShare := false
	if key[0] == 'y' && vertical.Axis != "" {
		limits, scale = vertical, verticalScale
		isShare = f.showsDistribution() || f.Mark == Visibility
	}
	switch {
	case vertical.Axis == "" && ends["x"+key[1:]] != nil && ends["y"+key[1:]] != nil:
		return fmt.Sprintf("the mark %s has one axis with numbers, and x%[2]s and y%[2]s both set its end; remove one", f.Mark, key[1:])
	case limits.isEmpty():
		return fmt.Sprintf("leaves no range from %g to %g; use a lower end that is below the upper end", *limits.Min, *limits.Max)
	case scale == "log" && end <= 0:
		return fmt.Sprintf(`%g is not on a logarithmic axis; use a number above 0, or the scale "linear"`, end)
	case isShare && (end < 0 || end > 1 || isMin && end == 1 || !isMin && end == 0):
		return fmt.Sprintf("the vertical axis of the mark %s shows a fraction; use a number between 0 and 1, or x%s for the horizontal axis", f.Mark, key[1:])
	}
	return ""
}

// checkNames returns the names in a key that match nothing in any of the figures.
func (s *Source) checkNames(key string, style *Style, figures []Figure) (problems []StyleProblem) {
	written := map[string][]string{"order": style.Order, "rename": slices.Sorted(maps.Keys(style.Rename)), "colors": slices.Sorted(maps.Keys(style.Colors))}[key]
	if written == nil {
		return nil
	}
	var targets [][]term
	for i := range figures {
		n := s.namesOf(&figures[i])
		switch {
		case key == "order" && figures[i].Mark != Phases:
			targets = slices.Concat(targets, n.series, n.places)
		case key == "order", key == "rename":
			targets = slices.Concat(targets, n.series, n.places, n.phases)
		case figures[i].Mark == Phases || figures[i].Mark == Heatmap:
			targets = append(targets, n.phases...)
		default:
			targets = append(targets, n.series...)
		}
	}
	var values, spellings []string
	for _, t := range slices.Concat(targets...) {
		if !slices.Contains(values, t.value) {
			values, spellings = append(values, t.value), append(spellings, t.value, t.label)
		}
	}
	what := map[string]string{"order": "series, row or panel", "rename": "series, row, panel or phase", "colors": "series or phase with a colour"}[key]
	for _, name := range written {
		if !slices.ContainsFunc(targets, func(terms []term) bool { return matchedTerms(name, terms) > 0 }) {
			problems = append(problems, styleProblem(key, name, "%q matches no %s; the closest match is %q. The names are %s",
				name, what, spelling.Nearest(name, spellings), strings.Join(values, ", ")))
		}
	}
	return problems
}

// checkRenamed returns the new labels with which a figure could not tell two values apart. Phases with one label merge.
func (s *Source) checkRenamed(f *Figure) (problems []StyleProblem) {
	if f.Rename == nil {
		return nil
	}
	terms := s.namesOf(f).terms()
	for _, a := range terms {
		name := a.in(f.Rename)
		clashes := func(b term) bool {
			return a.key == b.key && a.key != "phase" && a.label != b.label && f.labelOf(a) == f.labelOf(b)
		}
		if i := slices.IndexFunc(terms, clashes); i >= 0 && name != "" {
			problems = append(problems, styleProblem("rename", name, "%q is also the label of %s; use another label", f.Rename[name], terms[i].value))
		}
	}
	return problems
}
