package runner

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
)

// addKeptCells adds stored live cells to a scenario. The flags exclude these cells, but the run keeps their
// trials.
func (j *job) addKeptCells(s *scenario.Scenario) {
	if !j.KeepLive && !j.isReference() {
		return
	}
	old := readStored(j.dirOf(s))
	if old == nil || len(s.Cells) == 0 {
		return
	}
	load := func(o scenario.Options) (*scenario.Scenario, error) {
		all, err := scenario.LoadText(s.Path, s.Text, o)
		if err != nil {
			return nil, err
		}
		for i := range all.Cells { // only the programs of s have the user's permission
			for _, p := range s.Programs() {
				if cell := &all.Cells[i]; cell.System == p.Name {
					cell.Settings.Declared = p
				}
			}
		}
		return all, nil
	}
	j.added[s.Name] = addCells(s, j.Options, load, func(cell *run.Cell) bool {
		return j.planCell(old, s, cell).action == keepCell || j.mayKeepPart(old, s, cell)
	})
}

// keptTrials reads the stored trials that the run keeps. The keys of the map come from cellKey.
func (j *job) keptTrials(old *storedResults, s *scenario.Scenario) (map[string]*finishedTrials, error) {
	var cells []*run.Cell
	for i := range s.Cells {
		if action := j.planCell(old, s, &s.Cells[i]).action; action == keepCell || action == keepPart {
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
	warnings := warning.In(&d)
	all, err := trialsByCell([]shard{{&d, old.dir}})
	if err != nil {
		return nil, err
	}
	trials := map[string]*finishedTrials{}
	for _, cell := range cells {
		if k := all[keyOf(cell)]; k != nil {
			k.isPart = j.planCell(old, s, cell).action == keepPart
			k.limitTo(cell.Trials) // the scenario may ask for fewer trials
			if k.isPart || len(k.trials) == cell.Trials {
				k.clear(warnings.WrongColumns(IDOf(cell)))
				trials[keyOf(cell)] = k
			}
		}
	}
	return trials, nil
}

// limitTo leaves only the trials that have succeeded, and whose indexes are below n.
func (k *finishedTrials) limitTo(n int) {
	first := k.result(0) // holds the histogram of the whole cell, even if that trial has not run
	maps.DeleteFunc(k.trials, func(i int, t finishedTrial) bool { return i >= n || t.from == t.to || trialFailed(k.result(i)) })
	if left := k.indexes(); first != nil && left != nil {
		k.restOf(left[0]).Visible = first.Visible
	}
}

// clear empties some columns, so that their old values do not stand beside corrected ones.
func (k *finishedTrials) clear(columns []string) {
	if len(columns) == 0 {
		return
	}
	for _, i := range k.indexes() {
		t := k.result(i)
		k.cleared = slices.Concat(k.cleared, clearColumns(t.Rows, columns), clearColumns(t.Reads, columns), clearColumns(t.Regions, columns))
		slices.Sort(k.cleared)
		k.cleared = slices.Compact(k.cleared)
		k.put(i, *t)
	}
}

// clearColumns empties some columns in rows of any file. It returns the columns that had values.
func clearColumns[Row any](rows []Row, columns []string) (cleared []string) {
	for field := range reflect.TypeFor[Row]().Fields() {
		name := field.Tag.Get("csv")
		for i := 0; i < len(rows) && slices.Contains(columns, name); i++ {
			value := reflect.ValueOf(&rows[i]).Elem().FieldByIndex(field.Index).Addr().Interface().(*results.Number)
			if analysis.Finite(*value) {
				cleared = lists.AppendNew(cleared, name)
			}
			*value = results.None
			if t, ok := any(&rows[i]).(*results.Trial); ok {
				t.Empty(name) // its bound is wrong too
			}
		}
	}
	return cleared
}

// reuseStored makes the run take the given trials from stored results. Trials in the run's own journal have
// priority.
func (sr *scenarioRun) reuseStored(old *storedResults, trials map[string]*finishedTrials, journaled map[int]*results.JournalCell) {
	var live []string // names of kept cells
	runs := 0
	for i := range sr.s.Cells {
		cell := &sr.s.Cells[i]
		if e := journaled[i]; e != nil && len(e.Kept) > 0 && UnavailableReason(cell) == "" {
			delete(trials, keyOf(cell))
		}
		if k := trials[keyOf(cell)]; k != nil && !k.isPart { // the kept trials have only these
			cell.DefaultColumns = old.cells()[keyOf(cell)].DefaultColumns
		}
		if k := trials[keyOf(cell)]; k != nil && len(k.cleared) > 0 {
			sr.warn(fmt.Sprintf("%s: its trials are kept without %s, which an earlier version measured wrongly; run the cell again to get new values",
				cell, prose.List(k.cleared)))
		}
		switch k := trials[keyOf(cell)]; {
		case cell.Mode != run.Live:
		case k != nil:
			live = append(live, cell.String())
			why := otherMethod(cell, *k.sessions[0].Origin) // logOtherVersions reports the versions of built-in systems
			if cell.Settings.Declared != nil {
				why = supersededReason(cell, *k.sessions[0].Origin)
			}
			if why != "" && !sr.isReference() {
				sr.warn(fmt.Sprintf("%s: its trials are kept, but they are outdated: %s", cell, why))
			}
		case UnavailableReason(cell) == "":
			runs++
		}
	}
	skipReason, loadFinished := sr.skipReason, sr.loadFinished
	sr.skipReason = func(cell *run.Cell) string {
		if trials[keyOf(cell)] != nil {
			return ""
		}
		return skipReason(cell)
	}
	sr.loadFinished = func(index int, w *outputs) (*finishedTrials, error) {
		if k := trials[keyOf(&sr.s.Cells[index])]; k != nil {
			return k, nil
		}
		return loadFinished(index, w)
	}
	if !sr.Terse && (len(live) > 0 || runs > 0 && old != nil && (sr.KeepLive || sr.isReference())) {
		fmt.Fprintf(sr.Log, "%s: live cells: %d are kept from the stored results, %d will run\n", sr.s.Name, len(live), runs)
	}
	if len(live) == 0 {
		return
	}
	if runs == 0 {
		// All live trials come from the earlier run, so run.json must name the machine of that run.
		sr.runInfo.Machine, sr.runInfo.Load, sr.runInfo.Go = old.Run.Machine, old.Run.Load, old.Run.Go
	}
	for _, note := range old.Run.Observed {
		subject, _, _ := strings.Cut(strings.TrimPrefix(note, "warning: "), ": ")
		ofOtherCell := strings.HasPrefix(subject, sr.s.Name+" live ") && !slices.Contains(live, subject)
		if !ofOtherCell && !lineWarning.MatchString(note) {
			sr.runInfo.Observed = lists.AppendNew(sr.runInfo.Observed, note)
		}
	}
}

// lineWarning matches a warning about a line of the scenario, which must not be copied with the kept trials.
var lineWarning = regexp.MustCompile(`^warning: .*:\d+: `)

// warn prints a warning and stores it with the results.
func (sr *scenarioRun) warn(text string) {
	fmt.Fprintln(sr.Log, "warning: "+text)
	sr.runInfo.Observed = append(sr.runInfo.Observed, "warning: "+text)
}
