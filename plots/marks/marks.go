// Package marks draws figures from the data of a scenario. Package figure computes the numbers. Each mark
// (type of figure) turns the numbers into an image. The table of marks is in build.go.
//
// Package plots/caption describes the image, and package plots/canvas encodes it.
package marks

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"raftzab/analysis/estimate"
	"raftzab/analysis/summary"
	"raftzab/analysis/verdict"
	"raftzab/analysis/warning"
	"raftzab/internal/files/owned"
	"raftzab/internal/machine/parallel"
	tables "raftzab/internal/measured"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/typeset"
	"raftzab/plots/answer"
	"raftzab/plots/canvas"
	"raftzab/plots/caption"
	"raftzab/plots/contents"
	"raftzab/plots/figure"
)

// A Request specifies what to draw.
type Request struct {
	Dir      string            // results folder of the scenario
	Into     string            // output folder for the summary and the figures; the default is Dir
	Scenario []byte            // scenario that declares the figures; nil reuses the folder's declarations
	Beside   fs.FS             // folder of the scenario file, which has the CSV files of published values
	Warn     func(of []string) // optional receiver of warnings about the data, which notes.csv also lists

	// Reword is optional. It gives the results the wording that the caller is about to store. The figures then stay outdated
	// until the caller has done so, and has called MarkCurrent.
	// IsUnchecked says that the user has not just seen the check of the scenario, so Warn needs its warnings on published values.
	IsUnchecked bool

	Reword func(*results.Data) error

	Note    func(text string)            // optional receiver of the notes on open ends of intervals
	IsNoted func(expression string) bool // optional: the expressions that need no such note

	// Mentioned is optional. It reports the entries of docs/reference/warnings.md that Warn does not need, by their names.
	Mentioned func(name string) bool

	warnings     warning.Findings // of all figures
	needs        estimate.Needs   // of the figures built so far
	hasOneFigure bool
	isDefault    bool // the scenario declares no figures, so no value of them was requested
}

// Draw draws the figures of a scenario into the figures folder. Each figure is written in all formats, with
// its caption as text and its numbers as CSV. Draw returns the paths of the written files, starting with the
// summary of all cells.
//
// The same data give the same bytes. If data files are missing, Draw changes nothing and the error is
// fs.ErrNotExist. Draw never replaces or removes files of the user.
func Draw(r Request) (written []string, err error) {
	write, err := Render(r)
	if err != nil {
		return nil, err
	}
	return write()
}

// Render is the slow part of Draw. It changes no file, so a caller can abandon it. The returned function does the rest.
func Render(r Request) (write func() (written []string, err error), err error) {
	r.Into = cmp.Or(r.Into, r.Dir)
	data, err := results.Load(r.Dir)
	if err == nil && r.Reword != nil {
		err = r.Reword(data)
	}
	if err != nil {
		return nil, err
	}
	if r.Warn != nil {
		r.Warn(data.Warnings)
	}
	declared, keep, err := r.declaredFigures(data)
	if err != nil {
		return nil, err
	}
	source, figures := r.prepare(data, declared)
	// A source serves one figure at a time, but the images are encoded meanwhile.
	var encoding parallel.Group
	rendered := make([][]file, len(figures))
	for i := range figures {
		f := &figures[i]
		b, err := r.buildFigure(source, f)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("drawing %s: %w", f.Name, err), encoding.Wait())
		}
		if b != nil {
			encoding.Go(func() (err error) {
				rendered[i], err = b.files()
				return err
			})
		}
	}
	summaries := summary.Of(data)
	if err := encoding.Wait(); err != nil {
		return nil, err
	}
	files := slices.Concat(rendered...)
	if r.Warn != nil {
		r.Warn(r.newWarnings())
		r.Warn(fontWarnings(files))
	}
	if r.Warn != nil && r.IsUnchecked {
		r.Warn(r.undrawnValues(source, figures))
	}
	if r.Note != nil {
		for _, text := range r.needs.Sentences() {
			r.Note(text)
		}
	}
	if files != nil {
		files = append(files, file{contents.Notes, caption.Notes(data, r.warnings.Warnings())})
	}
	isTaken := slices.ContainsFunc(files, func(f file) bool { return f.name == contents.Answer })
	if text := answer.File(source); text != nil && !isTaken {
		files = append(files, file{contents.Answer, text})
	}
	if keep != nil {
		files = append(files, file{contents.Declared, keep})
	}
	return func() ([]string, error) { return r.writeFiles(figures, files, summaries) }, nil
}

