package measured

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/lists"
)

// This file decides which columns of a sheet have the times, the counts and the unit.

var (
	clockWords = vocabulary{"timestamp", "ts", "epoch", "unix", "date", "datetime", "datum", "zeitstempel", "at", "start", "uptime", "offset", "since"}
	indexWords = vocabulary{"seq", "sequence", "index", "id", "no", "nr", "i"}
	otherWords = vocabulary{"jitter", "timeout", "interval", "stddev", "stdev", "mdev", "ttl", "loss"}
)

// isUnitHeader reports whether a column with this name has the unit of each row.
func isUnitHeader(name string) bool {
	return slices.Contains([]string{"unit", "units", "einheit", "unité", "unidad"}, strings.ToLower(name))
}

// index returns the index of the column with the given name, or -1. The name can omit a unit in parentheses.
func (s *sheet) index(name string) int {
	if i := slices.Index(s.header.cells, name); i >= 0 {
		return i
	}
	return slices.IndexFunc(s.header.cells, func(c string) bool { return strings.EqualFold(c, name) || strings.HasPrefix(c, name+" (") })
}

// numbers returns the values in a column, or nil if a cell is not a number. It omits missing values.
func (s *sheet) numbers(column int) (values []float64) {
	for _, r := range s.body {
		if isMissing(r.at(column)) {
			continue
		}
		number, _ := splitUnit(r.at(column))
		x, ok := parseNumber(number, '.')
		if !ok {
			return nil
		}
		values = append(values, x)
	}
	return values
}

// isIndex reports whether a column numbers the rows.
func (s *sheet) isIndex(column int) bool {
	for i, r := range s.body {
		if r.at(column) != strconv.Itoa(i+1) && r.at(column) != strconv.Itoa(i) {
			return indexWords.in(s.header.at(column))
		}
	}
	return len(s.body) > 2 || indexWords.in(s.header.at(column))
}

// findColumns decides what each column is, and reports the columns that are not used.
func (s *sheet) findColumns(names []string) error {
	var found []int
	for _, name := range names {
		found = append(found, s.index(name))
		switch {
		case s.header.cells == nil:
			return s.errorf(0, "has no header, and so no column %q; add a first line that names the columns", name)
		case s.index(name) < 0:
			return s.errorf(0, "has no column %q; specify one of %s", name, list(s.header.cells))
		case len(found) > 2:
			return s.errorf(0, "has no use for the third column %q; name only the times and their counts", name)
		}
	}
	var free []int
	for i, name := range s.header.cells {
		if isUnitHeader(name) {
			s.unitColumn = i
		} else if !slices.Contains(found, i) {
			free = append(free, i)
		}
	}
	weights := filter(free, func(i int) bool { return weightKindOf(s.header.cells[i]) != noWeight && !(i == 0 && s.isIndex(i)) })
	if len(found) == 0 && len(s.header.cells) > 1 {
		if !s.stored && (isMatrix(s.header, s.body) || s.listsPairs()) {
			return s.errorf(0, "has the times between several places; use it as network.rtt or --rtt, "+
				"or name a column to use all its times, as in %v", Reference{File: s.name, Names: []string{"NAME"}})
		}
		column, err := s.findTimes(filter(free, func(i int) bool { return !slices.Contains(weights, i) }))
		if err != nil {
			return err
		}
		found = append(found, column)
	}
	if len(found) > 0 {
		s.timeColumn = found[0]
	}
	s.named = len(found) == 2
	weights = filter(weights, func(i int) bool { return i != s.timeColumn })
	switch {
	case s.named:
		s.weightColumn = found[1]
	case weights != nil:
		s.weightColumn = slices.MinFunc(weights, func(a, b int) int {
			return cmp.Compare(weightKindOf(s.header.cells[a]), weightKindOf(s.header.cells[b]))
		})
	}
	if err := s.checkSummary(); err != nil {
		return err
	}
	return s.reportUnused(filter(free, func(i int) bool { return i != s.timeColumn && i != s.weightColumn && i != s.lowColumn }), len(names) > 0)
}

// isMatrix reports whether several names in a header also begin a row.
func isMatrix(header row, body []row) bool {
	labels := lists.Distinct(body[:min(len(body), MaxColumns)], func(r row) string { return r.cells[0] })
	return len(filter(header.cells, func(name string) bool { return name != "" && slices.Contains(labels, name) })) > 1
}

