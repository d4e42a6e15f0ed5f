// Package figure reads the figures that a scenario declares and computes their numbers.
//
// A [[figure]] section of a scenario file defines the mark (the type of the figure), the axes and the series.
// Numbers are expressions of package verdict. For a scenario without [[figure]], Default chooses figures that
// fit what the scenario varies. Package marks draws the panels that Source.Panels returns.
package figure

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"raftzab/bench/verdict"
	"raftzab/internal/scenario/outline"
)

// These are the marks, or types of figures.
const (
	Line       = "line"
	Dots       = "dots"
	CDF        = "cdf"
	Phases     = "phases"
	Table      = "table"
	Timeline   = "timeline"
	Rate       = "rate"
	Visibility = "visibility"
	Map        = "map"
)

// A Figure is one [[figure]] section of a scenario. The variable Docs describes the keys of the section.
type Figure struct {
	Name      string   `toml:"name" required:"true" example:"\"failover\""`
	Title     string   `toml:"title,omitempty" example:"\"Time to replace a leader\""`
	Caption   string   `toml:"caption,omitempty" example:"\"The leader's machine falls silent.\""`
	Mark      string   `toml:"mark" required:"true" oneof:"line,dots,cdf,phases,table,timeline,rate,visibility,map"`
	X         string   `toml:"x,omitempty" example:"\"network.delay\""`
	Y         string   `toml:"y,omitempty" example:"\"median(elect_ms)\""`
	Measures  []string `toml:"measures,omitempty" example:"[\"median(votes)\", \"median(messages)\"]"`
	Labels    []string `toml:"labels,omitempty" example:"[\"votes\", \"messages\"]"`
	By        []string `toml:"by,omitempty" example:"[\"system\"]"`
	Panel     string   `toml:"panel,omitempty" example:"\"cluster.voters\""`
	Where     string   `toml:"where,omitempty" example:"'case == \"crash\"'"`
	XScale    string   `toml:"x_scale,omitempty" oneof:"linear,log"`
	YScale    string   `toml:"y_scale,omitempty" oneof:"linear,log"`
	Expected  string   `toml:"expected,omitempty" example:"\"split_votes()\""`
	Published string   `toml:"published,omitempty" example:"\"raft-figure16.csv\""`
	Names     []string `toml:"names,omitempty" example:"[\"Oregon\", \"Ireland\", \"Tokyo\"]"`
	Style
}

// Docs describes the keys of a figure, for the key reference.
var Docs = map[string]string{
	"name":    "name of its files; letters, digits and hyphens",
	"title":   "short description of the figure; its caption begins with it; default: the title of the scenario",
	"caption": "a few sentences after the title; n and the main conditions are added automatically",
	"mark":    "type of the figure; see [Figures](../figures.md#marks)",
	"x": "line: the swept key on the horizontal axis. dots, phases, table: what the rows show, for " +
		`instance "case", a swept key or "leader". Default: the first swept key, or else the case.`,
	"y": "expression as in [[verdict]]; a column without a system means the system of the series. line, dots: a " +
		"number, drawn with its 95 % interval. cdf: a column.",
	"measures": "several expressions instead of y. line, dots: one panel each. table: one column each. phases: one part " +
		"of the bar each, in milliseconds.",
	"labels": "names of the measures, in the same order; with one measure, the name of its axis; default: the " +
		"description of the column",
	"by": "what distinguishes the series in a panel: system, mode, case, swept keys, role, region; default: " +
		"everything that varies and is not shown elsewhere",
	"panel":    "one panel for each value of this: system, mode, case or a swept key; default: one panel",
	"where":    "condition on system, mode, case and swept keys; only cells that meet it are drawn; default: all cells",
	"x_scale":  "line, dots, cdf, visibility: scale of the horizontal axis; default: logarithmic if the values span more than a factor of 30",
	"y_scale":  "line, dots, cdf: scale of the axis with the numbers. visibility: \"log\" shows the reads that miss the write. Default: as for x_scale",
	"expected": "line: expression for the theoretical value; it is drawn as a line. split_votes() is the share of elections with a split vote, for raft and etcd without prevote",
	"published": "line, cdf: a CSV file in the scenario's folder with published values, drawn as crosses. Its " +
		"columns: the value that tells the series apart, x, and y",
	"names": "names of the servers, in the order of their numbers, if x or by is leader",
}

// A File holds the parts of a scenario file that concern figures.
type File struct {
	Figures []Figure `toml:"figure"` // If empty, Default chooses the figures.
	Cases   []Case   `toml:"case"`
	Style   Style    `toml:"style,omitempty"`
}

// A Case maps the name of a case to the label that figures show.
type Case struct {
	Name  string `toml:"name"`
	Label string `toml:"label,omitempty"`
}

// Read parses the figures, their style and the case labels from the text of a scenario. A figure without a title
// gets the title of the scenario.
func Read(text string) (f File, err error) {
	var scenario struct {
		File
		Title   string `toml:"title"`
		Figures []struct {
			Figure
			By nameList `toml:"by"`
		} `toml:"figure"`
	}
	if _, err := toml.Decode(text, &scenario); err != nil {
		return File{}, fmt.Errorf("cannot read the scenario: %w", err)
	}
	f = scenario.File
	for _, x := range scenario.Figures {
		x.Title, x.Figure.By = cmp.Or(x.Title, scenario.Title), x.By
		f.Figures = append(f.Figures, x.Figure)
	}
	return f, nil
}

// nameList is a list in which a single name needs no brackets.
type nameList []string

