package schedstat

import (
	"fmt"
	"math"
	"regexp"
	"testing"
	"testing/fstest"
	"time"
)

// oneSecond returns two readings of a host with eight equal cores. A number with a plus sign is 0 in the first reading.
func oneSecond(core string, files map[string]string) (before, after Machine) {
	growing := regexp.MustCompile(`\+(\d+)`)
	stat := "cpu  0 9 9 9 9 9 9 9 9 9\n"
	for i := range 10 {
		stat += fmt.Sprintf("cpu%d %s 0 0\n", i, core)
	}
	read := func(value string, second int64) Machine {
		root := fstest.MapFS{}
		write := func(name, text string) {
			root[name] = &fstest.MapFile{Data: []byte(growing.ReplaceAllString(text, value))}
		}
		write("proc/self/status", "Cpus_allowed_list:\t0,2-8\n")
		write("proc/stat", stat)
		for name, text := range files {
			write(name, text)
		}
		return machineIn(root, time.Unix(second, 0))
	}
	return read("0", 1), read("$1", 2)
}

func TestBusyCoresHaveTheScaleOfTheUsableCores(t *testing.T) {
	const half, full = "+50 0 0 +50 0 0 0 0", "+100 0 0 0 0 0 0 0"
	container := map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/cpu.max": "200000 100000\n",
		"sys/fs/cgroup/cpu.stat": "usage_usec +500000\nthrottled_usec +3000\n"}
	type result struct {
		cores, busy, stolen float64
		throttledMS         int64
	}
	for name, c := range map[string]struct {
		core  string
		files map[string]string
		want  result
	}{
		"no limit":                 {half, map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/cpu.max": "max 100000\n"}, result{8, 4, 0, 0}},
		"stolen from working core": {"+25 0 0 +50 0 0 0 +25", nil, result{8, 2, 0.25, 0}},
		"stolen from waking core":  {"+25 0 0 +75 0 0 0 +25", nil, result{8, 2, 0.25, 0}},
		"container, host has room": {half, container, result{2, 0.5, 0, 3}},
		"container, host is full":  {full, container, result{2, 2, 0, 3}},
		"parent is nearly full": {half, map[string]string{"proc/self/cgroup": "0::/a/b\n", "sys/fs/cgroup/a/b/cpu.max": "200000 100000\n",
			"sys/fs/cgroup/a/cpu.max": "300000 100000\n", "sys/fs/cgroup/a/cpu.stat": "usage_usec +2500000\n"}, result{2, 1.5, 0, 0}},
		"version 1": {half, map[string]string{"proc/self/cgroup": "3:cpu,cpuacct:/docker/x\n0::/\n", "sys/fs/cgroup/cpu/cpu.cfs_quota_us": "50000\n",
			"sys/fs/cgroup/cpu/cpu.cfs_period_us": "100000\n", "sys/fs/cgroup/cpu/cpu.stat": "throttled_time +7000000\n",
			"sys/fs/cgroup/cpuacct/cpuacct.usage": "+250000000\n"}, result{0.5, 0.25, 0, 7}},
		"version 1 without cpuacct": {half, map[string]string{"proc/self/cgroup": "1:cpu:/a\n", "sys/fs/cgroup/cpu/a/cpu.cfs_quota_us": "50000\n",
			"sys/fs/cgroup/cpu/a/cpu.cfs_period_us": "100000\n", "sys/fs/cgroup/cpu/a/cpu.stat": "nr_throttled +10\n"}, result{0.5, 0.5, 0, 0}},
	} {
		before, m := oneSecond(c.core, c.files)
		got := result{m.limited(m.cores), m.BusySince(before), m.StolenSince(before), m.throttledSince(before).Milliseconds()}
		if got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestASystemWithoutProcHasNoReadings(t *testing.T) {
	before := machineIn(fstest.MapFS{}, time.Unix(1, 0))
	m := machineIn(fstest.MapFS{}, time.Unix(2, 0))
	if !math.IsNaN(m.BusySince(before)) || !math.IsNaN(m.StolenSince(before)) || m.limited(4) != 4 {
		t.Errorf("busy: %v, stolen: %v, cores: %v; want NaN, NaN and 4", m.BusySince(before), m.StolenSince(before), m.limited(4))
	}
}
