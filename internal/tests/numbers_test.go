package tests

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/plots/figure"
	"raftzab/results"
)

// Numbers in pages come from the reference results. A comment says from where the numbers
// behind it on its line come:
//
//	<!-- timeouts: median n; elect_ms; sim; raft; crash; 150ms-300ms -->172 ms (n = 2,000)
//
// This is the median, and n, in the row of results/reference/timeouts/summary.csv.gz that has
// all the cells named. A cell may also be named with its column: cluster.voters=5. Other tables
// of the same folder are
//
//	timeouts/figures/timeouts.csv   any CSV file
//	timeouts/verdicts               the numbers that decided about claims: of, value, low, high, n
//	timeouts/compared               live cells beside simulated ones
//	zookeeper-3.9.3/failover/summary.csv.gz   results of another version
//
// Shares are written with " %", and milliseconds may be written as " s".
var (
	marked  = regexp.MustCompile(`<!-- ([a-z0-9.-]+(?:/[\w./-]+)?): ([^;>]+); ([^\n]+?) -->([^\n]*?)(<!--|\n)`)
	numeral = regexp.MustCompile(`\b\d+(?:,\d{3})*(?:\.\d+)?\b`)
	inUnit  = regexp.MustCompile(`^(?:(?:-| to )[\d.,]+)? ?(%|s\b)`)
)

var update = flag.Bool("update", false, "write the numbers of the reference results into the pages")

func TestNumbersInPagesAreThoseOfTheResults(t *testing.T) {
	t.Chdir(root)
	pages, _ := filepath.Glob("docs/*.md")
	total := 0
	for _, page := range append(pages, "README.md") {
		text := string(read(t, page))
		after, n, wrong := renewed(text)
		total += n
		for _, w := range wrong {
			t.Errorf("%s: %s", page, w)
		}
		switch {
		case after == text:
		case *update:
			if err := os.WriteFile(page, []byte(after), 0o644); err != nil {
				t.Fatal(err)
			}
		default:
			was, is := strings.Split(text, "\n"), strings.Split(after, "\n")
			for i := range was {
				if was[i] != is[i] {
					t.Errorf("%s:%d says\n%s\nand the results say\n%s", page, i+1, was[i], is[i])
				}
			}
			t.Error("to write the numbers of the results: go test ./internal/tests -run Numbers -update")
		}
	}
	if total < 20 {
		t.Errorf("found %d numbers only: the pattern is wrong", total)
	}
}

// renewed returns a page with the numbers of the results, how many there are, and which
// comments name none.
func renewed(text string) (after string, total int, wrong []string) {
	tables := map[string][][]string{}
	var out strings.Builder
	for {
		at := marked.FindStringSubmatchIndex(text)
		if at == nil {
			return out.String() + text, total, wrong
		}
		group := func(i int) string { return text[at[2*i]:at[2*i+1]] }
		comment, rest := text[at[0]:at[8]], group(4)
		if before := out.String() + text[:at[0]]; before == "" || strings.HasSuffix(before, "\n") {
			wrong = append(wrong, comment+" begins a line, where Markdown takes the whole line for HTML")
		}
		table, err := tables[group(1)], error(nil)
		if table == nil {
			table, err = tableOf(group(1))
			tables[group(1)] = table
		}
		columns := strings.Fields(group(2))
		var values []float64
		if err == nil {
			values, err = pick(table, columns, strings.Split(group(3), "; "), strings.HasSuffix(group(1), "/verdicts"))
		}
		found := numeral.FindAllStringIndex(rest, len(columns))
		if err == nil && len(found) < len(columns) {
			err = fmt.Errorf("%d numbers follow it on its line, not %d", len(found), len(columns))
		}
		if err != nil {
			wrong = append(wrong, fmt.Sprintf("%s: %v", comment, err))
		} else {
			for i, f := range slices.Backward(found) {
				rest = rest[:f[0]] + shown(values[i], rest[f[0]:f[1]], rest[f[1]:]) + rest[f[1]:]
			}
			total += len(columns)
		}
		out.WriteString(text[:at[8]] + rest)
		text = text[at[9]:]
	}
}