func (n *nameList) UnmarshalTOML(value any) error {
	list, ok := value.([]any)
	if !ok {
		list = []any{value}
	}
	*n = nameList{}
	for _, x := range list {
		*n = append(*n, fmt.Sprint(x))
	}
	return nil
}

// Strip removes figures and descriptive texts from a parsed scenario. The removed parts affect neither the
// run nor the verdicts.
func Strip(tree map[string]any) { outline.Strip(tree) }

// Without returns a canonical form of a scenario, without figures, descriptive texts, comments and layout.
// Two scenarios with the same canonical form run the same trials. Invalid TOML is returned unchanged.
func Without(text string) string { return outline.Canonical(text) }

// A Problem is an error in a figure. It holds the invalid key and a message that says how to correct it.
type Problem struct{ Key, Text string }

var fileName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9-]*$`)

// compileMeasure is like verdict.CompileMeasure, but says so if the key observe is the reason for an error.
func compileMeasure(text string, s verdict.Scope) (*verdict.Measure, error) {
	m, err := verdict.CompileMeasure(text, s)
	if err != nil {
		s.Watched = false
		if _, errWithout := verdict.CompileMeasure(text, s); errWithout == nil {
			return nil, fmt.Errorf("%s would leave out the trials in which observe ends first; remove observe, or draw for instance down_ms or leader_changes", text)
		}
	}
	return m, err
}

// Check returns the settings of f that do not fit its mark or the scenario.
func (f *Figure) Check(s verdict.Scope) (problems []Problem) {
	addProblem := func(key, format string, args ...any) {
		problems = append(problems, Problem{key, fmt.Sprintf(format, args...)})
	}
	if !fileName.MatchString(f.Name) {
		addProblem("name", "%q is not a valid file name; write letters, digits and hyphens", f.Name)
	}
	if f.hasOwnData() {
		if f.X != "" || f.Y != "" || f.Measures != nil {
			addProblem("mark", "%s needs no numbers; remove x, y and measures", f.Mark)
		}
	} else if (f.Y == "") == (f.Measures == nil) {
		addProblem("y", `needs either y or measures; write for instance y = "median(elect_ms)", or measures for several numbers`)
	}
	varied := append([]string{"system", "mode", "case", "leader", "role", "region"}, sweptKeys(s)...)
	used := slices.Concat([]string{f.X, f.Panel}, f.By)
	for _, d := range used {
		if d != "" && !slices.Contains(varied, d) {
			key := "by"
			if d == f.X {
				key = "x"
			} else if d == f.Panel {
				key = "panel"
			}
			addProblem(key, "%q does not vary in this scenario; write one of %s", d, strings.Join(varied, ", "))
		}
	}
	if f.hasOwnData() && slices.Contains(used, "region") {
		addProblem("mark", "%s cannot be split by region; use another mark", f.Mark)
	}
	for i, text := range f.expressions() {
		key := "y"
		if f.Measures != nil {
			key = fmt.Sprintf("measures[%d]", i)
		}
		m, err := compileMeasure(text, s)
		if err == nil {
			err = m.Fits(f.Mark == CDF || f.Mark == Phases)
		}
		if err == nil && slices.Contains(used, "region") {
			err = m.FitsRegions()
		}
		if err != nil {
			addProblem(key, "%v", err)
		}
	}
	if f.Mark == Map {
		problems = append(problems, f.checkMap(s)...)
	}
	if f.Expected != "" {
		if _, err := verdict.CompileMeasure(f.Expected, s); err != nil {
			addProblem("expected", "%v", err)
		}
	}
	if f.Where != "" {
		if _, err := verdict.CompileFilter(f.Where, s); err != nil {
			addProblem("where", "%v", err)
		}
	}
	if f.Labels != nil && len(f.Labels) != len(f.expressions()) {
		addProblem("labels", "has %d names for %d numbers; write one for each number", len(f.Labels), len(f.expressions()))
	}
	return problems
}

// Ignored returns the keys of f that its mark ignores. They are no errors, because earlier versions accepted
// them.
func (f *Figure) Ignored() (problems []Problem) {
	for _, k := range []struct {
		key, value string
		marks      []string
	}{
		{"x_scale", f.XScale, []string{Line, Dots, CDF, Visibility}},
		{"y_scale", f.YScale, []string{Line, Dots, CDF, Visibility}},
		{"expected", f.Expected, []string{Line}},
		{"published", f.Published, []string{Line, CDF}},
	} {
		if k.value != "" && !slices.Contains(k.marks, f.Mark) {
			problems = append(problems, Problem{k.key, fmt.Sprintf("has no effect on the mark %s; remove it, or choose one of %s", f.Mark, strings.Join(k.marks, ", "))})
		}
	}
	return problems
}

// hasOwnData reports whether the figure needs a separate data file instead of the trial rows.
func (f *Figure) hasOwnData() bool {
	return f.Mark == Timeline || f.Mark == Rate || f.Mark == Visibility
}

// expressions returns the expressions that the figure plots.
func (f *Figure) expressions() []string {
	if f.Y != "" {
		return []string{f.Y}
	}
	return f.Measures
}

// measureLabel returns the label of expression i.
func (f *Figure) measureLabel(i int) string {
	if i < len(f.Labels) {
		return f.Labels[i]
	}
	return axisLabel(f.expressions()[i])
}

// sweptKeys returns the keys that the scenario sweeps.
func sweptKeys(s verdict.Scope) (keys []string) {
	if len(s.Cells) > 0 {
		for _, k := range s.Cells[0].Swept {
			keys = append(keys, k.Key)
		}
	}
	return keys
}
