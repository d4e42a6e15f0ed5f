package measured

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A sheet is a table of times: titles, an optional header, and rows of values.
type sheet struct {
	*table
	header  row // has no cells if the table lacks a header
	body    []row
	meaning meaning

	// These fields are indexes of columns, or -1.
	timeColumn, lowColumn, weightColumn, unitColumn int
	named                                           bool // the scenario names the column of weights
}

var (
	// damagedNumber matches a cell that is probably a number with a mistake. It does not match "99th".
	damagedNumber = regexp.MustCompile(`^[-+]?[.,]?\d[^\pL]*(\pL|\pL?[^\PLt]\pL)?[^\pL]*$|^\d+[.,]\d+[/:]`)
	summaryLabel  = regexp.MustCompile(`(?i)^(total|sum|summe|gesamt|average|avg|mean|mittelwert|moyenne|median|min|minimum|max|maximum|std ?dev|stdev|count|p\d\d[\d.]*):?$`)

	clockWords = vocabulary{"timestamp", "ts", "epoch", "unix", "date", "datetime", "datum", "zeitstempel", "at", "start", "uptime", "offset", "since"}
	indexWords = vocabulary{"seq", "sequence", "index", "id", "no", "nr", "i"}
	otherWords = vocabulary{"jitter", "timeout", "interval", "stddev", "stdev", "mdev", "ttl", "loss"}
)

// isUnitHeader reports whether a column with this name has the unit of each row.
func isUnitHeader(name string) bool {
	return slices.Contains([]string{"unit", "units", "einheit", "unité", "unidad"}, strings.ToLower(name))
}

// isValue reports whether a cell is a number or a bucket.
func isValue(s string) bool {
	if isNumber(s) {
		return true
	}
	_, _, ok := splitBucket(s)
	return ok
}

// readColumn reads the times in a table. The names are the column of times, the column of counts and a unit.
func readColumn(f *file, names []string, _ Purpose) (reading, error) {
	t, err := f.parseTable()
	if err != nil {
		return reading{}, err
	}
	s := &sheet{table: t, lowColumn: -1, weightColumn: -1, unitColumn: -1}
	s.findHeader(names)
	var given time.Duration
	if n := len(names) - 1; n >= 0 && s.index(names[n]) < 0 && unitNames[names[n]] != 0 {
		names, given = names[:n], unitNames[names[n]]
	}
	if err := s.selectRows(); err != nil {
		return reading{}, err
	}
	if len(s.body) == 0 {
		return reading{}, nil
	}
	if err := s.findColumns(names); err != nil {
		return reading{}, err
	}
	name := s.header.at(s.timeColumn)
	s.meaning, err = f.withHeader(s.meaning, cell{name, s.header.line})
	switch {
	case err != nil:
		return reading{}, err
	case given != 0 && s.meaning.unit != 0 && given != s.meaning.unit:
		return reading{}, f.errorf(0, "has its times in %s, not in %s; remove the unit from samples()", unitSymbols[s.meaning.unit], unitSymbols[given])
	}
	s.meaning.unit = cmp.Or(s.meaning.unit, given)
	x := reading{format: "table", name: name, roundTrip: s.meaning.path == roundTrip}
	entries, err := s.parseEntries(&x)
	if err != nil {
		return x, err
	}
	if i := slices.IndexFunc(entries, func(e entry) bool { return e.high == 0 }); i >= 0 && x.roundTrip && s.weightColumn < 0 {
		f.warn("has a round trip of 0 in line %d, which counts as a time; if the packet was lost, leave the cell empty", entries[i].line)
	}
	x.spans, err = s.toSpans(entries, &x)
	x.probes = x.count + x.lost
	return x, err
}