// shown writes a value with the decimals that a page gives it, in the unit that follows.
func shown(value float64, like, behind string) string {
	if unit := inUnit.FindStringSubmatch(behind); unit != nil {
		value *= map[string]float64{"%": 100, "s": 0.001}[unit[1]]
	}
	_, decimals, _ := strings.Cut(like, ".")
	whole, fraction, _ := strings.Cut(strconv.FormatFloat(math.Abs(value), 'f', len(decimals), 64), ".")
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	if fraction != "" {
		whole += "." + fraction
	}
	return whole
}

// pick returns the values of columns in the one row that has all cells. Verdicts are found by
// parts of what they say, too.
func pick(table [][]string, columns, cells []string, parts bool) (values []float64, err error) {
	header := table[0]
	var one []string
	for _, row := range table[1:] {
		has := func(cell string) bool {
			if key, value, ok := strings.Cut(cell, "="); ok && slices.Contains(header, key) {
				return row[slices.Index(header, key)] == value
			}
			return slices.Contains(row, cell) || parts && slices.ContainsFunc(row, func(s string) bool { return strings.Contains(s, cell) })
		}
		if slices.ContainsFunc(cells, func(cell string) bool { return !has(cell) }) || slices.Equal(row, one) {
			continue
		}
		if one != nil {
			return nil, fmt.Errorf("two rows have these cells: %q and %q", one, row)
		}
		one = row
	}
	if one == nil {
		return nil, fmt.Errorf("no row has these cells; the columns are %q", header)
	}
	for _, c := range columns {
		i := slices.Index(header, c)
		if i < 0 {
			return nil, fmt.Errorf("no column %q, but %q", c, header)
		}
		value, err := strconv.ParseFloat(one[i], 64)
		if err != nil || math.IsNaN(value) || math.IsInf(value, 0) {
			return nil, fmt.Errorf("%s is no number: %q", c, one[i])
		}
		values = append(values, value)
	}
	return values, nil
}

func tableOf(source string) (table [][]string, err error) {
	name, file, _ := strings.Cut(source, "/")
	dir := filepath.Join("results", "reference", name)
	if file == "verdicts" || file == "compared" {
		d, err := results.Describe(dir)
		if err != nil {
			return nil, err
		}
		if file == "verdicts" {
			return deciding(append(d.Manifest.Verdicts, d.Run.Verdicts...)), nil
		}
		return compared(d.Run.Compared), nil
	}
	if file == "" {
		file = "summary.csv.gz"
	}
	text, err := os.ReadFile(filepath.Join(dir, filepath.FromSlash(file)))
	if err == nil && strings.HasSuffix(file, ".gz") {
		var z *gzip.Reader
		if z, err = gzip.NewReader(bytes.NewReader(text)); err == nil {
			text, err = io.ReadAll(z)
		}
	}
	if err != nil {
		return nil, err
	}
	r := csv.NewReader(bytes.NewReader(text))
	r.Comment = '#'
	return r.ReadAll()
}

func deciding(verdicts []results.Verdict) [][]string {
	table := [][]string{{"claim", "says", "of", "value", "n", "low", "high"}}
	for _, v := range verdicts {
		for _, d := range v.Numbers {
			row := []string{v.Claim, v.Says, d.Of, fmt.Sprint(d.Value), fmt.Sprint(d.N), "", ""}
			if d.Interval != nil {
				row[5], row[6] = fmt.Sprint(d.Interval[0]), fmt.Sprint(d.Interval[1])
			}
			table = append(table, row)
		}
	}
	return table
}

