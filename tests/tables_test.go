package tests

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/results"
	"raftzab/plots/figure"
)

// A table of measured numbers is generated from the query in the comment above it:
//
//	<!-- table "failure" from timeouts where sim; elect_ms; 150ms-300ms show {median} ({median_low}-{median_high})
//	column "Raft" where raft
//	column "Zab" where zab
//	row "crash" where crash
//	row "silent" where silent
//	-->
//
// Each line has a label, followed by the optional parts "from", "where" and "show". A cell must meet the
// conditions of the table, of its column and of its row. For "from" and "show", the row overrides the column,
// and the column overrides the table. The comment on the type sources explains "from" and "where".
//
//   - In "show", {median} is a column of the source, and {median.1} is the same column with one decimal
//     place.
//   - A "|" in a label or in "show" starts another cell.
//   - The numbers follow the label of the table or row. If the label contains "...", the numbers go there
//     instead.
//   - In a row, "a|b" in "from" or "where" means "a" for the first column and "b" for the second.
//   - A number that unfinished trials leave open is shown by its bounds. Missing numbers beside it are "?",
//     and so is an open end of an interval.
//   - A cell without a result stays empty. A row or column without any result is an error.
var (
	queryAndTable = regexp.MustCompile(`(?m)^<!-- (table "(?s:.*?))\n-->\n(?:\n(?:\|.*\n)+)?`)
	queryLine     = regexp.MustCompile(`^(table|column|row) "([^"]*)"(?: from (\S+))?(?: where (.+?))?(?: show (.+))?$`)
	placeholder   = regexp.MustCompile(`\{(\w+)(?:\.(\d))?\}`)
)

// A clause is one line of a query.
type clause struct {
	label, from, show string
	where             []string
}

type query struct {
	table         clause
	columns, rows []clause
}

func parseQuery(text string) (q query, err error) {
	for i, line := range strings.Split(text, "\n") {
		m := queryLine.FindStringSubmatch(line)
		if m == nil || (m[1] == "table") != (i == 0) {
			return q, fmt.Errorf(`want row or column "LABEL" [from SOURCE] [where CONDITIONS] [show TEXT], got %s`, line)
		}
		c := clause{label: m[2], from: m[3], show: m[5]}
		if m[4] != "" {
			c.where = strings.Split(m[4], "; ")
		}
		switch m[1] {
		case "table":
			q.table = c
		case "column":
			q.columns = append(q.columns, c)
		case "row":
			q.rows = append(q.rows, c)
		}
	}
	if len(q.columns) == 0 || len(q.rows) == 0 {
		return q, errors.New("a table needs a column and a row")
	}
	return q, nil
}

// cellClause combines the clauses that apply to a row in column i.
func (q query) cellClause(row clause, i int) clause {
	column := q.columns[i]
	choose := func(text string) string {
		if choices := strings.Split(text, "|"); len(choices) == len(q.columns) {
			return choices[i]
		}
		return text
	}
	c := clause{
		from:  cmp.Or(choose(row.from), column.from, q.table.from),
		show:  cmp.Or(row.show, column.show, q.table.show),
		where: slices.Concat(q.table.where, column.where),
	}
	for _, condition := range row.where {
		c.where = append(c.where, choose(condition))
	}
	return c
}

// formatCell returns the text of a cell. It replaces the placeholders in c.show with numbers from the
// results.
func (s sources) formatCell(c clause) (string, error) {
	found := placeholder.FindAllStringSubmatchIndex(c.show, -1)
	if found == nil {
		return "", fmt.Errorf("show %q names no column", c.show)
	}
	var columns []string
	for _, at := range found {
		columns = append(columns, c.show[at[2]:at[3]])
	}
	required := slices.DeleteFunc(slices.Clone(columns), isEnd)
	if len(required) == 0 {
		required = columns
	}
	_, err := s.selectValues(c.from, c.where, required)
	if _, isOpen := errors.AsType[*openValue](err); err != nil && !isOpen {
		return "", err
	}
	text := c.show
	for i, at := range slices.Backward(found) {
		decimals := 0
		if at[4] >= 0 {
			decimals = int(text[at[4]] - '0')
		}
		shown, following := "?", text[at[1]:]
		values, err := s.selectValues(c.from, c.where, columns[i:i+1])
		switch open, isOpen := errors.AsType[*openValue](err); {
		case isOpen:
			shown = formatOpen(open, following)
		case err == nil:
			shown = formatColumn(columns[i], values[0], decimals, following)
		case !errors.Is(err, errNoValue):
			return "", err
		}
		text = text[:at[0]] + shown + following
	}
	return text, nil
}

