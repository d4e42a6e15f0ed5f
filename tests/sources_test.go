package tests

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/printable"
)

// sources caches the tables of the reference results by name. The first row of a table is its header.
// A name is a path below results/reference:
//
//	timeouts                       summary.csv.gz of the scenario
//	timeouts/figure                figures/timeouts.csv, the figure with the scenario's name
//	timeouts/figures/phases.csv    any CSV file
//	timeouts/verdicts              the numbers that decided claims: claim, says, of, value, n, low, high
//	timeouts/compared              medians of live cells and of their simulations: case, swept, system, measure, mode, value, n
//	timeouts/totals                sums over the cells of a system: mode, system, trials, chaos_minutes
//	all-partitions/kinds           of figures/stable.csv, the partitions that are always stable: panel, series, always
//	bounded-reads/predicted        of the tables beside formulas, the live cells and those inside their interval: set, cells, inside
//	repeated/failover              the results in a subfolder
type sources map[string][][]string

// errNoValue means that no row meets the conditions, or that the row has no number in a requested column.
var errNoValue = errors.New("no value")

// selectValues finds the one row that meets all conditions, and returns the row's numbers in the given
// columns. A condition is either COLUMN=TEXT, or a text that any cell of the row must match. A * in the text
// matches any characters. In the name of a requested column, _ stands for a space.
//
// The condition "COLUMN=A over COLUMN=B" compares two sets of points in a figure; see ratioRow.
func (s sources) selectValues(name string, conditions, columns []string) ([]float64, error) {
	if s[name] == nil {
		table, err := loadSource(name)
		if err != nil {
			return nil, err
		}
		s[name] = table
	}
	header, rows := s[name][0], slices.Clone(s[name][1:])
	ratio := ""
	for _, condition := range conditions {
		if ratioCondition.MatchString(condition) {
			ratio = condition
			continue
		}
		rows = rowsThatMeet(header, rows, condition)
	}
	if ratio != "" {
		row, err := ratioRow(header, rows, ratio)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		header, rows = ratioHeader, [][]string{row}
	}
	rows = slices.CompactFunc(rows, slices.Equal)
	if len(rows) == 0 {
		return nil, fmt.Errorf("%w: no row of %s has %q; the columns are %q", errNoValue, name, conditions, header)
	}
	if len(rows) > 1 {
		return nil, fmt.Errorf("two rows of %s have %q: %q and %q", name, conditions, rows[0], rows[1])
	}
	var values []float64
	for _, column := range columns {
		i := slices.IndexFunc(header, func(heading string) bool { return strings.ReplaceAll(heading, " ", "_") == column })
		if i < 0 {
			return nil, fmt.Errorf("%s has no column %q; the columns are %q", name, column, header)
		}
		if column == "median" && slices.Contains(rows[0], analysis.BetweenModes) {
			return nil, fmt.Errorf("the median of %q in %s lies %s; show the mean", conditions, name, analysis.BetweenModes)
		}
		value, err := strconv.ParseFloat(rows[0][i], 64)
		if err != nil || math.IsNaN(value) || math.IsInf(value, 0) {
			if open := openValueOf(header, rows[0], column); open != nil {
				return nil, open
			}
			return nil, fmt.Errorf("%w: %s is %q", errNoValue, column, rows[0][i])
		}
		values = append(values, value)
	}
	return values, nil
}

func rowsThatMeet(header []string, rows [][]string, condition string) [][]string {
	meets := newMatcher(header, condition)
	return slices.DeleteFunc(slices.Clone(rows), func(row []string) bool { return !meets(row) })
}

var (
	ratioCondition = regexp.MustCompile(`^\w+=.* over \w+=`) // a label may contain "over" too
	ratioHeader    = []string{"min_ratio", "max_ratio", "max_error", "max_gap"}
)

