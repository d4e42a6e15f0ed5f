package measured

import (
	"slices"
	"strings"
)

// This file decides which rows of a sheet are titles, the header and data.

var (
	// damagedNumber matches a cell that is probably a number with a mistake. It does not match "99th".
	damagedNumber = newPattern(`^[-+]?[.,]?\d[^\pL]*(\pL|\pL?[^\PLt]\pL)?[^\pL]*$|^\d+[.,]\d+[/:]`)
	rowCount      = newPattern(`^\(?\d+ rows?\b`) // as clients of databases print it
	summaryLabel  = newPattern(`(?i)^(total|sum|summe|gesamt|average|avg|mean|mittelwert|moyenne|` +
		`median|min|minimum|max|maximum|std ?dev|stdev|count|p\d\d[\d.]*):?$`)
)

func resemblesValue(cell string) bool { return isValue(cell) || damagedNumber.MatchString(cell) }

func isData(r row) bool {
	return !r.comment && !r.header && slices.ContainsFunc(r.cells, resemblesValue)
}

// canBeHeader reports whether a row has names of columns. The argument names has those that the scenario expects.
func canBeHeader(r row, names []string) bool {
	return !r.comment && (len(names) > 0 && slices.Contains(r.cells, names[0]) || !isData(r) && slices.ContainsFunc(r.cells, canBeName))
}

func canBeName(cell string) bool { return !isMissing(cell) || strings.EqualFold(cell, "x") }

// namesValueOf reports whether a row has a name above some value of a row of data.
func namesValueOf(r, data row) bool {
	for i, cell := range data.cells {
		if resemblesValue(cell) && canBeName(r.at(i)) {
			return true
		}
	}
	return false
}

func namesTime(r row) bool {
	return slices.ContainsFunc(r.cells, func(c string) bool { return unitsIn(c, false) != nil || timeWords.in(c) })
}

// findHeader divides the rows into titles, header and body.
func (s *sheet) findHeader(names []string) {
	header, first := s.findData(names)
	if first < len(s.rows) {
		for i, r := range slices.Backward(s.rows[:header+1]) { // a row such as "ams," is data without a time
			if canBeHeader(r, names) && namesValueOf(r, s.rows[first]) {
				header = i
				break
			}
		}
		switch width := len(s.rows[first].cells); {
		case width == 1:
		case header < 0 && first > 0 && s.rows[first-1].comment && len(s.rows[first-1].cells) == width: // "# seq delay_ms"
			header = first - 1
		case header >= 0 && len(s.rows[header].cells) == 1 && s.separator == ' ': // the row is a title
			header = -1
		}
	}
	s.body = s.rows[header+1:]
	s.readTitles(header, first)
	if header >= 0 {
		s.header = s.rows[header]
	}
	if header > 0 && !slices.ContainsFunc(names, func(n string) bool { return s.index(n) >= 0 }) {
		s.joinUnits(s.rows[header-1])
	}
}

// findData returns the index of the first row of data, and that of the last possible header above it or -1.
func (s *sheet) findData(names []string) (header, first int) {
	isHeader := func(r row) bool { return canBeHeader(r, names) }
	header, belowTimes := -1, false
	for i, r := range s.rows {
		switch {
		case belowTimes && (isDamagedData(r, s.rows[header]) || !s.stored && slices.ContainsFunc(r.cells, cellError.MatchString)):
			return header, i
		case isHeader(r):
			header, belowTimes = i, namesTime(r)
		case !isData(r):
		case isValue(r.cells[0]), belowTimes && len(s.rows[header].cells) > 1, !s.headerFollows(i, isHeader): // not a title such as "Packets,100"
			return header, i
		}
	}
	return slices.IndexFunc(s.rows, isHeader), len(s.rows)
}

// isDamagedData reports whether a row directly below a header has a cell such as "about 12" or "#DIV/0!".
func isDamagedData(r, header row) bool {
	return r.line == header.line+1 && len(r.cells) == len(header.cells) && !r.comment && !r.header &&
		(slices.ContainsFunc(strings.Fields(r.text), isNumber) || cellError.MatchString(r.text))
}

// headerFollows reports whether a header that names a time is among the next rows, with data below it.
func (s *sheet) headerFollows(i int, isHeader func(row) bool) bool {
	return i < 30 && slices.ContainsFunc(s.rows[i:min(30, len(s.rows)-1)], func(r row) bool { return isHeader(r) && namesTime(r) })
}

// readTitles takes the unit and the path from the rows above the data, except from the header.
func (s *sheet) readTitles(header, first int) {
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
}

// joinUnits handles a header that has only units. It adds them to the names in the row above.
func (s *sheet) joinUnits(above row) {
	units := s.header.cells
	isName := func(c string) bool {
		return !isMissing(c) && unitNames[strings.Trim(c, "()[]")] == 0 && strings.Trim(c, "()[]%") != ""
	}
	if above.comment || len(above.cells) < max(2, len(units)) || slices.ContainsFunc(units, isName) {
		return
	}
	s.header, s.meaning.unit = above, 0
	for i, unit := range units {
		if !isMissing(unit) {
			s.header.cells[i] += " (" + strings.Trim(unit, "()[]") + ")"
		}
	}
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
			return s.errorf(r.line, "has %d columns, but no header says what they are; add a first line such as delay_ms,count", len(r.cells))
		case s.header.cells != nil && len(r.cells) > len(s.header.cells):
			return s.errorf(r.line, "has %d columns, but the header in line %d has %d; name each column, and put a number with a comma into quotes",
				len(r.cells), s.header.line, len(s.header.cells))
		case s.separator == ' ' && len(r.cells) < len(s.header.cells):
			return s.errorf(r.line, "has %d columns, but the header in line %d has %d; put - in empty cells, or separate the columns by tabs",
				len(r.cells), s.header.line, len(s.header.cells))
		default:
			body = append(body, r)
		}
	}
	if totals.n > len(body) {
		return summaryError{s.errorf(totals.line, "%.60q is a statistic, not a measurement; %s", totals.text, summaryRemedy)}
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
	if rowCount.MatchString(r.text) {
		return true
	}
	return !slices.ContainsFunc(r.cells, isValue) && !isMissing(r.cells[0]) && !damagedNumber.MatchString(r.cells[0]) &&
		len(wordPattern.FindAllString(r.text, 2)) > 1
}
