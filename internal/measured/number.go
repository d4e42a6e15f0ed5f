package measured

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

var (
	numberPattern = newPattern(`^[-+−]?(\d[\d.,'’ ]*|[.,]\d+)([eE][-+]?\d+)?$`)
	groupedDigits = newPattern(`^[1-9]\d{0,2}([.,'’ ]\d{2,3})*[.,'’ ]\d{3}$`)
	eitherMark    = newPattern(`^[1-9]\d{0,2}[.,]\d{3}$`) // 1,234 can be about one or about a thousand
)

// splitUnit separates a number from the unit after it. The unit is 0 if s does not end with one.
func splitUnit(s string) (number string, unit time.Duration) {
	number = strings.TrimRightFunc(s, unicode.IsLetter)
	unit = unitNames[strings.ToLower(s[len(number):])]
	if unit == 0 {
		return s, 0
	}
	return strings.TrimSpace(number), unit
}

// isNumber reports whether s is a number, with or without a unit of time.
func isNumber(s string) bool {
	number, _ := splitUnit(s)
	_, ok := parseNumber(number, '.')
	first, _, _ := strings.Cut(s, " ")
	return ok && !isAddress(first) // 192.168.100.101 has the form of grouped digits
}

// isMissing reports whether a cell says that there is no value.
func isMissing(s string) bool {
	return strings.Trim(s, "-–—*?./") == "" || len(s) < 20 && slices.Contains(missingWords, strings.ToLower(s))
}

var missingWords = []string{"n/a", "n.a.", "na", "#n/a", "#nv", "k.a.", "n/d", "nan", "null", "none", "nil", "x", "no data", "timeout", "timed out", "request timed out", "request timed out.", "lost"}

// decimalMark returns the decimal mark that the form of a number implies, or 0 if the form implies none.
func decimalMark(number string) byte {
	i := strings.LastIndexAny(number, ".,")
	switch {
	case i < 0 || eitherMark.MatchString(number):
		return 0
	case strings.Count(number, number[i:i+1]) > 1: // this mark separates thousands
		return otherMark(number[i])
	}
	return number[i]
}

func otherMark(mark byte) byte { return '.' + ',' - mark }

// parseNumber parses a number in the notation of any country. The argument mark is the decimal mark of
// numbers that do not imply one.
func parseNumber(s string, mark byte) (float64, bool) {
	if mark == '.' && strings.Trim(s, "0123456789") == "." { // the usual form needs no pattern
		x, err := strconv.ParseFloat(s, 64)
		return x, err == nil
	}
	m := numberPattern.FindStringSubmatch(s)
	if m == nil {
		return 0, false
	}
	if implied := decimalMark(m[1] + m[2]); implied != 0 {
		mark = implied
	}
	whole, fraction, _ := strings.Cut(m[1], string(rune(mark)))
	if groupedDigits.MatchString(whole) {
		whole = strings.Join(strings.FieldsFunc(whole, func(r rune) bool { return !unicode.IsDigit(r) }), "")
	}
	x, err := strconv.ParseFloat(whole+"."+fraction+m[2], 64)
	if strings.HasPrefix(s, "-") || strings.HasPrefix(s, "−") {
		x = -x
	}
	return x, err == nil
}

var errNoUnit = errors.New("has no unit; add one to the header, for example delay_ms")

// parseTime parses a time, and also returns its unit. The argument unit applies if s has none.
func parseTime(s string, unit time.Duration, mark byte) (t, used time.Duration, err error) {
	number, own := splitUnit(s)
	if own != 0 {
		unit = own
	}
	x, ok := parseNumber(number, mark)
	switch {
	case !ok:
		return 0, 0, fmt.Errorf("%.60q is not a time; try 12.5", s)
	case unit == 0:
		return 0, 0, fmt.Errorf("%.60q %w", s, errNoUnit)
	}
	t, ok = toTime(x, unit)
	if !ok {
		return 0, 0, fmt.Errorf("%.60q is not a time between 0 and a day; correct the number or its unit, or leave the cell empty", s)
	}
	return t, unit, nil
}

// programNotation converts the numbers of ping and fio. These have no separators of thousands.
var programNotation = strings.NewReplacer(",", ".", "k", "e3", "K", "e3", "M", "e6")

// timeAt parses a time in a line of a program's output.
func (f *file) timeAt(line int, s string, unit time.Duration) (time.Duration, error) {
	t, _, err := parseTime(programNotation.Replace(s), unit, '.')
	if err != nil {
		return 0, f.errorf(line, "%v", err)
	}
	return t, nil
}

// toTime returns x units. It returns false if that time is negative or longer than maxTime.
func toTime(x float64, unit time.Duration) (time.Duration, bool) {
	d := x * float64(unit)
	return time.Duration(d), d >= 0 && d <= float64(maxTime)
}

// A cell is the text of one field of a table.
type cell struct {
	text string
	line int
}

// findDecimalMark returns the decimal mark for numbers such as 1,234 among the times of a table. A title
// decides first, then the other numbers, then the separator of the table.
func (t *table) findDecimalMark(times []cell) (byte, error) {
	implied, large := map[byte]bool{}, false
	var open []cell
	for _, c := range times {
		number, _ := splitUnit(c.text)
		x, ok := parseNumber(number, '.')
		switch {
		case !ok:
		case eitherMark.MatchString(number):
			open = append(open, c)
		case strings.ContainsAny(number, ".,"):
			implied[decimalMark(number)] = true
		default:
			large = large || x >= 100
		}
	}
	switch {
	case len(open) == 0:
		return '.', nil
	case t.declaredMark != 0:
		return t.declaredMark, nil
	case len(implied) == 1 && implied[',']:
		return ',', nil
	case len(implied) == 1:
		return '.', nil
	}
	const remedy = `write "# decimal comma" or "# decimal point" above the table`
	first := open[0]
	mark := first.text[strings.IndexAny(first.text, ".,")]
	mixed := len(implied) > 1 || slices.ContainsFunc(open, func(c cell) bool { return strings.IndexByte(c.text, mark) < 0 })
	switch {
	case mixed, mark == ',' && t.separator != ';' && (t.separator != '\t' || large):
		return mark, t.errorf(first.line, "the mark in %q can separate decimals or thousands; %s", first.text, remedy)
	case large, (mark == ',') != (t.separator == ';'):
		t.warn("has %q in line %d, and its mark counts as a decimal mark; %s", first.text, first.line, remedy)
	}
	return mark, nil
}
