package cli

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"html"
	"image/png"
	"io"
	"math/rand/v2"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	goldmarkhtml "github.com/yuin/goldmark/renderer/html"
	"golang.org/x/text/unicode/norm"

	"raftzab/experiments/report"
	"raftzab/internal/files/glob"
	"raftzab/internal/testenv/need"
)

// textScenario has a placeholder of the form <name> in each key that takes text.
const textScenario = `title = <title>
question = <question>
claims = ["E4"]
seed = 1
[[run]]
mode = "sim"
systems = ["raft", "zab"]
trials = 3
[cluster]
voters = 3
regions = [<region1>, <region2>, <region2>]
[network]
rtt = "rtt.csv"
[probe]
interval = "20ms"
timeline = "100ms"
[[fault]]
at = "1500ms"
kind = "crash"
target = "leader"
[[case]]
name = "-a"
label = <case>
[sweep]
"clients.region" = [<region1>, <region2>]
[[verdict]]
claim = "E4"
main = true
says = <says>
number = <number>
n = 1
holds = "median(raft.elect_ms) < 0"
limited = "median(raft.elect_ms) > 0"
limit = <limit>
[[figure]]
name = "dots"
mark = "dots"
title = <heading>
caption = <caption>
x = "clients.region"
panel = "case"
y = "median(elect_ms)"
x_label = <x>
y_label = <y>
rename = { raft = <series> }
[[figure]]
name = "cdf"
mark = "cdf"
y = "elect_ms"
panel = "clients.region"
labels = [<axis>]
[[figure]]
name = "timeline"
mark = "timeline"
[[figure]]
name = "phases"
mark = "phases"
x = "leader"
names = [<server>, <server>, <server>]
measures = ["detect_ms", "vote_ms"]
labels = [<part1>, <part2>]
[[figure]]
name = "table"
mark = "table"
x = "case"
measures = ["median(votes)"]
labels = [<column>]
[style]
rename = { zab = <shared> }
`

// textPieces holds characters and sequences that have a meaning in at least one output format.
var textPieces = append(strings.Split(`!"#$%&'()*+,-./:;<=>?@[\]^_{|}~`+"`", ""),
	"São", "Zürich", "ą", "Αθήνα", "Киев", "µs", "≤", "→", "⇒", "–", "€", "北京", "😀", "\n", "\t", " ", "  ", "--", "''", "%s", "%!", `\\`, `\input`,
	"<b>", "</script>", "&amp;", "**", "](x)", "$(x)", "{{.}}", "1.", "Pneumonoultramicroscopicsilicovolcanoconiosis")

// randomText returns a text that starts like a formula or like markup, and contains the given name.
func randomText(rng *rand.Rand, name string) string {
	text := []string{"=", "+", "-", "@", "[", "*", "# ", " ", "'=", "é"}[rng.IntN(10)] + name
	for range 3 + rng.IntN(8) {
		text += textPieces[rng.IntN(len(textPieces))]
	}
	return text
}

// essence removes what a layout may change: white space, hyphens at line ends and the shapes of apostrophes,
// ligatures and accents.
var essence = func() func(string) string {
	ignored := regexp.MustCompile(`[\s\x{a0}-]`)
	return func(s string) string {
		return strings.ReplaceAll(ignored.ReplaceAllString(norm.NFKC.String(s), ""), "’", "'")
	}
}()

// A textRun holds the texts of a scenario by the names of their placeholders.
type textRun struct {
	*testing.T
	texts map[string]string
}

// shows checks that the text that a reader sees in a file contains the named texts.
func (r textRun) shows(file, seen, names string) {
	r.Helper()
	for name := range strings.FieldsSeq(names) {
		if !strings.Contains(essence(seen), essence(r.texts[name])) {
			r.Errorf("%s does not show the %s %q in:\n%.3000s", file, name, r.texts[name], seen)
		}
	}
}

func TestRandomTextsStayText(t *testing.T) {
	need.Slow(t)
	seeds := uint64(2)
	if n, err := strconv.ParseUint(os.Getenv("TEXT_SEEDS"), 10, 64); err == nil {
		seeds = n
	}
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkRandomTexts(t, rand.New(rand.NewPCG(seed, 53))) })
	}
}

