package results

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
)

// randomTrials have columns that are constant, rare, few-valued and continuous, in runs of several groups.
func randomTrials(seed uint64, n int) (all []Trial) {
	rng := rand.New(rand.NewPCG(seed, 184))
	for i := range n {
		t := NewTrial()
		t.Mode, t.System, t.Trial = "sim", []string{"raft", "zab"}[2*i/n], rng.IntN(n)
		t.Outcome, t.States = OK, "complete"
		t.ElectMS, t.Votes = Number(rng.Float64()), Number(rng.IntN(12))
		switch rng.IntN(150) {
		case 0:
			t.Outcome, t.ElectMS, t.States = Censored, None, fmt.Sprint("elect_ms>=", i)
		case 1:
			t.Outcome = Failed
		case 2:
			t.States = "trial:no_leader"
		case 3:
			t.MessagesByType, t.Counters = 3, []Counter{{"messages_ping", 3}}
		case 4:
			t.DetectMS, t.Replies = 0, "refused"
		}
		all = append(all, t)
	}
	return all
}

func TestRowsReturnWhatWasAdded(t *testing.T) {
	for seed := range uint64(4) {
		trials := randomTrials(seed, 700)
		rows := RowsOf(trials...)
		for i, got := range rows.List() {
			if want := fmt.Sprint(trials[i]); fmt.Sprint(got) != want || fmt.Sprint(*rows.At(i)) != want {
				t.Fatalf("seed %d: row %d is\n%v, want\n%v", seed, i, got, want)
			}
		}
		for first, group := range rows.Groups() {
			isOther := func(t *Trial) bool {
				return t.System != first.System || t.LeftOut() != first.LeftOut() || (t.Outcome == Failed) != (first.Outcome == Failed)
			}
			if group.Has(isOther) {
				t.Fatalf("seed %d: the group of trial %d is mixed", seed, first.Trial)
			}
		}
	}
}

func TestOneColumnHasTheStatesOfTheWholeRows(t *testing.T) {
	trials := randomTrials(1, 1500)
	for _, column := range []string{"elect_ms", "votes", "detect_ms", "down_ms", "messages_ping", "messages_snap"} {
		var want []Known
		for i := range trials {
			if s := trials[i].State(column); !math.IsNaN(s.Low) {
				want = append(want, Known{i, trials[i].Trial, s})
			}
		}
		if got := slices.Collect(RowsOf(trials...).Known(column)); !slices.Equal(got, want) {
			t.Errorf("%s: got %d values, which differ from the %d of the rows", column, len(got), len(want))
		}
	}
}

func TestARowTakesLessThanAHundredBytes(t *testing.T) {
	const n = 50_000
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	var rows Rows
	before, row := heap(), NewTrial()
	for i := range n {
		x := Number(i)
		row.Trial, row.Rounds, row.Leader = i, Number(i%2), Number(i%3)
		row.DetectMS, row.VoteMS, row.ElectMS, row.OutageMS = x, x, x, x
		rows.Add(&row)
	}
	if each := (heap() - before) / n; each > 100 || rows.Len() != n {
		t.Errorf("%d rows take %.0f bytes each", rows.Len(), each)
	}
}
