package results

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftzab/internal/catalog"
	"raftzab/internal/column/states"
	"raftzab/internal/settings"
)

// Old formats end here. Describe and Read upgrade results in memory, and change no file, so all other code sees today's form.
// What no upgrade can repair, a wrong number, is in the table of corrections of analysis/warning.

// Format is the version of the results that this program writes. It increases with each change of their meaning, and with each
// correction. The manifest records it as "format", and run.json as "corrections".
const Format = 23

// The formats of the releases. Format13 is that of version 1.3.
const (
	Format10 = -2
	Format11 = -1
	Format12 = 0
	Format13 = 3
	Format14 = 9
	Format15 = 11
	Format16 = 12
	Format17 = 15
	Format18 = 17
	Format20 = 19
	Format30 = 23
)

// upgrades is ordered by format. A step adds what results lack if they are older than its format. It must leave newer cells
// as they are, because a run can keep the live trials of an older one.
//
// Steps on rows apply to any format, and look at each row, because a spreadsheet may have removed a column.
var upgrades = []struct {
	format int
	data   func(*Data)
	rows   func(*Manifest, []Trial)
}{
	{format: Format11, data: addSwitches},
	{format: Format11, data: addOriginsOfNotes},
	{format: Format14, rows: deriveMissingStates},
	{format: Format15, rows: removeBoundsOfCompleteWindows},
	{format: Format16, data: addViolationsOfNotes, rows: markLostWrites},
	{format: Format18, data: addSharedCores},
	{format: 18, data: addStarts},
	{format: Format20, data: markLackOfDraws},
	{format: 20, data: keepWindowsOfFewReads},
	{format: Format30, data: markTwoRuns},
}

// markLackOfDraws records why simulated trials from before version 2.0 may not reproduce. Only live trials can be older than
// their manifest.
func markLackOfDraws(d *Data) { d.Manifest.LacksDraws = d.Manifest.Format < Format20 }

// keepWindowsOfFewReads keeps the statistics that earlier versions have published. A correction warns of them.
func keepWindowsOfFewReads(d *Data) {
	for i := range d.Manifest.Cells {
		d.Manifest.Cells[i].AcceptsFewReads = d.Manifest.Format < 20
	}
}

// KeysWithLaterDefaults returns the last parts of the keys whose defaults have changed since the results were written. Today's
// built-in scenarios write them out.
func (m *Manifest) KeysWithLaterDefaults() []string {
	var keys string
	if m.Format < Format20 {
		keys = "await_recovery delay heartbeats interval leader_only near return rto_max shared_cores ticks warm_jvm "
	}
	if m.Format < Format30 {
		keys += "conditions costs from interval election_timeout leader_lease_timeout leave_dead monotonic observe reads rebalance shuffle tick"
	}
	return strings.Fields(keys)
}

func (d *Data) upgrade() {
	if d.Manifest.Format == 0 {
		inferFormats(d)
	}
	d.Run.Corrections = cmp.Or(d.Run.Corrections, d.Manifest.Format) // run.json may be missing
	oldest := d.Manifest.Format
	for _, c := range d.Run.Cells {
		if c.Origin != nil {
			oldest = min(oldest, c.Origin.Corrections)
		}
	}
	for _, step := range upgrades {
		if step.data != nil && oldest < step.format {
			step.data(d)
		}
	}
}

func (d *Data) upgradeRows(rows []Trial) {
	for _, step := range upgrades {
		if step.rows != nil {
			step.rows(&d.Manifest, rows)
		}
	}
}

// AreOutdated reports whether stored summaries, and so the captions beside them, lack unfinished values and warnings, as those
// before Format14 do. Only drawing them again can upgrade them, and that needs all rows.
func AreOutdated(summaries []Summary) bool {
	return len(summaries) == 0 || summaries[0].LeftOut.isNone()
}

// inferFormats numbers a manifest that lacks its format, and the origins of its cells. Since version 1.3, run.json has the
// number. Otherwise the commit, the added columns and the date tell it.
func inferFormats(d *Data) {
	m := &d.Manifest
	switch {
	case d.Run.Corrections > 0:
		m.Format = d.Run.Corrections
	case strings.HasPrefix(m.Commit, "e9ac6aa2"): // these three have the same added columns as version 1.5
		m.Format = Format18
	case strings.HasPrefix(m.Commit, "d14f1d53"):
		m.Format = Format17
	case strings.HasPrefix(m.Commit, "eec07d98"):
		m.Format = Format16
	case slices.Contains(m.Added, "longest_wait_ms"):
		m.Format = Format15
	case slices.Contains(m.Added, "states"):
		m.Format = Format14
	case slices.Contains(m.Added, "warmup_short"):
		m.Format = Format13
	default:
		m.Format = formatUpTo12(m, m.Commit, d.Run.Started)
	}
	for _, c := range d.Run.Cells {
		if o := c.Origin; o != nil && o.Corrections == 0 {
			o.Corrections = formatUpTo12(m, o.Commit, o.Date)
		}
	}
}

