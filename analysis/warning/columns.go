package warning

import (
	"cmp"
	"reflect"
	"slices"

	"raftzab/analysis/expression"
	"raftzab/internal/column"
	"raftzab/internal/lists"
	"raftzab/internal/results"
)

// A columnSet has the columns that a warning concerns.
type columnSet []string

var (
	allColumns   = columnSet(measuredColumns())
	failover     = family(column.Election).and(outage, resume)
	outage       = family(column.Outage)
	resume       = family(column.Resumption)
	stability    = family(column.Stability)
	recovery     = family(column.Recovery)
	throughput   = family(column.Throughput)
	writeLatency = family(column.WriteLatency)
	readLatency  = family(column.ReadLatency)
	staleness    = family(column.Staleness)
	visibility   = family(column.Visibility)
	writeTraffic = family(column.WriteTraffic)
	speed        = throughput.and(writeLatency, readLatency)
)

func family(name string) columnSet { return results.ColumnsOfFamily(name) }

func named(names ...string) columnSet { return names }

func (s columnSet) and(others ...columnSet) columnSet {
	return slices.Concat(s, slices.Concat(others...))
}

func (s columnSet) has(column string) bool {
	if c := results.ColumnOf(column); s.isAll() && c.Name != "" {
		return !c.Key
	}
	return slices.Contains(s, column)
}

func (s columnSet) isAll() bool { return slices.Equal(s, allColumns) }

// measuredColumns returns the columns that an expression can name, without those that identify a row.
func measuredColumns() []string {
	names := []string{"write_latency_ms", "read_latency_ms"}
	for _, c := range results.Columns {
		if !c.Key {
			names = append(names, c.Name)
		}
	}
	for field := range reflect.TypeFor[results.Reads]().Fields() {
		name, kind := field.Tag.Get("csv"), field.Type.Kind()
		if results.ColumnOf(name).Name == "" && (kind == reflect.Int || kind == reflect.Float64) {
			names = append(names, name)
		}
	}
	return names
}

// wholeOf returns the column whose warnings a column has. A type of message has those of the sum over all types.
func wholeOf(column string) string { return cmp.Or(results.ColumnOf(column).PartOf, column) }

// ColumnsIn returns the columns that some expressions name.
func ColumnsIn(expressions ...string) (columns []string) {
	for _, text := range expressions {
		for _, name := range expression.Parse(text).Columns() {
			if allColumns.has(wholeOf(name)) {
				columns = lists.AppendNew(columns, name)
			}
		}
	}
	return columns
}
