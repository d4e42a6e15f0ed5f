package figure

import (
	"cmp"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"raftzab"
	"raftzab/analysis"
	"raftzab/analysis/naming"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// A figure is computed once with labels for people, and once with keys for programs. Any word in the name of a panel,
// series, row or measure must therefore come from Source.Words or from the scenario.

// forPeople is the vocabulary of images and printed tables. It can be reworded freely.
var forPeople = &naming.Vocabulary{
	Measure: shortLabel, ShortHeading: analysis.ShortHeading, Heading: analysis.Heading,
	Column: func(name string) string { return results.ColumnOf(name).Label },
	System: systemLabel, Setting: settingInWords, Value: valueInWords, Duration: settings.TimeInWords,
	Simulated: "simulated", Live: "real", NoLeader: "no leader",
	Throughput: "operations per second", Latency: "latency (ms)", Time: "time (ms)",
	Other: "value", Fraction: "fraction", Count: "number", OfTrials: "trials (%)",
	Visible: "fraction of reads that see the write",
	Server:  "server %s", OfRaft: "Raft's %s", NotVaried: "%s not varied", MatchedTo: "matched to %s",
	Timeout: settings.WordsOf(timeoutKey).With("%s"),
	Each:    "each %s", RelativeTo: "%s, relative to %s", PerSecond: "%s per second",
}

func systemLabel(name string) string {
	if system, isModel := strings.CutSuffix(name, " model"); isModel {
		return catalog.TitleIn(system, "sim")
	}
	return SystemName(name)
}

// Words returns the vocabulary in which s names its numbers.
func (s *Source) Words() *naming.Vocabulary { return cmp.Or(s.words, forPeople) }

func (s *Source) in(words *naming.Vocabulary) *Source {
	other := *s
	other.words = words
	return &other
}

// Keyed returns a source and a figure that give the numbers of f under their keys. The labels of a built-in scenario
// are replaced, whereas labels that a user wrote are their own keys.
func (s *Source) Keyed(f *Figure) (*Source, *Figure) {
	keyed, builtIn, keys := s.in(naming.Keys), s.builtIn(), naming.OfScenario(s.Data.Manifest.Scenario)
	keyed.file.Cases = slices.Clone(s.file.Cases)
	for i, c := range s.file.Cases {
		if slices.Contains(builtIn.Cases, c) {
			keyed.file.Cases[i].Label = keys.Cases[c.Name]
		}
	}
	i := slices.IndexFunc(builtIn.Figures, f.hasMeasuresOf)
	if i < 0 {
		return keyed, f
	}
	if maps.Equal(s.file.Style.Rename, builtIn.Style.Rename) {
		keyed.file.Style.Rename = keys.Rename
	}
	result, original, own := *f, &builtIn.Figures[i], keys.Figures[f.Name]
	if slices.Equal(f.Labels, original.Labels) {
		result.Labels = keysOfMeasures(f.Expressions(), own.Labels)
	}
	if maps.Equal(f.Rename, original.Rename) {
		result.Rename = own.Rename
	}
	if slices.Equal(f.Names, original.Names) {
		result.Names = own.Names
	}
	return keyed, &result
}

// builtIn returns the declarations of the built-in scenario that has the name of the results. They are empty if there is none.
func (s *Source) builtIn() File {
	text, _ := fs.ReadFile(raftzab.Scenarios, s.Data.Manifest.Scenario+".toml")
	file, _ := Read(string(text))
	return file
}

func (f *Figure) hasMeasuresOf(other Figure) bool {
	return f.Name == other.Name && slices.Equal(f.Expressions(), other.Expressions())
}

func keysOfMeasures(expressions []string, keys map[string]string) (labels []string) {
	if keys == nil {
		return nil
	}
	for _, text := range expressions {
		labels = append(labels, cmp.Or(keys[text], text))
	}
	return labels
}
