package scenario

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// This file compares the columns that a scenario asks for with what its cells can measure. The table of the columns
// says what each one needs.

// groupConditions says when the columns of a group are measured without a request; see needsColumn.
var groupConditions = map[string]string{
	"workload": "a [workload]", "observe": "observe", "probes": "a fault and clients that write", "live": `mode = "live"`,
	"changes": "a membership change", "phase": "a fault with a phase", "declared": "a [[system]]",
}

// automaticColumns returns the columns that need no request. Listing one only selects it for the terminal's table.
func automaticColumns() (names []string) {
	for _, c := range results.Columns {
		if c.Group != "columns" && !c.Key {
			names = append(names, c.Name)
		}
	}
	return names
}

// checkColumns refuses the columns that lack something which they require.
func (v *validator) checkColumns() {
	s := v.s
	if !v.d.isValid("columns") {
		return
	}
	for i, name := range s.Columns {
		if slices.Contains(s.Columns[:i], name) {
			v.fail("columns", "%q is listed twice; remove one", name)
		}
	}
	for _, n := range column.Needs {
		first := slices.IndexFunc(s.Columns, func(name string) bool { return results.ColumnOf(name).Requires(n.Name) })
		if first < 0 || !v.d.isValid(n.Key) || n.IsMet(&column.Cell{Settings: s}) {
			continue
		}
		v.fail("columns", "%s %s, or remove the column", s.Columns[first], n.Text())
	}
}

// isOfSplitBrain reports whether a column needs clients on both sides of a partition.
func isOfSplitBrain(name string) bool { return results.ColumnOf(name).Has("own_clients") }

// lacking returns the first need of a column that a cell lacks, or nil.
func lacking(cell *run.Cell, name string) *column.Need {
	system := catalog.Of(cell.System)
	if p := cell.Settings.Declared; p != nil {
		system = p.Facts()
	}
	c := column.Cell{Settings: &cell.Settings, System: system, Live: cell.Mode == run.Live, Loopback: cell.Loopback}
	return results.ColumnOf(name).Lacking(&c)
}

// defaultColumns returns the optional columns that a cell measures without a request. The cells of a built-in scenario have
// none, because its reference results would lack them.
func (x *expansion) defaultColumns(cell *run.Cell) (names []string) {
	s, own := &cell.Settings, registry.Lookup(cell.System)
	if len(s.Faults) == 0 && lacking(cell, column.StalenessWindow) == nil && !x.isBuiltIn() {
		names = append(names, column.StalenessWindow)
	}
	for _, name := range []string{column.Changing, column.UnreadServers, column.Replies} {
		if lacking(cell, name) == nil && !x.isBuiltIn() {
			names = append(names, name)
		}
	}
	if lacking(cell, column.Survival) == nil && !settings.OnlyKillsLeader(s) && !x.isBuiltIn() {
		names = append(names, column.Survival)
	}
	if lacking(cell, column.StaleReads) == nil && !settings.IsSteady(s) && !x.isBuiltIn() {
		names = append(names, column.StaleReads, column.OldestRead)
	}
	if len(s.Faults)+len(s.Cluster.Absent) > 0 && !x.isBuiltIn() {
		names = append(names, column.NoMajority)
	}
	// The variant's code can switch on PreVote or CheckQuorum too, so the settings cannot rule this column out.
	if own != nil && own.Protocol == "raft" {
		names = append(names, column.HeldTimeouts)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(s.Columns, name) })
	if settings.HasWriters(s) && s.Probe.Interval == 0 && len(s.Faults) > 0 { // see run.Cell.TimesWrites
		names = append(names, column.Outage)
	}
	return names
}

// WhyUnmeasured says what a cell needs to measure an optional column, as in "needs probes; use ...". It returns "" if
// the cell measures the column.
func WhyUnmeasured(cell *run.Cell, name string) string {
	switch n := lacking(cell, name); {
	case n != nil && n.Key == "":
		return "is not available for " + cell.System + ": " + n.Problem
	case n != nil:
		return n.Text()
	case !needsColumn(cell, new(results.ColumnOf(name))):
		return fmt.Sprintf("needs a run with columns = [%q]", name)
	}
	return ""
}

// ReasonsIn returns the states of the requested columns that a cell cannot measure.
func ReasonsIn(s *Scenario, cell *run.Cell) (list states.List) {
	for _, name := range s.Unmeasured {
		// The settings of a declared program have lost the columns that cannot be seen from outside.
		isRequested := slices.Contains(cell.Settings.Columns, name) || cell.Settings.Declared != nil
		if n := lacking(cell, name); n != nil && isRequested {
			list.AddReason(n.Reason(), name)
		}
	}
	return list
}

// A columnRequest says that some cells of a system ask for a column.
type columnRequest struct {
	column string
	at     origin
	system string       // with its mode
	lacks  *column.Need // nil if these cells can measure the column
}

// noteRequests records which of the requested columns a cell can measure.
func (x *expansion) noteRequests(cell *run.Cell, names []string, at origin) {
	for _, name := range names {
		x.f.scenario.Named = lists.AppendNew(x.f.scenario.Named, name)
		r := columnRequest{name, at, string(cell.Mode) + " " + cell.System, lacking(cell, name)}
		x.requests = lists.AppendNew(x.requests, r)
	}
}

// warnOfUnmeasured names each column once that stays empty in some cells, and rejects it if no cell of the file has values.
func (x *expansion) warnOfUnmeasured() {
	s := x.f.scenario
	list := &x.f.r.warnings
	if x.isBuiltIn() { // its author knows, so its results need no such note
		list = &x.f.r.advice
	}
	hasAllCells := x.o.Tier != Quick && x.o.Mode == "" && x.o.Case == "" && x.o.Systems == nil
	canReject := hasAllCells && len(x.f.r.errors) == 0 // another error can have the same cause
	for _, r := range x.requests {
		c, to := results.ColumnOf(r.column), list
		if canReject && !slices.ContainsFunc(s.Cells, func(cell run.Cell) bool { return WhyUnmeasured(&cell, r.column) == "" }) {
			to = &x.f.r.errors
		}
		measures := func(cell run.Cell) bool { return needsColumn(&cell, &c) }
		if condition := groupConditions[c.Group]; condition != "" && !slices.ContainsFunc(s.Cells, measures) {
			x.f.r.record(to, r.at, r.column+" is measured only with "+condition)
		} else if r.lacks != nil {
			s.Unmeasured = lists.AppendNew(s.Unmeasured, r.column)
			x.f.r.record(to, r.at, r.column+" stays empty for "+x.describeUnmeasured(r.column))
		}
	}
}

// describeUnmeasured says which systems lack a column, and why.
func (x *expansion) describeUnmeasured(name string) string {
	var reasons []string
	systems := map[string][]string{} // by reason
	for _, r := range x.requests {
		if r.column != name || r.lacks == nil {
			continue
		}
		reason, system := r.lacks.Text(), r.system
		if r.lacks.Key != "" {
			reason = "it " + reason
		}
		measures := func(o columnRequest) bool { return o.column == name && o.system == r.system && o.lacks == nil }
		if slices.ContainsFunc(x.requests, measures) {
			system = "some cells of " + system
		}
		if systems[reason] == nil {
			reasons = append(reasons, reason)
		}
		systems[reason] = lists.AppendNew(systems[reason], system)
	}
	for i, reason := range reasons {
		reasons[i] = strings.Join(systems[reason], ", ") + ": " + reason
	}
	return strings.Join(reasons, ". It also stays empty for ")
}
