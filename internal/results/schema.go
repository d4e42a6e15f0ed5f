package results

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/text/escape"
)

// A fileColumn is one column of a file. It points to a field of the row that a Writer or a decoder reuses. The
// struct tags are therefore read only once, and rows need no reflection.
type fileColumn struct {
	name, unit, doc string
	group           string // group of an optional column; empty if all files have the column
	field           any    // *string, *Outcome, *int, *uint64, *bool, *Number, *[]Setting, or the row of a counter
}

// mayBeEmpty reports whether the column can have empty values. A new column must allow empty values, or stored
// files would become unreadable.
func (c *fileColumn) mayBeEmpty() bool {
	switch c.field.(type) {
	case *Number, *string:
		return true
	}
	return false
}

func (c *fileColumn) isCounter() bool { return countersOf(c.field) != nil }

// columnsOf returns the columns of a row in field order. It includes an optional column only if the argument
// requested contains the column's name or "*". A counter must be requested by its name.
func columnsOf[T any](row *T, requested ...string) []fileColumn {
	v := reflect.ValueOf(row).Elem()
	var columns []fileColumn
	for i, c := range tagsOf(v.Type()) {
		c.field = v.Field(i).Addr().Interface()
		if _, ok := c.field.(*[]Counter); ok {
			columns = append(columns, counterColumns(row, requested)...)
		} else if c.group == "" || slices.Contains(requested, c.name) || slices.Contains(requested, "*") {
			columns = append(columns, c)
		}
	}
	return columns
}

// parsedTags has the results of tagsOf by type. Each rule and each measure of a figure needs a header, and the tags are long.
var parsedTags sync.Map

// tagsOf returns a column for each field of a type of rows. The columns point to no field yet.
func tagsOf(row reflect.Type) []fileColumn {
	if columns, ok := parsedTags.Load(row); ok {
		return columns.([]fileColumn)
	}
	var columns []fileColumn
	for f := range row.Fields() {
		if tag := f.Tag.Get; f.IsExported() { // the others come last
			doc := tag("doc")
			if statistic := tag("statistic"); statistic != "" {
				doc = strings.TrimSuffix(doc, ".") + ". Outputs show `" + statistic + "`"
			}
			columns = append(columns, fileColumn{name: tag("csv"), unit: tag("unit"), doc: doc, group: tag("asked")})
		}
	}
	parsedTags.Store(row, columns)
	return columns
}

// Header returns the column names of a trials file with the given swept keys and optional columns.
func Header(swept []string, requested ...string) []string {
	return headerOf[Trial](swept, requested...)
}

// ReadsHeader returns the column names of a reads file without swept keys.
func ReadsHeader() []string { return headerOf[Reads](nil) }

func headerOf[T any](swept []string, requested ...string) []string {
	var list []string
	for _, c := range columnsOf(new(T), requested...) {
		if _, ok := c.field.(*[]Setting); ok {
			list = append(list, swept...)
		} else {
			list = append(list, c.name)
		}
	}
	return list
}

// Dictionary returns Markdown tables that describe the columns of all data files and of summaries.
func Dictionary() string {
	window := columnNames(func(c Column) bool {
		return c.Window && c.Group != "observe" && c.Group != "workload" && c.Group != "live" && c.Group != "hosts"
	})
	return dictionary[Trial]() +
		"| **Only with a registered system that declares counters:** | | |\n" +
		"| `count_NAME` |  | sum of the counter NAME over all servers, in the whole simulated trial |\n" +
		"\nThese columns cover the whole trial, so they depend on `limit` and `observe`: " +
		"those of `observe`, `[workload]` and live runs, and `" + strings.Join(window, "`, `") + "`.\n" +
		"\nColumns of `reads-…` files:\n\n" + dictionary[Reads]() +
		"\nColumns of `regions-…` files:\n\n" + dictionary[Region]() +
		"\nColumns of `windows-…` files:\n\n" + dictionary[Window]() +
		"| `count_NAME` |  | increase of a registered system's counter NAME in the window, over all servers |\n" +
		"\nColumns of `timeline-…` files:\n\n" + dictionary[Moment]() + "\nColumns of `histograms-…` files:\n\n" + dictionary[Visibility]() +
		"\nColumns of `summary.csv.gz`:\n\n" + dictionary[Summary]() + "\nColumns of `latencies-…` files:\n\n" + dictionary[Latencies]() +
		"\nPer-request columns, which figures and verdicts compute from those histograms:\n\n" + dictionary[request]() +
		"\nColumns of `episodes-…` files:\n\n" + dictionary[Episode]() + describeNeeds()
}

