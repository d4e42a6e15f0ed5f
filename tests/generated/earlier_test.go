package generated

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/column/states"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
)

// checkEarlier runs a scenario again with shorter times. Nothing that these runs say may contradict the long run.
func checkEarlier(dir string, g *generator, cell *run.Cell, long []results.Trial, counts *tally) error {
	for _, scale := range []time.Duration{min(g.timeout, time.Second), 1500 * ms} {
		sections, setting := g.shorten(&cell.Settings, ms+time.Duration(g.Int64N(int64(scale))).Truncate(ms))
		if sections == nil {
			continue
		}
		c := comparison{random: g, longCell: cell, long: long, diverged: map[int]bool{}, counts: counts}
		var err error
		c.cell, err = load(dir, cell.Scenario, sections)
		if err != nil {
			counts.add("short scenarios that are refused")
			continue
		}
		counts.add("short runs")
		c.short, err = runRows(c.cell)
		if err == nil {
			err = errors.Join(c.check(), c.checkDerived(), checkAccounts(g, c.cell, c.short))
		}
		if err != nil && !errors.Is(err, errLostDisk) {
			return fmt.Errorf("with --set %s:\n%w", setting, err)
		}
	}
	return nil
}

// shorten returns a scenario that ends at the given time after its last fault or request. It returns nil if that is not earlier.
func (g *generator) shorten(s *settings.Settings, after time.Duration) (sections []*section, setting string) {
	first, last := never, s.Warmup.Time()
	for _, f := range s.Faults {
		latest, _ := f.At.Most()
		first = min(first, latest)
		last = max(last, latest)
	}
	first = min(first, last)
	for _, r := range s.Requests {
		last = max(last, r.At.Time())
	}
	key, long, short := "limit", s.Limit, time.Duration(last)+after
	if s.Observe > 0 {
		key, long = "observe", s.Observe
		short -= time.Duration(first)
	}
	if short >= time.Duration(long) {
		return nil, ""
	}
	top := &section{keys: slices.Clone(g.find("").keys)}
	top.set(key, short)
	if i := slices.Index(s.Columns, "level"); i >= 0 { // it needs a long window
		top.set("columns", listOf(slices.Delete(slices.Clone(s.Columns), i, i+1)))
	}
	return append([]*section{top}, g.sections[1:]...), fmt.Sprint(key, "=", short)
}

// A comparison has the rows of the same trials from a short and from a long run.
type comparison struct {
	cell        *run.Cell // of the short run
	longCell    *run.Cell
	short, long []results.Trial
	counts      *tally
	random      *generator
	diverged    map[int]bool // caches hasDiverged
}

// columns returns the columns of the cell that must not depend on the length of a trial.
func (c *comparison) columns() []results.Column {
	return slices.DeleteFunc(columnsOf(c.cell), func(x results.Column) bool {
		return x.Window || x.Name == "outcome" || x.Name == "states"
	})
}

func columnsOf(cell *run.Cell) []results.Column {
	all := slices.Clone(results.Columns)
	for _, name := range cell.TypeColumns() {
		if slices.Contains(checkedTypes, name) {
			all = append(all, results.ColumnOf(name))
		}
	}
	return slices.DeleteFunc(all, func(c results.Column) bool {
		return c.Key || (c.Group == "columns" && !slices.Contains(cell.Settings.Columns, c.Name))
	})
}

func isOpen(s results.State) bool   { return s.Low < s.High }
func isAbsent(s results.State) bool { return math.IsNaN(s.Low) }

// allows reports whether an early state of a number agrees with a later one.
func allows(early, late results.State) bool {
	const rounding = 1e-6
	if isAbsent(early) || isAbsent(late) {
		return isAbsent(early) == isAbsent(late)
	}
	return early.Low <= late.High+rounding && late.High <= early.High+rounding
}

