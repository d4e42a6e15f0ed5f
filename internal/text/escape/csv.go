package escape

import (
	"bytes"
	"encoding/csv"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var negativeNumber = regexp.MustCompile(`^-[0-9]+(\.[0-9]+)?(e[-+]?[0-9]+)?$`)

// isFormula reports whether a spreadsheet program could compute s. It ignores leading apostrophes, so that
// FromField can tell an added apostrophe from a typed one.
func isFormula(s string) bool {
	rest := strings.TrimLeft(s, "' \t\r\n")
	return rest != "" && strings.IndexByte("=+-@", rest[0]) >= 0 && !negativeNumber.MatchString(rest)
}

// AppendField appends s to a row of a CSV file, with quotes if they are necessary. Text that looks like a formula
// gets a leading apostrophe, which marks text in spreadsheet programs.
func AppendField(row []byte, s string) []byte {
	if isFormula(s) {
		s = "'" + s
	}
	if first, _ := utf8.DecodeRuneInString(s); !unicode.IsSpace(first) && !strings.ContainsAny(s, ",\"\r\n") {
		return append(row, s...)
	}
	row = append(row, '"')
	for i := range len(s) {
		if s[i] == '"' {
			row = append(row, '"')
		}
		row = append(row, s[i])
	}
	return append(row, '"')
}

// FromField removes the apostrophe that AppendField has added. The argument is a field from a CSV reader.
func FromField(field string) string {
	if strings.HasPrefix(field, "'") && isFormula(field) {
		return field[1:]
	}
	return field
}

// CSV returns the rows as a CSV file.
func CSV(rows [][]string) (text []byte) {
	for _, row := range rows {
		for i, s := range row {
			if i > 0 {
				text = append(text, ',')
			}
			text = AppendField(text, s)
		}
		text = append(text, '\n')
	}
	return text
}

// FromCSV is the inverse of CSV.
func FromCSV(text []byte) ([][]string, error) {
	rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	for _, row := range rows {
		for i := range row {
			row[i] = FromField(row[i])
		}
	}
	return rows, err
}