// prepare returns the source of all numbers, and the declared or else the default figures.
func (r *Request) prepare(data *results.Data, declared figure.File) (*figure.Source, []figure.Figure) {
	source := figure.NewSource(data, declared)
	r.isDefault = declared.Figures == nil
	r.hasOneFigure = len(declared.Figures) == 1
	if r.isDefault {
		return source, figure.Default(verdict.ScopeOf(data), figure.FactsOf(data))
	}
	return source, declared.Figures
}

// newWarnings returns the warnings of all figures that the caller has not mentioned.
func (r *Request) newWarnings() (texts []string) {
	isMentioned := func(w warning.Warning) bool { return r.Mentioned != nil && r.Mentioned(w.Name) }
	for _, w := range slices.DeleteFunc(r.warnings.Warnings(), isMentioned) {
		texts = append(texts, w.String())
	}
	return texts
}

// Warnings returns the findings of the figures in dir. It writes no file, and omits the figures that it cannot draw.
func Warnings(dir string, data *results.Data) warning.Findings {
	r := Request{Dir: dir}
	declared, _ := r.lastDeclared(data)
	source, figures := r.prepare(data, declared)
	for i := range figures {
		_, _ = r.buildDrawing(source, &figures[i])
	}
	return r.warnings
}

// PGF draws the figures of the results in dir for LaTeX, and returns them by name. It writes no file, and omits the
// figures that it cannot draw.
func PGF(dir string, data *results.Data) map[string][]byte {
	r, all := Request{Dir: dir}, map[string][]byte{}
	declared, err := r.lastDeclared(data)
	if err != nil {
		return nil
	}
	source, figures := r.prepare(data, declared)
	for _, f := range figures {
		if b, _ := r.buildDrawing(source, &f); b != nil && f.Mark != figure.Table {
			all[f.Name], _ = b.drawing.render("pgf")
		}
	}
	return all
}

// writeFiles writes the summary and the files of the given figures. It removes the files of all other
// figures. The figures count as outdated from before the first change until after the last.
func (r *Request) writeFiles(figures []figure.Figure, files []file, summaries []results.Summary) (written []string, err error) {
	list, texts := contents.Files(r.Into, figures), map[string][]byte{contents.Outdated: {}}
	if err := list.Check(contents.Summary); err != nil {
		return nil, err
	}
	list.Adopt(contents.Summary)
	if notice := list.LinkNotice(); notice != "" && r.Warn != nil {
		r.Warn([]string{notice})
	}
	for _, name := range contents.SkippedFiles(list, figures) {
		files = slices.DeleteFunc(files, func(f file) bool { return f.name == name })
		if r.Warn != nil {
			r.Warn([]string{contents.SkipNotice(list, name)})
		}
	}
	written = []string{list.Path(contents.Summary)}
	for _, f := range files {
		texts[f.name], written = f.text, append(written, list.Path(f.name))
	}
	for _, f := range figures { // Copy the published values, so redrawing needs no scenario.
		if text, _, err := r.readPublished(&f); err == nil && r.Scenario != nil {
			texts[filepath.Base(f.Published)] = text
		}
	}
	if err := list.Write(texts); err != nil {
		return nil, fmt.Errorf("cannot write figures: %w", err)
	}
	if _, err := results.WriteSummaries(r.Into, summaries); err != nil {
		return nil, err
	}
	others := slices.DeleteFunc(list.Names(), func(name string) bool {
		return !strings.HasPrefix(name, contents.Figures) || texts[name] != nil || name == contents.Declared && r.Scenario == nil
	})
	if err := list.Remove(others...); err != nil {
		return nil, fmt.Errorf("cannot remove a figure: %w", err)
	}
	if r.Reword != nil {
		return written, nil
	}
	return written, list.Remove(contents.Outdated)
}