// exception returns why the two rows of a trial may disagree on a column, or "".
func (c *comparison) exception(short, long *results.Trial, column string) string {
	column = cmp.Or(results.ColumnOf(column).PartOf, column)
	ofElection := results.ColumnOf(column).Family == states.Election || column == "cause" || column == "outage_ms"
	faults := c.cell.Settings.Faults
	hitsOnce := len(faults) == 1 && !faults[0].Kind.Has(fault.Repeats) && faults[0].Spread == 0
	switch early, late := short.State(column), long.State(column); {
	case short.LeftOut() != "":
		return "a trial that is left out says nothing"
	case long.LeftOut() != "":
		return "only the long run shows that a fault never comes"
	case early.Reason == states.NotBegun && isOpen(late) && late.Low == 0:
		return "the long run has ended earlier, because its clients had their replies, and says nothing"
	case isOpen(early) && isAbsent(late):
		return "a bound does not promise that the event will occur"
	case ofElection && isOpen(short.State("elect_ms")) && isAbsent(long.State("elect_ms")) && isAbsent(late):
		return "a leader can survive an election that has begun"
	case (ofElection || strings.HasPrefix(column, "resume_")) && short.LeaderStayed == 1 && long.LeaderStayed != 1:
		return "leader_stayed describes the window, and the leader can fall after it"
	case column == "outage_ms" && short.LeaderStayed == 1 && !hitsOnce:
		return "if the leader stays, outage_ms is the longest outage of the window"
	case c.cell.Settings.Observe == 0:
	case strings.HasPrefix(column, "follow_") && differByPolls(short.FollowMS, long.FollowMS):
		return "observe has moved the polls of follow_ms, which can miss a short state"
	case c.hasDiverged(short):
		return "observe has moved a retry of a client or an operator"
	}
	return ""
}

// differByPolls reports whether two times come from neighbouring polls, or from polls at other fractions of a millisecond.
func differByPolls(a, b results.Number) bool {
	d := math.Abs(float64(a - b))
	return d > 0 && (d < 1.001 || math.Abs(d-math.Round(d)) > 0.001)
}

// earliestFault returns the time before which no fault of the scenario can come. Earlier faults place the first leader.
func (c *comparison) earliestFault(row *results.Trial) Time {
	stepper, err := run.NewStepper(c.cell, row.Trial, nil, nil)
	if err == nil {
		_, err = stepper.Run(c.cell.Settings.Limit.Time())
	}
	if err != nil {
		panic(err)
	}
	delay, _ := stepper.Postponed()
	first := never
	for _, f := range c.cell.Settings.Faults {
		first = min(first, delay+f.At.Least())
	}
	return first
}

// hasDiverged reports whether the two runs of a trial begin to differ in the last third of the short window. A trial wakes
// at the start of that third. This moves the later polls of closed loops, waiting requests and operators by a fraction of their
// interval. Both runs are right, but they are no longer the same trial.
func (c *comparison) hasDiverged(row *results.Trial) bool {
	if known, ok := c.diverged[row.Trial]; ok {
		return known
	}
	s := &c.cell.Settings
	begin, earliest := never, c.earliestFault(row)
	timesOf := func(cell *run.Cell) (times []Time) {
		_, _, _, err := run.Replay(cell, row.Trial, func(e *trace.Event) {
			times = append(times, e.At)
			if e.At >= earliest && (e.Kind == trace.Fault || strings.Contains(e.Text, "change to voters")) {
				begin = min(begin, e.At)
			}
		})
		if err != nil {
			panic(err)
		}
		return times
	}
	short, long := timesOf(c.cell), timesOf(c.longCell)
	at := never
	for i := range min(len(short), len(long)) {
		if short[i] != long[i] {
			at = min(short[i], long[i])
			break
		}
	}
	window := s.Observe.Time()
	c.diverged[row.Trial] = at >= s.Warmup.Time()+window*2/3 && at-begin < window && at != never
	return c.diverged[row.Trial]
}

// compareValue returns an error if the rows disagree on a column, unless there is an exception.
func (c *comparison) compareValue(short, long *results.Trial, column *results.Column) (exception string, err error) {
	name := column.Name
	early, late := short.State(name), long.State(name)
	agree := allows(early, late)
	if !column.Numeric {
		agree = early.Reason == states.Unfinished || short.Value(name) == long.Value(name)
	}
	if agree {
		return "", nil
	}
	if why := c.exception(short, long, name); why != "" {
		return why, nil
	}
	return "", fmt.Errorf("%s is %v %v, but later %v %v (trial %d)",
		name, short.Value(name), early, long.Value(name), late, short.Trial)
}

