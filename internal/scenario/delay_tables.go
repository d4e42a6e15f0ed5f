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

// Tables with measured delays are files in the folder of a scenario. What was read of them is kept
// with the scenario, and so with its results, which can then be repeated without the folder.

// errUnread is for those who want the rules of a text and no cells: its tables do not matter.
var errUnread = errors.New("not read")

// table returns the text of a file beside the scenario.
func (f *source) table(name string) (string, error) {
	if f == nil || f.rulesOnly {
		return "", errUnread
	}
	if text, ok := f.tables[name]; ok {
		return text, nil
	}
	if f.kept {
		return "", fmt.Errorf("the results lack the file %s; run the scenario again", name)
	}
	text, err := fs.ReadFile(raftzab.Beside(f.path), name)
	if err != nil && raftzab.BuiltIn(f.path) != "" { // its own files are in this program, and the user's are here
		text, err = os.ReadFile(name)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrInvalid):
		return "", fmt.Errorf("the file %s does not exist; put it into the scenario's folder", name)
	case err != nil:
		return "", fmt.Errorf("the file %s cannot be read (%w); check its permissions", name, err)
	case len(text) > largest:
		return "", fmt.Errorf("the file %s is larger than 1 MiB; remove rows, or replace equal values by their number in a second column", name)
	}
	if f.tables == nil {
		f.tables = map[string]string{}
	}
	f.tables[name] = string(text)
	return string(text), nil
}

// A line of a table.
type line struct {
	number int
	cells  []string
}

// lines reads a table: CSV as spreadsheets save it, or the tables of a Markdown page. Empty lines
// are left out. comma reports whether numbers can have a decimal comma.
func lines(name, text string) (all []line, comma bool, err error) {
	if strings.Contains("\n"+text, "\n|") {
		number := 0
		for s := range strings.Lines(text) {
			number++
			if s = strings.TrimSpace(s); strings.HasPrefix(s, "|") {
				all = append(all, line{number, strings.Split(strings.Trim(s, "|"), "|")})
			}
		}
	} else {
		r, decimal := spreadsheet.Reader([]byte(text))
		rows, err := r.ReadAll()
		if err != nil {
			return nil, false, fmt.Errorf("%s is not a table: %w; write for instance a CSV file", name, err)
		}
		for i, row := range rows {
			all = append(all, line{i + 1, slices.Clone(row)})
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
	return slices.DeleteFunc(all, func(l line) bool { return strings.Join(l.cells, "") == "" }), comma, nil
}

// units are what times can have behind them, and headers within.
var units = []struct {
	name string
	is   time.Duration
}{{"ms", time.Millisecond}, {"us", time.Microsecond}, {"µs", time.Microsecond}, {"μs", time.Microsecond}, {"ns", time.Nanosecond}, {"s", time.Second}}

// timeOf reads a time, in unit unless it has its own.
func timeOf(s string, unit time.Duration, comma bool) (protocols.Time, error) {
	number := s
	for _, u := range units {
		if rest, ok := strings.CutSuffix(number, u.name); ok {
			number, unit = strings.TrimSpace(rest), u.is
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
	case d < 0 || d > float64(longest):
		return 0, fmt.Errorf("%q is not a time between 0 and a day", s)
	default:
		return protocols.Time(d), nil
	}
}

// roundTrips reads the round-trip times between regions, in ms. Rows begin with a region, and the
// others are in the last row above that names some. Empty cells are left out. If a page has several
// tables of the same regions, the first one counts, because providers put the newest on top.
func roundTrips(name, text string, regions []string) (map[[2]string]protocols.Time, error) {
	all, comma, err := lines(name, text)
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
			if trips[pair], err = timeOf(s, time.Millisecond, comma); err != nil {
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
					return nil, fmt.Errorf("%s has no region %q; the nearest is %s", name, r, nearest(r, names))
				}
			}
			return nil, fmt.Errorf("%s has no time between %s and %s; add it, or choose other regions", name, a, b)
		}
	}
	return trips, nil
}

// samples reads the distribution that a text such as "samples(pings.csv, rtt_ms, count)/2" names;
// false: it is none of these. The second name is the column with the times, the third the one that says
// how often each occurred. Without them the file has one column, or a second one called count.
func (f *source) samples(s string) (d random.Distribution, is bool, err error) {
	inner, is := strings.CutPrefix(strings.TrimSpace(s), "samples(")
	if !is {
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
	text, err := f.table(names[0])
	if errors.Is(err, errUnread) {
		return random.NewMeasured(s, []protocols.Time{protocols.Time(time.Second)}, nil), true, nil // which is right everywhere
	}
	if err != nil {
		return d, true, err
	}
	times, counts, err := measured(names, text)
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

// measured reads the times in a table, and how often each occurred; nil: once. names are those of
// samples.
func measured(names []string, text string) (times []protocols.Time, counts []int64, err error) {
	all, comma, err := lines(names[0], text)
	if err != nil {
		return nil, nil, err
	}
	if len(all) == 0 {
		return nil, nil, fmt.Errorf("%s is empty; write one time in each line", names[0])
	}
	at, of, unit := 0, -1, time.Duration(0)
	if _, err := timeOf(all[0].cells[0], time.Second, comma); err != nil || len(names) > 1 { // a header
		if at, of, err = columns(names, all[0].cells); err != nil {
			return nil, nil, err
		}
		unit, all = unitOf(all[0].cells[at]), all[1:]
	}
	for _, l := range all {
		if max(at, of) >= len(l.cells) {
			return nil, nil, fmt.Errorf("%s, line %d: has %d columns instead of %d or more; add the others", names[0], l.number, len(l.cells), max(at, of)+1)
		}
		t, err := timeOf(l.cells[at], unit, comma)
		if err != nil {
			return nil, nil, fmt.Errorf("%s, line %d: %w", names[0], l.number, err)
		}
		times = append(times, t)
		if of >= 0 {
			n, err := strconv.ParseInt(l.cells[of], 10, 32)
			if err != nil || n < 0 {
				return nil, nil, fmt.Errorf("%s, line %d: %q does not say how often the time occurred; write a whole number", names[0], l.number, l.cells[of])
			}
			counts = append(counts, n)
		}
	}
	if len(times) == 0 || counts != nil && slices.Max(counts) == 0 {
		return nil, nil, fmt.Errorf("%s has no times; write one in each line", names[0])
	}
	return times, counts, nil
}

// columns finds the column with the times, and the one that says how often each occurred; -1: none.
func columns(names, head []string) (at, of int, err error) {
	switch {
	case len(names) == 1 && len(head) == 2 && strings.EqualFold(head[1], "count"):
		return 0, 1, nil
	case len(names) == 1 && len(head) > 1:
		return 0, -1, fmt.Errorf(`%s has several columns; name one, for instance "samples(%[1]s, %s)"`, names[0], head[len(head)-1])
	}
	found := [2]int{0, -1}
	for i, name := range names[1:] {
		if found[i] = slices.Index(head, name); found[i] < 0 {
			return 0, -1, fmt.Errorf("%s has no column %q; the nearest is %s", names[0], name, nearest(name, head))
		}
	}
	return found[0], found[1], nil
}

// unitOf returns the unit that a header such as delay_ms names; 0: none.
func unitOf(header string) time.Duration {
	words := strings.FieldsFunc(strings.ToLower(header), func(r rune) bool { return strings.ContainsRune("_ ()[]-", r) })
	for _, u := range units {
		if slices.Contains(words, u.name) {
			return u.is
		}
	}
	return 0
}
