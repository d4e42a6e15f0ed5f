package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"raftzab"
	"raftzab/bench/random"
	"raftzab/bench/spreadsheet"
	"raftzab/protocols"
)

// A delay table is a file with measured delays. It is in the same folder as the scenario. Both the Scenario
// and the results store the text of the table, so the run can be repeated without that folder.

// errTableSkipped means that a table was not read, because the caller needs no cells.
var errTableSkipped = errors.New("not read")

// readTable returns the text of a file in the scenario's folder.
func (f *source) readTable(name string) (string, error) {
	if f == nil || f.rulesOnly {
		return "", errTableSkipped
	}
	if text, ok := f.tables[name]; ok {
		return text, nil
	}
	if f.fromManifest {
		return "", fmt.Errorf("the results lack the file %s; run the scenario again", name)
	}
	text, err := fs.ReadFile(raftzab.Beside(f.path), name)
	if err != nil && raftzab.BuiltIn(f.path) != "" { // a built-in scenario also finds tables in the working directory
		text, err = os.ReadFile(name)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrInvalid):
		return "", fmt.Errorf("the file %s does not exist; put it into the scenario's folder", name)
	case err != nil:
		return "", fmt.Errorf("the file %s cannot be read (%w); check its permissions", name, err)
	case len(text) > maxFileSize:
		return "", fmt.Errorf("the file %s is larger than 1 MiB; remove rows, or replace equal values by their number in a second column", name)
	}
	if f.tables == nil {
		f.tables = map[string]string{}
	}
	f.tables[name] = string(text)
	return string(text), nil
}

// A tableRow is one line of a table.
type tableRow struct {
	number int
	cells  []string
}

// parseTable parses a CSV file from a spreadsheet, or the tables of a Markdown page. It omits empty lines.
// The second result is true if numbers can have a decimal comma.
func parseTable(name, text string) (all []tableRow, comma bool, err error) {
	if strings.Contains("\n"+text, "\n|") {
		number := 0
		for s := range strings.Lines(text) {
			number++
			s = strings.TrimSpace(s)
			if strings.HasPrefix(s, "|") {
				all = append(all, tableRow{number, strings.Split(strings.Trim(s, "|"), "|")})
			}
		}
	} else {
		r, decimal := spreadsheet.Reader([]byte(text))
		rows, err := r.ReadAll()
		if err != nil {
			return nil, false, fmt.Errorf("%s is not a table: %w; write for instance a CSV file", name, err)
		}
		for i, row := range rows {
			all = append(all, tableRow{i + 1, slices.Clone(row)})
		}
		comma = decimal
	}
	for _, l := range all {
		for i, s := range l.cells {
			if !utf8.ValidString(s) {
				return nil, false, fmt.Errorf("%s, line %d: the encoding is not UTF-8; save the file as UTF-8", name, l.number)
			}
			l.cells[i] = strings.Trim(s, " \t\u00a0*`")
		}
	}
	return slices.DeleteFunc(all, func(l tableRow) bool { return strings.Join(l.cells, "") == "" }), comma, nil
}

// timeUnits lists the time units that can follow a number or occur in a column header.
var timeUnits = []struct {
	name  string
	value time.Duration
}{{"ms", time.Millisecond}, {"us", time.Microsecond}, {"µs", time.Microsecond}, {"μs", time.Microsecond}, {"ns", time.Nanosecond}, {"s", time.Second}}

// parseTime parses a duration. If s has no unit, the duration has the given default unit.
func parseTime(s string, unit time.Duration, comma bool) (protocols.Time, error) {
	number := s
	for _, u := range timeUnits {
		if rest, ok := strings.CutSuffix(number, u.name); ok {
			number, unit = strings.TrimSpace(rest), u.value
			break
		}
	}
	if comma {
		number = strings.Replace(number, ",", ".", 1)
	}
	x, err := strconv.ParseFloat(number, 64)
	switch d := x * float64(unit); {
	case err != nil || x != x:
		return 0, fmt.Errorf("%q is not a time; write for instance 12.5", s)
	case unit == 0:
		return 0, fmt.Errorf("%q has no unit; write one into the header, for instance delay_ms", s)
	case d < 0 || d > float64(maxDuration):
		return 0, fmt.Errorf("%q is not a time between 0 and a day", s)
	default:
		return protocols.Time(d), nil
	}
}

// parseRoundTrips parses a table of round-trip times between regions, in milliseconds. A row starts with the
// source region. The destination regions are in the nearest header row above it. Empty cells are ignored. If
// several tables have the same pair of regions, the first table wins, because cloud providers put the newest
// data on top.
func parseRoundTrips(name, text string, regions []string) (map[[2]string]protocols.Time, error) {
	all, comma, err := parseTable(name, text)
	if err != nil {
		return nil, err
	}
	known := func(s string) string {
		i := slices.IndexFunc(regions, func(r string) bool { return strings.EqualFold(r, s) })
		if i < 0 {
			return ""
		}
		return regions[i]
	}
	trips := map[[2]string]protocols.Time{}
	var header, names []string
	for _, l := range all {
		if slices.ContainsFunc(l.cells[1:], func(s string) bool { return known(s) != "" }) {
			header = l.cells
		}
		names = append(names, l.cells...)
		from := known(l.cells[0])
		if from == "" {
			continue
		}
		for i := 1; i < min(len(l.cells), len(header)); i++ {
			to, s := known(header[i]), l.cells[i]
			pair := [2]string{from, to}
			if _, ok := trips[pair]; ok || to == "" || strings.Trim(s, "-–—") == "" {
				continue
			}
			trips[pair], err = parseTime(s, time.Millisecond, comma)
			if err != nil {
				return nil, fmt.Errorf("%s, line %d: %w", name, l.number, err)
			}
		}
	}
	for i, a := range regions {
		for _, b := range regions[:i] {
			if _, ok := trips[[2]string{a, b}]; ok || a == b {
				continue
			}
			if _, ok := trips[[2]string{b, a}]; ok {
				continue
			}
			for _, r := range []string{a, b} {
				if !slices.ContainsFunc(names, func(s string) bool { return strings.EqualFold(r, s) }) {
					return nil, fmt.Errorf("%s has no region %q; the nearest is %s", name, r, nearestName(r, names))
				}
			}
			return nil, fmt.Errorf("%s has no time between %s and %s; add it, or choose other regions", name, a, b)
		}
	}
	return trips, nil
}