func checkRandomTexts(t *testing.T, rng *rand.Rand) {
	t.Chdir(t.TempDir())
	r := textRun{t, map[string]string{}}
	for _, name := range []string{"file", "folder", "region1", "region2"} { // These texts have only one line.
		r.texts[name] = strings.Join(strings.Fields(strings.ReplaceAll(randomText(rng, name), "/", "")), " ")
	}
	text := regexp.MustCompile(`<\w+>`).ReplaceAllStringFunc(textScenario, func(placeholder string) string {
		name := strings.Trim(placeholder, "<>")
		if r.texts[name] == "" {
			r.texts[name] = randomText(rng, name)
		}
		return strconv.Quote(r.texts[name])
	})
	quoted := func(name string) string { return `"` + strings.ReplaceAll(r.texts[name], `"`, `""`) + `"` }
	writeFile(t, "rtt.csv", fmt.Sprintf("region,%s,%s\n%[1]s,1,10\n%[2]s,10,1\n", quoted("region1"), quoted("region2")))
	file, out := "./"+r.texts["file"]+".toml", "./"+r.texts["folder"]
	writeFile(t, file, text)
	mustRun(t, "run", file, "--out", out, "--set", "disk.fsync=uniform(1ms, 2ms)")
	dir := out + "/" + r.texts["file"]
	if row := load(t, dir).Trials[0]; row.Scenario != r.texts["file"] || row.Case != "-a" || row.Swept[0].Value != r.texts["region1"] {
		t.Errorf("the trials come back as %q, %q, %q", row.Scenario, row.Case, row.Swept)
	}
	r.checkTables(dir)
	r.checkImages(filepath.Join(dir, "figures"))
	r.checkReport(out, file)
	t.Run("LaTeX", func(t *testing.T) { textRun{t, r.texts}.checkLaTeX(dir) })
}

// textsInImages lists the texts that each image shows.
var textsInImages = map[string]string{
	"dots": "case region1 region2 x y series shared", "phases": "server part1 part2", "cdf": "axis region1 shared", "timeline": "region1 region2 shared",
}

var formula = regexp.MustCompile(`^\s*([=+@]|-[^0-9])`)

func (r textRun) checkTables(dir string) {
	writeFile(r.T, filepath.Join(dir, "compared.csv"), mustRun(r.T, "compare", dir, dir, "--format", "csv"))
	want := map[string]string{"dots.csv": "case region1 series", "phases.csv": "server part1", "table.csv": "case column"}
	for _, path := range append(glob.In(dir, "*.csv"), glob.In(dir, "figures/*.csv")...) {
		rows, err := csv.NewReader(bytes.NewReader(read(r.T, path))).ReadAll()
		if i := slices.IndexFunc(slices.Concat(rows...), formula.MatchString); err != nil || i >= 0 {
			r.Errorf("%s: %v; a formula is in field %d", path, err, i)
		}
		r.shows(path, fmt.Sprint(rows), want[filepath.Base(path)])
		delete(want, filepath.Base(path))
	}
	for name := range want {
		r.Errorf("the table %s is missing", name)
	}
	r.shows("compare --format md", renderMarkdown(r.T, mustRun(r.T, "compare", dir, dir, "--format", "md")), "region1 region2")
}

func (r textRun) checkImages(dir string) {
	r.shows("dots.txt", string(read(r.T, filepath.Join(dir, "dots.txt"))), "heading caption")
	for name, want := range textsInImages {
		stem, seen := filepath.Join(dir, name), ""
		for decoder := xml.NewDecoder(bytes.NewReader(read(r.T, stem+".svg"))); ; {
			token, err := decoder.Token()
			if err == io.EOF {
				break
			} else if err != nil {
				r.Fatalf("%s.svg is not valid XML: %v", stem, err)
			}
			if text, ok := token.(xml.CharData); ok {
				seen += string(text)
			}
		}
		r.shows(name+".svg", seen, want)
		if _, err := png.Decode(bytes.NewReader(read(r.T, stem+".png"))); err != nil {
			r.Errorf("%s.png is not a valid PNG: %v", stem, err)
		}
		r.Run(name+".pdf", func(t *testing.T) {
			seen := pdfText(t, stem+".pdf")
			if pages := strings.Count(seen, "\f"); pages != 1 {
				t.Errorf("has %d pages", pages)
			}
			textRun{t, r.texts}.shows("the PDF", seen, want)
		})
	}
}

