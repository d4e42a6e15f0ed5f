package conclusion

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftzab/analysis/headline"
	"raftzab/internal/text/terminal"
)

// The summary is narrower than other output, so that it fits a terminal of the default size.
const (
	screenWidth = 80
	screenLines = 22 // without the path of the report and the next prompt
	factLabel   = "%-11s"
)

func printHanging(out io.Writer, label, text string) {
	fmt.Fprintln(out, strings.Join(terminal.Wrap(label, strings.Repeat(" ", len(label)), text, screenWidth), "\n"))
}

// Print prints the summary for a terminal, without the answers that it has shown already. If the screen has no room, it omits
// the empty lines.
func (c *Conclusion) Print(screen io.Writer, shown ...string) {
	text := c.summary(shown)
	if strings.Count(text, "\n") > screenLines {
		text = strings.ReplaceAll(text, "\n\n", "\n")
	}
	fmt.Fprint(screen, text)
}

func (c *Conclusion) summary(shown []string) string {
	out, cells := new(strings.Builder), cellsOf(c.Answers...)
	source := "means of real servers"
	if slices.ContainsFunc(cells, func(c Cell) bool { return c.IsSimulated }) {
		source = "SIMULATED means (sim)"
		if slices.ContainsFunc(cells, Cell.IsReal) {
			source = "means, real or simulated (sim)"
		}
	}
	fmt.Fprintf(out, "SUMMARY: %s with 95%% intervals; lower is better\n", source)
	printTable(out, measurementsOf(c.Answers))
	for _, note := range explainSigns(cells) {
		printHanging(out, "", note)
	}
	fmt.Fprintln(out)
	for i, a := range c.Answers {
		if !slices.Contains(shown, a.First.String()) {
			printHanging(out, fmt.Sprint(i+1, ". "), a.First.String())
		}
	}
	if !strings.HasSuffix(out.String(), "\n\n") {
		fmt.Fprintln(out)
	}
	for _, f := range c.Facts {
		printHanging(out, fmt.Sprintf(factLabel, f.Label), f.Text)
	}
	return out.String()
}

// PrintReportPath prints the last line of the summary. It never wraps the path, which users copy.
func (*Conclusion) PrintReportPath(out io.Writer, path string) {
	fmt.Fprintf(out, factLabel+"%s\n", "Report", path)
}

// printTable prints a row for each measurement. If long values leave too little room, the labels wrap.
func printTable(out io.Writer, rows []Measurement) {
	labels, lines := []string{""}, make([]string, 1+len(rows))
	for _, m := range rows {
		labels = append(labels, m.Label())
	}
	for column, system := range headline.Systems {
		texts := []string{nameOf(system)}
		for _, m := range rows {
			texts = append(texts, m.Cells[column].textWithInterval())
		}
		for i, text := range texts {
			lines[i] += fmt.Sprintf("  %*s", terminal.Widest(texts), text)
		}
	}
	room := min(terminal.Widest(labels), screenWidth-terminal.Widest(lines))
	for i, line := range lines {
		label := terminal.Wrap("", "  ", labels[i], room)
		label[0] = fmt.Sprintf("%-*s%s", room, label[0], line)
		fmt.Fprintln(out, strings.Join(label, "\n"))
	}
}

// PrintDetails prints what the summary omits: trials, reference values, warnings, claim IDs and skipped servers.
func (c *Conclusion) PrintDetails(out io.Writer) {
	for _, a := range c.Answers {
		for _, m := range a.Measurements {
			fmt.Fprintln(out, m.Label())
			printHanging(out, "", a.Setting)
			columns := []terminal.Column{{Header: "system"}, {Header: "mean"}, {Header: "95% interval"}, {Header: "trials"},
				{Header: "reference"}}
			for _, cell := range m.Cells {
				for i, text := range []string{cell.Name, cell.Text(), cell.Interval, cell.Trials, cell.Reference} {
					columns[i].Texts = append(columns[i].Texts, text)
				}
			}
			terminal.PrintColumns(out, columns)
			fmt.Fprintln(out)
		}
		for _, w := range a.Warnings {
			printHanging(out, "note: ", w.String())
			fmt.Fprintln(out)
		}
	}
	for _, text := range c.Details {
		printHanging(out, "- ", text)
	}
	fmt.Fprintln(out)
}
