package results

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/column"
)

// A Column describes one column of the trials files. It is built from the tags of a field of Trial.
type Column struct {
	Name, Unit, Doc string
	Label           string // axis label in figures; if empty, figures use Name
	Numeric         bool   // the field is a Number
	Summary         int    // position in summaries, from 1; 0 if the column is not summarized

	// Rank says how much the column matters, from 1. It is 0 if outputs show the column only on request.
	Rank int

	// Statistic is the expression by which all outputs summarize the column. It is empty for a text or an ID.
	Statistic string
	Heading   string // the same in words, if they do not follow from Label

	// Group says which files have the column. All files have it if Group is empty. The groups are
	// "columns" (the scenario names it), "probes", "observe", "workload", "phase", "changes", "live", "hosts", "declared",
	// "counters", "types" and "added".
	Group string

	PartOf string // for one type of message: the column with the sum over all types

	Key      bool // the column identifies a row and is not a measure
	Probes   bool // only trials with probing clients measure the column
	Lasting  bool // the measurement can end after the new leader is active
	Observed bool // the column describes no single election, so it suits trials that the key "observe" gives a fixed length
	Window   bool // the column describes the whole time of a trial, so another limit or observe gives another value
	Steady   bool // the healthy time around a fault dilutes the value, as it does a rate or a percentile
	Added    bool // a stored file can lack the column; see Manifest.Added

	column.Facts // its kind, range and family, and what a trial needs to measure it
}

// Columns lists the columns of trials files in file order, without the swept keys and the counters.
var Columns = func() (all []Column) {
	for f := range reflect.TypeFor[Trial]().Fields() {
		is, group := strings.Split(f.Tag.Get("is"), ","), f.Tag.Get("asked")
		c := Column{
			Name: f.Tag.Get("csv"), Unit: f.Tag.Get("unit"), Doc: f.Tag.Get("doc"), Label: f.Tag.Get("label"),
			Numeric:  f.Type == reflect.TypeFor[Number](),
			Group:    group,
			Key:      slices.Contains(is, "key"),
			Probes:   slices.Contains(is, "probes"),
			Lasting:  slices.Contains(is, "lasting"),
			Observed: slices.Contains(is, "observed") || group == "observe" || group == "workload",
			Window:   slices.Contains(is, "window") || group == "observe" || group == "workload" || group == "live" || group == "hosts",
			Added:    slices.Contains(is, "added") || group == "added",
			Steady:   slices.Contains(is, "steady"),
			Heading:  f.Tag.Get("heading"), Statistic: f.Tag.Get("statistic"),
			Facts: column.Describe(f.Tag),
		}
		c.Summary, _ = strconv.Atoi(f.Tag.Get("summary"))
		c.Rank, _ = strconv.Atoi(f.Tag.Get("rank"))
		if c.Statistic == "" && !c.HasNames() {
			c.Statistic = "mean(" + c.Name + ")"
		}
		if c.Name != "*" {
			all = append(all, c)
		}
	}
	return all
}()

// Ranked lists the columns that outputs show without a request, the most important first.
var Ranked = slices.SortedFunc(
	slices.Values(slices.DeleteFunc(slices.Clone(Columns), func(c Column) bool { return c.Rank == 0 })),
	func(a, b Column) int { return a.Rank - b.Rank })

// HasNames reports whether the values of the column are texts or IDs, which have no mean.
func (c Column) HasNames() bool {
	return c.Name != "" && (!c.Numeric || c.Name == "leader" || c.Name == "cause")
}

// StatisticOf returns the expression by which outputs summarize a column of d. Results without a latencies file have only the
// percentiles of each trial.
func (d *Data) StatisticOf(name string) string {
	text := ColumnOf(name).Statistic
	if column.NamesRequests(text) && d.Trials.Len() > 0 && d.Latencies == nil {
		return "median(" + name + ")"
	}
	return text
}

// ColumnOf returns the column with a name. It returns the zero Column if there is none.
func ColumnOf(name string) Column {
	if c := columnsByName[name]; c != nil {
		return *c
	}
	return describeCounter(name)
}

var columnsByName = func() map[string]*Column {
	byName := map[string]*Column{}
	for i := range Columns {
		byName[Columns[i].Name] = &Columns[i]
	}
	return byName
}()

// ColumnsIn returns the names of the columns of a group.
func ColumnsIn(group string) []string {
	return columnNames(func(c Column) bool { return c.Group == group })
}

// ColumnsOfFamily returns the names of a family's columns, with those that only reads files or expressions have.
func ColumnsOfFamily(family string) (names []string) {
	for _, row := range []reflect.Type{reflect.TypeFor[Trial](), reflect.TypeFor[Reads](), reflect.TypeFor[request]()} {
		for f := range row.Fields() {
			if f.Tag.Get("family") == family {
				names = append(names, f.Tag.Get("csv"))
			}
		}
	}
	return names
}

var (
	// Added lists the columns that a stored file can lack.
	Added = columnNames(func(c Column) bool { return c.Added })

	// OnlyLive lists the columns that only the files of live trials have.
	OnlyLive = []string{"boot", "safety", "checked_ops", "core_wait_ms", "clusters"}
)

func columnNames(keep func(Column) bool) (names []string) {
	for _, c := range Columns {
		if keep(c) {
			names = append(names, c.Name)
		}
	}
	return names
}
