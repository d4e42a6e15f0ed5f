package run_test

import (
	"flag"
	"fmt"
	"math"
	"testing"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/internal/results"
)

var quietTrials = flag.Int("quiet-trials", 40, "trials of each scenario and seed that run with and without skipping quiet time")

// Equal rows are stronger evidence than a test of two samples, and cover the rare outcomes too.
func TestSkippingQuietTimeChangesNoTrial(t *testing.T) {
	const crash = "fault = [{kind = 'crash', target = 'leader'}]\n"
	for name, text := range map[string]string{
		"crash":     crash,
		"tail":      crash + "cluster.voters = 5\nnetwork.loss = 0.001",
		"ties":      crash + "network.delay = '5ms'\nraft.election_timeout = '150ms-160ms'",
		"no probes": "fault = [{kind = 'power-off', target = 'leader'}]\nprobe.interval = '0s'",
		"return":    "fault = [{kind = 'power-off', target = 'leader', for = '700ms'}]\ncolumns = ['follow_ms', 'recover_ms']",
		"two faults": "fault = [{at = '3s', kind = 'crash', target = 'leader'}, " +
			"{at = '3500ms', kind = 'pause', target = 'follower', for = '1s'}]",
		"pause":        "fault = [{kind = 'pause', target = 'leader', for = '1400ms'}]\nprobe.interval = '0s'",
		"slow disk":    "fault = [{kind = 'disk', target = 'leader', fsync = '2s', for = '5s'}]\nprobe.interval = '0s'",
		"no majority":  "fault = [{kind = 'crash', target = 'all'}]",
		"failing disk": "fault = [{kind = 'disk', target = 'leader', fail = true}]",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := 1; seed <= 2; seed++ {
				s, err := experiments.LoadText("quiet.toml", fmt.Appendf(nil, "seed = %d\n%s", seed, text), experiments.Options{})
				if err != nil {
					t.Fatal(err)
				}
				for i := range s.Cells {
					compareWithFullSimulation(t, &s.Cells[i])
				}
			}
		})
	}
}

func compareWithFullSimulation(t *testing.T, cell *run.Cell) {
	quick, full := run.TrialsOf(t, cell, true), run.TrialsOf(t, cell, false)
	furtherRounds, long := 0, 0
	for trial := range *quietTrials {
		got, gotSum := quick(trial)
		want, wantSum := full(trial)
		for _, c := range results.Columns {
			if a, b := got.Value(c.Name), want.Value(c.Name); !isSame(a, b) {
				t.Fatalf("%s, trial %d: %s is %v, want %v", cell, trial, c.Name, a, b)
			}
		}
		if gotSum != wantSum {
			t.Fatalf("%s, trial %d has other events", cell, trial)
		}
		if got.Rounds > 1 {
			furtherRounds++
		}
		if got.ElectMS > 3000 {
			long++
		}
	}
	t.Logf("%s, seed %d: %d elections had further rounds, and %d took over 3 s", cell, cell.Seed, furtherRounds, long)
}

func isSame(a, b any) bool {
	x, isNumber := a.(results.Number)
	return a == b || isNumber && math.IsNaN(float64(x)) && math.IsNaN(float64(b.(results.Number)))
}

// BenchmarkDefaultElection runs the scenario of one line.
func BenchmarkDefaultElection(b *testing.B) {
	s, err := experiments.LoadText("crash.toml", []byte("fault = [{kind = 'crash', target = 'leader'}]"), experiments.Options{})
	if err != nil {
		b.Fatal(err)
	}
	for i := range s.Cells {
		b.Run(s.Cells[i].System, func(b *testing.B) {
			runTrial := run.TrialsOf(b, &s.Cells[i], true)
			for trial := 0; b.Loop(); trial++ {
				runTrial(trial)
			}
		})
	}
}
