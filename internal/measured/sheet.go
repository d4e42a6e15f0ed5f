package measured

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"
)

// A sheet is a table of times: titles, an optional header, and rows of values.
type sheet struct {
	*table
	header  row // has no cells if the table lacks a header
	body    []row
	meaning meaning
	mean    time.Duration // that a table of percentiles states, or 0

	// These fields are indexes of columns, or -1.
	timeColumn, lowColumn, weightColumn, unitColumn int
	named                                           bool // the scenario names the column of weights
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
func (t *table) readColumn(names []string) (reading, error) {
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
	x := reading{format: "table", name: s.header.at(s.timeColumn)}
	if s.weightKind() == percentiles {
		x.format = "percentiles"
	}
	if err := s.findMeaning(given); err != nil {
		return x, err
	}
	x.roundTrip = s.meaning.path == roundTrip
	entries, err := s.parseEntries(&x)
	if err != nil {
		return x, err
	}
	if i := slices.IndexFunc(entries, func(e entry) bool { return e.high == 0 }); i >= 0 && x.roundTrip && s.weightColumn < 0 {
		s.warn("has a round trip of 0 in line %d, which counts as a time; if the packet was lost, leave the cell empty", entries[i].line)
	}
	x.spans, err = s.toSpans(entries, &x)
	x.probes = x.count + x.lost
	return x, err
}

// findMeaning reads the header of the times. The argument given is the unit that the scenario names, or 0.
func (s *sheet) findMeaning(given time.Duration) (err error) {
	header := cell{s.header.at(s.timeColumn), s.header.line}
	if _, own := splitUnit(s.body[0].at(s.timeColumn)); own == 0 && s.lowColumn < 0 && mayNameCountry(header.text) {
		if cmp.Or(s.meaning.unit, given) != 0 {
			header.text = countryCode.ReplaceAllString(header.text, "$1 ")
		} else {
			s.warn(`has the column %.60q, whose "us" counts as microseconds; give the unit, as in %v`,
				header.text, Reference{File: s.name, Names: append(s.chosenNames(), "ms")})
		}
	}
	s.meaning, err = s.withHeader(s.meaning, header)
	s.meaning.unit = cmp.Or(s.meaning.unit, given)
	if err == nil && given != 0 && given != s.meaning.unit {
		return s.errorf(0, "has its times in %s, not in %s; remove the unit from samples()", unitSymbols[s.meaning.unit], unitSymbols[given])
	}
	return err
}

// An entry is the content of one row. Its weight is that of the column of weights, or else 1.
type entry struct {
	span
	line  int
	below bool // the cell has only an upper bound, as in "<10"
}

// parseEntries parses the body. It records the unit and the missing values in x.
func (s *sheet) parseEntries(x *reading) ([]entry, error) {
	var mean row
	if s.weightKind() == percentiles {
		mean = s.removeStatistics()
	}
	cells := make([]cell, 0, len(s.body))
	for _, r := range s.body {
		cells = append(cells, cell{r.at(s.timeColumn), r.line})
	}
	mark, err := s.findDecimalMark(cells)
	if err != nil {
		return nil, err
	}
	if s.unitColumn < 0 {
		s.mean, _, _ = parseTime(mean.at(s.timeColumn), s.meaning.unit, mark) // the percentiles suffice without it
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
				return nil, s.errorf(r.line, "%.60q is not a unit of time; try ms", r.at(s.unitColumn))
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
			return nil, s.errorf(r.line, "%v, or use %v", err, Reference{File: s.name, Names: append(s.chosenNames(), "ms")})
		case err != nil:
			return nil, s.errorf(r.line, "%v", err)
		case e.low > e.high:
			return nil, s.errorf(r.line, "the bucket %.60q ends before it begins; put the lower bound first", r.text)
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
