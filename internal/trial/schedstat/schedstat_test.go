package schedstat

import (
	"math"
	"testing"
	"time"
)

func TestOnlyTheAllowedCoresCount(t *testing.T) {
	m := parseMachine("Cpus_allowed_list:\t0,2-3\n", "cpu  9 9 9 999 9\ncpu0 1 1 1 100 1\ncpu1 1 1 1 500 0\ncpu2 1 1 1 200 2\ncpu3 1 1 1 300 3\nintr 5\n")
	if want := 606 * clockTick; m.cores != 3 || m.idle != want {
		t.Errorf("%d cores were idle for %v, want 3 and %v", m.cores, m.idle, want)
	}
}

func TestTheWaitCountsOnlyOtherWork(t *testing.T) {
	start := time.Unix(1e9, 0)
	before := Reading{machine: Machine{at: start, cores: 2}}
	for ran, want := range map[time.Duration]float64{2 * time.Second: 0, time.Second: 1, 0: 2} { // both cores are busy for a second
		after := Reading{machine: Machine{at: start.Add(time.Second), cores: 2}, threads: map[string]thread{"1": {ran, 200 * time.Millisecond, 100}}}
		if got := after.WaitSince(before, 1); math.Abs(got-want) > 1e-9 {
			t.Errorf("a group that ran for %v has waited %v ms, want %v", ran, got, want)
		}
	}
	crashed := Reading{machine: Machine{at: start.Add(time.Second), cores: 2}, family: 2 * time.Second}
	crashed.threads = map[string]thread{"1": {time.Second, 200 * time.Millisecond, 100}}
	if got := crashed.WaitSince(before, 1); got != 0 {
		t.Errorf("a group that has waited for its own crashed server has waited %v ms for others, want 0", got)
	}
	if got := before.WaitSince(before, 1); !math.IsNaN(got) {
		t.Errorf("a group without threads has waited %v ms, want NaN", got)
	}
}
