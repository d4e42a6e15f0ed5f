package measured

import (
	"bufio"
	"encoding/csv"
	"slices"
	"strings"
)

// A table is a CSV file, columns that are separated by spaces, or the tables of a Markdown page.
type table struct {
	*file
	separator    rune // 0 if there is only one column
	declaredMark byte // decimal mark that a title names, or 0
	rows         []row
}

// A row is a line of a table that is not empty.
type row struct {
	line  int
	text  string
	cells []string // without empty cells at the end, but at least one

	comment bool // the line starts with #, or is outside the tables of a Markdown page
	header  bool // Markdown marks the row as a header
}

// at returns the i-th cell, which is empty if the row is shorter.
func (r *row) at(i int) string {
	if i < len(r.cells) {
		return r.cells[i]
	}
	return ""
}

// words returns the text of the row without separators.
func (r *row) words() string {
	if r.comment {
		return strings.Trim(r.text, "#,;\t *")
	}
	return strings.Join(r.cells, ", ")
}

var (
	markdownRule = newPattern(`^[-:|+= ]*(--|==|\|:?-:?\|)[-:|+= ]*$`)
	markup       = newPattern(`(?i)\[([^\]]*)\]\([^)]*\)|<sup>.*?</sup>|\[\^\w+\]|</?(?:br|b|i|em|strong|span|code|nobr)\b[^>]*>|&nbsp;`)
	declaration  = newPattern(`(?i)\bdecimal (comma|point)\b`)
	namedSep     = newPattern(`^"?sep=(.)"?[,;\t]*$`)
	quotedText   = newPattern(`"[^"]*"`)
	cellError    = newPattern(`^#(N/A|NV|[A-Z/0]+[!?])`)
	wideSpace    = newPattern(`\s{2,}`)
	decimalComma = newPattern(`(\d),(\d)`)
	otherFormat  = newPattern(`(?i)^\s*(\{\s*"|\[\s*[{\["]|<(!doctype|html|table|\?xml|div))`)
)

// parseTable divides the text into rows and cells.
func (f *file) parseTable() (*table, error) {
	if len(f.stamped) > MaxTableSize && !f.stored {
		return nil, f.errorf(0, "is larger than %d MiB, the limit for a table; keep only a part of it, or use a histogram",
			MaxTableSize>>20)
	}
	if m := otherFormat.FindStringSubmatch(f.stamped); m != nil && m[2] != "" {
		return nil, f.errorf(0, "is HTML or XML; copy the table into a spreadsheet, and save it as CSV")
	} else if m != nil {
		return nil, f.errorf(0, "is JSON, but not from fio, so its format is unknown; %s", knownFormats)
	}
	t, lines := &table{file: f}, strings.Split(f.stamped, "\n")
	hasLabels := f.beginsWithData(lines)
	if allLines(lines, hasTimestamp) && !hasLabels { // otherwise a header names their column
		lines = strings.Split(f.text, "\n")
	}
	if i := slices.IndexFunc(lines, func(s string) bool { return len(s) > MaxLineSize }); i >= 0 {
		return nil, f.errorf(i+1, "is longer than %d bytes; put one time on each line", MaxLineSize)
	}
	if !hasLabels {
		f.fromPandas(lines)
	}
	t.rows = make([]row, 0, len(lines))
	if m := namedSep.FindStringSubmatch(strings.Trim(lines[0], " ")); m != nil && m[1] != `"` { // Excel can name the separator
		t.separator, lines[0] = []rune(m[1])[0], ""
	} else {
		t.separator = findSeparator(lines)
	}
	if t.separator == 0 && f.hasColumns {
		t.separator = ','
	}
	if err := t.splitRows(lines); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(t.rows, func(r row) bool { return !isComment(r.text) }) {
		return nil, f.errorf(0, "is empty; put one time on each line")
	}
	t.removeMargin()
	return t, nil
}

