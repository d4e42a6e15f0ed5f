package schedstat

import (
	"math"
	"testing"
	"time"
)

func TestOnlyTheAllowedCoresCount(t *testing.T) {
	_, m := oneSecond("1 1 1 100 1 0 0 0", nil)
	if want := 808 * clockTick; m.cores != 8 || m.idle != want {
		t.Errorf("%d cores were idle for %v, want 8 and %v", m.cores, m.idle, want)
	}
}

func TestTheWaitCountsTheLimitOfAContainer(t *testing.T) {
	for throttled, want := range map[string]float64{"0": 0, "+100000": 1, "+900000": 2} {
		before, after := oneSecond("+10 0 0 +90 0 0 0 0", map[string]string{"proc/self/cgroup": "0::/\n",
			"sys/fs/cgroup/cpu.max": "80000 100000\n", "sys/fs/cgroup/cpu.stat": "throttled_usec " + throttled})
		alone := Reading{machine: after, threads: map[string]thread{"1": {800 * time.Millisecond, 200 * time.Millisecond, 100}}}
		if got := alone.WaitSince(Reading{machine: before}, 1); got != want {
			t.Errorf("a group that was throttled for %s us has waited %v ms, want %v", throttled, got, want)
		}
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
