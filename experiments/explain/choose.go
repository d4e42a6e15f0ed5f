// Package explain leads from a number in stored results to its reason. It chooses a trial, gets its episode from a replay or from
// the stored events, and sets its story beside that of the median trial.
package explain

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/expression"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/column"
	"raftzab/internal/episode"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/escape"
)

// The names of trials, besides their numbers.
const Worst, Median = "worst", "median"

// A Choice selects trials. An empty field selects all, or the default.
type Choice struct {
	Systems    []string
	Mode, Case string
	Set        []string // swept values, as key=value
	Trial      string   // a number, Worst or Median
	Quantity   episode.Quantity
}

// A Trial is a chosen trial.
type Trial struct {
	Cell     *run.Cell
	Row      *results.Trial
	Quantity episode.Quantity // "" if the cell has measured none

	dir    string
	cells  int // how many cells of its system matched
	rows   *analysis.Cell
	ranked []results.Known // those that have the quantity, the longest first
	data   *results.Data
}

// Choose returns a trial of each system in the results in dir. If several cells of a system match, it takes the one with the
// slowest trial.
func Choose(dir string, c Choice) (trials []*Trial, err error) {
	if n, err := strconv.Atoi(c.Trial); c.Trial != Worst && c.Trial != Median && (err != nil || n < 0) {
		return nil, exit.Errorf(exit.Usage, "--trial: %q is no trial; use a number from 0, worst or median", c.Trial)
	}
	if c.Quantity != "" && !slices.Contains(episode.Quantities, c.Quantity) {
		return nil, exit.Errorf(exit.Usage, "--quantity: %q is unknown; use election, stall or read", c.Quantity)
	}
	d, s, err := runner.DescribeStored(dir)
	if err != nil {
		return nil, err
	}
	systems, err := c.match(s.Cells)
	if err != nil {
		return nil, err
	}
	if err := readRows(dir, d, systems); err != nil {
		return nil, err
	}
	rows := map[string]*analysis.Cell{}
	for _, x := range analysis.Cells(d) {
		rows[x.Key()] = x
	}
	for _, cells := range systems {
		var all []*Trial
		for _, cell := range cells {
			if x := rows[runner.IDOf(cell).Key()]; x != nil && x.Rows.Len() > 0 {
				all = append(all, &Trial{Cell: cell, dir: dir, cells: len(cells), rows: x, data: d})
			}
		}
		if all == nil {
			continue
		}
		t := slowestCell(all, cmp.Or(c.Quantity, defaultQuantity(s, all)))
		if err := t.pick(c.Trial); err != nil {
			return nil, err
		}
		trials = append(trials, t)
	}
	if trials == nil {
		return nil, exit.Errorf(exit.Usage, "%s has no trials of the chosen systems; raftzab check says why a system cannot run here", dir)
	}
	return trials, nil
}

// match returns the chosen cells, grouped by system and mode.
func (c *Choice) match(cells []run.Cell) (systems [][]*run.Cell, err error) {
	var names []string
	for i := range cells {
		cell := &cells[i]
		id := runner.IDOf(cell)
		names = append(names, "--mode "+id.Mode+" "+flagsOf(cell))
		isOther := func(setting string) bool {
			key, value, _ := strings.Cut(setting, "=")
			return strings.ReplaceAll(id.Value(key), " ", "") != strings.ReplaceAll(strings.Trim(value, `"`), " ", "")
		}
		if c.Systems != nil && !slices.Contains(c.Systems, id.System) || cmp.Or(c.Mode, id.Mode) != id.Mode ||
			cmp.Or(c.Case, id.Case) != id.Case || slices.ContainsFunc(c.Set, isOther) {
			continue
		}
		k := slices.IndexFunc(systems, func(o []*run.Cell) bool { return o[0].System == cell.System && o[0].Mode == cell.Mode })
		if k < 0 {
			k, systems = len(systems), append(systems, nil)
		}
		systems[k] = append(systems[k], cell)
	}
	if systems == nil {
		const shown = 12
		if len(names) > shown {
			names = append(names[:shown], fmt.Sprint("and ", len(names)-shown, " more"))
		}
		return nil, exit.Errorf(exit.Usage, "no cell of these results matches the flags; choose from:\n  %s", strings.Join(names, "\n  "))
	}
	return systems, nil
}

// flagsOf returns the flags that choose a cell among those of its mode.
func flagsOf(cell *run.Cell) string {
	flags := "--system " + cell.System
	if cell.Case != "" {
		flags += " --case " + escape.Shell(cell.Case)
	}
	for _, x := range cell.Swept {
		if x.Value != "" {
			flags += " --set " + escape.Shell(x.Key+"="+x.Value)
		}
	}
	return flags
}

