package limit

import (
	"context"
	"errors"
	"math"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"raftzab/protocols"
)

func TestWorkStopsOnlyTrialsThatPassALimit(t *testing.T) {
	const second = protocols.Time(1e9)
	steady := func(gap protocols.Time) func(uint64) protocols.Time {
		return func(events uint64) protocols.Time { return gap * protocols.Time(events) }
	}
	for _, c := range []struct {
		name   string
		end    protocols.Time
		timeOf func(events uint64) protocols.Time
		events uint64 // length of the trial
		stopBy uint64 // number of events by which the trial must stop, or 0 if it must finish
		want   error
	}{
		{"standstill", second, func(uint64) protocols.Time { return 5 }, 1e9, 2e6, ErrStandstill},
		{"a backlog at one instant", second, func(n uint64) protocols.Time { return protocols.Time(min(n, 5e6)) }, 50e6, 0, nil},
		{"dense and short", second, steady(1), 1e9, 0, nil},
		{"dense and long", 60 * second, steady(1), 60e9, 21e6, ErrWork},
		{"far past the earliest end", second, steady(1000), 60e9, TrialEvents + 21e6, ErrWork},
	} {
		w := Work{Parties: 3, End: c.end}
		var err error
		events := uint64(0)
		for ; err == nil && events < c.events; events += 10_000 {
			err = w.Check(c.timeOf(events), events)
		}
		if !errors.Is(err, c.want) || err != nil && events > c.stopBy {
			t.Errorf("%s: %v after %d events", c.name, err, events)
		}
	}
}

func TestRoomIsTheLowestOfAllLimits(t *testing.T) {
	const meminfo = "MemTotal:  9000 kB\nMemAvailable:    1000 kB\n"
	none := math.Inf(1)
	for name, c := range map[string]struct {
		files map[string]string
		want  room
	}{
		"not Linux": {nil, room{none, none}},
		"ulimit": {map[string]string{"proc/meminfo": meminfo, "proc/self/status": "VmSize:\t  100 kB\nVmData:\t 10 kB\n",
			"proc/self/limits": "Max data size   unlimited  unlimited  bytes\nMax address space   202400   300000  bytes\n"}, room{1024_000, 100_000}},
		"parent cgroup, version 2": {map[string]string{"proc/meminfo": meminfo, "proc/self/cgroup": "0::/a/b\n", "sys/fs/cgroup/a/b/memory.max": "max\n",
			"sys/fs/cgroup/a/memory.max": "5000\n", "sys/fs/cgroup/a/memory.current": "4000\n", "sys/fs/cgroup/a/memory.stat": "inactive_file 200\nactive_file 30\n"}, room{1230, none}},
		"container, version 1": {map[string]string{"proc/self/cgroup": "4:memory:/docker/x\n3:cpu:/\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "5000\n", "sys/fs/cgroup/memory/memory.usage_in_bytes": "4000\n"}, room{1000, none}},
	} {
		root := fstest.MapFS{}
		for path, text := range c.files {
			root[path] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := roomIn(root); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestATrialChecksTheMemoryIfTheWatcherDoesNotRun(t *testing.T) {
	if math.IsInf(AvailableMemory(), 1) {
		t.Skip("this system does not report its memory")
	}
	ctx, w := newWatcher(t.Context())
	w.checked -= pollBytes
	w.largest = 1 << 60 // no machine has room for another such step
	time.Sleep(pollInterval)
	PollMemory(ctx)
	if err := context.Cause(ctx); !errors.Is(err, ErrMemory) {
		t.Errorf("the context ended with %v, want %v", err, ErrMemory)
	}
}

func TestOnlyAnAdministratorIsAskedToRaiseAHardLimit(t *testing.T) {
	for _, c := range []struct {
		limit      Ulimit
		soft, hard uint64
		want       string
	}{
		{Descriptors, 4095, 4096, "have an administrator raise the hard limit on open files (ulimit -Hn) from 4096 to 9000"},
		{Processes, 50, 50, "sudo prlimit --pid $$ --nproc=9000"},
		{Processes, 50, 800, "raise the limit on processes (ulimit -u) to its hard limit"},
		{FileSize, 512, unlimited, "raise the limit on file size (ulimit -f)"},
	} {
		if got := c.limit.remedyAt(c.soft, c.hard, "9000"); !strings.Contains(got, c.want) {
			t.Errorf("the limits %d and %d give %q, want %q", c.soft, c.hard, got, c.want)
		}
	}
}
