// Package controls tests that a difference in the results is a difference between the systems. It draws short scenarios
// that leave most keys at their defaults, and applies one control to each:
//
//   - Systems are equal where theory says that they are (equal_test.go).
//   - The instrument does not decide a result (instrument_test.go).
//   - No time is shorter than its messages and bytes need (bounds_test.go).
//   - A server knows only what has reached it (knowledge_test.go).
//   - Clients use the suitable servers evenly, and have one timeout for connecting (clients_test.go).
//   - The numbers of the servers, the order of regions and systems, and the time of a fault decide nothing (defaults_test.go).
package controls

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"

	"raftzab/internal/testenv/need"
)

var (
	scenarioCount = flag.Int("scenarios", 48, "number of scenarios")
	firstSeed     = flag.Uint64("first", 1, "seed of the first scenario")
	maxFindings   = flag.Int("findings", 5, "stop after this number of findings")
)

// A control draws a scenario, runs it, and returns what is wrong with the results.
type control struct {
	name  string
	check func(*draw) error
}

// The seeds take the controls in turn.
var controls = []control{
	{"equal latency", checkEqualLatency},
	{"equal throughput", checkEqualThroughput},
	{"instrument, failover", checkFailoverInstrument},
	{"instrument, workload", checkWorkloadInstrument},
	{"bound of requests", checkRequestBounds},
	{"bound of a failover", checkFailoverBound},
	{"bound of a join", checkJoinBound},
	{"hidden knowledge", checkKnowledge},
	{"instrument, probes", checkProbeInstrument},
	{"even clients", checkEvenClients},
	{"timeout for connecting", checkDialTimeout},
	{"renumbered servers", checkRenumbering},
	{"order of regions", checkOrderOfRegions},
	{"order of systems", checkOrderOfSystems},
	{"shifted faults", checkShiftedFaults},
	{"tiny loss", checkTinyLoss},
}

func controlOf(seed uint64) control { return controls[seed%uint64(len(controls))] }

// A draw holds the random choices for one scenario.
type draw struct {
	*rand.Rand
	seed uint64
	bias float64 // a planted factor in the results that a control compares with others; 1 is none
}

func newDraw(seed uint64, bias float64) *draw {
	return &draw{rand.New(rand.NewPCG(seed, 84)), seed, bias}
}

func pick[T any](d *draw, of ...T) T { return of[d.IntN(len(of))] }

func (d *draw) chance(percent int) bool { return d.IntN(100) < percent }

func TestAFailoverAndAJoinKeepTheirBounds(t *testing.T) {
	if err := errors.Join(checkFailoverBound(newDraw(0, 1)), checkJoinBound(newDraw(0, 1))); err != nil {
		t.Error(err)
	}
}

func TestControlsFindNoBias(t *testing.T) {
	need.Slow(t)
	count := uint64(*scenarioCount)
	var begun atomic.Uint64
	var findings atomic.Int64
	var wg sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		wg.Go(func() {
			for findings.Load() < int64(*maxFindings) {
				n := begun.Add(1)
				if n > count {
					return
				}
				seed := *firstSeed + n - 1
				if err := controlOf(seed).check(newDraw(seed, 1)); err != nil {
					findings.Add(1)
					t.Errorf("%s: %v\nmake controls SEED=%d CONTROLS=1", controlOf(seed).name, err, seed)
				}
			}
		})
	}
	wg.Wait()
	t.Logf("%d scenarios from seed %d, %d findings", min(count, begun.Load()), *firstSeed, findings.Load())
}

func TestControlsFindAPlantedBiasOfTenPercent(t *testing.T) {
	need.Slow(t)
	const rounds = 2
	biases := map[string]float64{"equal latency": 1.1, "equal throughput": 1.1, "instrument, failover": 1.1, "instrument, workload": 1.1,
		"bound of requests": 0.9} // the other bounds are not tight
	for seed := *firstSeed; seed < *firstSeed+uint64(max(*scenarioCount, rounds*len(controls))); seed++ {
		c := controlOf(seed)
		if biases[c.name] == 0 {
			continue
		}
		t.Run(fmt.Sprint(c.name, " ", seed), func(t *testing.T) {
			t.Parallel()
			if err := c.check(newDraw(seed, biases[c.name])); !errors.Is(err, errBias) {
				t.Errorf("with the factor %g the control returned %v, want a bias", biases[c.name], err)
			}
		})
	}
}
