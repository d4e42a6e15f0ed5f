package analysis

import (
	"math/rand/v2"
	"strings"
	"testing"

	"raftzab/internal/column/states"
	"raftzab/internal/results"
)

// liveTrials returns 60 trials on 6 boots. Those that follow another one on the same servers are slower by a factor.
func liveTrials(seed uint64, factor float64) *Cell {
	c, rng := &Cell{}, rand.New(rand.NewPCG(seed, 0))
	for i := range 60 {
		row := results.NewTrial()
		row.Trial, row.Boot, row.Outcome, row.OutageMS = i, results.Number(i/10*10), results.OK, results.Number(2000+200*rng.NormFloat64())
		if i%10 > 0 {
			row.OutageMS *= results.Number(factor)
		}
		c.Add(&row)
	}
	return c
}

func TestLaterTrialsThatDifferFromTheFirstGetAWarning(t *testing.T) {
	warned := map[float64]int{}
	for seed := range uint64(100) {
		for _, factor := range []float64{1, 1.3} {
			if liveTrials(seed, factor).CompareFirstWithLater("outage_ms") != "" {
				warned[factor]++
			}
		}
	}
	if warned[1] > 1 || warned[1.3] < 90 {
		t.Errorf("of 100 cells, %d independent ones and %d dependent ones got a warning; want at most 1 and at least 90", warned[1], warned[1.3])
	}
}

func TestTrialsThatAlternateAreFound(t *testing.T) {
	warned := map[results.Number]int{}
	for seed := range uint64(100) {
		for _, factor := range []results.Number{1, 2.5} {
			c := liveTrials(seed, 1)
			rows := c.Rows.List()[:8]
			for i := 1; i < len(rows); i += 2 {
				rows[i].OutageMS *= factor
			}
			c.Rows = results.RowsOf(rows...)
			if c.CompareOddWithEven("outage_ms") != "" {
				warned[factor]++
			}
		}
	}
	if warned[1] > 1 || warned[2.5] < 90 {
		t.Errorf("of 100 cells, %d independent and %d alternating ones were found; want at most 1 and at least 90", warned[1], warned[2.5])
	}
}

func TestReplacedAttemptsThatChangeTheMeanGetAWarning(t *testing.T) {
	for outage, want := range map[results.Number]bool{2500: false, 20_000: true} {
		attempt := results.NewTrial()
		attempt.Trial, attempt.Outcome, attempt.OutageMS = 3, results.OK, outage
		warnings := liveTrials(1, 1).CompareWithReplaced("outage_ms", []results.Trial{attempt})
		if got := strings.Contains(warnings, "replaced"); got != want {
			t.Errorf("a replaced attempt of %v ms gives the warnings %q, want one: %t", outage, warnings, want)
		}
	}
}

func TestAReplacedAttemptIsNotComparedWithAFewTrials(t *testing.T) {
	c, attempt := liveTrials(1, 1), results.NewTrial()
	c.Rows = results.RowsOf(c.Rows.List()[:2]...)
	attempt.Outcome, attempt.OutageMS = results.OK, 3000
	if warnings := c.CompareWithReplaced("outage_ms", []results.Trial{attempt}); warnings != "" {
		t.Errorf("two trials get the warnings %q", warnings)
	}
}

func TestAnUnfinishedAttemptCountsWithItsBound(t *testing.T) {
	for bound, want := range map[float64]string{100: "the failover time averages 1972 ms, but a disturbed attempt that had not finished",
		60_000: "the failover time averages 1972 ms, but at least 2942 ms before"} {
		var list states.List
		list.AddBound("outage_ms", bound)
		attempt := results.NewTrial()
		attempt.Trial, attempt.Outcome, attempt.States = 3, results.OK, list.String()
		got := liveTrials(1, 1).CompareWithReplaced("outage_ms", []results.Trial{attempt})
		if !strings.HasPrefix(got, want) {
			t.Errorf("an attempt of at least %v ms gives the finding %q, want %q", bound, got, want)
		}
	}
}