// describeNeeds lists the states of the columns that a cell cannot measure. It writes no table, because readers of
// the dictionary take each row of a table for a column.
func describeNeeds() string {
	text := "\nIf a cell cannot measure a requested column, its state is `needs_other_system`, " +
		"`needs_insight` for a declared program, or one of these:\n\n"
	for _, n := range column.Needs {
		if slices.ContainsFunc(Columns, func(c Column) bool { return c.Group == "columns" && c.Has(n.Name) && !c.Requires(n.Name) }) {
			text += fmt.Sprintf("- `%s`: %s\n", n.Reason(), strings.TrimPrefix(n.Problem, "needs "))
		}
	}
	return text
}

// optionalGroups says when a file has each group of optional columns. The dictionary lists the groups in this
// order, after the columns that all files have.
var optionalGroups = []struct{ group, when string }{
	{"added", "In all trials files, after the optional columns"},
	{"phase", "Only with `cluster.behind`, or with `phase` in a fault"},
	{"columns", "Only if the scenario names them in `columns`"},
	{"probes", "Only with a fault, and probes or a workload that writes"},
	{"observe", "Only with `observe`"},
	{"changes", "Only with a fault of kind add or remove"},
	{"workload", "Only with `[workload]`"},
	{"live", "Only in live runs"},
	{"hosts", "Only with `--hosts`"},
	{"declared", "Only in scenarios with a declared program"},
	{"figure", "Only if a figure with the mark `rate` needs them"},
}

func dictionary[T any]() string {
	var b strings.Builder
	b.WriteString("| column | unit | meaning |\n|---|---|---|\n")
	all := columnsOf(new(T), "*")
	list := func(group string) {
		for _, c := range all {
			name := "`" + c.name + "`"
			if _, ok := c.field.(*[]Setting); ok {
				name = "*one per swept key*"
			}
			if c.group == group {
				fmt.Fprintf(&b, "| %s | %s | %s |\n", name, c.unit, c.doc)
			}
		}
	}
	list("")
	for _, o := range optionalGroups {
		if slices.ContainsFunc(all, func(c fileColumn) bool { return c.group == o.group }) {
			fmt.Fprintf(&b, "| **%s:** | | |\n", o.when)
			list(o.group)
		}
	}
	return b.String()
}

// Value returns the value in the named column as a string, bool or Number. It returns nil if the column does
// not exist. Integers are returned as Numbers, and the values of swept keys as strings. A counter that the trial
// lacks is None.
func (t *Trial) Value(name string) any {
	x := value(t, trialFields, t.Swept, name)
	if x == nil && familyOf(name) != nil {
		return t.counter(name)
	}
	return x
}

// Empty removes the value and the states of a numeric column.
func (t *Trial) Empty(name string) {
	if i, ok := trialFields[name]; ok {
		if x, ok := reflect.ValueOf(t).Elem().Field(i).Addr().Interface().(*Number); ok {
			*x, t.States = None, states.Without(t.States, name)
		}
	}
}

// Value is like [Trial.Value].
func (r *Reads) Value(name string) any { return value(r, readsFields, r.Swept, name) }

// Value is like [Trial.Value].
func (r *Region) Value(name string) any { return value(r, regionFields, r.Swept, name) }

func value[T any](row *T, indexes map[string]int, swept []Setting, name string) any {
	i, ok := indexes[name]
	if !ok {
		for _, s := range swept {
			if s.Key == name {
				return s.Value
			}
		}
		return nil
	}
	switch field := reflect.ValueOf(row).Elem().Field(i); {
	case field.CanFloat():
		return Number(field.Float())
	case field.CanInt():
		return Number(field.Int())
	case field.CanUint():
		return Number(field.Uint())
	case field.Kind() == reflect.String:
		return field.String()
	default:
		return field.Interface()
	}
}

