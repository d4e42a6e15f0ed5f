package report

import (
	"fmt"
	"io/fs"
	"math"
	"slices"
	"strconv"
	"strings"

	"raftzab"
	"raftzab/internal/headline"
	"raftzab/internal/scenario"
)

// A question is one of the three main questions at the top of the page.
type question struct {
	Scenario *Scenario
	Figure   *Figure
	Answer   string // general answer; empty if the results do not use the built-in settings
	Range    string // conditions under which the answer holds, with numbers from these results
}

// answerByScenario holds the answer to each question, worded as in README.md. Each answer has a function that
// describes the conditions under which the answer holds.
var answerByScenario = map[string]struct {
	text  string
	where func(figureRows) string
}{
	"failover": {"After a crash, Zab and ZooKeeper need the same time at any timeout, because they notice closed connections. " +
		"Raft waits for its timeout: it is faster if that is short, and after a silent failure.", failoverRange},
	"election-rounds": {"Zab and ZooKeeper need one round, because their servers change their votes. " +
		"Raft and hashicorp/raft split their votes if two timers end within one delay, so more often as the delay grows.", roundsRange},
	"stale-reads": {"With the writer at the leader all systems have stale reads, but fewer if the leader announces commits at once, as in Zab. " +
		"A writer at a follower is acknowledged later, which leaves almost none.", stalenessRange},
}

// questionsOf returns the questions whose figures are in the results.
func questionsOf(r *Report) (all []question) {
	for _, name := range headline.Scenarios {
		s, f := r.figureOf(name)
		if f == nil || f.SVG == nil || f.Table == nil {
			continue
		}
		q := question{Scenario: s, Figure: f}
		if s.isBuiltIn() {
			q.Answer, q.Range = answerByScenario[name].text, answerByScenario[name].where(figureRows(f.Table.Rows))
		}
		all = append(all, q)
	}
	return all
}

// figureOf returns the scenario with the given name, and the scenario's figure with the same name. Both
// results are nil if that figure does not exist.
func (r *Report) figureOf(name string) (*Scenario, *Figure) {
	for _, s := range r.Scenarios {
		for i := range s.Figures {
			if s.Name == name && s.Figures[i].Name == name {
				return s, &s.Figures[i]
			}
		}
	}
	return nil, nil
}

// isBuiltIn reports whether s ran with the unchanged settings of the built-in scenario of the same name.
func (s *Scenario) isBuiltIn() bool {
	text, err := fs.ReadFile(raftzab.Scenarios, s.Name+".toml")
	changed := slices.ContainsFunc(s.Data.Manifest.Flags, func(flag string) bool { return strings.HasPrefix(flag, "--set") })
	return err == nil && !changed && scenario.Alike([]byte(s.Text), text)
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

// crossover returns the timeout above which the first system is faster than the second system. It reads the
// given panel, interpolates between the measured timeouts and rounds to 10 ms.
func (n figureRows) crossover(zab, raft, mode, panel string) (timeout float64, ok bool) {
	xs, ofZab := n.seriesPoints(zab, mode, panel)
	others, ofRaft := n.seriesPoints(raft, mode, panel)
	if !slices.Equal(xs, others) {
		return 0, false
	}
	for i := 1; i < len(xs); i++ {
		if before, after := ofZab[i-1]-ofRaft[i-1], ofZab[i]-ofRaft[i]; before > 0 && after <= 0 {
			return 10 * math.Round((xs[i-1]+(xs[i]-xs[i-1])*before/(before-after))/10), true
		}
	}
	return 0, false
}

func failoverRange(n figureRows) string {
	text := "Three servers, 5 ms apart."
	if timeout, ok := n.crossover("Zab", "Raft", "sim", "crashes"); ok {
		text += fmt.Sprintf(" After a crash, Zab overtakes Raft at a minimum timeout of about %g ms.", timeout)
	}
	if timeout, ok := n.crossover("ZooKeeper", "hashicorp/raft", "live", "crashes"); ok {
		text += fmt.Sprintf(" ZooKeeper overtakes hashicorp/raft at about %g ms.", timeout)
	}
	return text
}

func roundsRange(n figureRows) string {
	text := "Three servers with equal logs, no packet loss, timeouts of 300-600 ms."
	if xs, ys := n.seriesPoints("Raft", "sim"); len(xs) > 1 {
		last := len(xs) - 1
		text += fmt.Sprintf(" Raft's share is %.1f %% at %g ms. It is %.0f %% at %g ms.", 100*ys[0], xs[0], 100*ys[last], xs[last])
	}
	return text
}

func stalenessRange(n figureRows) string {
	text := "Three servers, clients 0.2 ms from their server, 50 writes per key and second."
	xs, ofRaft := n.seriesPoints("Raft", "sim", "leader", "share")
	others, ofZab := n.seriesPoints("Zab", "sim", "leader", "share")
	if len(xs) > 1 && slices.Equal(xs, others) {
		last := len(xs) - 1
		text += fmt.Sprintf(" With the writer at the leader and servers %g ms apart, Zab's share is %.0f points below Raft's. At %g ms only %.0f points remain.",
			xs[0], 100*(ofRaft[0]-ofZab[0]), xs[last], 100*(ofRaft[last]-ofZab[last]))
	}
	return text
}
