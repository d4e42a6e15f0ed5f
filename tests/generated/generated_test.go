// Package generated tests that a scenario means what it says. It writes random scenarios as users do, and
// checks each one against docs/reference/faults.md and docs/reference/columns.md:
//
//   - Each fault is in force for the time that the file says (faultOracle).
//   - The columns agree with a second computation from the trace (columnOracle, quantities_test.go).
//   - A trial with await_recovery ends when its faults are over, and only leaders get probes (story_test.go).
//   - A harmless extra fault does not change the failover times (compareFailovers).
//   - The relations in relations_test.go hold between runs, and between the rows and what is printed.
//
// Scenarios that change their members have a simpler oracle (changeOracle).
//
// Three further properties need no oracle, so their scenarios can mix all features (generateMixed):
//
//   - Stopping earlier tells no lie (earlier_test.go).
//   - Every trial is accounted for (statistics_test.go).
//   - Features work together (together_test.go, pairs_test.go).
//
// warnings_test.go follows the remedies of warnings, and compares the warnings of check with those of a run.
package generated

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
)

var (
	scenarioCount = flag.Int("scenarios", need.Sample(20, 200), "number of accepted scenarios to check")
	firstSeed     = flag.Uint64("first", 1, "seed of the first scenario")
	maxFindings   = flag.Int("findings", 5, "stop after this number of findings")
)

func TestScenariosMeanWhatTheySay(t *testing.T) {
	checkScenarios(t, generate, checkScenario)
}

func checkScenarios(t *testing.T, generate func(seed uint64) *generator, checkScenario func(string, *generator, *run.Cell, *atomic.Int64) *finding) {
	count := int64(*scenarioCount)
	var mu sync.Mutex
	var wg sync.WaitGroup
	var accepted int64
	var findings, compared atomic.Int64
	seed, dir := *firstSeed, newFolder(t)
	// Scenarios are loaded one at a time, so the same flags always check the same scenarios.
	next := func() (*generator, *run.Cell) {
		mu.Lock()
		defer mu.Unlock()
		for accepted < count && findings.Load() < int64(*maxFindings) && seed-*firstSeed < uint64(10*count+10) {
			g := generate(seed)
			seed++
			if cell, err := load(dir, fmt.Sprint("seed-", seed-1), g.sections); err == nil {
				accepted++
				return g, cell
			}
		}
		return nil, nil
	}
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for g, cell := next(); g != nil; g, cell = next() {
				if f := checkScenario(dir, g, cell, &compared); f != nil {
					findings.Add(1)
					t.Error(f)
				}
			}
		})
	}
	wg.Wait()
	written := int64(seed - *firstSeed)
	t.Logf("seeds %d to %d: %d of %d scenarios accepted (%d %%), %d compared with a harmless fault, %d findings", *firstSeed, seed-1, accepted, written, 100*accepted/written, compared.Load(), findings.Load())
	if written >= 40 && 10*accepted < 7*written {
		t.Error("too many scenarios are refused; adapt the generator to the rules of package scenario")
	}
}

