package runner

import (
	"slices"

	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// outputs are the data files of a system in a mode.
type outputs struct {
	files   []output                            // trials first
	visible *results.Writer[results.Visibility] // nil: no cell of the scenario tells how soon writes are visible
}

// An output is a data file: what trials have to say of one kind of rows.
type output interface {
	put(position int, told *run.TrialResult) error
	format(told *run.TrialResult) string
	parse(text string, told *run.TrialResult) error
}

// rowsOf is an output.
type rowsOf[T any] struct {
	to    *results.Writer[T]
	rows  func(told *run.TrialResult) *[]T
	whole bool // these rows add up over all trials of a cell, and are written then
}

func (o rowsOf[T]) put(position int, told *run.TrialResult) error {
	if o.whole {
		return nil
	}
	return o.to.Put(position, *o.rows(told)...)
}

func (o rowsOf[T]) format(told *run.TrialResult) string { return o.to.Format(*o.rows(told)...) }

func (o rowsOf[T]) parse(text string, told *run.TrialResult) (err error) {
	*o.rows(told), err = o.to.Parse(text)
	return err
}

// dataFiles returns the names of the data files that a run of a scenario writes.
func dataFiles(s *scenario.Scenario) (names []string) {
	kinds := map[string]bool{"trials": true, "reads": s.Reads(), "windows": s.Windows(), "timeline": s.Timeline(), "histograms": s.Histograms()}
	for _, c := range s.Cells {
		for kind, has := range kinds {
			if name := kind + fileSuffix(&c); has && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return names
}

// fileSuffix ends the names of the data files of a cell.
func fileSuffix(c *run.Cell) string { return "-" + string(c.Mode) + "-" + c.System + ".csv" }

// open begins the files that the system of a cell has in this scenario.
func open(folder *results.Folder, s *scenario.Scenario, cell *run.Cell) (*outputs, error) {
	mode, system, keys := string(cell.Mode), cell.System, s.SweptKeys
	asked := s.Asked()
	if cell.Mode == run.Live {
		asked = append(asked, "boot")
	}
	trials, err := folder.Trials(mode, system, keys, asked...)
	if err != nil {
		return nil, err
	}
	w := &outputs{files: []output{rowsOf[results.Trial]{to: trials, rows: func(t *run.TrialResult) *[]results.Trial { return &t.Rows }}}}
	if s.Reads() {
		to, err := folder.Reads(mode, system, keys)
		if err != nil {
			return nil, err
		}
		w.files = append(w.files, rowsOf[results.Reads]{to: to, rows: func(t *run.TrialResult) *[]results.Reads { return &t.Reads }})
	}
	if s.Windows() {
		to, err := folder.Windows(mode, system, keys)
		if err != nil {
			return nil, err
		}
		w.files = append(w.files, rowsOf[results.Window]{to: to, rows: func(t *run.TrialResult) *[]results.Window { return &t.Windows }})
	}
	if s.Timeline() {
		to, err := folder.Timeline(mode, system, keys)
		if err != nil {
			return nil, err
		}
		w.files = append(w.files, rowsOf[results.Moment]{to: to, rows: func(t *run.TrialResult) *[]results.Moment { return &t.Moments }})
	}
	if s.Histograms() {
		if w.visible, err = folder.Histograms(mode, system, keys); err != nil {
			return nil, err
		}
		w.files = append(w.files, rowsOf[results.Visibility]{to: w.visible, rows: func(t *run.TrialResult) *[]results.Visibility { return &t.Visible }, whole: true})
	}
	return w, nil
}