// parseSamples returns the distribution for a text such as "samples(pings.csv, rtt_ms, count)/2". The second
// result is false if s does not start with "samples(".
//
// The names in parentheses are the file, the column of times and the column of counts. If the text names no
// columns, the file must have one column, or a second column called count.
func (f *source) parseSamples(s string) (d random.Distribution, ok bool, err error) {
	inner, ok := strings.CutPrefix(strings.TrimSpace(s), "samples(")
	if !ok {
		return d, false, nil
	}
	inner, half := strings.CutSuffix(strings.ReplaceAll(inner, " /", "/"), "/2")
	inner, closed := strings.CutSuffix(strings.TrimSpace(inner), ")")
	names := strings.Split(inner, ",")
	for i := range names {
		names[i] = strings.TrimSpace(names[i])
	}
	if !closed || len(names) > 3 || slices.Contains(names, "") {
		return d, true, fmt.Errorf(`%q does not name a file; write for instance "samples(delays.csv)", or "samples(pings.csv, rtt_ms)/2" for half of a column`, s)
	}
	text, err := f.readTable(names[0])
	if errors.Is(err, errTableSkipped) {
		return random.NewMeasured(s, []protocols.Time{protocols.Time(time.Second)}, nil), true, nil // a placeholder that is valid for every key
	}
	if err != nil {
		return d, true, err
	}
	times, counts, err := parseDelays(names, text)
	if err != nil {
		return d, true, err
	}
	if half {
		for i := range times {
			times[i] /= 2
		}
	}
	return random.NewMeasured(s, times, counts), true, nil
}

// parseDelays returns the times in a table and how often each time occurred. If counts is nil, each time
// occurred once. The argument names holds the file name and the optional column names; see parseSamples.
func parseDelays(names []string, text string) (times []protocols.Time, counts []int64, err error) {
	all, comma, err := parseTable(names[0], text)
	if err != nil {
		return nil, nil, err
	}
	if len(all) == 0 {
		return nil, nil, fmt.Errorf("%s is empty; write one time in each line", names[0])
	}
	timeColumn, countColumn, unit := 0, -1, time.Duration(0)
	if _, err := parseTime(all[0].cells[0], time.Second, comma); err != nil || len(names) > 1 { // the first row is a header
		timeColumn, countColumn, err = findColumns(names, all[0].cells)
		if err != nil {
			return nil, nil, err
		}
		unit, all = unitOf(all[0].cells[timeColumn]), all[1:]
	}
	for _, l := range all {
		if max(timeColumn, countColumn) >= len(l.cells) {
			return nil, nil, fmt.Errorf("%s, line %d: has %d columns instead of %d or more; add the others", names[0], l.number, len(l.cells), max(timeColumn, countColumn)+1)
		}
		t, err := parseTime(l.cells[timeColumn], unit, comma)
		if err != nil {
			return nil, nil, fmt.Errorf("%s, line %d: %w", names[0], l.number, err)
		}
		times = append(times, t)
		if countColumn >= 0 {
			n, err := strconv.ParseInt(l.cells[countColumn], 10, 32)
			if err != nil || n < 0 {
				return nil, nil, fmt.Errorf("%s, line %d: %q does not say how often the time occurred; write a whole number", names[0], l.number, l.cells[countColumn])
			}
			counts = append(counts, n)
		}
	}
	if len(times) == 0 || counts != nil && slices.Max(counts) == 0 {
		return nil, nil, fmt.Errorf("%s has no times; write one in each line", names[0])
	}
	return times, counts, nil
}

// findColumns returns the indexes of the column of times and the column of counts. The second index is -1 if
// the table has no counts.
func findColumns(names, header []string) (timeColumn, countColumn int, err error) {
	switch {
	case len(names) == 1 && len(header) == 2 && strings.EqualFold(header[1], "count"):
		return 0, 1, nil
	case len(names) == 1 && len(header) > 1:
		return 0, -1, fmt.Errorf(`%s has several columns; name one, for instance "samples(%[1]s, %s)"`, names[0], header[len(header)-1])
	}
	found := [2]int{0, -1}
	for i, name := range names[1:] {
		found[i] = slices.Index(header, name)
		if found[i] < 0 {
			return 0, -1, fmt.Errorf("%s has no column %q; the nearest is %s", names[0], name, nearestName(name, header))
		}
	}
	return found[0], found[1], nil
}

// unitOf returns the unit in a header such as delay_ms, or 0 if the header has no unit.
func unitOf(header string) time.Duration {
	words := strings.FieldsFunc(strings.ToLower(header), func(r rune) bool { return strings.ContainsRune("_ ()[]-", r) })
	for _, u := range timeUnits {
		if slices.Contains(words, u.name) {
			return u.value
		}
	}
	return 0
}