// findHeader divides the rows into titles, header and body.
func (s *sheet) findHeader(names []string) {
	isData := func(r row) bool {
		return !r.comment && !r.header && slices.ContainsFunc(r.cells, func(c string) bool { return isValue(c) || damagedNumber.MatchString(c) })
	}
	isHeader := func(r row) bool {
		if len(names) > 0 && slices.Contains(r.cells, names[0]) && !r.comment {
			return true
		}
		return !r.comment && !isData(r) && slices.ContainsFunc(r.cells, func(c string) bool { return !isMissing(c) || strings.EqualFold(c, "x") })
	}
	// A title such as "Packets,100" has a number too. Data starts with a value, or follows a header.
	first, header := len(s.rows), -1
	for i, r := range s.rows {
		if header >= 0 && r.line == s.rows[header].line+1 && len(r.cells) == len(s.rows[header].cells) && !r.comment && !r.header &&
			namesTime(s.rows[header]) && (slices.ContainsFunc(strings.Fields(r.text), isNumber) || cellError.MatchString(r.text)) { // "about 12"
			first = i
			break
		}
		if isHeader(r) {
			header = i
		} else if isData(r) && (isValue(r.cells[0]) || !s.headerFollows(i, isHeader) || header >= 0 && namesTime(s.rows[header]) && len(s.rows[header].cells) > 1) {
			first = i
			break
		}
	}
	if first == len(s.rows) {
		header = slices.IndexFunc(s.rows, isHeader)
	}
	if header < 0 && first > 0 && first < len(s.rows) && s.rows[first-1].comment && len(s.rows[first-1].cells) == len(s.rows[first].cells) && len(s.rows[first].cells) > 1 {
		header = first - 1
	}
	if header >= 0 && first < len(s.rows) && len(s.rows[header].cells) == 1 && len(s.rows[first].cells) > 1 && s.separator == ' ' {
		header = -1 // the row is a title
	}
	s.body = s.rows[header+1:]
	var numbers tally
	for i, r := range s.rows[:first] {
		if i < header || r.comment && i != header {
			s.meaning = s.meaning.withTitle(r.words())
		}
		if i < header && isData(r) {
			numbers.add(r.line, r.text)
		}
	}
	if numbers.n > 0 {
		s.warn("has numbers above its header, which are not used: %v", numbers)
	}
	if header >= 0 {
		s.header = s.rows[header]
	}
	onlyUnits := !slices.ContainsFunc(s.header.cells, func(c string) bool {
		return !isMissing(c) && unitNames[strings.Trim(c, "()[]")] == 0 && strings.Trim(c, "()[]%") != ""
	})
	if header > 0 && onlyUnits && len(s.rows[header-1].cells) >= max(2, len(s.header.cells)) && !s.rows[header-1].comment && !slices.ContainsFunc(names, func(n string) bool { return s.index(n) >= 0 }) {
		units := s.header // the units have a row of their own
		s.header, s.meaning.unit = s.rows[header-1], 0
		for i, unit := range units.cells {
			if !isMissing(unit) {
				s.header.cells[i] += " (" + strings.Trim(unit, "()[]") + ")"
			}
		}
	}
}

// headerFollows reports whether a header that names a time is among the next rows, with data below it.
func (s *sheet) headerFollows(i int, isHeader func(row) bool) bool {
	return i < 30 && slices.ContainsFunc(s.rows[i:min(30, len(s.rows)-1)], func(r row) bool { return isHeader(r) && namesTime(r) })
}

func namesTime(r row) bool {
	return slices.ContainsFunc(r.cells, func(c string) bool { return unitsIn(c, false) != nil || timeWords.in(c) })
}

// index returns the index of the column with the given name, or -1. The name can omit a unit in parentheses.
func (s *sheet) index(name string) int {
	if i := slices.Index(s.header.cells, name); i >= 0 {
		return i
	}
	return slices.IndexFunc(s.header.cells, func(c string) bool { return strings.EqualFold(c, name) || strings.HasPrefix(c, name+" (") })
}

// selectRows removes comments, repeated headers, totals and a footer from the body.
func (s *sheet) selectRows() error {
	var totals, footer tally
	end := len(s.body)
	for end > 0 && (s.body[end-1].comment || isSentence(s.body[end-1])) {
		end--
	}
	body := make([]row, 0, len(s.body))
	hasPercentiles := slices.ContainsFunc(s.header.cells, percentileWords.in)
	for i, r := range s.body {
		switch {
		case r.comment:
			if units := unitsIn(r.words(), true); units != nil && len(body) > 0 {
				s.warn("has a comment with a unit below the first time, which is not used: line %d (%.60q)", r.line, r.text)
			}
		case slices.Equal(r.cells, s.header.cells):
		case i >= end && end > 0:
			footer.add(r.line, r.text)
		case len(r.cells) > 1 && summaryLabel.MatchString(r.cells[0]) && !hasPercentiles:
			totals.add(r.line, r.text)
		case s.header.cells == nil && len(r.cells) > 1:
			return s.errorf(r.line, "has %d columns, but no header says what they are; write a first line such as delay_ms,count, or use the output of ping, fio or Prometheus", len(r.cells))
		case s.header.cells != nil && len(r.cells) > len(s.header.cells):
			return s.errorf(r.line, "has %d columns, but the header in line %d has %d; name each column, and put a number with a comma into quotes", len(r.cells), s.header.line, len(s.header.cells))
		case s.separator == ' ' && len(r.cells) < len(s.header.cells):
			return s.errorf(r.line, "has %d columns, but the header in line %d has %d; write - into empty cells, or separate the columns by tabs", len(r.cells), s.header.line, len(s.header.cells))
		default:
			body = append(body, r)
		}
	}
	if totals.n > len(body) {
		return s.errorf(totals.line, "%.60q is a statistic, not a measurement; write the single times, or the columns percentile and delay_ms", totals.text)
	}
	if totals.n > 0 {
		s.warn("has statistics, which are not used: %v", totals)
	}
	if footer.n > 0 {
		s.warn("has text below the table, which is not used: %v", footer)
	}
	s.body = body
	return nil
}