// isEnd reports whether a column has an end of an interval. A missing end must not hide its value.
func isEnd(column string) bool {
	return strings.HasSuffix(column, "low") || strings.HasSuffix(column, "high")
}

// formatTable returns the table of a query.
func (s sources) formatTable(q query) (string, error) {
	var labels []string
	for _, column := range q.columns {
		labels = append(labels, column.label)
	}
	header := tableLine(q.table.label, labels)
	width := strings.Count(header, "|") - 1
	table := header + strings.Repeat("|---", width) + "|\n"
	filled := make([]bool, len(q.columns))
	for _, row := range q.rows {
		var cells []string
		var missing []error
		for i := range q.columns {
			c := q.cellClause(row, i)
			text, err := s.formatCell(c)
			switch {
			case errors.Is(err, errNoValue):
				missing = append(missing, err)
				text = strings.Repeat(" | ", strings.Count(c.show, "|"))
			case err != nil:
				return "", fmt.Errorf("row %q: %w", row.label, err)
			default:
				filled[i] = true
			}
			cells = append(cells, text)
		}
		if len(missing) == len(cells) {
			return "", fmt.Errorf("row %q: %w", row.label, missing[0])
		}
		line := tableLine(row.label, cells)
		if n := strings.Count(line, "|") - 1; n != width {
			return "", fmt.Errorf("row %q has %d cells, and the header has %d", row.label, n, width)
		}
		table += line
	}
	if i := slices.Index(filled, false); i >= 0 {
		return "", fmt.Errorf("column %q: %w", q.columns[i].label, errNoValue)
	}
	return table, nil
}

func tableLine(label string, cells []string) string {
	if !strings.Contains(label, "...") {
		label += " | ..."
	}
	line := "| " + strings.Replace(label, "...", strings.Join(cells, " | "), 1) + " |"
	return strings.Join(strings.Fields(line), " ") + "\n"
}

// updateTables regenerates the table of each query in a page. It returns the new page and the number of
// tables. A query with an error keeps its old table.
func (s sources) updateTables(page string) (updated string, n int, errs []error) {
	updated = queryAndTable.ReplaceAllStringFunc(page, func(old string) string {
		text := queryAndTable.FindStringSubmatch(old)[1]
		q, err := parseQuery(text)
		var table string
		if err == nil {
			table, err = s.formatTable(q)
		}
		if err != nil {
			first, _, _ := strings.Cut(text, "\n")
			errs = append(errs, fmt.Errorf("%s: %w", first, err))
			return old
		}
		n++
		return "<!-- " + text + "\n-->\n\n" + table
	})
	if want := strings.Count("\n"+page, "\n<!-- table"); n+len(errs) != want {
		errs = append(errs, errors.New(`a query must start with <!-- table "LABEL" and end with --> on a line of its own`))
	}
	return updated, n, errs
}

// A table with live numbers of a product must name the product with its version.
func TestTablesHaveTheVersionsOfLiveProducts(t *testing.T) {
	t.Chdir(root)
	named := 0
	for _, page := range manualPages(t) {
		for _, m := range queryAndTable.FindAllStringSubmatch(string(read(t, page)), -1) {
			q, err := parseQuery(m[1])
			if err != nil {
				t.Fatalf("%s: cannot parse the query of a table: %v", page, err)
			}
			_, table, _ := strings.Cut(m[0], "\n-->\n\n")
			header, _, _ := strings.Cut(table, "\n")
			table = strings.ReplaceAll(table, "etcd/raft", "")
			for _, name := range q.liveScenarios() {
				d, err := results.Describe(path.Join("results/reference", name))
				if err != nil {
					continue // the folder of another version
				}
				for _, live := range figure.MeasuredIn(d, nil) {
					want := live.Product + " " + live.Version
					if live.Product == "" || !strings.Contains(table, live.Product) || q.hasOnlyOtherVersions(live) {
						continue
					}
					named++
					if !strings.Contains(table, want) {
						t.Errorf("%s: this table lacks %q: %s", page, want, header)
					}
				}
			}
		}
	}
	if named == 0 {
		t.Error("found no table that names a live product, so no version was checked")
	}
}

