package runner

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// keeps reports whether a run takes the trials of a cell from the stored results.
func (j *job) keeps(old *stored, s *scenario.Scenario, cell *run.Cell) bool {
	switch {
	case j.Shard != "" || !old.has(s, cell):
		return false
	case cell.Mode == run.Live && (j.KeepLive || unavailable(cell) != ""):
		return true
	}
	return j.isReference() && !j.Force && superseded(cell, old.OriginOf(old.ran[keyOf(cell)])) == ""
}

// addKeptCells adds the stored live cells to a scenario that are to be kept, although flags leave them out.
func (j *job) addKeptCells(s *scenario.Scenario) {
	if !j.KeepLive && !j.isReference() {
		return
	}
	old := readStored(j.dirOf(s))
	if old == nil || len(s.Cells) == 0 {
		return
	}
	load := func(o scenario.Options) (*scenario.Scenario, error) {
		all, err := scenario.Load([]string{s.Path}, o)
		if err != nil {
			return nil, err
		}
		return all[0], nil
	}
	j.added[s.Name] = addCells(s, j.Options, load, func(cell *run.Cell) bool { return j.keeps(old, s, cell) })
}

// keptTrials reads the trials that a run keeps, by cellKey.
func (j *job) keptTrials(old *stored, s *scenario.Scenario) (map[string]*kept, error) {
	var cells []*run.Cell
	for i := range s.Cells {
		if j.keeps(old, s, &s.Cells[i]) {
			cells = append(cells, &s.Cells[i])
		}
	}
	if cells == nil {
		return nil, nil
	}
	d := *old.Data
	files := slices.DeleteFunc(d.Files(), func(f results.File) bool {
		return !slices.ContainsFunc(cells, func(c *run.Cell) bool { return strings.HasSuffix(f.Name, fileSuffix(c)) })
	})
	if err := d.Read(old.dir, files); err != nil {
		return nil, err
	}
	all, err := gather([]shard{{&d, old.dir}})
	if err != nil {
		return nil, err
	}
	trials := map[string]*kept{}
	for _, cell := range cells {
		if k := all[keyOf(cell)]; k != nil {
			maps.DeleteFunc(k.trials, func(i int, t *run.TrialResult) bool { return i >= cell.Trials || failed(t) }) // fewer may be asked for now
			if len(k.trials) == cell.Trials {
				trials[keyOf(cell)] = k
			}
		}
	}
	return trials, nil
}

// reuse makes a run take some cells from stored results. Trials in its own journal come first.
func (m *measuring) reuse(old *stored, trials map[string]*kept, journaled map[int]*results.JournalCell) {
	var live []string // names of kept cells
	runs := 0
	for i := range m.s.Cells {
		cell := &m.s.Cells[i]
		if e := journaled[i]; e != nil && len(e.Kept) > 0 && unavailable(cell) == "" {
			delete(trials, keyOf(cell))
		}
		switch k := trials[keyOf(cell)]; {
		case cell.Mode != run.Live:
		case k != nil:
			live = append(live, cell.String())
			if why := superseded(cell, *k.sessions[0].Origin); why != "" {
				m.warn(fmt.Sprintf("%s: its trials are kept, but they are outdated: %s", cell, why))
			}
		case unavailable(cell) == "":
			runs++
		}
	}
	lacking, earlier := m.lacking, m.earlier
	m.lacking = func(cell *run.Cell) string {
		if trials[keyOf(cell)] != nil {
			return ""
		}
		return lacking(cell)
	}
	m.earlier = func(number int, w *outputs) (*kept, error) {
		if k := trials[keyOf(&m.s.Cells[number])]; k != nil {
			return k, nil
		}
		return earlier(number, w)
	}
	if len(live) > 0 || runs > 0 && old != nil && (m.KeepLive || m.isReference()) {
		fmt.Fprintf(m.Log, "%s: live cells: %d are kept from the stored results, %d run\n", m.s.Name, len(live), runs)
	}
	if len(live) == 0 {
		return
	}
	if runs == 0 { // the machine matters only for live trials, so the run names theirs
		m.world.Machine, m.world.Load, m.world.Go = old.Run.Machine, old.Run.Load, old.Run.Go
	}
	for _, note := range old.Run.Observed {
		subject, _, _ := strings.Cut(strings.TrimPrefix(note, "warning: "), ": ")
		ofOtherCell := strings.HasPrefix(subject, m.s.Name+" live ") && !slices.Contains(live, subject)
		if !ofOtherCell && !notOfTrials.MatchString(note) && !slices.Contains(m.world.Observed, note) {
			m.world.Observed = append(m.world.Observed, note)
		}
	}
}

// notOfTrials matches the notes of a run that its trials do not take along: warnings about a line of the
// scenario, and the note of version 1.0 that the origin of a cell replaces.
var notOfTrials = regexp.MustCompile(`^(warning: .*:\d+|live trials were kept): `)

// warn prints a warning, and keeps it with the results.
func (m *measuring) warn(text string) {
	fmt.Fprintln(m.Log, "warning: "+text)
	m.world.Observed = append(m.world.Observed, "warning: "+text)
}
