package generated

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"raftzab/bench/lab"
	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/testenv/need"
	"raftzab/internal/trace"
)

// enoughForAllPairs is the number of scenarios from which a valid pair that is not covered fails the test.
const enoughForAllPairs = 3000

func TestMixedScenariosMeanWhatTheySay(t *testing.T) {
	need.Slow(t)
	dir, pairs := newFolder(t), newPairTable()
	var counts tally
	var findings atomic.Int64
	var wg sync.WaitGroup
	workers := make(chan struct{}, runtime.GOMAXPROCS(0))
	seed, checked := *firstSeed, 0
	for ; checked < *scenarioCount && findings.Load() < int64(*maxFindings); checked++ {
		g, cell, err := nextMixed(dir, seed, pairs, checked%2 == 1)
		if err != nil {
			t.Error(err)
			break
		}
		seed = cell.Seed + 1
		workers <- struct{}{}
		wg.Go(func() {
			if err := checkMixed(dir, g, cell, &counts); err != nil {
				findings.Add(1)
				t.Errorf("a mixed scenario breaks a property: %v", &finding{err: err, cell: cell, sections: g.sections})
			}
			<-workers
		})
	}
	wg.Wait()
	t.Logf("seeds %d to %d: %d scenarios, %d findings\n%v", *firstSeed, seed-1, checked, findings.Load(), &counts)
	t.Logf("%d features; %d of %d valid pairs covered", len(pairs.names), pairs.valid-pairs.missing, pairs.valid)
	if wrong := pairs.list(true, false); wrong != nil {
		t.Errorf("these pairs are accepted; remove them from conflicts:\n%s", strings.Join(wrong, "\n"))
	}
	if checked >= enoughForAllPairs && pairs.missing > 0 {
		t.Errorf("draw these pairs, or add them to conflicts:\n%s", strings.Join(pairs.list(false, true), "\n"))
	}
}

// nextMixed returns the first accepted scenario from a seed on. To find rare pairs, it can skip seeds that have no new one.
func nextMixed(dir string, seed uint64, pairs *pairTable, skips bool) (g *generator, cell *run.Cell, err error) {
	const mostSkipped = 200
	for n := range uint64(2 * mostSkipped) {
		g = generateMixed(seed + n)
		if skips && n < mostSkipped && pairs.missing > 0 && pairs.newPairs(g) == nil {
			continue
		}
		cell, err = load(dir, fmt.Sprint("seed-", seed+n), g.sections)
		if err == nil {
			pairs.cover(g)
			return g, cell, nil
		}
	}
	return nil, nil, fmt.Errorf("all scenarios are refused: %w", err)
}

// A tally counts what the checks have seen. It shows whether exceptions have made a check empty.
type tally struct {
	sync.Mutex
	counts map[string]int
}

func (t *tally) add(what string) {
	t.Lock()
	defer t.Unlock()
	if t.counts == nil {
		t.counts = map[string]int{}
	}
	t.counts[what]++
}

func (t *tally) String() string {
	var lines []string
	for what, n := range t.counts {
		lines = append(lines, fmt.Sprintf("%s: %d", what, n))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// checkMixed checks the three properties for one scenario.
func checkMixed(dir string, g *generator, cell *run.Cell, counts *tally) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	long, err := runRows(cell)
	if errors.Is(err, errLostDisk) {
		counts.add("exception: " + err.Error())
		return nil
	}
	if err != nil {
		return err
	}
	if isOpen(long[0].State("elect_ms")) {
		counts.add("scenarios whose first failover never ends")
	}
	return errors.Join(checkShown(cell, &long[g.IntN(len(long))]), checkAccounts(g, cell, long), checkEarlier(dir, g, cell, long, counts))
}

var errLostDisk = errors.New("the protocols assume that disks keep their data")

// runRows returns the rows of all trials of a cell.
func runRows(cell *run.Cell) (rows []results.Trial, err error) {
	var violations []*run.Violation
	_, err = run.Run(context.Background(), cell, run.Options{Jobs: 1, Ended: func(_ int, t *run.TrialResult) {
		rows = append(rows, t.Rows...)
		violations = append(violations, t.Breaches...)
	}})
	if err != nil || violations == nil {
		return rows, err
	}
	losesDisk := slices.ContainsFunc(cell.Settings.Faults, func(f settings.FaultSpec) bool { return f.EmptyDisk })
	if v := violations[0]; !losesDisk || strings.Contains(v.What, "runtime error") {
		return nil, fmt.Errorf("violated: %v", v)
	}
	return nil, errLostDisk
}

// labEvents is the number of events from the first fault on that checkShown follows in the lab, which is slow.
const labEvents = 600

// checkShown checks that replay and the lab show the trial of a row.
func checkShown(cell *run.Cell, row *results.Trial) error {
	var last trace.Event // its position and its time depend on all earlier events
	var count int
	replayed, _, _, err := run.Replay(cell, row.Trial, func(e *trace.Event) {
		if count > 0 || len(cell.Settings.Faults) == 0 || (e.Kind == trace.Fault && e.At >= cell.Settings.Warmup.Time()) {
			count++
		}
		if count < labEvents && (e.Kind == trace.Replica || e.Kind == trace.Reply || e.Kind == trace.Received) {
			last = trace.Event{Order: e.Order, At: e.At}
		}
	})
	if err != nil {
		return err
	}
	if fmt.Sprint(replayed) != fmt.Sprint(*row) {
		return fmt.Errorf("run and replay give different rows:\n%v\n%v", *row, replayed)
	}
	// The lab has only raft and zab, and reads no file. The command replay refuses the other trials.
	if cell.System == "etcd" || cell.Settings.Network.Delay.Measured != nil || last.At == 0 {
		return nil
	}
	shown, err := runLab(lab.Of(cell, row.Trial), last.At+1)
	if want := (labEvent{last.Order, inMilliseconds(last.At)}); err == nil && !slices.Contains(shown, want) {
		return fmt.Errorf("the lab shows another trial: trial %d lacks the event %+v", row.Trial, want)
	}
	return err
}

type labEvent struct {
	Order int
	At    float64 `json:"at_ms"`
}

// runLab returns the events that the page gets in the millisecond before a time. Its setup passes through JSON.
func runLab(setup lab.Setup, until Time) ([]labEvent, error) {
	text, err := json.Marshal(setup)
	var received lab.Setup
	if err := firstError(err, json.Unmarshal(text, &received)); err != nil {
		return nil, err
	}
	world, err := lab.Open(&received)
	if err != nil {
		return nil, err
	}
	if _, err := world.Run(inMilliseconds(max(0, until-millisecond)), false); err != nil {
		return nil, err
	}
	text, err = world.Run(inMilliseconds(until), true)
	var step struct{ Events []labEvent }
	err = firstError(err, json.Unmarshal(text, &step))
	return step.Events, err
}