// hasOnlyOtherVersions reports whether all cells come from one figure that names its versions of a product, but not this one.
// Cases of one scenario can have different versions.
func (q query) hasOnlyOtherVersions(live figure.Measured) bool {
	from := q.cellClause(q.rows[0], 0).from
	for _, row := range q.rows {
		for i := range q.columns {
			if q.cellClause(row, i).from != from {
				return false
			}
		}
	}
	if name, isMain := strings.CutSuffix(from, "/figure"); isMain {
		from = name + "/figures/" + name + ".csv"
	}
	text, _ := os.ReadFile(path.Join("results/reference", from)) // other sources are no files
	versions := regexp.MustCompile(regexp.QuoteMeta(live.Product)+` \d[\d.]*`).FindAllString(string(text), -1)
	return versions != nil && !slices.Contains(versions, live.Product+" "+live.Version)
}

// liveScenarios returns the scenarios of all cells that are not restricted to simulated trials.
func (q query) liveScenarios() (names []string) {
	for _, row := range q.rows {
		for i := range q.columns {
			c := q.cellClause(row, i)
			name, _, _ := strings.Cut(c.from, "/")
			if !slices.Contains(c.where, "sim") && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

const exampleQuery = `<!-- table "system | ... | note" from times where sim show {median.1} s | {low}-{high} %
column "crash | share" where case=*crash
column "pause | share" where pause
row "Raft | ... | first" where raft
row "Zab, then Raft | ... | second" where zab|raft
row "Zab | ... | third" where zab
-->
`

const exampleTable = `
| system | crash | share | pause | share | note |
|---|---|---|---|---|---|
| Raft | 1.3 s | 10-25 % | 2.0 s | 0-100 % | first |
| Zab, then Raft | 0.4 s | 1-2 % | 2.0 s | 0-100 % | second |
| Zab | 0.4 s | 1-2 % | | | third |
`

var exampleSources = sources{"times": {
	{"case", "mode", "system", "median", "low", "high"},
	{"crash", "sim", "raft", "1320", "0.1", "0.25"},
	{"crash", "live", "raft", "1500", "0.1", "0.25"},
	{"pause", "sim", "raft", "2000", "0", "1"},
	{"zab-crash", "sim", "zab", "360", "0.01", "0.02"},
}}

func TestAQueryWritesItsTable(t *testing.T) {
	const rest = "\nA sentence.\n"
	for _, old := range []string{"", exampleTable, strings.Replace(exampleTable, "1.3", "1.4", 1), exampleTable + "| another | row |\n"} {
		got, n, errs := exampleSources.updateTables(exampleQuery + old + rest)
		if got != exampleQuery+exampleTable+rest || n != 1 || errs != nil {
			t.Errorf("with the table\n%s\ngot %d tables, the errors %v and\n%s", old, n, errs, got)
		}
	}
}

func TestPagesShowABoundAsABound(t *testing.T) {
	s := sources{"times": {{"system", "value", "high", "at_least", "at_most"}, {"zab", "", "", "9996", ""}}}
	got, err := s.formatCell(clause{from: "times", show: "{value} ms | {value.1} s | {high}"})
	if want := "≥ 9,996 ms | ≥ 9.99 s | ?"; got != want || err != nil {
		t.Errorf("cell = %q, %v; want %q", got, err, want)
	}
	if _, _, errs := s.updateNumbers("It takes <!-- times: value; zab -->1.0 s\n"); len(errs) != 1 {
		t.Errorf("errors for a sentence that quotes an open number as exact = %v, want one", errs)
	}
	if got, _, _ := s.updateNumbers("At least <!-- times: at_least; zab -->1.0 s\n"); !strings.HasSuffix(got, ">9.9 s\n") {
		t.Errorf("sentence = %q, want the bound rounded down to 9.9 s", got)
	}
}

func TestAWrongQueryIsAnError(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"from times", "from none", "summary.csv.gz"},
		{" where sim", "", "two rows"},
		{"{median.1}", "{middle}", `no column "middle"`},
		{"{median.1} s | {low}-{high} %", "median", "names no column"},
		{"where raft", "where paxos", `row "Raft | ... | first": no value`},
		{"where pause", "where stall", `column "pause | share": no value`},
		{" | first", "", "has 5 cells"},
		{`row "Raft`, `line "Raft`, "want row or column"},
		{"\n-->", " -->", "on a line of its own"},
	} {
		page := strings.Replace(exampleQuery, c.old, c.new, 1) + exampleTable
		got, _, errs := exampleSources.updateTables(page)
		if got != page || len(errs) != 1 || !strings.Contains(errs[0].Error(), c.want) {
			t.Errorf("%q for %q: got the errors %v, want one with %q", c.new, c.old, errs, c.want)
		}
	}
}