func compared(all []results.Comparison) [][]string {
	table := [][]string{{"case", "swept", "system", "measure", "live", "simulated", "relative", "distance", "critical", "n_live", "n_simulated"}}
	for _, c := range all {
		var swept []string
		for _, s := range c.Swept {
			swept = append(swept, s.Key+"="+fmt.Sprint(s.Value))
		}
		for _, m := range c.Measures {
			row := []string{c.Case, strings.Join(swept, " "), c.Live, m.Measure, fmt.Sprint(m.Live.Median), fmt.Sprint(m.Simulated.Median), fmt.Sprint(m.Relative), "", "", fmt.Sprint(m.Live.N), fmt.Sprint(m.Simulated.N)}
			if m.KS != nil {
				row[7], row[8] = fmt.Sprint(m.KS.Distance), fmt.Sprint(m.KS.Critical)
			}
			table = append(table, row)
		}
	}
	return table
}

var markdownTable = regexp.MustCompile(`(?m)(^\|.*\n)+`)

// A table that names a product and has numbers of a scenario with its live trials has its version too.
func TestTablesHaveTheVersionsOfLiveProducts(t *testing.T) {
	t.Chdir(root)
	pages, _ := filepath.Glob("docs/*.md")
	for _, page := range pages {
		for _, table := range markdownTable.FindAllString(string(read(t, page)), -1) {
			head, _, _ := strings.Cut(table, "\n")
			visible, seen := regexp.MustCompile(`<!--.*?-->|etcd/raft`).ReplaceAllString(table, ""), map[string]bool{}
			for _, m := range marked.FindAllStringSubmatch(table, -1) {
				name, _, _ := strings.Cut(m[1], "/")
				if seen[name] || strings.Contains(m[3], "sim") {
					continue
				}
				seen[name] = true
				d, err := results.Describe(filepath.Join("results", "reference", name))
				if err != nil {
					continue // a folder of another version
				}
				for _, live := range figure.MeasuredIn(d, nil) {
					if want := live.Product + " " + live.Version; live.Product != "" && strings.Contains(visible, live.Product) && !strings.Contains(visible, want) {
						t.Errorf("%s: this table lacks %q: %s", page, want, head)
					}
				}
			}
		}
	}
}

func TestAWrongNumberIsSeen(t *testing.T) {
	t.Chdir(root)
	const mark = "Raft: <!-- election-latency: median n; elect_ms; sim; raft; crash -->"
	right, n, wrong := renewed(mark + "1.0 ms (n = 1) and 7\n")
	if n != 2 || wrong != nil || strings.Contains(right, "1.0 ms") || !strings.HasSuffix(right, " and 7\n") {
		t.Errorf("got %q, %d numbers, %q", right, n, wrong)
	}
	if again, _, _ := renewed(right); again != right {
		t.Errorf("%q becomes %q", right, again)
	}
	for _, text := range []string{
		mark + "1.0 ms\n",
		strings.TrimPrefix(mark, "Raft: ") + "1 2\n",
		strings.Replace(mark, "election-latency", "none", 1) + "1 2\n",
		strings.Replace(mark, "median", "middle", 1) + "1 2\n",
		strings.Replace(mark, "; crash", "", 1) + "1 2\n",
		strings.Replace(mark, "raft", "paxos", 1) + "1 2\n",
	} {
		if _, _, wrong := renewed(text); len(wrong) != 1 {
			t.Errorf("%q: %q", text, wrong)
		}
	}
	for _, c := range []struct {
		value              float64
		like, behind, want string
	}{
		{0.01925, "1.9", " % of", "1.9"}, {0.0449, "1", "-6 %)", "4"}, {1750, "1.7", " s", "1.8"}, {12345.6, "1", " ms", "12,346"}, {244.2, "1", " systems", "244"},
	} {
		if got := shown(c.value, c.like, c.behind); got != c.want {
			t.Errorf("%v like %q before %q: got %s, want %s", c.value, c.like, c.behind, got, c.want)
		}
	}
}
