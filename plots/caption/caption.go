// Package caption says in words what a figure shows. It draws nothing, and estimates nothing: package figure computes
// the estimates, package marks draws them, and [Of] describes the result.
//
// A caption is a list of short sentences, in this order:
//
//	conditions.go  the title, and the settings that all cells share; with places.go, load.go, period.go and clients.go
//	marks.go       how to read this type of figure; with rate.go and timeline.go
//	drawing.go     its scales, and marks that overlap
//	statistics.go  the number of trials; tally.go counts them
//	incomplete.go  the trials that are unfinished or left out
//	gaps.go        what a partial run lacks
//	origin.go      what was measured
//	warnings.go    why numbers can mislead
//
// A caption does not repeat the legend. Package describe words settings and faults, and [Notes] has those it omits.
package caption

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"raftzab/analysis/expression"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/plots/describe"
	"raftzab/plots/figure"
)

// A Subject is a figure that has been drawn.
type Subject struct {
	Figure   *figure.Figure // with its style applied
	Data     *results.Data
	Placed   []figure.Placed // the cells of the figure, each once
	Panels   []figure.Panel  // the estimates
	Source   *figure.Source  // has the labels of the cases and swept values
	Remarks  Remarks
	Warnings []warning.Warning
	Notes    []warning.Warning
}

// Remarks are the facts about a figure that its panels do not have. The code that draws the figure records them.
type Remarks struct {
	Pooled       []string // the dimensions that vary, but that the figure does not tell apart
	Hidden       []string // for each end of an axis, how many values lie beyond it, such as "3 above"
	Missing      []string // why values are missing, as in figure.Numbers.Reasons
	OtherParts   []string // phases: the small parts that are drawn as one
	Unsigned     []string // table: the warnings that concern all values, and so have no sign
	Unnamed      []string // likewise
	FaultSpans   bool     // rate: the time of some fault is shaded
	Unanimous    bool     // some values are the same in all trials, and their interval is not drawn
	Undecided    string   // heat map: the neutral value, if some values are in parentheses
	OnlyColors   bool     // heat map: its cells are too narrow for their values and signs
	Crosses      bool     // bar, box: some cells have no value
	OpenEnds     bool     // some whiskers are dotted
	OpenShares   bool     // cdf: unfinished trials turn a curve into an area
	OnlyLive     bool     // timeline: it shows only real processes
	FaultsDiffer bool     // rate: the trials had their faults at different times
	OnlyFigure   bool     // the scenario has no other figure, so its title can describe this one
	Reads        int      // visibility: the number of reads
	Roles        string   // visibility: the servers that answered them

	LeadersDiffer, TargetsDiffer bool // rate by server: the trials of a cell had other leaders, or faults at other servers

	Trials     []ShownTrial // timeline: one for each panel
	LateWrites bool         // timeline: the legend has no room to explain them

	System            string       // the only system, if no label names it
	Axes              []Axis       // of all panels
	MovedMarkers      bool         // line: some markers stand beside their place
	Rims              bool         // some curves hide others
	PublishedBeyond   [][2]float64 // the published values that lie outside the axes
	PublishedOfOthers int          // how many belong to no series of the figure

	Gaps   figure.Gaps
	Answer []string // sentences on a crossing, a boundary or a ranking
}

// A Caption holds the texts that accompany a figure.
type Caption struct {
	Text   string // one line, with its line break
	Footer string // what the image itself must show, or ""; semicolons separate its lines
}

// Of returns the caption of a figure.
func Of(s Subject) Caption {
	c := newDraft(s)
	c.addConditions()
	c.addMark()
	c.addRemarks()
	c.addDrawing()
	c.addOrigin()
	c.addWarnings()
	return Caption{Text: c.String(), Footer: c.footer()}
}

// Footer returns only the footer of a figure.
func Footer(s Subject) string { return newDraft(s).footer() }

// A draft is a caption that is being written.
type draft struct {
	Subject
	cells []results.Cell // those of Placed
	live  []figure.Measured
	setup *describe.Setup

	sentences    []string
	saidNoLeader bool
}

func newDraft(s Subject) *draft {
	c := &draft{Subject: s, live: figure.MeasuredIn(s.Data, s.Placed)}
	for _, p := range s.Placed {
		c.cells = append(c.cells, *p.Cell)
	}
	c.setup = describe.Of(&s.Data.Manifest, c.cells)
	return c
}

// addf adds a sentence, and starts it with a capital letter.
func (c *draft) addf(format string, args ...any) {
	s := strings.TrimSpace(fmt.Sprintf(format, args...))
	if s != "" && s[0] < utf8.RuneSelf && !strings.HasPrefix(s, "n = ") {
		s = strings.ToUpper(s[:1]) + s[1:]
	}
	c.add(tightPercent(s))
}

// tightPercent removes the space that the labels of older scenarios have before a percent sign.
func tightPercent(text string) string { return strings.ReplaceAll(text, " %", "%") }

// add adds a sentence as typed. It adds a full stop if the sentence has no end.
func (c *draft) add(s string) {
	s = strings.TrimSpace(escape.Line(s))
	if s == "" {
		return
	}
	if last, _ := utf8.DecodeLastRuneInString(s); !unicode.Is(unicode.Sentence_Terminal, last) {
		s += "."
	}
	c.sentences = append(c.sentences, s)
}

// addIf adds a sentence like addf, if it applies.
func (c *draft) addIf(applies bool, sentence string) {
	if applies {
		c.addf("%s", sentence)
	}
}

// addKey adds a sentence that explains a sign, if the figure has no legend to do that.
func (c *draft) addKey(applies bool, sentence string) {
	c.addIf(applies && c.Figure.Legend == "none", sentence)
}

func (c *draft) String() string { return strings.Join(c.sentences, " ") + "\n" }

// shows reports whether an expression of the figure's values reads one of the columns.
func (c *draft) shows(columns []string) bool {
	return readsAny(columns, c.Figure.Y) || readsAny(columns, c.Figure.Measures...)
}

// showsOnAnyAxis is like shows, but includes the key x.
func (c *draft) showsOnAnyAxis(columns []string) bool {
	return c.shows(columns) || readsAny(columns, c.Figure.X)
}

func readsAny(columns []string, texts ...string) bool {
	isListed := func(name string) bool { return slices.Contains(columns, name) }
	reads := func(text string) bool { return slices.ContainsFunc(expression.Parse(text).Columns(), isListed) }
	return slices.ContainsFunc(texts, reads)
}