var trialFields, readsFields, regionFields = fieldIndexes[Trial](), fieldIndexes[Reads](), fieldIndexes[Region]()

// fieldIndexes maps the column names of row type T to field indexes.
func fieldIndexes[T any]() map[string]int {
	indexes := map[string]int{}
	for i, c := range columnsOf(new(T), "*") {
		if _, swept := c.field.(*[]Setting); !swept {
			indexes[c.name] = i
		}
	}
	return indexes
}

// append appends the encoded value of the column to row.
func (c *fileColumn) append(row []byte) []byte {
	switch p := c.field.(type) {
	case *string:
		return escape.AppendField(row, *p)
	case *Outcome:
		return escape.AppendField(row, string(*p))
	case *int:
		return strconv.AppendInt(row, int64(*p), 10)
	case *uint64:
		return strconv.AppendUint(row, *p, 10)
	case *bool:
		return strconv.AppendBool(row, *p)
	case *Number:
		return c.appendNumber(row, *p)
	case *Trial:
		return c.appendNumber(row, p.counter(c.name))
	case *Window:
		return c.appendNumber(row, counterValue(p.Counters, c.name))
	case *[]Setting:
		for i, s := range *p {
			if i > 0 {
				row = append(row, ',')
			}
			row = escape.AppendField(row, s.Value)
		}
		return row
	}
	panic(fmt.Sprintf("results: no encoding for column %s", c.name))
}

func (c *fileColumn) appendNumber(row []byte, x Number) []byte {
	if math.IsInf(float64(x), 0) {
		panic(fmt.Sprintf("results: %s is infinite; what was not reached is None", c.name))
	}
	if x.isNone() {
		return row
	}
	if count := uint32(x); isSameNumber(Number(count), x) { // much faster
		return strconv.AppendUint(row, uint64(count), 10)
	}
	return strconv.AppendFloat(row, float64(x), 'f', -1, 64)
}

// parse decodes s into the column's field. It does not handle the swept keys.
func (c *fileColumn) parse(s string) (err error) {
	switch p := c.field.(type) {
	case *string:
		*p = s
	case *Outcome:
		*p = Outcome(s)
		switch *p {
		case OK, Censored, Violated, Failed:
		default:
			return fmt.Errorf("%q is not one of ok, censored, violated, failed", s)
		}
	case *int:
		*p, err = strconv.Atoi(s)
		if err != nil { // spreadsheets may write 0E+00 or 3.0
			x, floatErr := strconv.ParseFloat(s, 64)
			if floatErr == nil && x == math.Trunc(x) && math.Abs(x) < 1<<53 {
				*p, err = int(x), nil
			}
		}
	case *uint64:
		*p, err = strconv.ParseUint(s, 10, 64)
	case *bool:
		*p = strings.EqualFold(s, "true")
		if !*p && !strings.EqualFold(s, "false") { // spreadsheets write TRUE and FALSE
			return fmt.Errorf("%q is neither true nor false", s)
		}
	case *Number:
		*p, err = parseNumber(s)
		return err
	case *Trial, *Window:
		x, err := parseNumber(s)
		if counters := countersOf(p); !x.isNone() {
			*counters = append(*counters, Counter{c.name, x})
		}
		return err
	}
	if err != nil {
		return fmt.Errorf("%q is not a whole number", s)
	}
	return nil
}

func parseNumber(s string) (Number, error) {
	if s == "" {
		return None, nil
	}
	x, err := strconv.ParseFloat(s, 64)
	if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
		return None, fmt.Errorf("%q is not a number; a missing value must be empty", s)
	}
	return Number(x), nil
}

// A request has the columns that exist only in expressions.
type request struct {
	WriteMS Number `csv:"write_latency_ms" unit:"ms" family:"write_latency" doc:"latency of each write of [workload], for cdf, box, median, mean and quantile. A failed write counts as longer than all others."`
	ReadMS  Number `csv:"read_latency_ms" unit:"ms" family:"read_latency" doc:"latency of each read of [workload], used like write_latency_ms"`
}
