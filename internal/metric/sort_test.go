package metric

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSortByAgreesWithAStableSort(t *testing.T) {
	type item struct {
		value    float64
		position int
	}
	rng := rand.New(rand.NewPCG(1, 2))
	special := []float64{0, math.Copysign(0, -1), 1, -1, math.Inf(1), math.Inf(-1)}
	for _, n := range []int{0, 1, 50, 3000} {
		for _, draw := range []func() float64{rng.NormFloat64, func() float64 { return special[rng.IntN(len(special))] }} {
			var got []item
			for i := range n {
				got = append(got, item{draw(), i - n/2})
			}
			unsorted, want := slices.Clone(got), slices.Clone(got)
			slices.SortStableFunc(want, func(a, b item) int { return cmp.Compare(a.value, b.value) })
			SortBy(got, func(x item) uint64 { return FloatKey(x.value) })
			if !slices.Equal(got, want) {
				t.Errorf("%d items are not sorted by value", n)
			}
			SortBy(got, func(x item) uint64 { return IntKey(x.position) })
			if !slices.Equal(got, unsorted) {
				t.Errorf("%d items are not sorted by position", n)
			}
		}
	}
}