func (r textRun) checkReport(out, file string) {
	mustRun(r.T, "report", out)
	claims := string(read(r.T, filepath.Join(out, "CLAIMS.md")))
	r.shows("CLAIMS.md", renderMarkdown(r.T, claims), "says number limit file")
	link := regexp.MustCompile(`\]\(([^()\s]*\.toml)\)`).FindStringSubmatch(claims)
	if path, err := url.PathUnescape(link[1]); err != nil || filepath.Join(out, path) != filepath.Clean(file) {
		r.Errorf("the link %s does not lead to %s", link[1], file)
	}
	page, err := report.Unpacked(read(r.T, filepath.Join(out, "report.html")))
	if err != nil {
		r.Fatal(err)
	}
	var cells []string
	for _, m := range regexp.MustCompile(`application/json">(.*?)</script>`).FindAllSubmatch(page, -1) {
		var table report.Table
		if err := json.Unmarshal(m[1], &table); err != nil {
			r.Error(err)
		}
		cells = append(cells, slices.Concat(table.Rows...)...)
	}
	if !slices.Contains(cells, r.texts["case"]) {
		r.Errorf("no table of report.html has the cell %q", r.texts["case"])
	}
	before, _, _ := strings.Cut(string(page), "The scenario file</summary>")
	r.shows("report.html", withoutTags(before), "title question says limit heading caption file")
	command := regexp.MustCompile(`To repeat this run[^<]*<code class="command">raftzab (run .*?)</code>`).FindSubmatch(page)
	r.Run("command", func(t *testing.T) {
		got := strings.Split(toolOutput(t, ".", "sh", "-c", `printf '%s\n' `+html.UnescapeString(string(command[1]))), "\n")
		if len(got) != 5 || strings.HasPrefix(got[1], "-") || filepath.Clean(got[1]) != filepath.Clean(file) || got[3] != "disk.fsync=uniform(1ms, 2ms)" {
			t.Errorf("%s has the arguments %q", command[1], got)
		}
	})
}

// checkLaTeX typesets the figures and a caption in a document without font packages, and then the paper.
func (r textRun) checkLaTeX(dir string) {
	const document = `\documentclass{article}\usepackage{pgf}\begin{document}\listoffigures\input{phases.pgf}
\begin{figure}\input{dots.pgf}\caption{\protect\input{dots.caption.tex}}\end{figure}\end{document}`
	writeFile(r.T, filepath.Join(dir, "figures", "plain.tex"), document)
	toolOutput(r.T, filepath.Join(dir, "figures"), "pdflatex", "-interaction=nonstopmode", "-halt-on-error", "plain")
	mustRun(r.T, "paper", dir, "--out", "paper")
	inFigures := "heading caption column " + textsInImages["dots"] + " " + textsInImages["phases"]
	r.shows("the paper", pdfText(r.T, "paper/raftzab.pdf"), "title question says limit number "+inFigures)
	r.shows("the appendix", pdfText(r.T, "paper/raftzab-appendix.pdf"), "title question says limit file "+inFigures)
}

// toolOutput runs a program in dir. It skips the test if the program is not installed.
func toolOutput(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	need.Program(t, program)
	c := exec.Command(program, args...)
	c.Dir = dir
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q failed: %v\n%s", program, args, err, out)
	}
	return string(out)
}

func pdfText(t *testing.T, path string) string {
	t.Helper()
	return toolOutput(t, ".", "pdftotext", "-raw", "-enc", "UTF-8", "./"+path, "-")
}

func renderMarkdown(t *testing.T, markdown string) string {
	var b strings.Builder
	renderer := goldmark.New(goldmark.WithExtensions(extension.GFM), goldmark.WithRendererOptions(goldmarkhtml.WithUnsafe()))
	if err := renderer.Convert([]byte(markdown), &b); err != nil {
		t.Fatal(err)
	}
	return withoutTags(b.String())
}

func withoutTags(page string) string {
	return html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(page, ""))
}

func TestARunWarnsAboutLettersThatNoFontHas(t *testing.T) {
	const unassigned = "\U0003FFF0" // No font has this character.
	writeSmallFile(t, smallScenario+"label = \"a"+unassigned+"\"\n")
	if _, _, errs := raftzab("run", "small.toml", "--systems", "raft"); strings.Count(errs, "no font on this machine has U+3FFF0") != 1 {
		t.Errorf("want exactly one warning that no font has U+3FFF0, got:\n%s", errs)
	}
}
