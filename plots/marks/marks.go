// Package marks draws figures from the data of a scenario. Package figure makes the numbers;
// here each mark turns such numbers into a picture, and each picture gets a caption.
package marks

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"raftzab/internal/store"
	"raftzab/plots/figure"
	"raftzab/plots/summary"
	"raftzab/results"
)

// A Request says what to draw.
type Request struct {
	Dir      string            // the folder of a scenario's results
	Into     string            // gets the folder figures and the summary; empty: Dir
	Scenario []byte            // whose figures and labels are drawn; nil: those drawn last, or of the run
	Beside   fs.FS             // the folder of this scenario, for its CSV files with published values
	Warn     func(of []string) // gets what does not fit together in the data; nil: only the notes say so
}

// Draw draws the figures of a scenario into the folder figures, each in all formats with its
// caption as text and its numbers as CSV, and returns the paths of what it wrote, the summary
// of all cells first. The same data give the same bytes. If data files are missing, the error
// is fs.ErrNotExist and everything stays as it is. Files of the user are never replaced or removed.
func Draw(r Request) (written []string, err error) {
	r.Into = cmp.Or(r.Into, r.Dir)
	data, err := results.Load(r.Dir)
	if err != nil {
		return nil, err
	}
	if r.Warn != nil {
		r.Warn(data.Warnings)
	}
	declared, keep, err := r.figures(data)
	if err != nil {
		return nil, err
	}
	source := figure.NewSource(data, declared)
	if declared.Figures == nil {
		declared.Figures = figure.Default(figure.ScopeOf(data), figure.FactsOf(data))
	}
	var files []file
	for i := range declared.Figures {
		f := &declared.Figures[i]
		rendered, err := r.render(source, f)
		if err != nil {
			return nil, fmt.Errorf("drawing %s: %w", f.Name, err)
		}
		files = append(files, rendered...)
	}
	if files != nil {
		files = append(files, file{store.Notes, notesTable(notesOf(data))})
	}
	if keep != nil {
		files = append(files, file{store.Declared, keep})
	}
	return r.write(declared.Figures, files, summary.Of(data))
}

// write puts the summary and the files of figures in place, and removes the files of other figures.
func (r *Request) write(figures []figure.Figure, files []file, summaries []results.Summary) (written []string, err error) {
	list, texts := store.Files(r.Into, figures), map[string][]byte{}
	if err := list.Check(store.Summary); err != nil {
		return nil, err
	}
	list.Adopt(store.Summary)
	written = []string{list.Path(store.Summary)}
	for _, f := range files {
		texts[f.name], written = f.text, append(written, list.Path(f.name))
	}
	for _, f := range figures { // with a copy of its published values, the folder can be drawn without the scenario
		if text, err := r.published(&f); err == nil && r.Scenario != nil {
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
		return !strings.HasPrefix(name, store.Figures) || texts[name] != nil || name == store.Declared && r.Scenario == nil
	})
	if err := list.Remove(others...); err != nil {
		return nil, fmt.Errorf("cannot remove a figure: %w", err)
	}
	return written, nil
}

// Drawn reports whether the folder has the summary and the figures that the scenario asks for.
func (r *Request) Drawn() bool {
	d, err := results.Describe(r.Dir)
	if err != nil {
		return false
	}
	list := store.Files(r.Dir, nil)
	missing := func(name string) bool { return strings.HasPrefix(name, store.Figures) && !list.Exists(name) }
	if !list.Exists(store.Summary) || slices.ContainsFunc(list.Names(), missing) {
		return false
	}
	is, err1 := figure.Read(string(r.Scenario))
	was, err2 := r.declared(d)
	return err1 == nil && err2 == nil && reflect.DeepEqual(is, was)
}

// declared are the figures that the folder had last.
func (r *Request) declared(d *results.Data) (figure.File, error) {
	text, err := os.ReadFile(filepath.Join(r.Dir, store.Declared))
	if errors.Is(err, fs.ErrNotExist) {
		text, err = []byte(d.Manifest.Text), nil
	}
	if err != nil {
		return figure.File{}, fmt.Errorf("cannot read the figures of the scenario: %w", err)
	}
	return figure.Read(string(text))
}

