// Package paper writes results as the start of a paper in LaTeX. The paper has a method section and the main
// figures. An appendix has all figures, the verdicts on the claims, and the main quantities. The numbers are also
// available as macros, so authors need not copy them by hand.
package paper

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/BurntSushi/toml"

	"raftzab/analysis/summary"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/typeset"
	"raftzab/plots/contents"
)

// These are the names of the two LaTeX documents.
const (
	Document = "raftzab.tex"
	Appendix = "raftzab-appendix.tex"
)

// Write writes the documents into the folder out. The argument dirs lists the results folders. Write omits
// parts whose data are missing, and returns a description of each omitted part. The same folders give the
// same bytes. The files in the subfolder text belong to the user, and are written only if they are missing. If
// another file of the user would be overwritten, Write writes nothing.
func Write(dirs []string, out string) (omitted []string, err error) {
	var all []*scenario
	var incomplete []string
	names := uniqueNames{}
	for _, dir := range dirs {
		s, err := readScenario(dir, names)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
		if s.otherPGF != nil {
			omitted = append(omitted, fmt.Sprintf("the stored PGF of %s, because it differs from a drawing of the data; the PNG is used, until you run raftzab plot %s",
				shortList(s.otherPGF, 3), escape.ShellPath(dir)))
		}
		if notice := contents.OutdatedNotice(dir); notice != "" {
			omitted = append(omitted, "the current figures of "+s.name+": "+notice)
		}
		if s.incomplete {
			incomplete = append(incomplete, s.name)
		}
	}
	if incomplete != nil {
		omitted = append(omitted, fmt.Sprintf("the numbers of %s that need single trials, such as means, because data files are missing; "+
			"raftzab data creates simulated ones, and raftzab plot DIR then draws the figures as PGF", shortList(incomplete, 3)))
	}
	slices.SortStableFunc(all, func(a, b *scenario) int { return a.rank() - b.rank() })
	folder := openFolder(out)
	files := generatedFiles(all)
	tex := folder.usersText()
	for name, text := range files {
		if !strings.HasPrefix(name, "numbers/") && !strings.HasSuffix(name, ".png") {
			tex.Write(text)
		}
	}
	files["raftzab-letters.tex"] = []byte(typeset.TeXLetters(tex.String()))
	for _, text := range typeset.Warnings(string(files["raftzab-letters.tex"])) {
		omitted = append(omitted, "some characters: "+text)
	}
	if err := folder.save(files); err != nil {
		return nil, fmt.Errorf("cannot write the paper: %w", err)
	}
	return omitted, nil
}

// generatedFiles returns the files that depend on the results, by name.
func generatedFiles(all []*scenario) map[string][]byte {
	main := all[:min(len(all), maxMainScenarios)]
	files := map[string][]byte{
		"raftzab-example.tex": []byte(exampleOf(all)),
		"raftzab-method.tex":  []byte(methodOf(main, len(all))),
		"raftzab-results.tex": []byte(resultsOf(main)),
		"figures.tex":         []byte(allFigures(all)),
		"claims.tex":          []byte(allClaims(all)),
		"medians.tex":         []byte(allTables(all)),
		"notes.tex":           []byte(allNotes(all)),
	}
	for _, s := range all {
		files["numbers/"+s.key+".tex"] = s.macros.file(s.key)
		for _, f := range s.figures {
			if f.image != nil {
				files[f.imageName] = f.image
			}
		}
	}
	return files
}

// A scenario holds what the paper shows of one results folder.
type scenario struct {
	name, title, question string
	key                   string        // name in macros, labels and file names
	data                  *results.Data // without rows
	incomplete            bool          // Data files are missing.
	figures               []*figureFiles
	otherPGF              []string   // figures whose stored PGF differs from a drawing of the data
	notes                 [][]string // rows of notes.csv
	stats                 []stat
	estimates             []summary.Estimate // of the tables
	macros                macros
	violations            []warning.Warning
	verdictWarnings       [][]warning.Warning  // for each verdict
	verdictNumbers        [][]results.Evidence // for each verdict, in the order of its macros
}

// readScenario reads a results folder. The argument names holds the keys of the other scenarios.
func readScenario(dir string, names uniqueNames) (*scenario, error) {
	d, err := results.Load(dir)
	incomplete := errors.Is(err, fs.ErrNotExist) && d != nil
	if err != nil && !incomplete {
		return nil, err
	}
	absolute, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	s := &scenario{name: filepath.Base(absolute), data: &results.Data{Manifest: d.Manifest, Run: d.Run}, incomplete: incomplete}
	s.key = names.add(strings.ReplaceAll(macroName(s.name), `"`, "-")) // TeX removes quotes from file names.
	var header struct{ Title, Question string }
	if _, err := toml.Decode(d.Manifest.Effective(), &header); err != nil || header.Title == "" {
		header.Title = s.name
	}
	s.title, s.question = header.Title, header.Question
	if err := s.readFigures(dir, d); err != nil {
		return nil, fmt.Errorf("reading the figures of %s: %w", dir, err)
	}
	if err := s.readStats(dir, d); err != nil {
		return nil, err
	}
	s.findVerdictNumbers(d)
	s.addMacros()
	return s, nil
}

func (s *scenario) verdicts() []results.Verdict {
	return slices.Concat(s.data.Manifest.Verdicts, s.data.Run.Verdicts)
}

// longWord is the number of characters from which a word can be too wide for a column.
const longWord = 24

// asTeX escapes text for LaTeX. It allows line breaks within long words, preferably after punctuation.
func asTeX(text string) string {
	var b strings.Builder
	for word := range strings.FieldsSeq(escape.Line(text)) {
		runes, start := []rune(word), 0
		for i := 1; i < len(runes) && len(runes) >= longWord; i++ {
			if strings.ContainsRune("_(,/=", runes[i-1]) || i-start >= longWord/2 && unicode.IsLetter(runes[i]) {
				b.WriteString(escape.TeX(string(runes[start:i])) + `\allowbreak{}`)
				start = i
			}
		}
		b.WriteString(escape.TeX(string(runes[start:])) + " ")
	}
	return strings.TrimSuffix(b.String(), " ")
}

// shortList joins items with commas. It counts the items after the given number instead of naming them.
func shortList(items []string, most int) string {
	if len(items) > most+1 {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:most], ", "), len(items)-most)
	}
	return strings.Join(items, ", ")
}
