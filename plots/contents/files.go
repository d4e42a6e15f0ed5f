// Package contents names the files of a results directory, and tells those of raftzab from those of the user.
package contents

import (
	"bytes"
	"encoding/json"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
)

// Names of files in a results folder.
const (
	Manifest     = "manifest.json"
	RunInfo      = "run.json"
	Summary      = "summary.csv.gz"
	Confirmation = "confirmation.json"
	Journal      = "journal.jsonl"
	Figures      = "figures/"
	Notes        = Figures + "notes.csv"
	Answer       = Figures + "answer.csv"   // only some built-in scenarios have it
	Declared     = Figures + "figures.toml" // figure declarations that "plot --scenario" stored after the run
)

// Outdated names a file that exists while figures are being replaced. If a command leaves it behind, the figures may come from
// different declarations. Files are put in place in the order of their names, and this name precedes Figures.
const Outdated = ".figures-outdated"

// OutdatedNotice returns a warning if the drawing of the figures in dir was interrupted, and otherwise "".
func OutdatedNotice(dir string) string {
	if !owned.Dir(dir).Exists(Outdated) {
		return ""
	}
	return "the last drawing was interrupted, so figures may not match their captions or the scenario; run raftzab plot " +
		escape.ShellPath(filepath.ToSlash(dir))
}

// TeXCaption is the end of the name of a figure's caption for LaTeX.
const TeXCaption = ".caption.tex"

// Labelled ends the name of a table's second CSV file, which exists only if the labels differ from the keys.
const Labelled = ".labelled.csv"

// PrintedCSV returns the name of the CSV file from which the figure "figures/NAME" is printed.
func PrintedCSV(l *owned.List, stem string) string {
	if l.Exists(stem + Labelled) {
		return stem + Labelled
	}
	return stem + ".csv"
}

// Files returns the list of raftzab's files in a results folder.
//
// A folder can lack a stored list, as the reference results do. Files then lists the files in the manifest and the figures
// that the manifest's scenario names. Such a folder has no manifest if the plot command drew other results into it. In that
// case, the argument expected gives the figures.
func Files(dir string, expected []figure.Figure) *owned.List {
	l := owned.Read(dir)
	d := ReadManifest(l)
	if d != nil {
		l.Adopt(Manifest, RunInfo)
		for _, f := range d.Files() {
			l.Adopt(f.Name)
		}
	}
	if c, _ := results.ReadConfirmation(dir); c != nil && c.SHA256 != "" {
		l.Adopt(Confirmation)
	}
	if l.Exists(Outdated) {
		l.Adopt(Outdated)
	}
	if l.Has(Summary) {
		return l
	}
	if d != nil {
		adoptFigures(l, namedFigures(l, d))
	} else if _, err := results.ReadSummaries(dir); err == nil {
		adoptFigures(l, expected)
	}
	return l
}

// ReadManifest reads a manifest of any schema version, and run.json if possible. It returns nil if the folder has
// no manifest that raftzab wrote.
func ReadManifest(l *owned.List) *results.Data {
	d := &results.Data{}
	text, err := l.Read(Manifest)
	if err != nil || json.Unmarshal(text, &d.Manifest) != nil || d.Manifest.Scenario == "" {
		return nil
	}
	if text, err := l.Read(RunInfo); err != nil || json.Unmarshal(text, &d.Run) != nil {
		d.Run = results.Run{}
	}
	return d
}

// namedFigures returns the most recently drawn figures of a folder that has no stored list.
func namedFigures(l *owned.List, d *results.Data) []figure.Figure {
	text := d.Manifest.Effective()
	if declared, err := l.Read(Declared); err == nil {
		if _, err := figure.Read(string(declared)); err == nil {
			text = string(declared)
			l.Adopt(Declared)
		}
	}
	if file, _ := figure.Read(text); file.Figures != nil {
		return file.Figures
	}
	scope := verdict.ScopeOf(d)
	scope.Reads = slices.ContainsFunc(d.Files(), func(f results.File) bool { return strings.HasPrefix(f.Name, "reads-") })
	facts := figure.FactsOf(d)
	all := figure.Default(scope, facts)
	if facts.Clients { // a folder without a list can have these figures for any workload
		all = append(all, figure.Figure{Name: "latency"}, figure.Figure{Name: "staleness"})
	}
	if !l.Exists(Notes) {
		for _, name := range results.UnlistedFigures {
			if l.Exists(Figures + name + ".svg") {
				all = append(all, figure.Figure{Name: name})
			}
		}
	}
	return all
}

