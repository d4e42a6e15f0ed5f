// Package figure reads the figures that a scenario declares and computes their numbers.
//
// A [[figure]] section of a scenario file defines the mark (the type of the figure), the axes and the series.
// Numbers are expressions of package verdict. For a scenario without [[figure]], Default chooses figures that
// fit what the scenario varies. Package marks draws the panels that Source.Panels returns.
package figure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"raftzab/analysis/expression"
	"raftzab/analysis/verdict"
)

// These are the marks, or types of figures.
const (
	Line       = "line"
	Dots       = "dots"
	Bar        = "bar"
	Box        = "box"
	Heatmap    = "heatmap"
	CDF        = "cdf"
	Histogram  = "histogram"
	Phases     = "phases"
	Table      = "table"
	Timeline   = "timeline"
	Rate       = "rate"
	Visibility = "visibility"
	Map        = "map"
	Boundary   = "boundary"
	Effects    = "effects"
)

// A Figure is one [[figure]] section of a scenario. The variable Docs describes the keys of the section.
type Figure struct {
	Name      string   `toml:"name" required:"true" example:"\"failover\""`
	Title     string   `toml:"title,omitempty" example:"\"Election latency\""`
	Caption   string   `toml:"caption,omitempty" example:"\"The leader's machine falls silent.\""`
	Mark      string   `toml:"mark" required:"true" oneof:"line,dots,bar,box,heatmap,cdf,histogram,phases,table,timeline,rate,visibility,map,boundary,effects"`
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
	Tail      bool     `toml:"tail,omitempty"`
	Bins      numbers  `toml:"bins,omitempty" example:"20"`
	Across    string   `toml:"across,omitempty" example:"\"case\""`
	Pool      []string `toml:"pool,omitempty" example:"[\"zab.sync_limit\"]"`
	Trial     any      `toml:"trial,omitempty" oneof:"median,worst" example:"\"worst\""` // a whole number or a name
	Style
}

// Docs describes the keys of a figure, for the key reference.
var Docs = map[string]string{
	"name":    "name of its files; letters, digits and hyphens",
	"title":   "the beginning of its caption; default: the title of the scenario",
	"caption": "a few sentences after the title; n and the main conditions are added automatically",
	"mark":    "the [plot type](../figures.md#marks)",
	"x": "line: the swept key on the horizontal axis, or a measurement such as mean(throughput_ops_s). Other marks: what the " +
		`rows or columns show, for example "case", a swept key or "leader". Default: the first swept key, or else the case.`,
	"y": "expression as in [[verdict]]; a column without a system means the system of the series. line, dots, bar, " +
		"heatmap: a number, with its 95% interval. cdf, histogram, box: a column. phases: a column such as messages_by_type. " +
		"rate: a statistic of a [column that varies over time](../figures.md#over-time), such as mean(stale).",
	"measures": "several expressions instead of y. table: one column each. phases: one part of the bar each, all in " +
		"the same unit. Other marks: one panel each.",
	"labels": "names of the measures, in the same order; with one measure, the name of its axis; default: the " +
		"description of the column",
	"by": "what distinguishes the series in a panel: system, mode, case, swept keys, role, region. heatmap: the rows. rate: " +
		"the series that share a panel, or \"server\" for [a curve per server](../figures.md#by-server). " +
		"cdf, histogram, line, rate: \"measure\" puts measures with the same unit into one panel. " +
		"Default: everything that varies and is not shown elsewhere",
	"panel": "system, mode, case or a swept key whose values each get a panel; default: one panel",
	"where": "condition on system, mode, case and swept keys that selects the cells; default: all cells",
	"x_scale": "line, dots, cdf, histogram, visibility: scale of the horizontal axis; default: logarithmic if the values span " +
		"more than a factor of 30",
	"y_scale": "scale of the axis with the numbers, or of the colours of a heatmap. visibility: \"log\" shows " +
		"the reads that miss the write. Default: as for x_scale, but bars are linear, and so are fractions if they reach 25%",
	"expected": "line: expression for a theoretical curve. " +
		"The [formulas](../formulas.md#plotting-the-formulas) are election_latency(), outage_time(), second_round(), " +
		"stale_time(), split_votes(), hidden_write(), hidden_time() and refused_reads().",
	"published": "line, dots, cdf: a [table of published values](files.md#published-values), drawn as crosses. Its columns are " +
		"the series, x (dots: the row) and y, in the units of the figure's CSV file. They belong to the first measure",
	"names": "names of the servers in ID order, if x or by is leader, or by is server",
	"bins": "histogram: the number of equal bins, up to 200, or a list of their edges. They span the values, or x_min to x_max. " +
		"Default: a round width that suits the number of values",
	"tail":   "cdf: true shows the fraction of larger values, on a logarithmic axis",
	"pool":   "swept keys, or case, whose trials are pooled on purpose, so that different timeouts or loads need no warning",
	"across": "table: system, mode, case or a swept key whose values each get a column; default: one column for each measure",

	"trial": "[timeline](../figures.md#timelines): the trial to show, by its number or by its rank in the longest write stall " +
		"of each cell; default: `0`",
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

// hasOwnData reports whether the figure needs a separate data file instead of the trial rows.
func (f *Figure) hasOwnData() bool {
	return f.Mark == Timeline || f.Mark == Rate || f.Mark == Visibility
}

// Shows reports whether y is a statistic, in any spelling.
func (f *Figure) Shows(statistic string) bool { return expression.Parse(f.Y).String() == statistic }

// Expressions returns the expressions that the figure plots.
func (f *Figure) Expressions() []string {
	if f.Y != "" {
		return []string{f.Y}
	}
	return f.Measures
}

// showsDistribution reports whether the horizontal axis shows the values of a column in single trials or requests.
func (f *Figure) showsDistribution() bool { return f.Mark == CDF || f.Mark == Histogram }

// hasColumns reports whether the mark puts the values of x side by side, as categories.
func (f *Figure) hasColumns() bool { return f.Mark == Bar || f.Mark == Box || f.Mark == Heatmap }

// measuresX reports whether the horizontal axis of a line shows a measurement instead of a swept key.
func (f *Figure) measuresX() bool { return f.Mark == Line && strings.Contains(f.X, "(") }

// groups returns the positions of the expressions that share a panel.
func (f *Figure) groups() [][]int {
	var all []int
	for i := range f.Expressions() {
		all = append(all, i)
	}
	if f.Mark == Table || f.Mark == Phases || f.hasOwnData() {
		return [][]int{all}
	}
	return slices.Collect(slices.Chunk(all, 1))
}

func cellsIn(s verdict.Scope) (cells []*verdict.Cell) {
	for i := range s.Cells {
		cells = append(cells, &s.Cells[i])
	}
	return cells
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
