package report

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"maps"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/outline"
	"raftzab/experiments/conclusion"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/plots/figure"
)

var (
	//go:embed page.html
	page string
	//go:embed opening.html
	openingPage string
	//go:embed style.css
	style string
	//go:embed script.js
	script string
)

var pageFuncs = template.FuncMap{
	"style":           func() template.CSS { return template.CSS(style) },
	"script":          func() template.JS { return template.JS(script) },
	"slug":            func(verdict string) string { return strings.ReplaceAll(verdict, " ", "-") },
	"mark":            func(verdict string) string { return verdictSymbols[verdict] },
	"safetyOf":        func(s *Scenario) conclusion.Safety { return s.safety },
	"trim":            strings.TrimSpace,
	"picture":         svgDataURL,
	"tableWarnings":   tableWarnings,
	"tableNotes":      tableNotes,
	"partWarnings":    partWarnings,
	"ruleWarnings":    ruleWarnings,
	"ruleSigns":       ruleSigns,
	"hasWarning":      hasWarning,
	"lacksTrials":     lacksTrials,
	"liveOrigins":     liveOrigins,
	"questions":       explainedQuestions,
	"byTopic":         byTopic,
	"answerOf":        answerOf,
	"ownGroups":       ownGroups,
	"anchorOf":        anchorOf,
	"figureAnchor":    figureAnchor,
	"claimAnchor":     claimAnchor,
	"inSample":        inSample,
	"completion":      completion,
	"omitsTrials":     omitsTrials,
	"explainStatuses": explainStatuses,
	"illustrator":     illustratorOf,
	"fullTime":        fullTime,
	"labFile":         func() string { return LabFile },

	"scope":              scopeOf,
	"alarms":             alarmsOf,
	"bar":                barStyle,
	"listed":             listed,
	"firstSupported":     firstSupported,
	"isTooSmall":         func(f *Figure) bool { return f.lacksTrials },
	"titleOf":            titleOf,
	"afterTitle":         func(f *Figure) string { return strings.TrimPrefix(f.Caption, titleOf(f)) },
	"explanation":        explanationOf,
	"features":           featuresOf,
	"claimTopics":        claimTopics,
	"isReference":        isReference,
	"wasStopped":         analysis.WasStopped,
	"timeouts":           timeoutsOf,
	"partTimeouts":       partTimeouts,
	"differenceTimeouts": differenceTimeouts,
}

// verdictSymbols holds a symbol for each verdict and standing, so readers can distinguish them without colour.
var verdictSymbols = map[string]string{
	results.Holds: "✓", results.Limited: "◐", results.Refuted: "✗", results.Undecided: "?", results.NotMeasured: "○",
	string(conclusion.Confirmed): "✓", string(conclusion.Consistent): "◐", string(conclusion.Contradicted): "✗",
	string(conclusion.Untested): "○",
}

// svgDataURL returns an SVG image as a data URL. The page does not use inline SVG, because the element IDs of
// different images would collide.
func svgDataURL(svg []byte) template.URL {
	return template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg))
}

// HTML returns the report as a self-contained page.
func (r *Report) HTML() ([]byte, error) {
	var b bytes.Buffer
	err := template.Must(template.New("report").Funcs(pageFuncs).Parse(page+openingPage)).Execute(&b, r)
	return b.Bytes(), err
}

// A Tally is the number of claims that have one verdict.
type Tally struct {
	Verdict string
	N       int
}

// Tallies counts the built-in claims by verdict.
func (r *Report) Tallies() (all []Tally) {
	for _, v := range []string{results.Holds, results.Limited, results.Refuted, results.Undecided, results.NotMeasured} {
		t := Tally{Verdict: v}
		for _, c := range r.Claims {
			if c.Verdict == v {
				t.N++
			}
		}
		all = append(all, t)
	}
	return all
}

// A Group is a set of claims on one topic.
type Group struct {
	Title  string
	Claims []*Claim
}

// Groups returns the built-in claims, grouped by topic. The conformance tests come last.
func (r *Report) Groups() (all []Group) {
	conformance := Group{Title: conformanceTopic}
	for _, c := range r.Claims {
		if slices.Contains(conformanceTests, c.ID) {
			conformance.Claims = append(conformance.Claims, c)
			continue
		}
		if n := len(all); n == 0 || all[n-1].Title != c.Group() {
			all = append(all, Group{Title: c.Group()})
		}
		g := &all[len(all)-1]
		g.Claims = append(g.Claims, c)
	}
	if conformance.Claims != nil {
		all = append(all, conformance)
	}
	return all
}