// isSentence reports whether a row is text without a value.
func isSentence(r row) bool {
	return !slices.ContainsFunc(r.cells, isValue) && !isMissing(r.cells[0]) && !damagedNumber.MatchString(r.cells[0]) && len(wordPattern.FindAllString(r.text, 2)) > 1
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
			return s.errorf(0, "has no header, and so no column %q; write a first line that names the columns", name)
		case s.index(name) < 0:
			return s.errorf(0, "has no column %q; name one of %s", name, list(s.header.cells))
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
	return s.reportUnused(filter(free, func(i int) bool { return i != s.timeColumn && i != s.weightColumn && i != s.lowColumn }), len(names) > 0)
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
	case len(times) == 1:
		return times[0], nil
	case len(columns) == 0:
		return 0, s.errorf(s.header.line, "no column below %.80q has times; name the column in samples(), and give it a unit, as in delay_ms", s.header.text)
	case len(times) == 0:
		times = columns
	}
	return 0, &AmbiguousError{File: s.name, What: "columns", Names: namesOf(times, name)}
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
			return s.errorf(s.header.line, "the column %s can say how often each time occurred; if so write %v, or else name only the column of times", name(data[0]), both)
		}
		s.warn("has the column %s, which is not used; if it says how often each time occurred, write %v", name(data[0]), both)
	} else if data != nil && !named && s.weightColumn < 0 {
		s.warn("has columns that are not used: %s; write %v to confirm this", list(namesOf(columns, name)), Reference{File: s.name, Names: []string{name(s.timeColumn)}})
	} else {
		s.note("columns that are not used: %s", list(namesOf(columns, name)))
	}
	return nil
}

// An entry is the content of one row. Its weight is that of the column of weights, or else 1.
type entry struct {
	span
	line  int
	below bool // the cell has only an upper bound, as in "<10"
}

// parseEntries parses the body. It records the unit and the missing values in x.
func (s *sheet) parseEntries(x *reading) ([]entry, error) {
	cells := make([]cell, 0, len(s.body))
	for _, r := range s.body {
		cells = append(cells, cell{r.at(s.timeColumn), r.line})
	}
	mark, err := s.findDecimalMark(cells)
	if err != nil {
		return nil, err
	}
	weigh := s.weigher()
	entries := make([]entry, 0, len(s.body))
	var units unitSet
	var missing tally
	for _, r := range s.body {
		e, text, unit := entry{line: r.line}, r.at(s.timeColumn), s.meaning.unit
		e.weight, err = weigh(r)
		switch {
		case err != nil:
			return nil, err
		case isMissing(text):
			missing.add(r.line, r.text)
			x.lost += int64(e.weight)
			continue
		case s.unitColumn >= 0 && r.at(s.unitColumn) != "":
			unit = unitNames[strings.ToLower(r.at(s.unitColumn))]
			if unit == 0 {
				return nil, s.errorf(r.line, "%.60q is not a unit of time; write for instance ms", r.at(s.unitColumn))
			}
		}
		low, high, isBucket := splitBucket(text)
		if !isBucket {
			low, high = text, text
		}
		if s.lowColumn >= 0 {
			low = r.at(s.lowColumn)
		}
		e.high, e.below = unbounded, low == "" && high != ""
		if high != "" {
			e.high, unit, err = parseTime(high, unit, mark)
			units.add(unit)
		}
		if low == text {
			e.low = e.high
		} else if low != "" && err == nil {
			e.low, _, err = parseTime(low, unit, mark)
		}
		switch {
		case errors.Is(err, errNoUnit):
			return nil, s.errorf(r.line, "%v, or write %v", err, Reference{File: s.name, Names: append(s.chosenNames(), "ms")})
		case err != nil:
			return nil, s.errorf(r.line, "%v", err)
		case e.low > e.high:
			return nil, s.errorf(r.line, "the bucket %.60q ends before it begins; write the lower bound first", r.text)
		}
		entries = append(entries, e)
	}
	if missing.n > 0 {
		s.warn("has no time in %v; that is reported as lost, and not simulated", missing)
	}
	x.unit = units.String()
	return entries, nil
}

// chosenNames returns the names that select the columns that s reads.
func (s *sheet) chosenNames() []string {
	switch {
	case s.named:
		return []string{s.header.at(s.timeColumn), s.header.at(s.weightColumn)}
	case len(s.header.cells) > 1 && s.lowColumn < 0:
		return []string{s.header.at(s.timeColumn)}
	}
	return nil
}
