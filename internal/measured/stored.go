package measured

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/text/number"
	"raftzab/internal/text/spreadsheet"
	"raftzab/internal/text/textfile"
)

// Results store the text of their files, and earlier versions accepted some that Read refuses: 1.0 read each table
// literally, and up to 1.8, any line with an address and a time passed for a reply of ping. This file keeps such results
// readable.

// ReadStored is like Read, for a file that is stored with results. If Read refuses the file, ReadStored reads
// it as an earlier version did, and the refusal becomes a warning.
func ReadStored(r Reference, text string, p Purpose) (*Samples, error) {
	f, refusal := clean(r.File, text, true)
	if refusal == nil {
		asPing := *f
		s, err := f.samples(f.recognize(p), r, p)
		if err == nil {
			return s, nil
		}
		refusal = err
		if s, err := asPing.samples(pingFormat, r, p); err == nil {
			s.Warnings = append(s.Warnings, refusal.Error())
			return s, nil
		}
	}
	spans := parseLiterally(text).spans(r.Names)
	if totalWeight(spans) == 0 {
		return nil, refusal
	}
	description := Description{File: r.File, Format: "table", Unit: "ms", Warnings: []string{refusal.Error()}}
	return &Samples{Description: description, Count: int64(totalWeight(spans)), Median: median(spans), P99: quantile(spans, 0.99),
		Halved: r.Half, Distribution: distribution(cmp.Or(r.written, r.String()), spans, r.Half)}, nil
}

// ReadStoredPoints is like ReadPoints, for the copy in a results directory. If ReadPoints refuses the file, the refusal becomes
// a warning, and the rows with plain numbers count.
func ReadStoredPoints(name string, data []byte, rows []string) *Points {
	text := string(textfile.Stored(data))
	p, refusal := ReadPoints(name, text, rows)
	if refusal == nil {
		return p
	}
	p = &Points{Description: Description{File: name, Warnings: []string{refusal.Error()}}}
	for _, cells := range parseLiterally(commentLine.ReplaceAllString(text, "")).rows {
		r := row{cells: cells}
		switch x, y := number.Parse(r.at(1)), number.Parse(r.at(2)); {
		case math.IsNaN(y):
		case rows != nil:
			p.All = append(p.All, Point{Series: r.at(0), Row: r.at(1), Y: y})
		case !math.IsNaN(x):
			p.All = append(p.All, Point{Series: r.at(0), X: x, Y: y})
		}
	}
	return p
}

var commentLine = newPattern(`(?m)^#.*\n`)

// A literalTable has the cells of a CSV file or of a Markdown page, without empty rows.
type literalTable struct {
	rows         [][]string
	decimalComma bool
}

func parseLiterally(text string) (t literalTable) {
	if strings.Contains("\n"+text, "\n|") {
		for line := range strings.Lines(text) {
			line = strings.TrimSpace(line)
			if strings.HasPrefix(line, "|") {
				t.rows = append(t.rows, strings.Split(strings.Trim(line, "|"), "|"))
			}
		}
	} else {
		r, comma := spreadsheet.Reader([]byte(text))
		r.ReuseRecord = false
		t.rows, _ = r.ReadAll() // an error gives no rows
		t.decimalComma = comma
	}
	for _, cells := range t.rows {
		for i := range cells {
			cells[i] = strings.Trim(cells[i], " \t\u00a0*`")
		}
	}
	t.rows = slices.DeleteFunc(t.rows, func(cells []string) bool { return strings.Join(cells, "") == "" })
	return t
}

// literalUnits are in the order in which a header is searched for them.
var literalUnits = []string{"ms", "us", "µs", "μs", "ns", "s"}

// time returns the time in a cell. The argument unit applies if the cell has none.
func (t literalTable) time(cell string, unit time.Duration) (time.Duration, bool) {
	if i := slices.IndexFunc(literalUnits, func(u string) bool { return strings.HasSuffix(cell, u) }); i >= 0 {
		cell, unit = strings.TrimSpace(strings.TrimSuffix(cell, literalUnits[i])), unitNames[literalUnits[i]]
	}
	if t.decimalComma {
		cell = strings.Replace(cell, ",", ".", 1)
	}
	x, err := strconv.ParseFloat(cell, 64)
	d, ok := toTime(x, unit)
	return d, ok && err == nil && unit != 0
}

// spans returns the times of the first column, or of the named columns of times and counts. It returns nil if
// a cell is not valid.
func (t literalTable) spans(names []string) (spans []span) {
	if len(t.rows) == 0 {
		return nil
	}
	rows, times, counts, unit := t.rows, 0, -1, time.Duration(0)
	if _, isTime := t.time(rows[0][0], time.Second); !isTime || len(names) > 0 {
		header := rows[0]
		if len(names) == 0 && len(header) == 2 && strings.EqualFold(header[1], "count") {
			counts = 1
		}
		if len(names) > 0 {
			times = slices.Index(header, names[0])
		}
		if len(names) > 1 {
			counts = slices.Index(header, names[1])
		}
		if times < 0 {
			return nil
		}
		words := strings.FieldsFunc(strings.ToLower(header[times]), func(r rune) bool { return strings.ContainsRune("_ ()[]-", r) })
		if i := slices.IndexFunc(literalUnits, func(u string) bool { return slices.Contains(words, u) }); i >= 0 {
			unit = unitNames[literalUnits[i]]
		}
		rows = rows[1:]
	}
	for _, cells := range rows {
		r, count := row{cells: cells}, "1"
		if counts >= 0 {
			count = r.at(counts)
		}
		d, ok := t.time(r.at(times), unit)
		n, err := strconv.ParseInt(count, 10, 32)
		if !ok || err != nil || n < 0 {
			return nil
		}
		spans = append(spans, span{d, d, float64(n)})
	}
	return spans
}
