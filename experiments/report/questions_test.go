package report

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"raftzab/analysis/headline"
)

func TestTheManualHasTheRulesOfTheReport(t *testing.T) {
	formulas, err := os.ReadFile("../../docs/formulas.md")
	if err != nil {
		t.Fatal(err)
	}
	r, _ := committedReport(t)
	all := questionsOf(r)
	if len(all) != 3 {
		t.Fatalf("%d questions", len(all))
	}
	for _, q := range all {
		for sentence := range strings.SplitSeq(q.Rule, ". ") {
			isAboutTheFigure := strings.Contains(sentence, "the figure")
			if sentence == "" || !isAboutTheFigure && !strings.Contains(string(formulas), sentence) {
				t.Errorf("docs/formulas.md lacks, of %s: %q", q.Scenario.Name, sentence)
			}
		}
	}
}

// The answers are written by hand. The live trials in the reference results must support the answers.
func TestTheAnswersAgreeWithTheReferenceResults(t *testing.T) {
	r, _ := committedReport(t)
	live := func(scenario, system string, panel ...string) []float64 {
		_, f := r.figureOf(scenario)
		_, values := figureRows(f.Table.Rows).seriesPoints(system, "live", panel...)
		if len(values) != 3 {
			t.Fatalf("%s: %s has %d marks in %q", scenario, system, len(values), panel)
		}
		return values
	}
	below := func(a, b []float64) bool { return a[0] < b[0] && a[1] < b[1] && a[2] < b[2] }
	for _, panel := range []string{"crashes", "silent"} {
		if !below(live("failover", "Raft", panel), live("failover", "hashicorp/raft", panel)) {
			t.Errorf("%s: hashicorp/raft is not slower than Raft", panel)
		}
	}
	for _, system := range []string{"Zab", "ZooKeeper"} {
		crash, raft := live("failover", system, "crashes"), live("failover", "Raft", "crashes")
		for claim, holds := range map[string]bool{
			"the same time at any timeout":    slices.Max(crash) < 1.5*slices.Min(crash),
			"slower if short, faster if long": crash[0] > raft[0] && crash[2] < raft[2],
			"slower after a silent failure":   below(live("failover", "Raft", "silent"), live("failover", system, "silent")),
			"one round":                       slices.Max(live("election-rounds", system)) == 0,
		} {
			if !holds {
				t.Errorf("%s: not true: %s", system, claim)
			}
		}
	}
}

func TestTheStaleTimesOfRealServersAgreeWithTheAnswer(t *testing.T) {
	r, _ := committedReport(t)
	s, f := r.figureOf("stale-reads")
	atLeader := figureRows(f.Table.Rows)
	atFollower := figureRows(s.Figures[slices.IndexFunc(s.Figures, func(f Figure) bool { return f.Name == "writer-at-follower" })].Table.Rows)
	_, raft := atLeader.seriesPoints("Raft", "live")
	_, hashicorp := atLeader.seriesPoints("hashicorp/raft", "live")
	for _, system := range []string{"Zab", "ZooKeeper", "etcd"} {
		delays, direct := atLeader.seriesPoints(system, "live")
		_, forwarded := atFollower.seriesPoints(system, "live")
		for i := range 3 {
			if direct[i] > min(1.25*delays[i], raft[i], hashicorp[i]) || forwarded[i] > delays[i]/5 {
				t.Errorf("%s at %v ms: %v ms, and %v ms with the writer at a follower", system, delays[i], direct[i], forwarded[i])
			}
		}
	}
}

func TestResultsWithOtherSettingsGetNoAnswer(t *testing.T) {
	committed, _ := committedReport(t)
	s, _ := committed.figureOf("failover")
	changed, data := *s, *s.Data
	changed.Data, data.Manifest.Flags = &data, []string{"--set cluster.voters=5"}
	if q := questionsOf(&Report{Scenarios: []*Scenario{&changed}}); len(q) != 1 || q[0].Result != "" || q[0].Range != "" {
		t.Errorf("questions after --set = %+v, want one without a result and a range", q)
	}
}

// figureRows holds the rows of a figure's CSV file. The first columns are panel, series, mode, x, measure and
// value.
type figureRows [][]string

// seriesPoints returns the points of a series in the panel whose title contains all the given words.
func (n figureRows) seriesPoints(series, mode string, words ...string) (xs, ys []float64) {
	for _, row := range n {
		if len(row) < 6 || strings.TrimSuffix(row[1], ", real") != series || row[2] != mode ||
			slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(row[0], w) }) {
			continue
		}
		x, errX := strconv.ParseFloat(row[3], 64)
		y, errY := strconv.ParseFloat(row[5], 64)
		if errX == nil && errY == nil {
			xs, ys = append(xs, x), append(ys, y)
		}
	}
	return xs, ys
}

func TestEachAnswerLinksToTheShareOfTheProtocol(t *testing.T) {
	r, page := committedReport(t)
	if links := strings.Count(page, "How much of this gap"); links != 3 {
		t.Errorf("the page has %d links to the explanation, want 3", links)
	}
	without := *r
	without.Scenarios = slices.DeleteFunc(slices.Clone(r.Scenarios), func(s *Scenario) bool { return s.Name == headline.Explanation })
	if q := explainedQuestions(&without); q[0].Explanation != "" {
		t.Error("an answer links to a scenario that has not run")
	}
}
