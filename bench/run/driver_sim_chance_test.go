package run_test

import (
	"fmt"
	"slices"
	"testing"

	"raftzab/bench/run"
	"raftzab/internal/results"
	"raftzab/internal/trace"
)

func meanDetection(rows []results.Trial) (mean float64) {
	for _, r := range rows {
		mean += float64(r.DetectMS) / float64(len(rows))
	}
	return mean
}

// Zab's first election always takes about the same time, so its pings would have the same phase in all trials.
func TestAFixedFaultTimeDoesNotFixThePhase(t *testing.T) {
	for _, keys := range []string{"", "warmup = '1s'"} {
		var means []float64
		for _, at := range []string{"2s", "2.03s", "2.07s"} {
			fault := fmt.Sprintf(`{at = %q, kind = "power-off", target = "leader"}`, at)
			means = append(means, meanDetection(runFaults(t, "zab", 200, "zab.tick = '200ms'\n"+keys, fault)))
		}
		if !(slices.Max(means)-slices.Min(means) < 10) { // the pings are 100 ms apart
			t.Errorf("with %q, the mean detection takes %v ms for three fault times, want equal means", keys, means)
		}
	}
}

func TestRareProbesKeepTheirFirstWriteBeforeTheFault(t *testing.T) {
	for interval, isDrawn := range map[string]bool{"10ms": true, "1m": false} {
		s := loadFaults(t, "zab", 1, "probe.interval = '"+interval+"'", `{at = "2s", kind = "crash", target = "leader"}`)
		if run.ChanceOf(&s.Cells[0]).Probes != isDrawn {
			t.Errorf("the phase of probes every %s is drawn: want %t", interval, isDrawn)
		}
	}
}

// A follower can connect to the new leader before that server has decided to lead.
func TestAConstantDelayDoesNotDecideZabsRace(t *testing.T) {
	lost := 0
	for _, r := range runFaults(t, "zab", 200, matched+"network.delay = '5ms'\ncolumns = ['connect_retries']", crash) {
		if r.ConnectRetries > 0 {
			lost++
		}
	}
	if lost < 60 || lost > 140 {
		t.Errorf("a follower must connect again in %d of 200 trials, want about half", lost)
	}
}

func TestShuffledIDsLetEachZabServerWin(t *testing.T) {
	for keys, want := range map[string]int{"": 1, "cluster.shuffle = true": 3} {
		winners := map[results.Number]bool{}
		for _, r := range runFaults(t, "zab", 30, keys) {
			winners[r.Leader] = true
		}
		if len(winners) != want {
			t.Errorf("with %q, the servers %v win the first election, want %d servers", keys, winners, want)
		}
	}
}

// Without the key warmup, the servers boot late. With it, the schedule begins late.
func TestAStepperShowsATrialWhosePhaseIsDrawn(t *testing.T) {
	for _, keys := range []string{"", "warmup = '1s'"} {
		cell := &loadFaults(t, "zab", 1, matched+keys, `{at = "2s", kind = "crash", target = "leader", for = "1s"}`).Cells[0]
		var end run.Time
		_, want, _, err := run.Replay(cell, 0, func(e *trace.Event) { end = e.At })
		if err != nil {
			t.Fatal(err)
		}
		stepper, err := run.NewStepper(cell, 0, nil, nil)
		isSame := false
		for now := run.Time(0); err == nil && !isSame && now < end+100_000_000; now += 50_000 {
			_, err = stepper.Run(now)
			isSame = stepper.Checksum() == want
		}
		if !isSame {
			t.Errorf("with %q, the steps never reach the checksum of the replay (error %v)", keys, err)
		}
	}
}
