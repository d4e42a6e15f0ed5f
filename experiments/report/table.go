package report

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/analysis/summary"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/printable"
	"raftzab/plots/describe"
)

// A Table is a sortable table. The page stores the table as JSON, and renders the table when the reader opens
// it.
type Table struct {
	Caption string
	Head    []string
	Rows    [][]string
}

// Tables returns the non-empty tables of a scenario that has results. The tables list the cells, the measures
// of each cell, and the comparison of live and simulated systems.
func (s *Scenario) Tables() (all []*Table) {
	for _, t := range []*Table{s.cellsTable(), s.measuresTable(), s.comparisonTable()} {
		if len(t.Rows) > 0 {
			all = append(all, t)
		}
	}
	return all
}

// Table returns the numbers on which the verdict of the part is based.
func (p *Part) Table() *Table {
	t := &Table{Caption: "Numbers that decided", Head: []string{"number", "is", "95% from", "to", "n"}}
	for _, n := range p.Numbers {
		e := estimate.OfEvidence(&n)
		texts := e.Texts()
		t.Rows = append(t.Rows, []string{analysis.Warned(n.Of, n.Warning), texts.Value, texts.Low, texts.High, e.Trials()})
	}
	return t
}

// tableOf parses the CSV file of a figure. If the figure is itself a table, each interval stands beside its number.
func tableOf(caption string, text []byte, isTable bool) (*Table, error) {
	rows, err := escape.FromCSV(text)
	if err == nil && len(rows) == 0 {
		err = errors.New("the file is empty")
	}
	if err != nil {
		return nil, err
	}
	if isTable {
		rows = printable.Texts(rows)
	}
	return &Table{caption, rows[0], rows[1:]}, nil
}

// titleOf returns the title with which a caption begins, or "". Above a table, it says what the numbers are.
func titleOf(f *Figure) string {
	if !strings.HasPrefix(f.Caption, f.title) {
		return ""
	}
	return f.title
}

// sweptKeys returns the swept keys in the order of the scenario.
func (s *Scenario) sweptKeys() (keys []string) {
	for _, c := range s.Data.Manifest.Cells {
		for _, x := range c.Swept {
			keys = lists.AppendNew(keys, x.Key)
		}
	}
	return keys
}

// cellColumns returns the leading columns of a row, which identify a cell.
func cellColumns(system, mode, of string, swept []results.Setting, keys []string) []string {
	row := []string{catalog.NameIn(system, mode), mode, of}
	for _, key := range keys {
		value := ""
		for _, x := range swept {
			if x.Key == key {
				value = x.Value
			}
		}
		row = append(row, value)
	}
	return row
}

func (s *Scenario) cellsTable() *Table {
	keys := s.sweptKeys()
	t := &Table{Caption: "Cells", Head: slices.Concat([]string{"system", "mode", "case"}, keys, []string{"trials", "rows", "seconds", "event checksum"})}
	for _, c := range s.Data.Manifest.Cells {
		rows, seconds := "", ""
		for _, r := range s.Data.Run.Cells {
			if r.System == c.System && r.Mode == c.Mode && r.Case == c.Case && slices.Equal(r.Swept, c.Swept) {
				rows, seconds = strconv.Itoa(r.Rows), fmt.Sprintf("%.1f", r.Seconds)
			}
		}
		t.Rows = append(t.Rows, append(cellColumns(c.System, c.Mode, c.Case, c.Swept, keys), strconv.Itoa(c.Trials), rows, seconds, c.Checksum))
	}
	return t
}

// measuresTable returns the table of the estimates of each cell.
func (s *Scenario) measuresTable() *Table {
	keys := s.sweptKeys()
	t := &Table{Caption: "Measured, by cell", Head: slices.Concat([]string{"system", "mode", "case"}, keys,
		[]string{"statistic", "n", "value", "from", "to", "censored"})}
	for _, x := range s.estimates {
		value := estimate.OfValue(x.Value).Texts()
		t.Rows = append(t.Rows, append(cellColumns(x.Cell.System, x.Cell.Mode, x.Cell.Case, x.Cell.Swept, keys), x.Statistic,
			strconv.Itoa(x.N), value.Value, value.Low, value.High, strconv.Itoa(x.Censored)))
	}
	addColumn := func(heading, usual string, textOf func(summary.Estimate) string) {
		if slices.ContainsFunc(s.estimates, func(x summary.Estimate) bool { return textOf(x) != usual }) {
			t.Head = append(t.Head, heading)
			for i, x := range s.estimates {
				t.Rows[i] = append(t.Rows[i], textOf(x))
			}
		}
	}
	addColumn("left out", "0", func(x summary.Estimate) string { return strconv.Itoa(x.LeftOut()) })
	addColumn("warnings", "", func(x summary.Estimate) string { return x.Warnings })
	return t
}

func (s *Scenario) comparisonTable() *Table {
	keys := s.sweptKeys()
	t := &Table{Caption: "Live vs. simulated; the last column says whether clients were writing",
		Head: slices.Concat([]string{"live", "simulated", "case"}, keys, []string{"measure", "n live", "n simulated", "median live, ms", "median simulated, ms", "difference, ms", "from", "to", "Kolmogorov-Smirnov distance", "critical at 5%", "clients wrote in the simulation"})}
	for _, c := range s.Data.Run.Compared {
		for _, m := range c.Measures {
			measure := analysis.Warned(m.Measure, cmp.Or(m.Live.Warning, m.Simulated.Warning))
			live, simulated := estimate.OfSide(m.Live), estimate.OfSide(m.Simulated)
			difference := estimate.OfDifference(&m).Texts()
			row := append(cellColumns(c.Live, c.Simulated, c.Case, c.Swept, keys), measure, live.Trials(), simulated.Trials(),
				live.String(), simulated.String(), difference.Value, difference.Low, difference.High)
			var distance, critical string
			if m.KS != nil {
				distance, critical = number.Format(m.KS.Distance), number.Format(m.KS.Critical)
			}
			clients := "no"
			if m.Simulated.Probed {
				clients = "yes"
			}
			t.Rows = append(t.Rows, append(row, distance, critical, clients))
		}
	}
	return t
}

// A Condition is a setting and the values that it has in the cells.
type Condition struct{ What, Is string }

// Conditions returns the settings under which a scenario ran.
func (s *Scenario) Conditions() (all []Condition) {
	if s.Data == nil {
		return nil
	}
	for _, row := range describe.Of(&s.Data.Manifest, s.Data.Manifest.Cells).Rows() {
		all = append(all, Condition(row))
	}
	return all
}
