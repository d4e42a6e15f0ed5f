package measured

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// MaxPoints limits the published values of one file, because each becomes a shape in a figure.
const MaxPoints = 100_000

// A Point is a row of a table of published values.
type Point struct {
	Line   int
	Series string
	Row    string  // the text of x
	X, Y   float64 // X is 0 if the figure has rows
}

// Points are the published values of one file.
type Points struct {
	Description
	All []Point
}

const (
	pointColumns = "use three columns: the series, x and y"

	// meanKeyword is the y of a row with a published mean, which is not a point of a curve.
	meanKeyword = "mean"
)

// ReadPoints reads a table with the columns series, x and y. The argument rows has the names of a figure's rows. If it is nil,
// x is a number.
func ReadPoints(name, text string, rows []string) (*Points, error) {
	if isBlank(commentLine.ReplaceAllString(text, "")) {
		return nil, fmt.Errorf("%s has no values; %s", name, pointColumns)
	}
	f, err := clean(name, text, false)
	if err != nil {
		return nil, err
	}
	if program := f.recognize(Other).program; program != "" {
		return nil, f.errorf(0, "is the output of %s, not a table of published values; %s", program, pointColumns)
	}
	f.hasColumns = true
	t, err := f.parseTable()
	if err != nil {
		return nil, err
	}
	body, err := t.pointRows(rows)
	if err != nil {
		return nil, err
	}
	xs := make([]float64, len(body))
	if rows == nil {
		xs, err = t.pointNumbers(body, 1, 2)
	}
	ys, errY := t.pointNumbers(body, 2, 1)
	if err := cmp.Or(err, errY); err != nil {
		return nil, err
	}
	p := &Points{Description: f.describe("published values", "")}
	for i, r := range body {
		p.All = append(p.All, Point{Line: r.line, Series: r.cells[0], Row: r.cells[1], X: xs[i], Y: ys[i]})
	}
	return p, nil
}

// pointRows returns the series, x and y of each row. Only comments, a header and the titles above it can lack them.
func (t *table) pointRows(names []string) (body []row, err error) {
	rows := filter(t.rows, func(r row) bool { return !r.comment })
	var header row
	if i := slices.IndexFunc(rows, func(r row) bool { return len(r.cells) >= 3 }); i >= 0 {
		r := rows[i]
		namesRow := slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, r.cells[1]) })
		if !namesRow && !slices.ContainsFunc(r.cells[1:], resemblesValue) && canBeName(r.cells[2]) {
			header, rows = r, rows[i+1:]
		}
	}
	if isMatrix(header, rows) {
		return nil, t.errorf(header.line, "is the header of a matrix; %s", pointColumns)
	}
	columns, width := pointColumnsOf(header)
	for _, r := range rows {
		cells := []string{r.at(columns[0]), r.at(columns[1]), r.at(columns[2])}
		switch {
		case slices.Equal(r.cells, header.cells), strings.EqualFold(cells[2], meanKeyword):
		case len(r.cells) > width:
			return nil, t.errorf(r.line, "has %d columns; %s, and put a cell with a comma into quotes",
				len(r.cells), pointColumns)
		case cells[2] == "":
			return nil, t.errorf(r.line, "%.60q lacks a value; %s, or begin a comment with #", r.text, pointColumns)
		default:
			body = append(body, row{line: r.line, cells: cells})
		}
	}
	switch {
	case body == nil:
		return nil, t.errorf(0, "has no values; %s", pointColumns)
	case len(body) > MaxPoints:
		return nil, t.errorf(0, "has more than %d values; keep only a part of them", MaxPoints)
	}
	return body, nil
}

// pointColumnsOf returns the columns of the series, x and y, and the number of all columns. Only a header with the names x and y
// allows another order, or further columns.
func pointColumnsOf(header row) (columns [3]int, width int) {
	names := strings.Split(strings.ToLower(strings.Join(header.cells, "\n")), "\n")
	x, y, series := slices.Index(names, "x"), slices.Index(names, "y"), slices.Index(names, "series")
	if series < 0 {
		series = slices.IndexFunc(names, func(name string) bool { return name != "" && name != "x" && name != "y" })
	}
	if min(series, x, y) < 0 {
		return [3]int{0, 1, 2}, 3
	}
	return [3]int{series, x, y}, len(names)
}

// pointNumbers returns the numbers in a column. The other column can show their decimal mark.
func (t *table) pointNumbers(body []row, column, other int) (numbers []float64, err error) {
	var cells []cell
	for _, r := range body {
		cells = append(cells, cell{r.cells[column], r.line})
		if decimalMark(r.cells[other]) != 0 {
			cells = append(cells, cell{r.cells[other], r.line})
		}
	}
	mark, err := t.findDecimalMark(cells)
	if err != nil {
		return nil, err
	}
	for _, r := range body {
		x, ok := parseNumber(r.cells[column], mark)
		if !ok {
			return nil, t.errorf(r.line, "%.60q is not a number; %s, and write the numbers without units",
				r.cells[column], pointColumns)
		}
		numbers = append(numbers, x)
	}
	return numbers, nil
}
