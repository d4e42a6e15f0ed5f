package latency

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// poolOf stores the latencies of each trial as text, and reads them back.
func poolOf(t *testing.T, trials [][]time.Duration, failed int) *Pool {
	t.Helper()
	var h Histogram
	var stored []Trial
	for _, latencies := range trials {
		h.Reset()
		for _, d := range latencies {
			h.Add(d)
		}
		buckets, err := Parse(h.String())
		if err != nil {
			t.Fatalf("the histogram %q cannot be read: %v", h.String(), err)
		}
		stored = append(stored, Trial{buckets, failed})
	}
	return NewPool(stored)
}

func TestQuantilesAreWithinOnePercentOfTheExactOnes(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 0))
		trials := make([][]time.Duration, 1+rng.IntN(8))
		var exact []float64
		sum, median, spread := 0.0, math.Pow(10, 3+7*rng.Float64()), 2*rng.Float64()
		for i := range trials {
			for range 1 + rng.IntN(2000) {
				d := time.Duration(median * math.Exp(spread*rng.NormFloat64()))
				trials[i], exact = append(trials[i], d), append(exact, float64(d)/1e6)
				sum += float64(d) / 1e6
			}
		}
		slices.Sort(exact)
		p := poolOf(t, trials, 0)
		for _, perMille := range []int{0, 10, 70, 250, 500, 900, 990, 999, 1000} {
			want := exact[max(1, (perMille*len(exact)+999)/1000)-1]
			if got := p.Quantile(float64(perMille) / 1000); math.Abs(got-want) > 0.01*want {
				t.Errorf("seed %d: quantile %d/1000 = %g ms, want %g within 1 %%", seed, perMille, got, want)
			}
		}
		if got, want := p.Mean(), sum/float64(len(exact)); math.Abs(got-want) > 0.001*want {
			t.Errorf("seed %d: mean = %g ms, want %g within 0.1 %%", seed, got, want)
		}
	}
}

func TestFailedRequestsAreLongerThanAllOthers(t *testing.T) {
	p := poolOf(t, [][]time.Duration{{time.Millisecond, 2 * time.Millisecond, 6 * time.Millisecond}}, 1)
	if got := []float64{p.Quantile(0.5), p.Quantile(0.75), p.Quantile(0.76), p.Mean()}; !slices.Equal(got, []float64{2, 6, math.Inf(1), 3}) {
		t.Errorf("p50, p75, p76 and mean = %v, want 2, 6, +Inf and 3", got)
	}
	if got, want := p.Steps(), []Step{{1, 0.25}, {2, 0.5}, {6, 0.75}}; !slices.Equal(got, want) {
		t.Errorf("steps = %v, want %v", got, want)
	}
}

func TestTheTextDoesNotGrowWithTheRequests(t *testing.T) {
	var h Histogram
	for i := range 1_000_000 {
		h.Add(time.Millisecond + time.Duration(i))
	}
	if buckets, _ := Parse(h.String()); len(buckets) > 130 {
		t.Errorf("latencies from 1 to 2 ms have %d buckets, want at most 130", len(buckets))
	}
}

func FuzzParse(f *testing.F) {
	f.Add("1.25:40 2.5:3")
	f.Add("0:1 1e12:5")
	f.Fuzz(func(t *testing.T, text string) {
		buckets, err := Parse(text)
		if err != nil || len(buckets) == 0 {
			return
		}
		if median := NewPool([]Trial{{Buckets: buckets}}).Quantile(0.5); !(median >= 0 && median <= 2*longestMS) {
			t.Errorf("the median of %q is %g, want a latency", text, median)
		}
	})
}