// The times of the last commits of two releases. Older trials cannot have the format of the next release.
var (
	date10 = time.Date(2026, 12, 26, 7, 5, 53, 0, time.UTC)
	date11 = time.Date(2026, 12, 27, 10, 56, 33, 0, time.UTC)
)

func formatUpTo12(m *Manifest, commit string, date time.Time) int {
	isOf := func(release string) bool { return strings.HasPrefix(commit, release) }
	isBefore := func(t time.Time) bool { return !date.IsZero() && date.Before(t) }
	switch {
	case m.Added == nil, isOf("506c419"), isOf("34056ce"), isBefore(date10):
		return Format10
	case isOf("25e9ba1"), isBefore(date11):
		return Format11
	}
	return Format12
}

// addSwitches marks the live cells that did not run on loopback. A cell on loopback has no network settings.
func addSwitches(d *Data) {
	for i := range d.Manifest.Cells {
		if c := &d.Manifest.Cells[i]; c.OnLoopback() && settings.Of(c.Settings).Network.RTOMin > 0 {
			c.Switch = true
		}
	}
}

var keptNote = regexp.MustCompile(`^live trials were kept: commit (\S+), (\d{4}-\d\d-\d\d),`)

// addOriginsOfNotes replaces the note on live trials from an earlier run by the origin of their cells.
func addOriginsOfNotes(d *Data) {
	var kept []string
	for _, note := range d.Run.Observed {
		if match := keptNote.FindStringSubmatch(note); match != nil {
			kept = match
		}
	}
	for i := range d.Run.Cells {
		if c := &d.Run.Cells[i]; kept != nil && c.Mode == "live" && c.Origin == nil {
			c.Origin = new(d.OriginOf(c))
			c.Origin.Commit, c.Origin.Program = kept[1], ""
			c.Origin.Date, _ = time.Parse(time.DateOnly, kept[2]) // an impossible date stays unknown
		}
	}
	d.Run.Observed = slices.DeleteFunc(d.Run.Observed, keptNote.MatchString)
}

// removeBoundsOfCompleteWindows makes down_ms exact if its window is complete. It had a bound if the window ended in a gap.
func removeBoundsOfCompleteWindows(_ *Manifest, rows []Trial) {
	for i := range rows {
		if t := &rows[i]; !t.Up.isNone() && strings.Contains(t.States, "down_ms") {
			t.States = states.Without(t.States, "down_ms")
		}
	}
}

// markLostWrites corrects the word "passed" beside a loss in the logs.
func markLostWrites(_ *Manifest, rows []Trial) {
	for i := range rows {
		if t := &rows[i]; t.WritesLost > 0 && t.Outcome != Violated {
			t.Safety = Lost
		}
	}
}

// addSharedCores records that the servers of ZooKeeper's model shared the cores of one machine.
func addSharedCores(d *Data) {
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		if c.Mode == "sim" && c.System == settings.CoresModel {
			c.Settings = withDefault(c.Settings, "true", "Zab", "SharedCores")
		}
	}
}

// withDefault returns stored settings that have a field. It is how a step gives a newer key the value that older trials had.
func withDefault(stored json.RawMessage, value string, path ...string) json.RawMessage {
	if len(path) == 0 && stored == nil {
		return json.RawMessage(value)
	}
	fields := map[string]json.RawMessage{}
	if len(path) == 0 || stored != nil && json.Unmarshal(stored, &fields) != nil || fields == nil {
		return stored
	}
	field := withDefault(fields[path[0]], value, path[1:]...)
	if bytes.Equal(field, fields[path[0]]) {
		return stored
	}
	fields[path[0]] = field
	text, _ := json.Marshal(fields) // each field is valid JSON
	return text
}

// addStarts records how the trials of each cell began. That followed from the scenario's text by the rules below, which must
// stay as they are when today's defaults change.
func addStarts(d *Data) {
	if d.Manifest.Format > Format18 { // only its kept trials are older
		return
	}
	writing := d.Manifest.Writing()
	for i := range d.Manifest.Cells {
		c := &d.Manifest.Cells[i]
		switch written := writing.KeysOf(c); c.Mode {
		case "sim":
			c.AwaitsLeader = written["warmup"] == nil || written["warmup"] == "none" // a run can omit a swept key
		case "live":
			c.Turns = written["run.turns"] == true
			c.Boots = bootsOf(c, written["run.boots"])
		}
	}
}

func bootsOf(c *Cell, written any) int {
	const least, trialsPerBoot = 6, 10
	s, live := settings.Of(c.Settings), catalog.Of(c.System).Live
	startsQuickly := live != nil && live.Runtime == catalog.OwnProgram && s.Declared == nil
	needsWarmServers := c.Turns || settings.HasClosedLoop(s)
	switch boots, isWritten := written.(int64); {
	case isWritten:
		return min(int(boots), c.Trials)
	case startsQuickly && !needsWarmServers && s.Workload.Warmup == 0:
		return c.Trials
	case c.Trials < least:
		return 1
	case needsWarmServers:
		return least
	}
	return max(least, c.Trials/trialsPerBoot)
}
