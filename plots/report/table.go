package report

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/analysis"
	"raftzab/internal/analysis/estimate"
	"raftzab/internal/catalog"
	"raftzab/internal/settings"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/printable"
	"raftzab/plots/figure"
	"raftzab/results"
)

// A Table is a sortable table. The page stores the table as JSON, and renders the table when the reader opens
// it.
type Table struct {
	Caption string
	Head    []string
	Rows    [][]string
}

// Tables returns the non-empty tables of a scenario that has results. The tables list the cells, the measures
// of each cell, and the comparison of live and simulated systems.
func (s *Scenario) Tables() (all []*Table) {
	for _, t := range []*Table{s.cellsTable(), s.measuresTable(), s.comparisonTable()} {
		if len(t.Rows) > 0 {
			all = append(all, t)
		}
	}
	return all
}

// Table returns the numbers on which the verdict of the part is based.
func (p *Part) Table() *Table {
	t := &Table{Caption: "Numbers that decided", Head: []string{"number", "is", "95 % from", "to", "n"}}
	for _, n := range p.Numbers {
		e := estimate.OfEvidence(&n)
		texts := e.Texts()
		t.Rows = append(t.Rows, []string{analysis.Warned(n.Of, n.Warning), texts.Value, texts.Low, texts.High, e.Trials()})
	}
	return t
}

// tableOf parses the CSV file of a figure. If the figure is itself a table, each interval stands beside its number.
func tableOf(caption string, text []byte, isTable bool) (*Table, error) {
	rows, err := escape.FromCSV(text)
	if err == nil && len(rows) == 0 {
		err = errors.New("the file is empty")
	}
	if err != nil {
		return nil, err
	}
	if isTable {
		rows = printable.Texts(rows)
	}
	return &Table{caption, rows[0], rows[1:]}, nil
}

// sweptKeys returns the swept keys in the order of the scenario.
func (s *Scenario) sweptKeys() (keys []string) {
	for _, c := range s.Data.Manifest.Cells {
		for _, x := range c.Swept {
			if !slices.Contains(keys, x.Key) {
				keys = append(keys, x.Key)
			}
		}
	}
	return keys
}

// cellColumns returns the leading columns of a row, which identify a cell.
func cellColumns(system, mode, of string, swept []results.Setting, keys []string) []string {
	row := []string{catalog.NameIn(system, mode), mode, of}
	for _, key := range keys {
		value := ""
		for _, x := range swept {
			if x.Key == key {
				value = x.Value
			}
		}
		row = append(row, value)
	}
	return row
}

func (s *Scenario) cellsTable() *Table {
	keys := s.sweptKeys()
	t := &Table{Caption: "Cells", Head: slices.Concat([]string{"system", "mode", "case"}, keys, []string{"trials", "rows", "seconds", "event checksum"})}
	for _, c := range s.Data.Manifest.Cells {
		rows, seconds := "", ""
		for _, r := range s.Data.Run.Cells {
			if r.System == c.System && r.Mode == c.Mode && r.Case == c.Case && slices.Equal(r.Swept, c.Swept) {
				rows, seconds = strconv.Itoa(r.Rows), fmt.Sprintf("%.1f", r.Seconds)
			}
		}
		t.Rows = append(t.Rows, append(cellColumns(c.System, c.Mode, c.Case, c.Swept, keys), strconv.Itoa(c.Trials), rows, seconds, c.Checksum))
	}
	return t
}

// measuresTable returns the table of the summaries of each cell.
func (s *Scenario) measuresTable() *Table {
	keys := s.sweptKeys()
	t := &Table{Caption: "Measured, by cell", Head: slices.Concat([]string{"system", "mode", "case"}, keys, []string{"measure", "n", "median", "from", "to", "5th percentile", "95th percentile", "censored"})}
	for _, m := range s.Summaries {
		tail := func(x results.Number) string {
			if m.N < results.LeastForTails {
				return ""
			}
			return number.Format(float64(x))
		}
		median := estimate.OfMedian(&m).Texts()
		t.Rows = append(t.Rows, append(cellColumns(m.System, m.Mode, m.Case, m.Swept, keys), m.Measure, strconv.Itoa(m.N),
			median.Value, median.Low, median.High, tail(m.P5), tail(m.P95), strconv.Itoa(m.Censored)))
	}
	if slices.ContainsFunc(s.Summaries, func(m results.Summary) bool { return m.LeftOut > 0 }) {
		t.Head = append(t.Head, "left out")
		for i, m := range s.Summaries {
			t.Rows[i] = append(t.Rows[i], strconv.Itoa(analysis.LeftOutOf(&m)))
		}
	}
	if len(s.warnings.ofTables) > 0 && len(s.warnings.names) == len(t.Rows) {
		t.Head = append(t.Head, "warnings")
		for i, names := range s.warnings.names {
			t.Rows[i] = append(t.Rows[i], strings.Join(names, " "))
		}
	}
	return t
}

