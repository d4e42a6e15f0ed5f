package results

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"raftzab/internal/settings"
)

// Before Format30, a simulated trial with probes could run twice, and has a row without probes and then one with them. Most
// outputs took from the second row only the columns that need probes, so that is what the upgraded trial has. The other outputs
// keep their numbers through this file.

type twoRuns struct{ idle, probed, joined Trial }

// markTwoRuns also covers results whose rows are missing.
func markTwoRuns(d *Data) {
	isOld := d.Manifest.Format < Format30
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		s := settings.Of(c.Settings)
		c.RanTwice = isOld && c.Mode == "sim" && s.Probe.Interval > 0 && s.Observe == 0 && !s.AwaitRecovery
	}
}

// joinRuns joins the rows of the trials that ran twice, if a cell has both kinds.
func (d *Data) joinRuns() {
	isProbed := map[string]bool{}
	for t := range d.Trials.Groups() {
		id := cellID(t.Mode, t.System, t.Case, t.Swept)
		if was, isKnown := isProbed[id]; isKnown && was != t.Probed && t.Mode == "sim" {
			d.Trials = RowsOf(JoinRuns(d.Trials.List())...)
			return
		}
		isProbed[id] = t.Probed
	}
}

// JoinRuns returns one row for each trial, in whatever order a spreadsheet has left them. It reuses the memory of its argument.
func JoinRuns(rows []Trial) []Trial {
	keyOf := func(t *Trial) string { return fmt.Sprint(cellID(t.Mode, t.System, t.Case, t.Swept), " ", t.Trial) }
	isIdle := func(t Trial) bool { return t.Mode == "sim" && !t.Probed }
	if !slices.ContainsFunc(rows, isIdle) {
		return rows
	}
	probed := map[string]*Trial{}
	for i := range rows {
		if t := &rows[i]; t.Mode == "sim" && t.Probed {
			probed[keyOf(t)] = t
		}
	}
	for i := 0; i < len(rows) && len(probed) > 0; i++ {
		if other := probed[keyOf(&rows[i])]; other != nil && !rows[i].Probed {
			*other = join(rows[i], *other)
			rows[i].Mode = "" // no longer needed
		}
	}
	return slices.DeleteFunc(rows, func(t Trial) bool { return t.Mode == "" && len(probed) > 0 })
}

func join(idle, probed Trial) Trial {
	r := &twoRuns{idle: idle, probed: probed, joined: idle}
	onlyWritesDeposed := idle.LeaderStayed == 1 && probed.LeaderStayed == 0
	if onlyWritesDeposed || probed.Outcome == Violated || probed.Outcome == Failed {
		r.joined = probed
	} else {
		r.joined.takeProbeColumns(&probed)
	}
	r.probed.runs, r.joined.runs = r, r
	return r.joined
}

func (t *Trial) takeProbeColumns(from *Trial) {
	needsProbes := func(name string) bool { return ColumnOf(name).Probes }
	nameOf := func(item string) string { return item[:strings.IndexAny(item+":", ":>")] }
	own := slices.DeleteFunc(strings.Fields(t.States), func(item string) bool { return needsProbes(nameOf(item)) })
	others := slices.DeleteFunc(strings.Fields(from.States), func(item string) bool { return !needsProbes(nameOf(item)) })
	t.States, t.Probed = strings.Join(slices.Concat(own, others), " "), true
	fields := columnsOf(from, "*")
	for i, c := range columnsOf(t, "*") {
		if needsProbes(c.name) {
			reflect.ValueOf(c.field).Elem().Set(reflect.ValueOf(fields[i].field).Elem())
		}
	}
}

// AsStored returns the rows that the file has for a trial.
func (t *Trial) AsStored() []*Trial {
	if t.runs == nil {
		return []*Trial{t}
	}
	return []*Trial{&t.runs.idle, &t.runs.probed}
}

// AsLoaded undoes WithProbes.
func (t *Trial) AsLoaded() *Trial {
	if t.runs == nil {
		return t
	}
	return &t.runs.joined
}

// WithProbes returns results in which the trials that ran twice have all columns from the run with probes. Unless that is for
// all systems, it is only for those that have live trials with probes.
func (d *Data) WithProbes(ofAll bool) *Data {
	isLive, ranTwice := map[string]bool{}, false
	for t := range d.Trials.Groups() {
		ranTwice = ranTwice || t.runs != nil
		if t.Probed && t.Mode == "live" {
			isLive[t.System] = true
		}
	}
	if !ranTwice {
		return d
	}
	view := *d
	view.Trials = Rows{}
	for t := range d.Trials.All() {
		if t.runs != nil && (ofAll || isLive[t.System]) {
			t = &t.runs.probed
		}
		view.Trials.Add(t)
	}
	return &view
}
