package question

import (
	"math"
	"strings"
	"testing"
)

func TestASpanHasRoundValuesInTheFormOfItsEnds(t *testing.T) {
	for _, c := range []struct{ key, from, to, middle string }{
		{"raft.election_timeout", "50ms-100ms", "2s-4s", "300ms-600ms"},
		{"raft.election_timeout", "150ms-160ms", "150ms-440ms", "150ms-300ms"},
		{"network.delay", "uniform(0.8ms, 1.2ms)", "uniform(80ms,120ms)", "uniform(8ms, 12ms)"},
		{"disk.fsync", "lognormal(100us, 0.3)", "lognormal(10ms, 0.3)", "lognormal(1ms, 0.3)"},
		{"fault[0].for", "0s", "1m40s", "50s"},
		{"network.loss", "1e-05", "0.1", "0.001"},
		{"workload.rate", "100", "300", "200"},
		{"cluster.voters", "3", "8", "6"},
	} {
		s, err := NewSpan(c.key, c.from, c.to)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.At(0.5, 0.02); got != c.middle || s.At(0, 0) != c.from || s.At(1, 0) != c.to {
			t.Errorf("%s: the middle of %s and %s is %s, want %s", c.key, c.from, c.to, got, c.middle)
		}
		if got := s.At(s.Find(s.Place(c.middle)), 0.001); got != c.middle {
			t.Errorf("%s: Find gives %s, want %s", c.key, got, c.middle)
		}
	}
}

// lineOf returns a line with gaps at x = 0, 1 and so on, whose margins are 1.
func lineOf(gaps ...float64) *Line {
	l := &Line{isContinuous: true}
	for i, x := range gaps {
		g := Gap{Value: x, Low: x - 1, High: x + 1}
		if math.Abs(x) > 1 {
			g.Side = Side(math.Copysign(1, x))
		}
		l.Steps = append(l.Steps, Step{Gap: g, X: float64(i)})
	}
	l.findStretches()
	return l
}

func TestCrossingsNeedClearSidesAndAreNotInterpolatedAcrossAJump(t *testing.T) {
	for _, c := range []struct {
		name string
		gaps []float64
		want [][3]float64 // low, estimate, high
	}{
		{"straight", []float64{-6, -2, 2, 6}, [][3]float64{{1.25, 1.5, 1.75}}},
		{"jump", []float64{-3, -3, 30, 30}, [][3]float64{{1, 1.5, 2}}},
		{"twice", []float64{9, 9, -9, -9, 9, 9}, [][3]float64{{1, 1.5, 2}, {3, 3.5, 4}}},
		{"chance", []float64{0, -1.1, 0, 0, 1.1, 0, 0, 0}, nil},
		{"one side", []float64{5, 5, 0, 5}, nil},
	} {
		got := lineOf(c.gaps...).Crossings
		if len(got) != len(c.want) {
			t.Fatalf("%s: %d crossings, want %d", c.name, len(got), len(c.want))
		}
		for i, x := range got {
			if ends := [3]float64{x.Low, x.X, x.High}; ends != c.want[i] {
				t.Errorf("%s: got %v, want %v", c.name, ends, c.want[i])
			}
		}
	}
}

func FuzzSpan(f *testing.F) {
	f.Add("1ms", "2s")
	f.Add("uniform(1ms, 2ms)", "uniform(1ms, 9ms)")
	f.Add("1ms", "+1000us")
	f.Fuzz(func(t *testing.T, from, to string) {
		if s, err := NewSpan("network.delay", from, to); err == nil && strings.Contains(s.At(0.5, 0.1), "%!") {
			t.Errorf("the middle is %s", s.At(0.5, 0.1))
		}
	})
}
