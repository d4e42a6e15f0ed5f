package random

import (
	"math/bits"
	"math/rand/v2"

	"raftzab/protocols"
)

// A Generator has the memory for one stream at a time. It must not be copied while in use.
type Generator struct {
	pcg rand.PCG
	rand.Rand
}

// Start is Stream in the memory of g.
func (g *Generator) Start(seed uint64, trial int, p Purpose, id uint64) *rand.Rand {
	g.pcg.Seed(Key(seed, trial, p, id))
	g.Rand = *rand.New(&g.pcg)
	return &g.Rand
}

// Draw gives the same result as d.Draw(&g.Rand). It takes a shorter way for a uniform
// distribution, the usual one of messages.
func (g *Generator) Draw(d *Distribution) protocols.Time {
	if n := uint64(d.B - d.A); d.Shape == Uniform && d.B > d.A && n&(n-1) != 0 {
		// Rand.Int64N multiplies like this (Lemire, 2019), and in rare cases draws again.
		before := g.pcg
		if hi, lo := bits.Mul64(g.pcg.Uint64(), n); lo >= n {
			return d.A + protocols.Time(hi)
		}
		g.pcg = before
	}
	return d.Draw(&g.Rand)
}