// splitRows divides the lines at the separator, and adds them as rows.
func (t *table) splitRows(lines []string) error {
	buffer, width, inTitles := bufio.NewReader(nil), 0, true
	if t.separator == ' ' {
		width = widthOf(lines)
	}
	for i := 0; i < len(lines); i++ {
		r := row{line: i + 1, text: strings.TrimSpace(lines[i])}
		r.comment = isComment(r.text)
		switch {
		case markdownRule.MatchString(r.text) && (t.separator == '|' || !strings.Contains(r.text, " ") && len(r.text) > 3 || t.separator == ' '):
			if n := len(t.rows) - 1; n >= 0 && t.rows[n].line == i && strings.Contains(r.text, "|") && !slices.ContainsFunc(t.rows[n].cells, isNumber) {
				t.rows[n].header = true
			}
			continue
		case t.separator == '|':
			r.comment = r.comment || !strings.Contains(r.text, "|")
			r.cells = strings.Split(strings.TrimPrefix(markup.ReplaceAllString(r.text, " $1"), "|"), "|")
		case t.separator == ' ':
			r.cells = splitAtSpaces(strings.TrimLeft(r.text, "# "), width)
			if inTitles {
				fits := (len(r.cells) == width || len(r.cells) == width-1) && (i+1 == len(lines) || strings.TrimSpace(lines[i+1]) != "") || wideSpace.MatchString(r.text)
				inTitles = r.comment || r.text == "" || !fits && len(wordPattern.FindAllString(r.text, 3)) == 3
				r.comment = inTitles
			}
		default:
			var more int
			r.cells, more = splitCSV(lines[i:], t.separator, buffer)
			i += more
		}
		t.readRemarks(&r, i < 100)
		if r.tidy() {
			t.rows = append(t.rows, r)
		}
		if len(r.cells) > MaxColumns && !r.comment {
			return t.errorf(r.line, "has more than %d columns; put one time on each line, or remove columns", MaxColumns)
		}
	}
	return nil
}

// readRemarks looks for what a row says about the numbers.
func (t *table) readRemarks(r *row, nearTop bool) {
	if m := declaration.FindStringSubmatch(r.text); m != nil {
		t.declaredMark = map[string]byte{"comma": ',', "point": '.'}[strings.ToLower(m[1])]
	}
	if nearTop && len(r.cells) > 0 && (r.comment || strings.Join(r.cells[1:], "") == "") && hasFactor(r.text) && !isValue(r.text) {
		t.warn("has %.60q in line %d, but a multiple of a unit is not applied; convert the numbers to ms", r.text, r.line)
	}
}

func isComment(line string) bool {
	return strings.HasPrefix(line, "//") || strings.HasPrefix(line, "#") && !cellError.MatchString(line) && strings.IndexAny(line, ",;\t") != 1
}

// tidy removes decoration and empty cells at the end. It reports whether any cell is left.
func (r *row) tidy() bool {
	for i, s := range r.cells {
		s = strings.TrimSpace(s)
		if s != "*" {
			s = strings.Trim(s, " *`")
		}
		if strings.ContainsAny(s, "\n\t") || strings.Contains(s, "  ") {
			s = strings.Join(strings.Fields(s), " ")
		}
		r.cells[i] = s
	}
	for len(r.cells) > 0 && r.cells[len(r.cells)-1] == "" {
		r.cells = r.cells[:len(r.cells)-1]
	}
	return len(r.cells) > 0
}

// removeMargin removes the columns at the left that are empty in each row.
func (t *table) removeMargin() {
	margin := MaxSize
	for _, r := range t.rows {
		if !r.comment {
			margin = min(margin, slices.IndexFunc(r.cells, func(s string) bool { return s != "" }))
		}
	}
	for i, r := range t.rows {
		if !r.comment {
			t.rows[i].cells = r.cells[margin:]
		}
	}
}

