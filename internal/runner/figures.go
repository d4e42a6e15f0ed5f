package runner

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	texts "raftzab"
	"raftzab/internal/scenario"
	"raftzab/plots/figure"
	"raftzab/plots/marks"
	"raftzab/results"
)

// Figures returns the figures that a scenario declares, or the default figures if it declares none.
func Figures(s *scenario.Scenario) []figure.Figure {
	f, err := figure.Read(string(s.Text))
	if err == nil && f.Figures != nil {
		return f.Figures
	}
	d := &results.Data{} // the cells as the manifest will have them
	for i := range s.Cells {
		c := &s.Cells[i]
		settings, _ := json.Marshal(c.Settings) // recordCell reports the error when the cell runs
		d.Manifest.Cells = append(d.Manifest.Cells, results.Cell{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept, Settings: settings})
	}
	scope := figure.ScopeOf(d)
	scope.Reads = s.Reads()
	return figure.Default(scope, figure.FactsOf(d))
}

// drawRequest returns the request to draw the figures of a scenario from the results in dir.
func drawRequest(s *scenario.Scenario, dir string) marks.Request {
	return marks.Request{Dir: dir, Scenario: s.Text, Beside: texts.Beside(s.Path)}
}

// Draw locks the output folder of a request and draws its figures.
func Draw(r marks.Request) (written []string, err error) {
	into := cmp.Or(r.Into, r.Dir)
	if err := os.MkdirAll(into, 0o777); err != nil {
		return nil, &results.UnwritableError{Dir: into, Err: err}
	}
	lock, err := results.LockDir(into)
	if err != nil {
		return nil, err
	}
	defer lock.Release()
	return marks.Draw(r)
}

// Drawn returns the figures of a scenario that exist in the results folder dir.
func Drawn(s *scenario.Scenario, dir string) []figure.Figure {
	return slices.DeleteFunc(Figures(s), func(f figure.Figure) bool {
		_, err := os.Stat(filepath.Join(dir, "figures", f.Name+".txt"))
		return err != nil
	})
}
