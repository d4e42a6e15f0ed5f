package printable

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/text/escape"
)

// A Span is a title above several columns, whose headings begin with that title and a colon. The first span follows the
// labels of the rows.
type Span struct {
	Title   string
	Columns int
}

// splitHeadings returns the lines of LaTeX with the underlined titles, and the headings without these titles.
func splitHeadings(headings []Cell, spans []Span) (upper string, lower []Cell) {
	if len(spans) == 0 {
		return "", headings
	}
	lower = slices.Clone(headings)
	j := slices.IndexFunc(headings, func(c Cell) bool { return c.Text != "" })
	titles, rules := make([]string, j), make([]string, j)
	for _, s := range spans {
		titles = append(titles, fmt.Sprintf(`\multicolumn{%d}{c}{%s}`, s.Columns, escape.TeX(s.Title)))
		rules = append(rules, fmt.Sprintf(`\multicolumn{%d}{c@{}}{\enspace\hrulefill}`, s.Columns))
		for end := min(j+s.Columns, len(lower)); j < end; j++ {
			lower[j].Text = strings.TrimPrefix(lower[j].Text, s.Title+": ")
		}
	}
	return strings.Join(titles, " & ") + " \\\\[-2ex]\n" + strings.Join(rules, " & ") + " \\\\\n", lower
}
