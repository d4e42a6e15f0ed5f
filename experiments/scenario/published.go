package scenario

import (
	"errors"
	"io/fs"
	"path/filepath"

	"raftzab"
	"raftzab/internal/measured"
	"raftzab/plots/figure"
)

// checkPublished reads the published values of all figures, so that a mistake in them costs no trial.
func (x *expansion) checkPublished() {
	var source *figure.Source
	var first []int // the first figure of each file; figures can share one
	byFile := map[string][]figure.Published{}
	at := func(i int) origin { return x.originOf(join(element("figure", i), "published"), -1) }
	for i := range x.doc.Figures {
		f := &x.doc.Figures[i]
		if f.Published == "" {
			continue
		}
		if source == nil {
			source = figure.NewSource(x.f.scenario.withoutTrials(), figure.File{})
		}
		var values figure.Published
		text, err := measured.ReadBytes(raftzab.Beside(x.f.path), f.Published)
		if err == nil {
			x.f.warnIfOutside(filepath.Join(filepath.Dir(x.f.path), f.Published))
			values, err = source.ReadPublished(f, text, false)
		}
		switch {
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrInvalid):
			x.f.r.add(at(i), "the file %s does not exist; put it into the scenario's directory", f.Published)
		case err != nil:
			x.f.r.add(at(i), "%v", err)
		case byFile[f.Published] == nil:
			first = append(first, i)
			fallthrough
		default:
			byFile[f.Published] = append(byFile[f.Published], values)
		}
		for _, text := range values.Warnings {
			x.f.r.warn(at(i), text)
		}
	}
	for _, i := range first {
		name := x.doc.Figures[i].Published
		if text := figure.Undrawn(name, byFile[name]); text != "" {
			x.f.r.warn(at(i), text)
		}
	}
}
