package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/results"
)

// sameCell reports whether a live cell has the settings of one in the folder, however the
// scenario was written then.
func sameCell(d *results.Data, cell *run.Cell) bool {
	is, err := json.Marshal(cell.Settings)
	return err == nil && slices.ContainsFunc(d.Manifest.Cells, func(c results.Cell) bool {
		var was bytes.Buffer
		return c.Mode == string(run.Live) && c.System == cell.System && c.Case == cell.Case && slices.Equal(c.Swept, cell.Swept) &&
			json.Compact(&was, c.Settings) == nil && bytes.Equal(was.Bytes(), is)
	})
}

// reusable returns which live cells of a scenario the folder has with the same settings and all
// trials.
func reusable(d *results.Data, s *experiments.Scenario) func(*run.Cell) bool {
	alike := experiments.Alike([]byte(d.Manifest.Text), s.Text) && maps.Equal(d.Manifest.Tables, s.Tables)
	return func(cell *run.Cell) bool {
		return cell.Mode == run.Live && (alike || sameCell(d, cell)) && slices.ContainsFunc(d.Run.Cells, func(c results.CellRun) bool {
			return cellKey(c.Mode, c.Case, c.System, c.Swept) == keyOf(cell) && c.Rows >= cell.Trials*len(cell.Passes())
		})
	}
}

// keptLive begins the note that a run has live trials of another program or machine.
const keptLive = "live trials were kept: "

func ofKeptLive(note string) bool { return strings.HasPrefix(note, keptLive) }

// takeLive takes over the live trials that the folder has of cells with the same settings, so
// that only the others and simulated ones run. The run says which commit they are of.
func (m *measuring) takeLive() error {
	dir := filepath.Join(m.out, m.s.Name)
	d, err := results.Load(dir)
	switch {
	case d == nil && errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	there, err := gather([]shard{{d, dir}})
	if err != nil {
		return err
	}
	reuse := reusable(d, m.s)
	has := func(cell *run.Cell) *kept {
		k := there[keyOf(cell)]
		if k == nil || !reuse(cell) {
			return nil
		}
		maps.DeleteFunc(k.trials, func(i int, _ *run.Told) bool { return i >= cell.Trials }) // fewer may be asked for now
		return k
	}
	lacking, earlier := m.lacking, m.earlier
	m.lacking = func(cell *run.Cell, system *run.System) string {
		if has(cell) != nil {
			return ""
		}
		return lacking(cell, system)
	}
	m.earlier = func(number int, w *outputs) (*kept, error) {
		if k := has(&m.s.Cells[number]); k != nil {
			return k, nil
		}
		return earlier(number, w)
	}
	var keeps []string
	runs := 0
	for i := range m.s.Cells {
		if cell := &m.s.Cells[i]; has(cell) != nil {
			keeps = append(keeps, cell.String())
		} else if cell.Mode == run.Live {
			runs++
		}
	}
	if runs > 0 {
		fmt.Fprintf(m.stderr, "%s: %d live cells are new or have changed, so they run; %d are kept\n", m.s.Name, runs, len(keeps))
	}
	if len(keeps) == 0 {
		return nil
	}
	another := d.Run.Program != m.world.Program || d.Run.Machine != m.world.Machine
	if runs == 0 {
		// The machine matters only for live trials, so the run names theirs.
		m.world.Machine, m.world.Load, m.world.Go = d.Run.Machine, d.Run.Load, d.Run.Go
	}
	m.world.Java, m.world.ZooKeeper, m.world.Servers = d.Run.Java, d.Run.ZooKeeper, d.Run.Servers
	for _, note := range d.Run.Observed {
		subject, _, _ := strings.Cut(strings.TrimPrefix(note, "warning: "), ": ")
		if ofCell := strings.HasPrefix(subject, m.s.Name+" live "); !ofCell || slices.Contains(keeps, subject) {
			m.world.Observed = append(m.world.Observed, note)
		}
	}
	if another && !slices.ContainsFunc(d.Run.Observed, ofKeptLive) {
		m.world.Observed = append(m.world.Observed, fmt.Sprintf("%scommit %s, %s, %s", keptLive, d.Manifest.Commit, d.Run.Started.Format("2006-01-02"), d.Run.Machine.CPU))
	}
	return nil
}
