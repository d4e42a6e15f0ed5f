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

// What a simulated trial keeps of each operation until it ends, in bytes: most of a write
// stands in the logs of all servers.
const (
	perOperation = 200
	perLogEntry  = 300
)

// logsOf estimates the memory that one trial of a cell needs. Without a rate the number of
// operations is not known before the trial, so nothing is refused.
func logsOf(cell *run.Cell) float64 {
	s := &cell.Settings
	w := &s.Workload
	if cell.Mode != run.Sim {
		return 0
	}
	servers := 1 - w.Reads
	if s.Cluster.SnapshotEntries == 0 {
		servers *= float64(s.Cluster.Voters + s.Cluster.Observers)
	}
	return w.Rate * time.Duration(s.Observe).Seconds() * (perOperation + perLogEntry*servers)
}

// HeapLimit is how large the heap grows before it is collected more often: enough for a million
// trials, and for their results.
const HeapLimit = 1 << 30

// TuneGC sets the garbage collector for a process that only runs trials or a live server.
func TuneGC() {
	debug.SetGCPercent(400) // the heap is small and trials allocate little, so collect less often
	debug.SetMemoryLimit(HeapLimit)
}

// ReserveMemory lets the heap grow by what the operations of a trial need, and refuses scenarios
// for which that is more than there is.
func ReserveMemory(scenarios []*scenario.Scenario, jobs int) error {
	available, most := memory(), 0.0
	if jobs == 0 {
		jobs = run.Jobs()
	}
	for _, s := range scenarios {
		for i := range s.Cells {
			cell := &s.Cells[i]
			n := min(jobs, cell.Trials)
			need := logsOf(cell) * float64(n)
			if available > 0 && need > available {
				return exit.Errorf(exit.Environment, "%s: %s needs about %.0f GB of memory for the operations of %s at a time, and %.0f GB are available; reduce workload.rate or observe, set cluster.snapshot_entries, or use --jobs 1",
					s.Path, cell, need/1e9, Trials(n), available/1e9)
			}
			most = max(most, need)
		}
	}
	debug.SetMemoryLimit(max(debug.SetMemoryLimit(-1), int64(HeapLimit+most))) // a program without a limit gets none
	return nil
}

// keepRoom holds the limit of the heap above what is in use, until stop is called. Live trials need
// this: ZooKeeper's client library takes 3 MB for each session, and hardly touches them. At the limit
// the collector would run all the time, and the clients would be too slow to measure a server.
func keepRoom() (stop func()) {
	before := debug.SetMemoryLimit(-1)
	limit, live := before, []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	end := every(100*time.Millisecond, func() {
		metrics.Read(live)
		if inUse := int64(live[0].Value.Uint64()); limit-inUse < HeapLimit/2 {
			limit = inUse + HeapLimit
			debug.SetMemoryLimit(limit)
		}
	})
	return func() {
		end()
		debug.SetMemoryLimit(before)
	}
}

// every calls f at an interval. When stop returns, the last call has ended.
func every(interval time.Duration, f func()) (stop func()) {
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
	availableMemory = regexp.MustCompile(`MemAvailable: +(\d+) kB`)
	addressLimit    = regexp.MustCompile(`Max address space +(\d+)`) // as set by ulimit -v
	addressesInUse  = regexp.MustCompile(`VmSize:\s+(\d+) kB`)
)

// memory is how many bytes this program can still use; 0: not known here.
func memory() float64 {
	available, _ := numberIn("/proc/meminfo", availableMemory)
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