// DeclaredFigures returns the most recently drawn figures of the results d in dir, in the order of their
// declarations. Some of these figures may have no files.
func DeclaredFigures(dir string, d *results.Data) []figure.Figure {
	return namedFigures(owned.Read(dir), d)
}

// adoptFigures adds the summary and the files of all drawn figures to the list.
func adoptFigures(l *owned.List, figures []figure.Figure) {
	names := []string{Summary}
	if begins(l, Answer, "statistic,system,estimate,") {
		names = append(names, Answer)
	}
	for _, f := range figures {
		if !l.Exists(Figures + f.Name + ".txt") {
			continue
		}
		names = append(append(names, Notes), FigureFiles(f)...)
		if optional, beginnings := optionalFiles(f); optional != nil && begins(l, optional[0], beginnings...) {
			names = append(names, optional...)
		}
		if f.Published != "" {
			names = append(names, path.Base(f.Published))
		}
	}
	l.Adopt(slices.DeleteFunc(names, func(name string) bool { return !l.Exists(name) })...)
}

func begins(l *owned.List, name string, beginnings ...string) bool {
	text, err := l.Read(name)
	return err == nil && slices.ContainsFunc(beginnings, func(s string) bool { return bytes.HasPrefix(text, []byte(s)) })
}

// SkippedFiles returns the files of figures that are not written, because the user has a file of that name. Only optional
// files are skipped. For any other file, this is an error.
func SkippedFiles(l *owned.List, figures []figure.Figure) (names []string) {
	for _, f := range figures {
		optional, _ := optionalFiles(f)
		names = append(names, slices.DeleteFunc(optional, func(name string) bool { return l.Check(name) == nil })...)
	}
	return names
}

// SkipNotice returns the warning about one of SkippedFiles.
func SkipNotice(l *owned.List, name string) string {
	return l.Path(name) + " is skipped, because raftzab did not write the existing file; rename yours to get the generated one"
}

// optionalFiles returns the files of a figure that a folder without a list may lack, so that a file of such a name can be
// the user's. The beginning of the first file decides.
func optionalFiles(f figure.Figure) (names, beginnings []string) {
	switch stem := Figures + f.Name; f.Mark {
	case figure.Rate, figure.Visibility:
		return []string{stem + ".csv"}, []string{"panel,series,mode,x,measure,"}
	case figure.Table:
		return []string{stem + ".tex", stem + ".png", stem + Labelled},
			[]string{"\\begingroup\n\\footnotesize\\setlength{\\tabcolsep}", "\\begingroup\n% pdfLaTeX lacks these characters"}
	}
	return nil, nil
}

// FigureFiles returns the files that a figure needs. A user's file with one of these names stops a run.
func FigureFiles(f figure.Figure) []string {
	stem := Figures + f.Name
	names := []string{stem + ".txt", stem + TeXCaption}
	if !slices.Contains([]string{figure.Timeline, figure.Rate, figure.Visibility}, f.Mark) {
		names = append(names, stem+".csv")
	}
	if f.Mark != figure.Table {
		names = append(names, stem+".svg", stem+".png", stem+".pdf", stem+".pgf")
	}
	return names
}

// DrawnFigures returns the sorted names of the figures that have a caption, each as "figures/NAME". A user's text file
// counts as a caption only if a picture with the same name exists. The picture must have the given format, svg or png.
// Behind a link, only the figures of the results d count.
func DrawnFigures(l *owned.List, d *results.Data, format string) (stems []string) {
	captions, signature := l.Dir().Glob(Figures+"*.txt"), map[string]string{"svg": "<svg", "png": "\x89PNG"}[format]
	if l.BehindLink(Notes) {
		for _, f := range namedFigures(l, d) {
			if _, err := l.Read(Figures + f.Name + ".txt"); err == nil {
				captions = append(captions, Figures+f.Name+".txt")
			}
		}
		slices.Sort(captions)
	}
	for _, caption := range captions {
		stem := strings.TrimSuffix(caption, ".txt")
		if picture, _ := l.Read(stem + "." + format); l.Has(caption) || bytes.Contains(picture, []byte(signature)) {
			stems = append(stems, stem)
		}
	}
	return stems
}