// figures are those of the scenario that was given, or that the folder had. Keep is what
// the folder must keep of the first, since its manifest says something else.
func (r *Request) figures(d *results.Data) (f figure.File, keep []byte, err error) {
	if r.Scenario == nil {
		f, err = r.declared(d)
		return f, nil, err
	}
	if f, err = figure.Read(string(r.Scenario)); err != nil {
		return f, nil, err
	}
	if string(r.Scenario) == d.Manifest.Text {
		return f, nil, nil
	}
	var text bytes.Buffer
	err = toml.NewEncoder(&text).Encode(f)
	return f, text.Bytes(), err
}

// published reads the published values of a figure: beside the scenario, or else the copy beside the
// data. If there are none, the error is fs.ErrNotExist.
func (r *Request) published(f *figure.Figure) ([]byte, error) {
	if f.Published == "" {
		return nil, fs.ErrNotExist
	}
	if r.Scenario != nil && r.Beside != nil {
		if text, err := fs.ReadFile(r.Beside, f.Published); !errors.Is(err, fs.ErrNotExist) {
			return text, err
		}
	}
	return os.ReadFile(filepath.Join(r.Dir, filepath.Base(f.Published)))
}

// A file is one of a figure's. Its name is relative to the results folder.
type file struct {
	name string
	text []byte
}

// render makes the files of a figure; none where the data have nothing for it.
func (r *Request) render(s *figure.Source, f *figure.Figure) (files []file, err error) {
	d, text, table, err := r.draws(s, f)
	if err != nil || text == "" {
		return nil, err
	}
	if d.draw != nil {
		for _, format := range formats {
			picture, err := d.render(format)
			if err != nil {
				return nil, err
			}
			files = append(files, file{store.Figures + f.Name + "." + format, picture})
		}
	}
	if table != nil {
		files = append(files, file{store.Figures + f.Name + ".csv", table})
	}
	return append(files, file{store.Figures + f.Name + ".txt", []byte(text)}), nil
}

// draws returns the drawing of a figure, unless it is a table, with its caption and its
// numbers.
func (r *Request) draws(s *figure.Source, f *figure.Figure) (d drawing, text string, table []byte, err error) {
	cells, err := s.Placed(f)
	if err != nil {
		return d, "", nil, err
	}
	var c caption
	c.begin(f, cells)
	live := figure.MeasuredIn(s.Data, cells)
	c.say("%s", figure.SpeedNote(append([]string{f.Y}, f.Measures...), live))
	drawn := false
	switch n := 0; f.Mark {
	case figure.Timeline:
		d, drawn = drawTimeline(s.Data, cells)
		c.say("One trial each. Above: whose leadership a server accepts; below: the answers to its clients' writes")
		c.say("A split cell had two answers")
	case figure.Rate:
		trials := trialCount{}
		d, drawn = drawRates(s.Data, cells, trials)
		c.say("Means of %s trials", trials)
	case figure.Visibility:
		d, n, drawn = drawVisible(s.Data, f, cells)
		c.say("%s reads of followers; whiskers are 95 %% intervals", count(n))
	default:
		panels, err := s.Panels(f)
		if err != nil || len(panels) == 0 {
			return d, "", nil, err
		}
		p := pictureOf(f, panels)
		p.live = live
		published, err := r.crosses(p, f)
		if err != nil {
			return d, "", nil, err
		}
		c.numbers(p)
		drawn, table = true, p.table()
		switch f.Mark {
		case figure.Line:
			d = drawLines(p, published)
		case figure.CDF:
			d = drawCDFs(p, published)
		case figure.Dots:
			d = drawDots(p)
		case figure.Phases:
			d = drawPhases(p)
		case figure.Table:
			table = p.wide()
		}
	}
	if !drawn {
		return d, "", nil, nil
	}
	c.leftOut(s.Data, cells)
	versions := figure.Versions(live)
	if versions != "" {
		c.say("Measured: %s", versions)
	}
	return d.withFooter(versions), c.String(), table, nil
}