// newFolder returns a temporary folder with the tables that scenarios can name.
func newFolder(t *testing.T) string {
	dir := t.TempDir()
	for name, text := range tables {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// load checks a scenario as raftzab check does, and returns its only cell.
func load(dir, name string, sections []*section) (*run.Cell, error) {
	path := filepath.Join(dir, name+".toml")
	if err := os.WriteFile(path, []byte(format(sections)), 0o644); err != nil {
		panic(err)
	}
	defer os.Remove(path)
	all, err := scenario.Load([]string{path}, scenario.Options{})
	if err != nil {
		return nil, err
	}
	return &all[0].Cells[0], nil
}

// A finding is a scenario that does not mean what it says.
type finding struct {
	err      error
	cell     *run.Cell
	sections []*section
	trial    int
}

func (f *finding) String() string {
	text, file := format(f.sections), f.cell.Scenario+".toml"
	for name, table := range tables {
		if strings.Contains(text, name) {
			text += fmt.Sprintf("# %s has the lines %s\n", name, strings.Join(strings.Fields(table), " "))
		}
	}
	return fmt.Sprintf("%s: %v\n\n%s\nraftzab replay %s --system %s --trial %d\nmake generated SEED=%d SCENARIOS=1",
		file, f.err, text, file, f.cell.System, f.trial, f.cell.Seed)
}

// checkScenario returns the first finding in a scenario, or nil. It counts the comparisons with a harmless fault.
func checkScenario(dir string, g *generator, cell *run.Cell, compared *atomic.Int64) *finding {
	if f := cmp.Or(checkRun(g, cell, checkTrial), checkOrder(dir, g, cell)); f != nil {
		return f
	}
	harmless := g.drawHarmless()
	if harmless == nil {
		return nil
	}
	sections := append(g.withoutClients(), harmless)
	plain, errPlain := load(dir, cell.Scenario, sections[:len(sections)-1])
	extra, errExtra := load(dir, cell.Scenario, sections)
	err := firstError(errPlain, errExtra)
	if err == nil {
		compared.Add(1)
		err = compareFailovers(plain, extra, g.timeout)
	}
	if err != nil {
		return &finding{err: err, cell: cell, sections: sections}
	}
	return nil
}

// checkRun checks the last trial, and compares it with a run.
func checkRun(g *generator, cell *run.Cell, checkTrial func(*run.Cell, int, int) (results.Trial, error)) *finding {
	last := cell.Trials - 1
	row, err := checkTrial(cell, last, g.measured)
	if err != nil {
		return &finding{err, cell, g.sections, last}
	}
	var rows []results.Trial
	replayed := []results.Trial{row}
	// In a run, the trial follows another one, which must leave no state behind.
	_, err = run.Run(context.Background(), cell, run.Options{Jobs: 1, Ended: func(_ int, t *run.TrialResult) { rows = t.Rows }})
	if err == nil && fmt.Sprint(rows) != fmt.Sprint(replayed) {
		err = fmt.Errorf("run and replay give different rows:\n%v\n%v", rows, replayed)
	}
	err = firstError(err, checkPrinted(rows))
	if err != nil {
		return &finding{err: err, cell: cell, sections: g.sections, trial: last}
	}
	return nil
}

// checkTrial replays a trial, checks its faults and columns, and returns its row.
func checkTrial(cell *run.Cell, trial, measured int) (row results.Trial, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	h := newHistory(cell, trial)
	row, _, violation, err := run.Replay(cell, trial, h.add)
	switch {
	case err != nil || h.err != nil:
		return row, firstError(err, h.err)
	case violation != nil && slices.ContainsFunc(h.Faults, func(f settings.FaultSpec) bool { return f.EmptyDisk }):
		return row, nil // the protocols assume that disks keep their data
	case violation != nil:
		return row, fmt.Errorf("violated: %s", violation.What)
	}
	if began, err := h.checkStart(&row); !began || err != nil {
		return row, err
	}
	if err := firstError(h.checkClients(), h.checkOwnWrites(&row)); err != nil {
		return row, err
	}
	faults := &faultOracle{history: h, plans: h.drawPlans(), initial: initialState(h.Settings), horizon: h.end, measured: measured}
	if row.Outcome == results.Censored {
		faults.horizon = h.Limit.Time()
	}
	if len(faults.plans) > 0 && faults.plans[0].due < h.laggingSince() {
		return row, nil // the faults wait for cluster.behind, so their times are unknown
	}
	readings, err := faults.readings()
	for i := range readings {
		objection := (&columnOracle{faults, &readings[i], &row, h.leaderships()}).check()
		if objection == nil {
			return row, nil
		}
		if err == nil || !strings.Contains(err.Error(), objection.Error()) {
			err = errors.Join(err, objection)
		}
	}
	return row, err
}