// listsPairs reports whether the rows have different sources or destinations.
func (s *sheet) listsPairs() bool {
	from, to := slices.IndexFunc(s.header.cells, sourceWords.in), slices.IndexFunc(s.header.cells, destinationWords.in)
	return from >= 0 && to >= 0 && from != to && !isValue(s.body[0].at(from)) && !isValue(s.body[0].at(to)) &&
		slices.ContainsFunc(s.body, func(r row) bool { return r.at(from) != s.body[0].at(from) || r.at(to) != s.body[0].at(to) })
}

// findTimes returns the only column of times among the given columns.
func (s *sheet) findTimes(columns []int) (int, error) {
	name := func(i int) string { return s.header.cells[i] }
	has := func(words vocabulary) []int { return filter(columns, func(i int) bool { return words.in(name(i)) }) }
	if low, high := has(lowerWords), has(upperWords); len(low) == 1 && len(high) == 1 && len(columns) == 2 && len(s.header.cells) > 2 && low[0] != high[0] {
		s.lowColumn = low[0]
		return high[0], nil
	}
	firstValue := func(i int) string {
		j := slices.IndexFunc(s.body, func(r row) bool { return isValue(r.at(i)) })
		if j < 0 {
			return ""
		}
		return s.body[j].at(i)
	}
	columns = filter(columns, func(i int) bool { return firstValue(i) != "" })
	times := filter(columns, func(i int) bool {
		_, unit := splitUnit(firstValue(i))
		return (unit != 0 || unitsIn(name(i), false) != nil || timeWords.in(name(i))) && !clockWords.in(name(i)) && !otherWords.in(name(i))
	})
	if times == nil {
		times = filter(columns, func(i int) bool { return !clockWords.in(name(i)) && !s.isIndex(i) })
	}
	if len(times) > 1 { // a column "time" that only rises says when each row was measured
		times = filter(times, func(i int) bool {
			return !vocabulary{"time", "t", "zeit"}.in(name(i)) || len(s.body) < 3 || !slices.IsSorted(s.numbers(i))
		})
	}
	switch {
	case len(times) == 1 && (s.stored || !s.endsInterval(times[0])):
		return times[0], nil
	case len(times) == 1:
		return 0, s.errorf(s.header.line, "%.60q says when something ended, not how long it took; "+
			"add a column such as latency_ms", name(times[0]))
	case len(columns) == 0:
		return 0, s.errorf(s.header.line, "no column below %.80q has times; name the column in samples(), and give it a unit, as in delay_ms", s.header.text)
	case len(times) == 0:
		times = columns
	}
	return 0, &AmbiguousError{File: s.name, What: "columns", Names: lists.Distinct(times, name)}
}

// endsInterval reports whether a column is like end_ms, beside a column start_ms.
func (s *sheet) endsInterval(column int) bool {
	start := strings.Replace(strings.ToLower(s.header.cells[column]), "end", "start", 1)
	return !slices.Contains([]int{-1, column}, s.index(start))
}

// reportUnused names the columns that are not used. It refuses a table that looks like a histogram whose
// counts have an unknown name.
func (s *sheet) reportUnused(columns []int, named bool) error {
	if len(columns) == 0 {
		return nil
	}
	name := func(i int) string { return cmp.Or(s.header.cells[i], "no. "+strconv.Itoa(i+1)) }
	data := filter(columns, func(i int) bool {
		return !s.isIndex(i) && !clockWords.in(name(i)) && !clockTime.MatchString(s.body[0].at(i))
	})
	times := s.numbers(s.timeColumn)
	if len(data) == 1 && s.weightColumn < 0 && len(times) > 1 && slices.IsSorted(times) && len(slices.Compact(times)) == len(s.body) &&
		s.numbers(data[0]) != nil && unitsIn(name(data[0]), false) == nil && !timeWords.in(name(data[0])) && !otherWords.in(name(data[0])) {
		both := Reference{File: s.name, Names: []string{name(s.timeColumn), name(data[0])}}
		if !named {
			return s.errorf(s.header.line, "the column %s can say how often each time occurred; if so write %v, or else name only the column of times",
				name(data[0]), both)
		}
		s.warn("has the column %s, which is not used; if it says how often each time occurred, use %v", name(data[0]), both)
	} else if data != nil && !named && s.weightColumn < 0 {
		s.warn("has columns that are not used: %s; use %v to confirm this", list(lists.Distinct(columns, name)),
			Reference{File: s.name, Names: []string{name(s.timeColumn)}})
	} else {
		s.note("columns that are not used: %s", list(lists.Distinct(columns, name)))
	}
	return nil
}
