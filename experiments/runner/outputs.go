package runner

import (
	"slices"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// outputs holds the data files of one system in one mode.
type outputs struct {
	files   []output                            // the trials file comes first
	visible *results.Writer[results.Visibility] // nil if the scenario has no visibility histograms

	timeline *results.Writer[results.Moment]  // nil if the scenario has no timeline
	episodes *results.Writer[results.Episode] // nil if the trials can be replayed
}

// An output is a data file for one kind of rows. The method put writes a trial's rows to the file. The
// methods format and parse convert the rows to and from their text in the journal.
type output interface {
	put(position int, result *run.TrialResult) error
	format(result *run.TrialResult) string
	parse(text string, result *run.TrialResult) error
}

// A rowFile is an output with rows of type T.
type rowFile[T any] struct {
	writer  *results.Writer[T]
	rows    func(result *run.TrialResult) *[]T
	perCell bool // the rows depend on all trials, and are written when the cell ends
}

func (o rowFile[T]) put(position int, result *run.TrialResult) error {
	if o.perCell {
		return nil
	}
	return o.writer.Put(position, *o.rows(result)...)
}

func (o rowFile[T]) format(result *run.TrialResult) string {
	return o.writer.Format(*o.rows(result)...)
}

func (o rowFile[T]) parse(text string, result *run.TrialResult) (err error) {
	*o.rows(result), err = o.writer.Parse(text)
	return err
}

// dataFiles returns the names of the data files that a run of a scenario writes.
func dataFiles(s *scenario.Scenario) (names []string) {
	kinds := map[string]bool{"trials": true, "reads": s.Reads(), "regions": s.Regions(), "latencies": s.Latencies(),
		"windows": s.Windows(), "timeline": s.Timeline(), "histograms": s.Histograms()}
	for _, c := range s.Cells {
		kinds["replaced"], kinds["episodes"] = c.Mode == run.Live, !isReproducible(&c)
		for kind, has := range kinds {
			if has {
				names = lists.AppendNew(names, kind+fileSuffix(&c))
			}
		}
	}
	slices.Sort(names)
	return names
}

// fileSuffix returns the common suffix of the names of a cell's data files.
func fileSuffix(c *run.Cell) string { return "-" + string(c.Mode) + "-" + c.System + ".csv" }

// openOutputs creates the data files for the system and mode of a cell.
func openOutputs(folder *results.Folder, s *scenario.Scenario, cell *run.Cell, onHosts bool) (*outputs, error) {
	asked := s.Asked()
	if cell.Mode == run.Live {
		asked = append(asked, results.OnlyLive...)
	}
	if cell.Mode == run.Live && onHosts {
		asked = append(asked, results.ColumnsIn("hosts")...)
	}
	trials := func(mode, system string, keys []string) (*results.Writer[results.Trial], error) {
		return folder.Trials(mode, system, keys, asked...)
	}
	replaced := func(_, system string, keys []string) (*results.Writer[results.Trial], error) {
		return folder.Replaced(system, keys, asked...)
	}
	windows := func(mode, system string, keys []string) (*results.Writer[results.Window], error) {
		var further []string
		cell := &s.Cells[slices.IndexFunc(s.Cells, func(c run.Cell) bool { return c.Settings.Workload.Window > 0 })] // all such agree
		if cell.Settings.WindowVersions {
			further = append(further, "k_max")
		}
		if cell.Settings.WindowServers {
			further = append(further, "server_reads", "leader", "fault_servers")
		}
		return folder.Windows(mode, system, keys, cell.Settings.WindowLatencies, cell.Settings.WindowColumns,
			append(further, scenario.Counters(s)...)...)
	}
	o := &opener{cell: cell, keys: s.SweptKeys}
	addFile(o, true, trials, func(t *run.TrialResult) *[]results.Trial { return &t.Rows })
	addFile(o, cell.Mode == run.Live, replaced, func(t *run.TrialResult) *[]results.Trial { return &t.Replaced })
	addFile(o, s.Reads(), folder.Reads, func(t *run.TrialResult) *[]results.Reads { return &t.Reads })
	addFile(o, s.Regions(), folder.Regions, func(t *run.TrialResult) *[]results.Region { return &t.Regions })
	addFile(o, s.Latencies(), folder.Latencies, func(t *run.TrialResult) *[]results.Latencies { return &t.Latencies })
	addFile(o, s.Windows(), windows, func(t *run.TrialResult) *[]results.Window { return &t.Windows })
	timeline := addFile(o, s.Timeline(), folder.Timeline, func(t *run.TrialResult) *[]results.Moment { return &t.Moments })
	timeline.perCell = replaysTimelines(cell)
	visible := addFile(o, s.Histograms(), folder.Histograms, func(t *run.TrialResult) *[]results.Visibility { return &t.Visible })
	visible.perCell = true
	all := &outputs{files: o.files, visible: visible.writer, timeline: timeline.writer}
	if o.err == nil && !isReproducible(cell) {
		all.episodes, o.err = folder.Episodes(string(cell.Mode), cell.System, o.keys)
	}
	return all, o.err
}

// An opener collects the data files of a cell. After an error, it creates no further file.
type opener struct {
	cell  *run.Cell
	keys  []string // swept keys
	files []output
	err   error
}

// addFile creates a data file if it is needed. Otherwise the result has no writer.
func addFile[T any](o *opener, isNeeded bool, create func(mode, system string, keys []string) (*results.Writer[T], error),
	rows func(*run.TrialResult) *[]T) *rowFile[T] {
	f := &rowFile[T]{rows: rows}
	if isNeeded && o.err == nil {
		f.writer, o.err = create(string(o.cell.Mode), o.cell.System, o.keys)
		o.files = append(o.files, f)
	}
	return f
}
