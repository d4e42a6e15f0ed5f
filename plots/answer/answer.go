// Package answer gives the one number that answers the question of a built-in scenario, for each system.
// The file answers.toml names the numbers. It is apart from the scenarios, so a change outdates no results.
package answer

import (
	"cmp"
	_ "embed"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/BurntSushi/toml"

	"raftzab"
	"raftzab/analysis/estimate"
	"raftzab/analysis/naming"
	"raftzab/analysis/outline"
	"raftzab/analysis/warning"
	"raftzab/internal/catalog"
	"raftzab/internal/files/owned"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/plots/contents"
	"raftzab/plots/figure"
)

// An Answer is one statistic at one setting.
type Answer struct {
	Label    string // the statistic and the setting, in words
	Rows     []Row
	Warnings []string // each with its name and sentence

	key string // of the statistic; empty if the file has only its label
}

// A Row has the estimate of one system in one mode.
type Row struct {
	Name      string // such as "Raft, simulated"
	Estimate  string // with its interval, unit, trials and warnings
	Disturbed bool   // other work on the machine disturbed trials
}

// Text returns the estimate, followed by the sign of disturbed trials if it has any.
func (r Row) Text() string {
	if r.Disturbed {
		return r.Estimate + number.DisturbedSign
	}
	return r.Estimate
}

var trialsOfEstimate = regexp.MustCompile(`\(n = (\d+)`)

// HasFewTrials reports whether a row has too few trials for an interval. A stored answer has their number only in its text.
func HasFewTrials(r Row) bool {
	m := trialsOfEstimate.FindStringSubmatch(r.Estimate)
	return m != nil && number.Parse(m[1]) < results.LeastForInterval
}

// A definition is a section of answers.toml.
type definition struct{ Label, Y, Where, Unit string }

//go:embed answers.toml
var definitionsText string

var definitions = sync.OnceValue(func() (all map[string]definition) {
	if meta, err := toml.Decode(definitionsText, &all); err != nil || len(meta.Undecoded()) > 0 {
		panic(fmt.Sprint("answers.toml: ", err, meta.Undecoded()))
	}
	return all
})

var header = []string{"statistic", "system", "estimate", "disturbed", "warnings"}

// labelHeader names the further columns with the words for the keys in the first two. Stored files can lack them.
var labelHeader = []string{"statistic_label", "system_label"}

// File returns the text of contents.Answer. It returns nil if the scenario names no answer, or if no trial ran at its setting.
func File(source *figure.Source) []byte {
	x, ok := definitionOf(&source.Data.Manifest)
	if !ok {
		return nil
	}
	cells, _ := source.Placed(x.table()) // Numbers reports the error
	source, sheet := source.WithWarnings(x.table(), cells)
	numbers, err := source.Numbers(x.table())
	if err != nil || numbers.Panels == nil { // The run has skipped the cells that the condition names.
		return nil
	}
	rows := [][]string{slices.Concat(header, labelHeader)}
	for _, panel := range numbers.Panels {
		for _, series := range panel.Series {
			keys := []string{x.key(source.Data.Manifest.Scenario), nameOf(&series, naming.Keys)}
			labels := []string{x.Label, nameOf(&series, source.Words())}
			values := []string{x.estimateOf(&series), strconv.Itoa(series.Disturbed), warningsOf(&series, sheet.Warnings())}
			rows = append(rows, slices.Concat(keys, values, labels))
		}
	}
	return escape.CSV(rows)
}

// Of computes the answer from all trials of a run. The answer has no rows if there is none.
func Of(source *figure.Source) Answer { return parse(File(source)) }

// ReadCurrent is like Read, but ignores a stored answer that answers.toml no longer names for these results.
func ReadCurrent(dir string, m *results.Manifest) Answer {
	a := Read(dir)
	if x, ok := definitionOf(m); !ok || a.key != x.key(m.Scenario) && a.Label != x.Label {
		return Answer{}
	}
	return a
}

// Read returns the answer in a results folder. It needs no data files. The answer has no rows if there is none.
func Read(dir string) Answer {
	text, err := owned.Dir(dir).Read(contents.Answer)
	if err != nil {
		return Answer{}
	}
	return parse(text)
}

func parse(text []byte) (a Answer) {
	rows, err := escape.FromCSV(text)
	isShort := func(row []string) bool { return len(row) < len(header) }
	if err != nil || len(rows) == 0 || slices.ContainsFunc(rows, isShort) || !slices.Equal(rows[0][:len(header)], header) {
		return a // A user's figure can have the same name.
	}
	for _, row := range rows[1:] {
		if len(row) > len(header) {
			a.key = row[0]
		}
		copy(row[:len(labelHeader)], row[len(header):]) // labels, if any, replace the keys
		a.Label = row[0]
		a.Rows = append(a.Rows, Row{Name: row[1], Estimate: row[2], Disturbed: row[3] != "0"})
		if row[4] != "" {
			a.Warnings = lists.AppendNew(a.Warnings, strings.Split(row[4], separator)...)
		}
	}
	return a
}

func definitionOf(m *results.Manifest) (definition, bool) {
	x, ok := definitions()[m.Scenario]
	return x, ok && hasBuiltInSettings(m)
}

// hasBuiltInSettings reports whether results have the settings that the label of their answer states.
func hasBuiltInSettings(m *results.Manifest) bool {
	text, err := fs.ReadFile(raftzab.Scenarios, m.Scenario+".toml")
	return err == nil && outline.Extends(text, []byte(m.Text), m.KeysWithLaterDefaults()...) && m.Sets() == nil
}

// table returns a figure with the answer. So the answer reads the same trials as the scenario's figures.
func (x definition) table() *figure.Figure {
	return &figure.Figure{Name: "answer", Mark: figure.Table, X: "system", Y: x.Y, Where: x.Where}
}

// key returns the name by which programs find the answer.
func (x definition) key(scenario string) string {
	quantity := strings.TrimSuffix(x.Y+" where "+x.Where, " where ")
	return cmp.Or(naming.OfScenario(scenario).Answers[quantity], quantity)
}

func nameOf(s *figure.Series, words *naming.Vocabulary) string {
	mode := map[string]string{"sim": ", " + words.Simulated, "live": ", " + words.Live}[s.Mode]
	return words.System(catalog.NameIn(s.System, s.Mode)) + mode
}

func (x definition) estimateOf(s *figure.Series) string {
	e := estimate.OfValue(s.Points[0].Values[0])
	e.Unit = x.Unit
	if x.Unit == number.Percent {
		e = e.InPercent()
	}
	return e.Describe()
}

// separator stands between the warnings of a row.
const separator = " | "

func warningsOf(s *figure.Series, all []warning.Warning) string {
	var texts []string
	for _, w := range all {
		if slices.Contains(strings.Fields(s.Points[0].Values[0].Warnings), w.Name) {
			texts = append(texts, w.Name+": "+w.Sentence()+".")
		}
	}
	return strings.Join(texts, separator)
}