// MarkCurrent records that the figures in dir match its declarations.
func MarkCurrent(dir string) error { return contents.Files(dir, nil).Remove(contents.Outdated) }

// Drawn reports whether the folder has the summary and the figures that the scenario asks for.
func (r *Request) Drawn() bool {
	d, err := results.Describe(r.Dir)
	if err != nil {
		return false
	}
	list := contents.Files(r.Dir, nil)
	missing := func(name string) bool { return strings.HasPrefix(name, contents.Figures) && !list.Exists(name) }
	if list.Exists(contents.Outdated) || !list.Exists(contents.Summary) || slices.ContainsFunc(list.Names(), missing) {
		return false
	}
	is, err1 := figure.Read(string(r.Scenario))
	was, err2 := r.lastDeclared(d)
	return err1 == nil && err2 == nil && reflect.DeepEqual(is, was)
}

// lastDeclared returns the figure declarations that were last used in the folder. If the folder stores no
// declarations, they come from the scenario in the manifest.
func (r *Request) lastDeclared(d *results.Data) (figure.File, error) {
	text, err := owned.Read(r.Dir).Read(contents.Declared)
	if errors.Is(err, fs.ErrNotExist) {
		text, err = []byte(d.Manifest.Effective()), nil
	}
	if err != nil {
		return figure.File{}, fmt.Errorf("cannot read the figures of the scenario: %w", err)
	}
	return figure.Read(string(text))
}

// declaredFigures returns the figure declarations of r.Scenario. If r.Scenario is nil, it returns the
// declarations that were last used in the folder. If r.Scenario differs from the scenario in the manifest,
// the second result is the text that the caller must store in the folder.
func (r *Request) declaredFigures(d *results.Data) (f figure.File, keep []byte, err error) {
	if r.Scenario == nil {
		f, err = r.lastDeclared(d)
		return f, nil, err
	}
	f, err = figure.Read(string(r.Scenario))
	if err != nil {
		return f, nil, err
	}
	if string(r.Scenario) == d.Manifest.Effective() {
		return f, nil, nil
	}
	var text bytes.Buffer
	err = toml.NewEncoder(&text).Encode(f)
	return f, text.Bytes(), err
}

// readPublished reads the published values of a figure from the scenario's folder, or else from the copy in
// the results folder. If neither folder has the values, the error is fs.ErrNotExist.
func (r *Request) readPublished(f *figure.Figure) (text []byte, isCopy bool, err error) {
	if f.Published == "" {
		return nil, false, fs.ErrNotExist
	}
	if r.Scenario != nil && r.Beside != nil {
		if text, err := tables.ReadBytes(r.Beside, f.Published); !errors.Is(err, fs.ErrNotExist) {
			return text, false, err
		}
	}
	text, err = tables.ReadBytes(owned.Dir(r.Dir), filepath.Base(f.Published))
	return text, true, err
}

// A file is an output file of a figure. Its name is relative to the results folder.
type file struct {
	name string
	text []byte
}

// files returns the files of a built figure.
func (b *builder) files() (files []file, err error) {
	f := b.f
	for _, format := range canvas.Formats {
		if f.Mark == figure.Table && format != "png" { // A document includes the LaTeX of a table.
			continue
		}
		encoded, err := b.drawing.render(format)
		if err != nil {
			return nil, fmt.Errorf("drawing %s: %w", f.Name, err)
		}
		files = append(files, file{contents.Figures + f.Name + "." + format, encoded})
	}
	if b.table != nil {
		files = append(files, file{contents.Figures + f.Name + ".csv", b.table})
	}
	if text := b.labelledCSV(); text != nil {
		files = append(files, file{contents.Figures + f.Name + contents.Labelled, text})
	}
	if b.tex != "" {
		files = append(files, file{contents.Figures + f.Name + ".tex", []byte(typeset.TeXGroup(b.tex))})
	}
	text := b.caption.Text
	tex := typeset.TeXGroup(escape.TeX(text))
	return append(files, file{contents.Figures + f.Name + contents.TeXCaption, []byte(tex)}, file{contents.Figures + f.Name + ".txt", []byte(text)}), nil
}
