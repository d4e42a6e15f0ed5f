package analysis

import (
	"reflect"
	"slices"

	"raftzab/internal/scenario/stored"
	"raftzab/results"
)

// corrections lists the columns whose values were wrong in earlier versions. Results record how many corrections their program
// had, so new ones go to the end.
var corrections = []struct {
	columns []string
	affects func(c *results.Cell, s *stored.Settings) bool
}{
	{[]string{"join_ms"}, func(*results.Cell, *stored.Settings) bool { return true }},
	{[]string{"stale_time_ms", "k_max", "k_p99"}, func(c *results.Cell, _ *stored.Settings) bool { return c.System == "consul-server" }},
	{[]string{"detect_ms", "vote_ms"}, func(c *results.Cell, s *stored.Settings) bool {
		return c.Protocol() == "zab" && s.Cluster.Observers+s.Cluster.Spare > 0
	}},
	{[]string{"resume_p50_ms", "resume_max_ms"}, func(_ *results.Cell, s *stored.Settings) bool { return s.Workload.Reads > 0 }},
	{[]string{"read_messages", "write_messages"}, mixesMessages},
	{[]string{"timer_min_ms", "timer_refusal_ms"}, transfersLeadership},
}

// mixesMessages reports whether the messages of writes could count for reads, or the reverse.
func mixesMessages(c *results.Cell, s *stored.Settings) bool {
	w := &s.Workload
	overlap := w.Reads > 0 && w.Reads < 1 && (w.Clients > 1 || w.Rate > 0)
	batches := slices.ContainsFunc([]string{s.CPU.Request, s.CPU.Entry, s.CPU.IO}, func(cost string) bool { return cost != "" && cost != "0s" })
	readsSend := slices.Contains([]string{"readindex", "lease", "sync"}, w.ReadMode)
	return c.Mode == "sim" && overlap && (batches || readsSend)
}

// transfersLeadership reports whether a transfer could count as an expired timer.
func transfersLeadership(c *results.Cell, s *stored.Settings) bool {
	transfers := func(f stored.Fault) bool {
		return slices.Contains([]string{"transfer", "chaos", "rolling-restart"}, f.Kind)
	}
	return c.Mode == "sim" && c.Protocol() == "raft" && (s.Cluster.Leader != "" || slices.ContainsFunc(s.Faults, transfers))
}

// Corrections returns the number of corrections that this program has.
func Corrections() int { return len(corrections) }

// WrongColumns returns the columns of a cell that have been corrected since its trials were measured.
func WrongColumns(d *results.Data, id ID) (columns []string) {
	is := func(mode, caseName, system string, swept []results.Setting) bool {
		return mode == id.Mode && caseName == id.Case && system == id.System && slices.Equal(swept, id.Swept)
	}
	ran := slices.IndexFunc(d.Run.Cells, func(c results.CellRun) bool { return is(c.Mode, c.Case, c.System, c.Swept) })
	planned := slices.IndexFunc(d.Manifest.Cells, func(c results.Cell) bool { return is(c.Mode, c.Case, c.System, c.Swept) })
	if ran < 0 || planned < 0 {
		return nil
	}
	cell, known := &d.Manifest.Cells[planned], d.OriginOf(&d.Run.Cells[ran]).Corrections
	for _, c := range corrections[min(max(known, 0), len(corrections)):] {
		if c.affects(cell, new(stored.Decode(cell.Settings))) {
			columns = append(columns, c.columns...)
		}
	}
	return columns
}

// ClearColumns empties some columns in rows of any file. It returns the columns that had values.
func ClearColumns[Row any](rows []Row, columns []string) (cleared []string) {
	for field := range reflect.TypeFor[Row]().Fields() {
		name := field.Tag.Get("csv")
		for i := 0; i < len(rows) && slices.Contains(columns, name); i++ {
			value := reflect.ValueOf(&rows[i]).Elem().FieldByIndex(field.Index).Addr().Interface().(*results.Number)
			if Finite(*value) && !slices.Contains(cleared, name) {
				cleared = append(cleared, name)
			}
			*value = results.None
		}
	}
	return cleared
}
