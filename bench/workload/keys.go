package workload

import (
	"math"
	"math/rand/v2"
	"sort"
)

// A keyChooser draws random keys from 0 to keys-1.
type keyChooser struct {
	keys int
	sums []uint64 // cumulative weights of the keys; nil means uniform
}

// firstKeyWeight is the weight of the first key. Weights are rounded to integers, because the last bits of
// math.Pow differ between processors. After rounding, these bits almost never matter.
const firstKeyWeight = 1 << 40

// newKeyChooser returns a keyChooser for a Zipf distribution. The exponent skew may be any non-negative
// number. The standard type rand.Zipf is not used, because it supports only exponents above 1.
func newKeyChooser(keys int, skew float64) keyChooser {
	c := keyChooser{keys: keys}
	if skew == 0 {
		return c
	}
	c.sums = make([]uint64, keys)
	sum := uint64(0)
	for i := range c.sums {
		sum += uint64(math.Round(firstKeyWeight * math.Pow(float64(i+1), -skew)))
		c.sums[i] = sum
	}
	return c
}

func (c *keyChooser) draw(rng *rand.Rand) uint32 {
	if c.sums == nil {
		return uint32(rng.IntN(c.keys))
	}
	x := rng.Uint64N(c.sums[c.keys-1])
	return uint32(sort.Search(c.keys-1, func(i int) bool { return c.sums[i] > x }))
}
