package runner

import (
	"os"
	"regexp"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/exit"
	"raftzab/internal/scenario"
)

// A simulated trial holds this many bytes for each operation until the trial ends. A write needs most of its
// memory for the log entry on each server.
const (
	bytesPerOperation = 200
	bytesPerLogEntry  = 300
)

// trialMemory estimates the bytes that one simulated trial of a cell needs. It returns 0 for a workload
// without a rate, because the number of operations is then unknown.
func trialMemory(cell *run.Cell) float64 {
	s := &cell.Settings
	w := &s.Workload
	if cell.Mode != run.Sim {
		return 0
	}
	servers := 1 - w.Reads
	if s.Cluster.SnapshotEntries == 0 {
		servers *= float64(s.Cluster.Voters + s.Cluster.Observers)
	}
	return w.Rate * time.Duration(s.Observe).Seconds() * (bytesPerOperation + bytesPerLogEntry*servers)
}

// HeapLimit is the heap size in bytes at which the garbage collector starts to run more often. It is enough
// for a million trials and their results.
const HeapLimit = 1 << 30

// TuneGC configures the garbage collector for a process that only runs trials or a live server.
func TuneGC() {
	debug.SetGCPercent(400) // the heap is small and trials allocate little, so collect less often
	debug.SetMemoryLimit(HeapLimit)
}

// ReserveMemory raises the heap limit, so that the parallel trials of the scenarios fit into the heap. It
// returns an error if the trials need more memory than is available.
func ReserveMemory(scenarios []*scenario.Scenario, jobs int) error {
	available, maxNeed := availableMemory(), 0.0
	if jobs == 0 {
		jobs = run.Jobs()
	}
	for _, s := range scenarios {
		for i := range s.Cells {
			cell := &s.Cells[i]
			n := min(jobs, cell.Trials)
			need := trialMemory(cell) * float64(n)
			if available > 0 && need > available {
				return exit.Errorf(exit.Environment, "%s: %s needs about %.0f GB of memory for the operations of %s at a time, and %.0f GB are available; reduce workload.rate or observe, set cluster.snapshot_entries, or use --jobs 1",
					s.Path, cell, need/1e9, FormatTrials(n), available/1e9)
			}
			maxNeed = max(maxNeed, need)
		}
	}
	debug.SetMemoryLimit(max(debug.SetMemoryLimit(-1), int64(HeapLimit+maxNeed))) // never lowers the limit
	return nil
}

// raiseMemoryLimit keeps the heap limit above the memory in use, until the caller calls the returned
// function. Live trials need a higher limit, because ZooKeeper's client library allocates 3 MB of mostly
// unused memory per session. At the limit the garbage collector would run constantly, and the clients would
// be too slow to measure a server.
func raiseMemoryLimit() (stop func()) {
	before := debug.SetMemoryLimit(-1)
	limit, live := before, []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	stopTicker := runPeriodically(100*time.Millisecond, func() {
		metrics.Read(live)
		if inUse := int64(live[0].Value.Uint64()); limit-inUse < HeapLimit/2 {
			limit = inUse + HeapLimit
			debug.SetMemoryLimit(limit)
		}
	})
	return func() {
		stopTicker()
		debug.SetMemoryLimit(before)
	}
}

// runPeriodically calls f at the given interval. The returned function stops the calls, and waits until a
// running call of f has ended.
func runPeriodically(interval time.Duration, f func()) (stop func()) {
	done := make(chan struct{})
	go func() {
		for tick := time.Tick(interval); ; {
			select {
			case <-tick:
				f()
			case <-done:
				return
			}
		}
	}()
	return func() { done <- struct{}{} }
}

var (
	memAvailable   = regexp.MustCompile(`MemAvailable: +(\d+) kB`)
	addressLimit   = regexp.MustCompile(`Max address space +(\d+)`) // as set by ulimit -v
	addressesInUse = regexp.MustCompile(`VmSize:\s+(\d+) kB`)
)

// availableMemory returns the number of bytes that this process can still allocate, or 0 if that is unknown.
func availableMemory() float64 {
	available, _ := numberIn("/proc/meminfo", memAvailable)
	available *= 1024
	if limit, ok := numberIn("/proc/self/limits", addressLimit); ok {
		used, _ := numberIn("/proc/self/status", addressesInUse)
		available = min(available, max(limit-1024*used, 1))
	}
	return available
}

func numberIn(path string, pattern *regexp.Regexp) (float64, bool) {
	text, _ := os.ReadFile(path)
	m := pattern.FindSubmatch(text)
	if m == nil {
		return 0, false
	}
	n, err := strconv.ParseFloat(string(m[1]), 64)
	return n, err == nil
}