// readRows reads the trials and episodes of some systems.
func readRows(dir string, d *results.Data, systems [][]*run.Cell) error {
	err := d.Read(dir, slices.DeleteFunc(d.Files(), func(f results.File) bool {
		return !slices.ContainsFunc(systems, func(cells []*run.Cell) bool {
			trials := results.TrialsName(string(cells[0].Mode), cells[0].System)
			return f.Name == trials || f.Name == strings.Replace(trials, "trials", "episodes", 1)
		})
	}))
	*d = *d.WithProbes(true) // a replay has the probes of its cell
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if i := slices.IndexFunc(d.Missing, func(name string) bool { return strings.HasPrefix(name, "trials") }); i >= 0 {
		return exit.Errorf(exit.Usage, "%s lacks %s; to simulate missing trials again: raftzab data %s",
			dir, d.Missing[i], escape.ShellPath(dir))
	}
	return nil // a trial without events says so
}

// defaultQuantity returns the stalest read if the scenario's first figure is about staleness. Otherwise it returns the election, and
// if there is none, the longer of the other two.
func defaultQuantity(s *scenario.Scenario, cells []*Trial) episode.Quantity {
	longest := func(q episode.Quantity) float64 { return slowestCell(cells, q).longest() }
	var columns []string
	if all := s.Figures(); len(all) > 0 {
		columns = expression.Parse(cmp.Or(append([]string{all[0].Y}, all[0].Measures...)...)).Columns()
	}
	isAboutStaleness := slices.ContainsFunc(columns, func(name string) bool {
		return slices.Contains([]string{column.Staleness, column.Visibility}, results.ColumnOf(name).Family)
	})
	switch {
	case isAboutStaleness && longest(episode.StaleRead) > 0:
	case longest(episode.Election) > 0 && slices.ContainsFunc(cells, func(t *Trial) bool { return settings.StudiesElection(&t.Cell.Settings) }):
		return episode.Election
	case longest(episode.Stall) > longest(episode.StaleRead):
		return episode.Stall
	case longest(episode.StaleRead) == 0:
		return ""
	}
	return episode.StaleRead
}

// slowestCell ranks the trials of some cells by a quantity, and returns the cell with the longest value.
func slowestCell(cells []*Trial, q episode.Quantity) *Trial {
	for _, t := range cells {
		if q != t.Quantity {
			t.Quantity, t.ranked = q, nil
		}
		if q != "" && t.ranked == nil {
			t.ranked = t.rows.Ranked(q.Column())
		}
	}
	return slices.MaxFunc(cells, func(a, b *Trial) int { return cmp.Compare(a.longest(), b.longest()) })
}

func (t *Trial) lengthOf(row *results.Trial) float64 { return row.State(t.Quantity.Column()).Low }

func (t *Trial) longest() float64 {
	if len(t.ranked) == 0 {
		return 0
	}
	return t.ranked[0].Low
}

// pick sets the row of a trial. It leaves none if the cell has no trial to rank.
func (t *Trial) pick(name string) error {
	number, err := strconv.Atoi(name)
	switch {
	case err == nil:
		for row := range t.rows.Begun().All() {
			if row.Trial == number {
				t.Row = new(*row)
				return nil
			}
		}
		return exit.Errorf(exit.Usage, "--trial: %s has no measurements of trial %d; its %d trials are numbered from 0",
			t.Cell, number, t.Cell.Trials)
	case len(t.ranked) > 0 && name == Worst:
		t.Row = t.rowAt(0)
	case len(t.ranked) > 0:
		t.Row = t.median()
	}
	return nil
}

// rowAt returns the row of a rank, from 0.
func (t *Trial) rowAt(rank int) *results.Trial { return t.rows.Begun().At(t.ranked[rank].Position) }

// median returns the middle trial. If trials cannot be replayed, it returns the nearest one whose events are stored.
func (t *Trial) median() *results.Trial {
	middle := (len(t.ranked) - 1) / 2
	for distance := 0; distance <= len(t.ranked)/4 && !t.CanReplay(); distance++ {
		for _, i := range []int{middle - distance, middle + distance} {
			if t.storedOf(t.ranked[i].Trial) != nil {
				return t.rowAt(i)
			}
		}
	}
	return t.rowAt(middle)
}

// CanReplay reports whether the trial gives the same events each time.
func (t *Trial) CanReplay() bool {
	return results.RepeatOf(string(t.Cell.Mode), t.Cell.System) == results.Bytes && t.Cell.Mode == run.Sim
}

// CheckReplay returns an error unless a replay has measured what the stored row has.
func (t *Trial) CheckReplay(stored, replayed *results.Trial) error {
	for _, c := range results.Columns {
		if !c.Numeric {
			continue
		}
		was, is := stored.State(c.Name).Low, replayed.State(c.Name).Low
		isTold := slices.ContainsFunc(episode.Quantities, func(q episode.Quantity) bool { return q.Column() == c.Name })
		isLost := isTold && math.IsNaN(is) && !math.IsNaN(was)
		if isLost || math.Abs(was-is) > 1e-5*max(1, math.Abs(was)) {
			return exit.Errorf(exit.Violated, "the replay of trial %d of %s gives %s = %.6g, but the results have %.6g\n%s",
				stored.Trial, stored.System, c.Name, is, was, runner.WhyNotReproduced(t.dir, t.data))
		}
	}
	return nil
}

// Warnings returns what is wrong with the files from which the trial was chosen.
func (t *Trial) Warnings() []string { return t.data.Warnings }
