package conclusion

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftzab/analysis/headline"
	"raftzab/internal/text/terminal"
	"raftzab/plots/figure"
)

// A Row has a text for each of headline.Systems. The text "-" means not measured.
type Row struct {
	Label string
	Texts []string
}

func newRow(label string, text func(system string) string) Row {
	r := Row{Label: label}
	for _, system := range headline.Systems {
		r.Texts = append(r.Texts, cmp.Or(text(system), "-"))
	}
	return r
}

func systemsRow() Row { return newRow("", figure.SystemName) }

func (r Row) isEmpty() bool {
	return !slices.ContainsFunc(r.Texts, func(text string) bool { return text != "-" })
}

// print prints the row, unless it is empty. A long text continues below its column.
func (r Row) print(out io.Writer) {
	const labelWidth, width = 12, 22
	if r.isEmpty() {
		return
	}
	lines := []string{"  " + r.Label}
	for column, text := range r.Texts {
		room := width - 1
		if column == len(r.Texts)-1 { // no gap follows
			room = width
		}
		for i, part := range terminal.Wrap("", "", text, room) {
			if i == len(lines) {
				lines = append(lines, "")
			}
			lines[i] = fmt.Sprintf("%-*s%s", labelWidth+column*width, lines[i], part)
		}
	}
	fmt.Fprintln(out, strings.Join(lines, "\n"))
}