// ratioRow divides the values of a figure point by point, as in "mode=sim over mode=live". It returns the columns of
// ratioHeader, where max_error is the largest distance of a ratio from 1, and max_gap the largest absolute difference.
// Both sides need the same points in the same order.
func ratioRow(header []string, rows [][]string, condition string) ([]string, error) {
	a, b, _ := strings.Cut(condition, " over ")
	above, below := rowsThatMeet(header, rows, a), rowsThatMeet(header, rows, b)
	panel, x, value := slices.Index(header, "panel"), slices.Index(header, "x"), slices.Index(header, "value")
	samePoint := func(a, b []string) bool { return a[panel] == b[panel] && a[x] == b[x] }
	if min(panel, x, value) < 0 || len(above) == 0 || !slices.EqualFunc(above, below, samePoint) {
		return nil, fmt.Errorf("%q needs the same points of a figure on both sides", condition)
	}
	least, most := math.Inf(1), math.Inf(-1)
	var gap float64
	for i := range above {
		dividend, err1 := strconv.ParseFloat(above[i][value], 64)
		divisor, err2 := strconv.ParseFloat(below[i][value], 64)
		if err := errors.Join(err1, err2); err != nil {
			return nil, fmt.Errorf("%q has a point without a value: %w", condition, err)
		}
		least, most = min(least, dividend/divisor), max(most, dividend/divisor)
		gap = max(gap, math.Abs(dividend-divisor))
	}
	return []string{fmt.Sprint(least), fmt.Sprint(most), fmt.Sprint(max(1-least, most-1)), fmt.Sprint(gap)}, nil
}

// An openValue is the error for a number that unfinished trials leave open.
type openValue struct {
	low, high float64
	column    string // the column with the lower bound
}

func (v *openValue) Error() string {
	return fmt.Sprintf(`the number is open (%s); use "at least", and name the column %s`, number.Bounded(v.low, v.high, 4), v.column)
}

// openValueOf returns the bounds of a column in a row, or nil.
func openValueOf(header, row []string, column string) *openValue {
	field := func(name string) float64 {
		if i := slices.Index(header, name); i >= 0 {
			if x, err := strconv.ParseFloat(row[i], 64); err == nil {
				return x
			}
		}
		return math.NaN()
	}
	least, most := column+printable.AtLeast, column+printable.AtMost
	if prefix, ok := map[string]string{"value": "", "median": "median_"}[column]; ok {
		least, most = prefix+"at_least", prefix+"at_most"
	}
	if math.IsNaN(field(least)) && math.IsNaN(field(most)) {
		return nil
	}
	return &openValue{field(least), field(most), least}
}

// boundFields returns the fields at_least and at_most.
func boundFields(bounds *[2]results.Number) []string {
	if bounds == nil {
		return []string{"", ""}
	}
	return []string{fmt.Sprint(bounds[0]), fmt.Sprint(bounds[1])}
}

// newMatcher returns a function that reports whether a row meets a condition.
func newMatcher(header []string, condition string) func(row []string) bool {
	key, text, found := strings.Cut(condition, "=")
	column := slices.Index(header, key)
	if !found || column < 0 {
		column, text = -1, condition
	}
	pattern := regexp.MustCompile(`(?s)^` + strings.ReplaceAll(regexp.QuoteMeta(text), `\*`, `.*`) + `$`)
	return func(row []string) bool {
		if column < 0 {
			return slices.ContainsFunc(row, pattern.MatchString)
		}
		return pattern.MatchString(row[column])
	}
}

func loadSource(name string) ([][]string, error) {
	full := path.Join("results/reference", name)
	dir := path.Dir(full)
	switch base := path.Base(full); {
	case base == "verdicts" || base == "compared":
		d, err := results.Describe(dir)
		if err != nil {
			return nil, err
		}
		if base == "verdicts" {
			return verdictTable(append(d.Manifest.Verdicts, d.Run.Verdicts...)), nil
		}
		return comparisonTable(d.Run.Compared), nil
	case base == "totals":
		d, err := results.Describe(dir)
		if err != nil {
			return nil, err
		}
		return totalsTable(d.Manifest.Cells)
	case base == "kinds":
		stable, err := readCSV(path.Join(dir, "figures", "stable.csv"))
		return kindsTable(stable), err
	case base == "predicted":
		return predictedTable(dir, "chance", "duration", "refused")
	case base == "figure":
		return readCSV(path.Join(dir, "figures", path.Base(dir)+".csv"))
	case path.Ext(base) == ".csv":
		return readCSV(full)
	}
	return readCSV(path.Join(full, "summary.csv.gz"))
}