// check compares each value, and the statistics of the trials without an exception.
func (c *comparison) check() error {
	var errs []error
	for _, column := range c.columns() {
		var first error
		excepted, differs := map[int]bool{}, false
		for i := range c.short {
			short, long := &c.short[i], &c.long[i]
			why, err := c.compareValue(short, long, &column)
			first = firstError(first, err)
			early, late := short.State(column.Name), long.State(column.Name)
			differs = differs || err != nil || isOpen(early)
			switch {
			case why != "":
				excepted[short.Trial] = true
				c.counts.add("exception: " + why)
			case early.Low == early.High:
				c.counts.add("exact values")
			case early.Low > 0 && !isOpen(late):
				c.counts.add("bounds above 0 with a later exact value")
			}
		}
		errs = append(errs, first)
		if column.Numeric && differs {
			errs = append(errs, c.compareStatistics(&column, without(c.short, excepted), without(c.long, excepted)))
		}
	}
	return errors.Join(errs...)
}

func without(rows []results.Trial, trials map[int]bool) []results.Trial {
	return slices.DeleteFunc(slices.Clone(rows), func(row results.Trial) bool { return trials[row.Trial] })
}

// checkDerived reads the short rows as results of version 1.3, which lack the column states. Such a row does not show when its
// faults came, or whether another fault could still count. So the check covers the empty fields of scenarios with one fault.
func (c *comparison) checkDerived() error {
	faults := c.cell.Settings.Faults
	if len(faults) > 1 {
		return nil
	}
	rows, err := readWithoutStates(c.cell, c.short)
	if err != nil {
		return err
	}
	newer := []string{"failed_prevotes", "survival_ms"}
	if !c.cell.Settings.Probe.WritesEarly() {
		newer = append(newer, "outage_ms") // only such probes measured it
	}
	isNewer := func(column results.Column) bool { return slices.Contains(newer, column.Name) }
	for _, column := range slices.DeleteFunc(c.columns(), isNewer) {
		for i := range rows {
			row := &rows[i]
			if x, _ := row.Value(column.Name).(results.Number); !math.IsNaN(float64(x)) {
				continue
			}
			if isOpen(row.State(column.Name)) {
				c.counts.add("derived bounds")
			}
			if _, err := c.compareValue(row, &c.long[i], &column); err != nil {
				why := c.exceptionForOldRow(&c.short[i], &c.long[i], column.Name)
				if why == "" {
					return fmt.Errorf("derived: %w", err)
				}
				c.counts.add("exception: " + why)
			}
		}
	}
	return nil
}

// readWithoutStates stores rows without their states, and reads them again.
func readWithoutStates(cell *run.Cell, rows []results.Trial) ([]results.Trial, error) {
	dir, err := os.MkdirTemp("", "raftzab-derived")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	folder, err := results.Open(dir)
	if err != nil {
		return nil, err
	}
	rows, columns := slices.Clone(rows), []string{"*"}
	for i := range rows {
		rows[i].States = ""
		for _, counter := range rows[i].Counters {
			columns = append(columns, counter.Column)
		}
	}
	w, err := folder.Trials("sim", cell.System, nil, columns...)
	if err != nil {
		return nil, err
	}
	d := dataOf(cell, nil)
	err = errors.Join(w.Put(0, rows...), folder.Finish(d.Manifest, results.NewRun()),
		d.Read(dir, []results.File{{Name: results.TrialsName("sim", cell.System)}}))
	return d.Trials.List(), err
}

// afterSurvival are the columns that begin when survival_ms ends.
var afterSurvival = []string{"elect_ms", "detect_ms", "vote_ms", "paper_ms", "outage_ms"}

// exceptionForOldRow returns why a derived state can be wrong, or "". The row has the recorded states.
func (c *comparison) exceptionForOldRow(row, long *results.Trial, column string) string {
	s := &c.cell.Settings
	if len(s.Faults) == 0 {
		return ""
	}
	latest, _ := s.Faults[0].At.Most()
	maySpareLeader := s.Faults[0].Target.Who != fault.Leader || s.Faults[0].Groups != nil // with groups, target only numbers them
	switch isResume, elect := strings.HasPrefix(column, "resume_"), row.State("elect_ms"); {
	case long.State("survival_ms").Low > 0 && slices.Contains(afterSurvival, column):
		return "version 1.3 has counted from the fault"
	case isResume && row.State(column).Low < inMilliseconds(s.Observe.Time()):
		return "version 1.3 has filled this field with the first success"
	case (isResume || column == "outage_ms") && row.LeaderStayed == 1 && maySpareLeader:
		return "an old row does not show whether its fault has hit the leader"
	case s.Observe == 0 && isOpen(elect) && elect.Low < inMilliseconds(s.Limit.Time()-latest):
		return "an old row does not show that its fault has waited for a leader"
	}
	return ""
}
