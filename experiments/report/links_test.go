package report

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/headline"
	"raftzab/internal/testenv/need"
)

var (
	inPageLink = regexp.MustCompile(`<a [^>]*href="#([^"]*)"[^>]*>([^<]*)`)
	anchor     = regexp.MustCompile(` id="([^"]*)"`)
	showsData  = regexp.MustCompile(`<figure>\s*(<div class="image"><img |<figcaption>.*</figcaption>\s*<div class="scroll")`)
)

// targetsOf returns the text from each anchor of a page to the next one.
func targetsOf(page string) map[string]string {
	targets, all := map[string]string{}, anchor.FindAllStringSubmatchIndex(page+` id=""`, -1)
	for i, at := range all[:len(all)-1] {
		targets[page[at[2]:at[3]]] = page[at[1]:all[i+1][0]]
	}
	return targets
}

// checkLinks follows each link within a page, and looks for what its text promises.
func checkLinks(t *testing.T, page string) {
	t.Helper()
	targets := targetsOf(page)
	measures := map[string]string{"failover": "failover", "election-rounds": "several rounds", "stale-reads": "staleness"}
	for from, text := range targets {
		for _, link := range inPageLink.FindAllStringSubmatch(text, -1) {
			target, exists := targets[link[1]]
			isAboutGap := strings.Contains(link[2], "this gap")
			switch {
			case !exists:
				t.Errorf("%s: %q leads to #%s, which is missing", from, link[2], link[1])
			case (isAboutGap || strings.Contains(link[2], "its figure")) && !showsData.MatchString(target):
				t.Errorf("%s: %q leads to #%s, which has no figure", from, link[2], link[1])
			case isAboutGap && !strings.Contains(strings.ToLower(target), measures[strings.TrimPrefix(from, "answer.")]):
				t.Errorf("%s: %q leads to #%s, which is about another question", from, link[2], link[1])
			}
		}
		if strings.HasPrefix(from, "answer.") && !showsData.MatchString(text) {
			t.Errorf("the card %s is empty", from)
		}
	}
}

// withoutTrials returns a first run in which only the scenarios of the answers and their explanation have enough for a figure.
func withoutTrials(t *testing.T) *Report {
	t.Helper()
	r := asFirstRun(t)
	for _, s := range r.Scenarios {
		s.Figures = slices.Clone(s.Figures)
		for i := range s.Figures {
			s.Figures[i].lacksTrials = !headline.Is(s.Name) && s.Name != headline.Explanation
		}
	}
	r.Claims = collectClaims(r.Scenarios)
	r.linkFigures()
	return r
}

func TestEachLinkLeadsToWhatItPromises(t *testing.T) {
	need.Slow(t)
	_, reference := committedReport(t)
	checkLinks(t, reference)
	r := withoutTrials(t)
	page := html(t, r)
	checkLinks(t, page)
	wantInOrder(t, targetsOf(page)["R3"], "lack its figure", "raftzab run experiments/returning-leader.toml --report</code>")
	if links := strings.Count(string(r.Markdown()), "[Figure]("); links != strings.Count(page, "See its figure") {
		t.Errorf("CLAIMS.md links to %d figures, and the page to another number", links)
	}
}

func TestACommandEndsItsParagraph(t *testing.T) {
	_, page := committedReport(t)
	dir, files := writeResults(t)
	commands := regexp.MustCompile(`<code[^>]*>raftzab [^<]*</code>(</p>|</li>)?.?`)
	for _, m := range commands.FindAllStringSubmatch(page+html(t, read(t, dir, files)), -1) {
		if m[1] == "" {
			t.Fatalf("text follows the command %s", m[0])
		}
	}
}