func readCSV(name string) ([][]string, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var in io.Reader = bytes.NewReader(text)
	if path.Ext(name) == ".gz" {
		in, err = gzip.NewReader(in)
		if err != nil {
			return nil, err
		}
	}
	r := csv.NewReader(in)
	r.Comment = '#'
	return r.ReadAll()
}

// kindsTable counts the partitions with the share 1, in a table of panel, partition, series and share.
func kindsTable(stable [][]string) [][]string {
	counts := map[[2]string]int{}
	for _, row := range stable {
		if row[3] == "1" {
			counts[[2]string{row[0], row[2]}]++
		}
	}
	table := [][]string{{"panel", "series", "always"}}
	for key, n := range counts {
		table = append(table, []string{key[0], key[1], strconv.Itoa(n)})
	}
	return table
}

// predictedTable counts the formulas that lie inside the interval of real servers. Each table has the formula in its third column,
// and the measurement in its fourth.
func predictedTable(dir string, figures ...string) ([][]string, error) {
	cells, inside := 0, 0
	for _, name := range figures {
		table, err := readCSV(path.Join(dir, "figures", name+".csv"))
		if err != nil {
			return nil, err
		}
		header := table[0]
		low, high := slices.Index(header, header[3]+", low"), slices.Index(header, header[3]+", high")
		for _, row := range rowsThatMeet(header, table[1:], "mode=live") {
			cells++
			if x := number.Parse(row[2]); number.Parse(row[low]) <= x && x <= number.Parse(row[high]) {
				inside++
			}
		}
	}
	return [][]string{{"set", "cells", "inside"}, {"all", strconv.Itoa(cells), strconv.Itoa(inside)}}, nil
}

// totalsTable sums the trials of each system, and the time for which they inject random faults.
func totalsTable(cells []results.Cell) ([][]string, error) {
	trials, chaos := map[[2]string]int{}, map[[2]string]time.Duration{}
	for _, c := range cells {
		var s settings.Settings
		if err := json.Unmarshal(c.Settings, &s); err != nil {
			return nil, err
		}
		key := [2]string{c.Mode, c.System}
		trials[key] += c.Trials
		for _, f := range s.Faults {
			if f.Kind == fault.Chaotic {
				chaos[key] += time.Duration(c.Trials) * time.Duration(f.For)
			}
		}
	}
	table := [][]string{{"mode", "system", "trials", "chaos_minutes"}}
	for key, n := range trials {
		table = append(table, []string{key[0], key[1], strconv.Itoa(n), fmt.Sprint(chaos[key].Minutes())})
	}
	return table, nil
}

func verdictTable(verdicts []results.Verdict) [][]string {
	table := [][]string{{"claim", "says", "of", "value", "n", "low", "high", "at_least", "at_most"}}
	for _, v := range verdicts {
		for _, d := range v.Numbers {
			row := []string{v.Claim, v.Says, d.Of, fmt.Sprint(d.Value), fmt.Sprint(d.N), "", ""}
			if d.Interval != nil {
				row[5], row[6] = fmt.Sprint(d.Interval[0]), fmt.Sprint(d.Interval[1])
			}
			table = append(table, append(row, boundFields(d.Bounds)...))
		}
	}
	return table
}

func comparisonTable(all []results.Comparison) [][]string {
	table := [][]string{{"case", "swept", "system", "measure", "mode", "value", "n", "at_least", "at_most"}}
	for _, c := range all {
		var swept []string
		for _, s := range c.Swept {
			swept = append(swept, s.Key+"="+fmt.Sprint(s.Value))
		}
		for _, m := range c.Measures {
			row := func(mode string, side results.Side) []string {
				fields := []string{c.Case, strings.Join(swept, " "), c.Live, m.Measure, mode, fmt.Sprint(side.Median), fmt.Sprint(side.N)}
				return append(fields, boundFields(side.Bounds)...)
			}
			table = append(table, row("live", m.Live), row("sim", m.Simulated))
		}
	}
	return table
}