// Ran returns the scenarios that have results.
func (r *Report) Ran() []*Scenario {
	return slices.DeleteFunc(slices.Clone(r.Scenarios), func(s *Scenario) bool { return s.Data == nil })
}

// NotRun returns the scenarios that have no results.
func (r *Report) NotRun() []*Scenario {
	return slices.DeleteFunc(slices.Clone(r.Scenarios), func(s *Scenario) bool { return s.Data != nil })
}

// Machine describes the machine on which the scenario ran.
func (s *Scenario) Machine() string {
	m := s.Data.Run.Machine
	return fmt.Sprintf("%s, %d cores, %s/%s, kernel %s", m.CPU, m.Cores, m.OS, m.Arch, m.Kernel)
}

// Day returns the date and time at which the run started.
func (s *Scenario) Day() string { return s.Data.Run.Started.UTC().Format("2006-01-02 15:04 UTC") }

// liveOrigins returns a line for each group of live cells with the same commit, date and machine.
func liveOrigins(s *Scenario) (lines []string) {
	var origins []string
	cells, total := map[string]map[string][]string{}, map[string]int{} // cell names by origin and system; cell counts by system
	for _, c := range s.Data.Run.Cells {
		if c.Mode != "live" {
			continue
		}
		origin := s.Data.OriginOf(&c).String()
		if cells[origin] == nil {
			origins, cells[origin] = append(origins, origin), map[string][]string{}
		}
		name := c.Case
		for _, x := range c.Swept {
			name += " " + x.Key + "=" + x.Value
		}
		cells[origin][c.System] = append(cells[origin][c.System], strings.TrimSpace(name))
		total[c.System]++
	}
	for _, origin := range origins {
		var systems []string
		for _, system := range slices.Sorted(maps.Keys(cells[origin])) {
			if some := cells[origin][system]; len(some) < total[system] {
				system += " (" + strings.Join(some, "; ") + ")"
			}
			systems = append(systems, system)
		}
		lines = append(lines, "Live trials of "+strings.Join(systems, ", ")+": "+origin)
	}
	return lines
}

// Versions returns the versions of Go, Java, the live products and the libraries.
func (s *Scenario) Versions() (all []string) {
	all = append(all, s.Data.Run.Go)
	for _, c := range s.Data.Run.Cells {
		if java := s.Data.OriginOf(&c).Versions["java"]; java != "" {
			all = lists.AppendNew(all, "Java "+java)
		}
	}
	all = append(all, figure.Products(figure.MeasuredIn(s.Data, nil))...)
	for _, module := range slices.Sorted(maps.Keys(s.Data.Manifest.Versions)) {
		all = append(all, module+" "+s.Data.Manifest.Versions[module])
	}
	return all
}

// Files returns the data files of the run, including those that are missing from the folder.
func (s *Scenario) Files() []results.File { return s.Data.Files() }

// Notes lists how systems were treated differently from the others.
func (s *Scenario) Notes() (all []string) {
	for _, c := range s.Data.Manifest.Cells {
		for _, n := range c.Notes {
			all = lists.AppendNew(all, catalog.NameIn(c.System, c.Mode)+" ("+c.Mode+"): "+n)
		}
	}
	return all
}

// A Block is a paragraph of the comment at the top of a scenario file. If the field As is true, the text is
// preformatted.
type Block struct {
	As   bool
	Text string
}

// About returns the comment at the top of the scenario file. The comment states the question and the expected
// result.
func (s *Scenario) About() (all []Block) {
	open := false
	for line := range strings.Lines(outline.WithoutDirective(s.Text)) {
		text, ok := strings.CutPrefix(strings.TrimRight(line, "\n"), "#")
		if !ok {
			break
		}
		text = strings.TrimPrefix(text, " ")
		preformatted := strings.HasPrefix(text, "  ")
		switch {
		case strings.TrimSpace(text) == "":
			open = false
		case open && all[len(all)-1].As == preformatted:
			separator := " "
			if preformatted {
				separator = "\n"
			}
			all[len(all)-1].Text += separator + text
		default:
			all, open = append(all, Block{preformatted, text}), true
		}
	}
	return all
}
