package runner

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"

	texts "raftzab"
	"raftzab/bench/verdict"
	"raftzab/internal/scenario"
	"raftzab/plots/figure"
	"raftzab/plots/marks"
	"raftzab/results"
)

// Figures returns the figures that a scenario declares, or the default figures if it declares none.
func Figures(s *scenario.Scenario) []figure.Figure {
	f, err := figure.Read(string(s.Text))
	if err != nil || f.Figures == nil {
		scope, facts := verdict.Scope{Reads: s.Reads(), Watched: len(s.Cells) > 0}, figure.Facts{}
		for _, c := range s.Cells {
			scope.Cells = append(scope.Cells, verdict.Cell{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept})
			scope.Watched = scope.Watched && c.Settings.Observe > 0
			facts.Probed, facts.Clients = facts.Probed || c.Settings.Probe.Interval > 0, facts.Clients || c.Settings.Workload.Clients > 0
			facts.Regions = facts.Regions || c.Settings.Cluster.Regions != nil
		}
		f.Figures = figure.Default(scope, facts)
	}
	return f.Figures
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
