package runner

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/exit"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// ScenarioFromManifest loads the scenario of stored results, with the flags of their run. It also returns
// their shard. The argument dir appears in errors.
func ScenarioFromManifest(dir string, m *results.Manifest) (s *scenario.Scenario, shard [2]int, err error) {
	shard, errShard := parseShard(m.Shard)
	options, err := optionsOf(m.Flags)
	if err := cmp.Or(errShard, err); err != nil {
		return nil, shard, exit.Errorf(exit.Usage, "%s was written by another version (%w); check out commit %s, or run the scenario again", filepath.Join(dir, "manifest.json"), err, m.Commit)
	}
	options.Tables = m.Tables
	load := func(o scenario.Options) (*scenario.Scenario, error) {
		return scenario.LoadText(filepath.Join("experiments", m.Scenario+".toml"), []byte(m.Text), o)
	}
	if s, err = load(options); err != nil {
		return nil, shard, fmt.Errorf("the scenario in %s: %w", filepath.Join(dir, "manifest.json"), err)
	}
	s.Added = m.Added
	addCells(s, options, load, func(cell *run.Cell) bool { // those that --keep-live has kept
		return slices.ContainsFunc(m.Cells, func(c results.Cell) bool { return cellKey(c.Mode, c.Case, c.System, c.Swept) == keyOf(cell) })
	})
	return s, shard, nil
}

// addCells adds to a scenario some of the live cells that --mode, --systems and --case have left out. It
// returns their names.
func addCells(s *scenario.Scenario, o scenario.Options, load func(scenario.Options) (*scenario.Scenario, error), wanted func(*run.Cell) bool) (added []string) {
	if o.Mode == "" && o.Case == "" && len(o.Systems) == 0 {
		return nil
	}
	o.Mode, o.Case, o.Systems = "", "", nil
	whole, err := load(o)
	if err != nil { // the flags leave out cells with errors
		return nil
	}
	chosen := map[string]bool{}
	for i := range s.Cells {
		chosen[keyOf(&s.Cells[i])] = true
	}
	var cells []run.Cell
	for _, c := range whole.Cells {
		if !chosen[keyOf(&c)] {
			if c.Mode != run.Live || !wanted(&c) {
				continue
			}
			added = append(added, c.String())
		}
		cells = append(cells, c)
	}
	if added != nil {
		s.Cells, s.Tables = cells, whole.Tables
	}
	return added
}

// cellKey returns a map key for a cell of a scenario.
func cellKey(mode, caseName, system string, swept []results.Setting) string {
	return analysis.ID{Mode: mode, Case: caseName, System: system, Swept: swept}.Key()
}

// IDOf returns the ID that a cell has in the results.
func IDOf(c *run.Cell) analysis.ID {
	return analysis.ID{Mode: string(c.Mode), Case: c.Case, System: c.System, Swept: c.Swept}
}

func keyOf(c *run.Cell) string { return IDOf(c).Key() }

// note tells the manifest and the run of a cell.
func note(m *results.Manifest, w *results.Run, system *run.System, cell *run.Cell, sum *run.Summary, origin *results.Origin) error {
	settings, err := json.Marshal(cell.Settings)
	if err != nil {
		return fmt.Errorf("describing %s: %w", cell, err)
	}
	c := results.Cell{Mode: string(cell.Mode), Case: cell.Case, System: cell.System, Swept: cell.Swept, Switch: cell.Mode == run.Live && !cell.Loopback, Trials: cell.Trials, Settings: settings, Notes: system.NotesOf(cell)}
	if sum != nil {
		if cell.Mode == run.Sim {
			c.Rows = &sum.Rows
		}
		if system.Reproducible && cell.Mode == run.Sim {
			c.Checksum = fmt.Sprintf("%016x", sum.Checksum)
		}
		w.Cells = append(w.Cells, results.CellRun{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept, Rows: sum.Rows, Seconds: sum.Wall.Seconds(), Live: sum.Live, Origin: origin})
		for _, v := range sum.Versions {
			switch product := catalog.ProductOf(v.Of); {
			case product != nil && product.Library != "": // the manifest has the versions of libraries
			case v.Of == "java":
				w.Java = v.Is
			case v.Of == "zookeeper":
				w.ZooKeeper = v.Is
			default:
				if w.Servers == nil {
					w.Servers = map[string]string{}
				}
				w.Servers[v.Of] = v.Is
			}
		}
		w.Observed = append(w.Observed, sum.Observed...)
	}
	m.Cells = append(m.Cells, c)
	return nil
}