func (s *Scenario) comparisonTable() *Table {
	keys := s.sweptKeys()
	t := &Table{Caption: "Live beside simulated, both with clients that write where the last column says so",
		Head: slices.Concat([]string{"live", "simulated", "case"}, keys, []string{"measure", "n live", "n simulated", "median live, ms", "median simulated, ms", "difference, ms", "from", "to", "Kolmogorov-Smirnov distance", "critical at 5 %", "clients wrote in the simulation"})}
	for _, c := range s.Data.Run.Compared {
		for _, m := range c.Measures {
			measure := analysis.Warned(m.Measure, cmp.Or(m.Live.Warning, m.Simulated.Warning))
			live, simulated := estimate.OfSide(m.Live), estimate.OfSide(m.Simulated)
			difference := estimate.OfDifference(&m).Texts()
			row := append(cellColumns(c.Live, c.Simulated, c.Case, c.Swept, keys), measure, live.Trials(), simulated.Trials(),
				live.String(), simulated.String(), difference.Value, difference.Low, difference.High)
			var distance, critical string
			if m.KS != nil {
				distance, critical = number.Format(m.KS.Distance), number.Format(m.KS.Critical)
			}
			clients := "no"
			if m.Simulated.Probed {
				clients = "yes"
			}
			t.Rows = append(t.Rows, append(row, distance, critical, clients))
		}
	}
	return t
}

// A Condition is a setting and the values that it has in the cells.
type Condition struct{ What, Is string }

// shownSettings lists the settings that the page shows. Each entry has a key, a label, and a scope. The scope selects
// the cells to which the setting applies (see scopeApplies).
var shownSettings = []struct{ key, what, of string }{
	{"cluster.voters", "voters", ""}, {"cluster.observers", "observers", ""},
	{"network.delay", "delay, one way", "network"}, {"network.loss", "loss", "network"}, {"network.channel", "channels", "sim"},
	{"disk.fsync", "fsync", "sim"}, {"cpu.message", "computing, per message", "sim"},
	{"cpu.request", "computing, per request", "sim"}, {"cpu.entry", "computing, per entry", "sim"},
	{"cpu.io", "computing, per send or receive", "sim"},
	{"cpu.syscall", "computing, per system call", "sim"}, {"cpu.kilobyte", "computing, per kB", "sim"},
	{"timeouts", "timeouts", ""},
	{"raft.election_timeout", "Raft: election timeout", "raft"}, {"raft.heartbeat", "Raft: heartbeat", "raft"},
	{"zab.tick", "Zab: tick", "zab"}, {"zab.sync_limit", "Zab: syncLimit", "zab"}, {"zab.finalize_wait", "Zab: finalizeWait", "zab"},
	{"probe.interval", "a probe each", ""}, {"workload.clients", "clients", ""}, {"workload.rate", "operations per second", ""},
	{"workload.reads", "share of reads", ""}, {"workload.read_mode", "reads are", "reads"},
	{"observe", "watched for", ""}, {"limit", "censored after", ""},
}

// Conditions returns the settings under which a scenario ran. If a setting differs between cells, the result
// lists the different values.
func (s *Scenario) Conditions() (all []Condition) {
	if s.Data == nil {
		return nil
	}
	values := make([][]string, len(shownSettings))
	const unset = "none" // shown only beside other values
	var faults []string
	for i := range s.Data.Manifest.Cells {
		c := &s.Data.Manifest.Cells[i]
		byKey := settings.ByKey(c.Settings)
		if c.Mode == "conversation" || len(byKey) == 0 {
			continue // Skip conversations, which state their own conditions, and unknown formats.
		}
		for j, k := range shownSettings {
			for _, text := range settingTexts(c, k.key, byKey[k.key]) {
				text = cmp.Or(text, unset)
				if scopeApplies(k.of, c, byKey) && !slices.Contains(values[j], text) {
					values[j] = append(values[j], text)
				}
			}
		}
		if text := describeFaults(byKey); !slices.Contains(faults, text) {
			faults = append(faults, text)
		}
	}
	for j, k := range shownSettings {
		if len(values[j]) > 0 && !slices.Equal(values[j], []string{unset}) {
			all = append(all, Condition{k.what, joinValues(values[j])})
		}
	}
	if len(faults) > 0 {
		all = append(all, Condition{"faults", joinValues(faults)})
	}
	return all
}

// joinValues joins values with semicolons. If there are more than nine, it lists only the first eight.
func joinValues(values []string) string {
	if n := len(values); n > 9 {
		values = append(slices.Clone(values[:8]), fmt.Sprintf("and %d more", n-8))
	}
	return strings.Join(values, "; ")
}

// settingTexts returns the values that a key has in a cell. The argument text is the value in the key's own section, which
// [[link]] and [[node]] can override.
func settingTexts(c *results.Cell, key, text string) []string {
	switch x, err := strconv.ParseFloat(text, 64); {
	case key == "network.delay":
		return figure.Delays(c)
	case key == "raft.election_timeout" && text != "":
		text = settings.UsualTimeout(settings.Of(c.Settings)).String()
	case err == nil:
		text = number.Setting(x)
	}
	return []string{text}
}

// scopeApplies reports whether settings of the given scope affect cell c.
func scopeApplies(of string, c *results.Cell, byKey map[string]string) bool {
	switch of {
	case "network":
		return !c.OnLoopback()
	case "sim":
		return c.Mode != "live"
	case "raft", "zab":
		return c.Uses(of)
	case "reads":
		return byKey["workload.reads"] != ""
	}
	return true
}

// describeFaults lists the faults of a cell in order.
func describeFaults(byKey map[string]string) string {
	parts := []struct{ key, before string }{
		{"target", "of "}, {"from", "from "}, {"to", "to "}, {"fsync", "with fsync "}, {"at", "at "}, {"for", "for "}}
	var faults []string
	valueOf := func(key string) string { return byKey[fmt.Sprintf("fault[%d].%s", len(faults), key)] } // of the next fault
	for valueOf("kind") != "" {
		text := valueOf("kind")
		for _, k := range parts {
			if v := valueOf(k.key); v != "" {
				text += " " + k.before + v
			}
		}
		faults = append(faults, text)
	}
	return cmp.Or(strings.Join(faults, ", then "), "none")
}
