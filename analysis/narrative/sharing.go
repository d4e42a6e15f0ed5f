package narrative

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"raftzab/internal/episode"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
)

// A sign is what the columns of a trial show of a cause.
type sign struct {
	deed string
	has  func(*results.Trial) bool
}

var (
	failedAttempt = sign{"had a refused round or a failed pre-vote",
		func(t *results.Trial) bool { return t.RefusedRounds > 0 || t.FailedPreVotes > 0 }}
	slowStart = sign{"spent most of their time after the vote", func(t *results.Trial) bool { return 2*t.ActivateMS > t.ElectMS }}

	signs = map[Cause]sign{
		Detection:  {"spent most of their time on detection", func(t *results.Trial) bool { return 2*t.DetectMS > t.ElectMS }},
		SplitVote:  {"had a split vote", func(t *results.Trial) bool { return t.SplitVotes > 0 }},
		FinalWait:  {"spent most of their time on the vote", func(t *results.Trial) bool { return 2*t.VoteMS > t.ElectMS }},
		Repetition: {"had a vote of the winner that came too early", func(t *results.Trial) bool { return t.VotesUnheard > 0 }},
		Connection: {"had a refused connection", func(t *results.Trial) bool { return t.ConnectRetries > 0 }},
		KeptLeader: failedAttempt, Outdated: failedAttempt, Unanswered: failedAttempt,
		CatchUp: slowStart, Activation: slowStart,
	}
)

// Excess returns the cause that adds the most to a story beyond a typical one, or "" if none adds a twentieth.
func (s *Story) Excess(typical []Part) Cause {
	total, usual := 0.0, 0.0
	for _, p := range s.Times {
		total += p.MS
	}
	for _, p := range typical {
		usual += p.MS
	}
	excess := func(p Part) float64 { return p.MS - timeOf(typical, p.Cause) }
	p := slices.MaxFunc(s.Times, func(a, b Part) int { return cmp.Compare(excess(a), excess(b)) })
	if typical != nil && p.Cause != Skipped && 20*min(excess(p), total-usual) >= total {
		return p.Cause
	}
	return ""
}

// Sharing says how many trials of a cell share a cause with one of them. It takes the first of the causes that the columns show.
func Sharing(q episode.Quantity, row *results.Trial, all results.Rows, causes ...Cause) string {
	length := func(t *results.Trial) float64 { return t.State(q.Column()).Low }
	s := sign{"were at least half as bad; the results do not store their causes",
		func(t *results.Trial) bool { return 2*length(t) >= length(row) }}
	i := slices.IndexFunc(causes, func(c Cause) bool { return q == episode.Election && signs[c].has != nil && signs[c].has(row) })
	if i >= 0 {
		s = signs[causes[i]]
	}
	n, total := 0, 0
	leastWith, mostWithout := math.Inf(1), math.Inf(-1)
	for t := range all.All() {
		switch ms := length(t); {
		case math.IsNaN(ms):
			continue
		case s.has(t):
			n, leastWith = n+1, min(leastWith, ms)
		default:
			mostWithout = max(mostWithout, ms)
		}
		total++
	}
	text := fmt.Sprintf("%s of the %s trials %s", number.Count(n), number.Count(total), s.deed)
	switch {
	case total == 1:
		return "It is the only trial"
	case n == total:
		return fmt.Sprintf("All %s trials %s", number.Count(n), s.deed)
	case i >= 0 && n > 1 && leastWith > mostWithout:
		text += fmt.Sprintf(", and they are the %s slowest", number.Count(n))
	}
	return text
}
