package warning

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"raftzab/internal/column/states"
	"raftzab/results"
)

// A columnSet has the columns that a warning concerns.
type columnSet []string

var (
	allColumns   = columnSet(measuredColumns())
	failover     = columnSet(slices.Concat(states.ElectionColumns, strings.Fields("outage_ms resume_p50_ms resume_max_ms")))
	stability    = columnSet(strings.Fields("terms leader_changes down_ms up settled outside"))
	recovery     = columnSet(strings.Fields("join_ms follow_ms recover_ms level_ms"))
	throughput   = columnSet(strings.Fields("throughput_ops_s reads writes"))
	writeLatency = columnSet(strings.Fields("commit_p50_ms commit_p99_ms write_latency_ms"))
	readLatency  = columnSet(strings.Fields("read_p50_ms read_p99_ms read_latency_ms"))
	staleness    = columnSet(strings.Fields("stale own_write_missed stale_time_ms k_max k_p99 t_max_ms t_p99_ms"))
	visibility   = columnSet(strings.Fields(
		"apply_lag_p5_ms apply_lag_p50_ms apply_lag_p95_ms apply_lag_max_ms apply_lag_mean_ms visible_p50_ms visible_p99_ms"))

	writeTraffic = columnSet(strings.Fields(
		"write_bytes write_messages_by_type write_bytes_by_type write_wire_packets write_wire_bytes"))

	speed  = throughput.and(writeLatency, readLatency)
	resume = named("resume_p50_ms", "resume_max_ms")
)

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

// word matches a quoted text, or a name with the dot that can follow it.
var word = regexp.MustCompile(`"[^"]*"|'[^']*'|workload\.\w+|cluster\.\w+|\w+\.?`)

// ColumnsIn returns the columns that some expressions name.
func ColumnsIn(expressions ...string) (columns []string) {
	for _, name := range word.FindAllString(strings.Join(expressions, " "), -1) {
		if allColumns.has(wholeOf(name)) && !slices.Contains(columns, name) {
			columns = append(columns, name)
		}
	}
	return columns
}