// findSeparator returns the separator of the cells, or 0 if there is only one column.
func findSeparator(lines []string) rune {
	var sample []string
	for _, line := range lines {
		s := strings.TrimSpace(line)
		if strings.HasPrefix(s, "|") || strings.Contains(s, "|") && markdownRule.MatchString(s) {
			return '|'
		}
		if s != "" && !isComment(s) && len(sample) < 200 {
			sample = append(sample, quotedText().ReplaceAllStringFunc(line, hideSeparators))
		}
	}
	count := func(separator string) int {
		return len(filter(sample, func(s string) bool {
			if separator == "\t" { // a tab can be only space around another separator
				s = strings.NewReplacer(",\t", ",", ";\t", ";").Replace(strings.TrimSpace(s))
			}
			return strings.Contains(s, separator)
		}))
	}
	commas := count(",")
	for _, separator := range []string{"\t", ";", "|"} {
		if n := count(separator); 2*n > commas && (3*n > len(sample) || commas == 0 && n > 1) {
			return rune(separator[0])
		}
	}
	// A comma between digits separates cells only if the header has a comma too.
	first := slices.IndexFunc(sample, func(s string) bool {
		return slices.ContainsFunc(splitAtSpaces(strings.ReplaceAll(s, ",", "  "), 0), isValue)
	})
	if first < 0 {
		first = slices.IndexFunc(sample, func(s string) bool { return slices.ContainsFunc(strings.Fields(s), isValue) })
	}
	if first < 0 {
		return ','
	}
	header, body := "", sample[first:]
	if first > 0 {
		header = strings.TrimSpace(sample[first-1])
	}
	name, unit, hasComma := strings.Cut(header, ",")
	hasComma = hasComma && !(strings.HasPrefix(unit, " ") && unitNames[strings.TrimSpace(unit)] != 0 && timeWords.in(name)) // "Delay, ms"
	hasComma = hasComma || slices.ContainsFunc(strings.Split(body[0], ",")[1:], isAddress)
	if hasComma || 2*len(filter(body, func(s string) bool { return strings.Contains(decimalComma.ReplaceAllString(s, "$1"), ",") })) >= len(body) {
		return ','
	}
	single := filter(body, func(s string) bool {
		n := len(splitAtSpaces(s, 0))
		return n == 1 || isValue(strings.TrimSpace(s)) && n != len(splitAtSpaces(header, 0))
	})
	if 2*len(single) >= len(body) {
		return 0
	}
	return ' '
}

// hideSeparators changes a quoted cell so that it has no separator. A number stays a number.
func hideSeparators(quoted string) string {
	return strings.NewReplacer(`"`, "", ",", ".", ";", "_", "\t", "_", "|", "_", " ", "").Replace(quoted)
}

// splitCSV returns the cells of the first line. A quoted cell can continue in further lines; more is their
// number.
func splitCSV(lines []string, separator rune, buffer *bufio.Reader) (cells []string, more int) {
	if separator == 0 {
		separator = '\x1f'
	}
	if text := lines[0]; strings.Contains(text, `"`) && !isComment(text) {
		for strings.Count(text, `"`)%2 == 1 && more < min(5, len(lines)-1) {
			more++
			text += "\n" + lines[more]
		}
		buffer.Reset(strings.NewReader(strings.TrimRight(text, " ")))
		r := csv.NewReader(buffer)
		r.Comma, r.TrimLeadingSpace = separator, separator != '\t'
		if cells, err := r.Read(); err == nil {
			return cells, more
		}
	}
	if isComment(lines[0]) {
		return strings.Split(strings.TrimLeft(lines[0], "#/"), string(separator)), 0
	}
	return strings.Split(lines[0], string(separator)), 0 // any quotes are ordinary text
}

// widthOf returns the number of cells in the last line that ends with a value.
func widthOf(lines []string) int {
	for _, line := range slices.Backward(lines) {
		if cells := splitAtSpaces(line, 0); len(cells) > 0 && isValue(cells[len(cells)-1]) {
			return len(cells)
		}
	}
	return 0
}

// splitAtSpaces splits a line at wide spaces. It splits at each space if the line has no wide space, or if
// that gives the expected number of cells. A unit stays with the word before it.
func splitAtSpaces(line string, width int) []string {
	wide := wideSpace.Split(strings.TrimSpace(line), -1)
	var narrow []string
	for i, s := range strings.Fields(line) {
		bare := strings.Trim(s, "()[]")
		if i > 0 && unitNames[bare] != 0 && (bare != "us" || s != bare || isNumber(narrow[len(narrow)-1])) {
			narrow[len(narrow)-1] += " " + s
		} else {
			narrow = append(narrow, s)
		}
	}
	if len(wide) == 1 || len(wide) != width && len(narrow) == width {
		return narrow
	}
	return wide
}
