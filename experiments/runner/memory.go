package runner

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"time"
	"unsafe"

	"raftzab/bench/run"
	"raftzab/experiments/exit"
	"raftzab/experiments/scenario"
	"raftzab/internal/catalog"
	"raftzab/internal/machine/limit"
	"raftzab/internal/results"
	"raftzab/internal/text/prose"
)

// The memory of a simulated trial, in bytes. The figures include the spare room of tables that grow.
const (
	bytesPerLogEntry     = 200 // on each server, in memory and on the simulated disk
	bytesPerProductEntry = 300 // the same for a product's library
	bytesPerCheckedEntry = 200 // in the checks, as long as a server may need the entry
	bytesPerAbsentWrite  = 8   // for each write while a server is absent
	bytesPerView         = 80  // for each pair of a client and a key that the client has used
	bytesPerKey          = 100 // on each server, with the snapshots
	bytesPerLink         = 200
)

// spareEntries is roughly the number of entries that the checks keep after the log of an absent server.
const spareEntries = 300_000

// Sizes of the rows in memory, in bytes.
const (
	trialBytes  = 300.0 // in its columns, and in the samples that are being analyzed
	readsBytes  = float64(unsafe.Sizeof(results.Reads{}))
	windowBytes = float64(unsafe.Sizeof(results.Window{}))
	momentBytes = float64(unsafe.Sizeof(results.Moment{}))
)

// trialMemory estimates the bytes that one simulated trial of a cell needs for its network and its workload.
// It omits probes and closed loops, because their number of operations is unknown. The function run.Run watches
// the real use.
func trialMemory(cell *run.Cell) float64 {
	s := &cell.Settings
	w := &s.Workload
	if cell.Mode != run.Sim {
		return 0
	}
	servers := float64(s.Cluster.Servers())
	operations := w.Rate * time.Duration(s.Observe).Seconds()
	writes := operations * (1 - w.Reads)
	logged := writes
	if w.ReadMode == "sync" && s.Zab.Sync == "quorum" { // each read adds an empty entry
		logged = operations
	}
	// etcd/raft drops what all servers have applied.
	if catalog.RunsEtcdRaft(cell.System) && len(s.Faults)+len(s.Cluster.Absent)+s.Cluster.Spare == 0 {
		logged = min(logged, w.Rate)
	}
	checked := logged
	bytes := bytesPerLink*servers*servers + bytesPerView*min(operations, float64(w.Clients)*float64(w.Keys))
	if every := float64(s.Cluster.SnapshotEntries); every > 0 {
		trailing := 0.0
		if s.Raft.Trailing != nil {
			trailing = float64(*s.Raft.Trailing)
		}
		logged = min(logged, every+trailing)
		checked = min(checked, logged+float64(min(len(s.Faults), s.Cluster.Voters/2))*(spareEntries+3*every))
		bytes += bytesPerKey * servers * min(writes, float64(w.Keys))
	}
	if len(s.Faults) > 0 {
		bytes += bytesPerAbsentWrite * writes
	}
	if !usesLibrary(cell) {
		return bytes + bytesPerCheckedEntry*checked + bytesPerLogEntry*servers*logged
	}
	entries := bytesPerCheckedEntry*checked + bytesPerProductEntry*servers*logged
	if len(s.Faults) == 0 { // a library leaves garbage with every write, and without faults all writes succeed
		bytes += min(2*entries, HeapLimit)
	}
	return bytes + entries
}

// usesLibrary reports whether a simulated cell runs the library of a product.
func usesLibrary(cell *run.Cell) bool {
	isProduct := catalog.Of(cell.System).Product != nil && !catalog.IsModel(cell.System, string(cell.Mode))
	return isProduct || catalog.RunsEtcdRaft(cell.System)
}

// rowMemory returns the least number of bytes that the rows of a cell's trials need. The summary and the
// figures load all rows of a scenario at once.
func rowMemory(cell *run.Cell, trials int) float64 {
	s := &cell.Settings
	each, timeline := float64(trialBytes), 0.0
	if s.Workload.Window > 0 {
		each += windowBytes * float64(s.Observe/s.Workload.Window)
	}
	if s.Probe.Timeline > 0 && s.Probe.Interval > 0 {
		timeline = momentBytes * float64(s.Observe/s.Probe.Timeline) * float64(s.Cluster.Voters) * float64(storedTimelines(cell, trials))
	}
	return each*float64(trials) + timeline
}

// resultMemory returns the bytes of the rows of a finished trial.
func resultMemory(t *run.TrialResult) float64 {
	histograms := 0
	for _, row := range t.Latencies {
		histograms += len(row.Histogram)
	}
	for i := range t.Windows {
		histograms += len(t.Windows[i].ReadLatencies) + len(t.Windows[i].WriteLatencies) + len(t.Windows[i].ServerReads)
	}
	return float64(histograms) + trialBytes*float64(len(t.Rows)) + readsBytes*float64(len(t.Reads)+len(t.Regions)) +
		windowBytes*float64(len(t.Windows)) + momentBytes*float64(len(t.Moments))
}

// fewerRows is the advice for rows that do not fit into memory.
const fewerRows = "reduce trials or the number of cells, or increase workload.window or probe.timeline if they are set"

// checkLoaded returns an error after Ctrl-C, or if the memory runs out while finished trials are loaded. The argument n counts
// the trials. The function does its work only for one of many values of n, because it reads files.
func checkLoaded(ctx context.Context, n int) error {
	const interval = 10_000
	if (n+1)%interval != 0 {
		return nil
	}
	if ctx.Err() != nil {
		return run.ErrInterrupted
	}
	if err := limit.CheckMemory(4 * interval * trialBytes); err != nil {
		return fmt.Errorf("cannot load the finished trials: %w; %s", err, fewerRows)
	}
	return nil
}

// HeapLimit is the heap size in bytes at which the garbage collector starts to run more often.
const HeapLimit = 1 << 30

// gcPercent is high, because the heap is usually small and trials allocate little.
const gcPercent = 400

// tunedGC is true after TuneGC. Otherwise the settings of the garbage collector belong to the calling program.
var tunedGC bool

// TuneGC configures the garbage collector for a process that only runs trials or a live server.
func TuneGC() {
	tunedGC = true
	debug.SetGCPercent(gcPercent)
	setHeapLimit(0)
}

// limitGarbage makes the garbage collector run more often for a simulated cell, until the caller calls the returned function.
// Otherwise compacted logs, or else the room for four times the rows, would fill most of the heap. Each collection is fast,
// because logs contain no pointers.
func limitGarbage(cell *run.Cell) (stop func()) {
	switch s := &cell.Settings; {
	case cell.Mode != run.Sim || !tunedGC:
	case s.Cluster.SnapshotEntries > 0 && !usesLibrary(cell):
		before := debug.SetGCPercent(100)
		return func() { debug.SetGCPercent(before) }
	case s.Workload.Clients == 0:
		return SaveMemory()
	}
	return func() {}
}

// SaveMemory keeps the garbage of a large heap to a fraction of it, until the caller calls the returned function. Rows and
// samples contain few pointers, so each collection is fast.
func SaveMemory() (stop func()) {
	if !tunedGC {
		return func() {}
	}
	const garbage = 96 << 20
	before := debug.SetGCPercent(gcPercent)
	stopTicker := runPeriodically(50*time.Millisecond, func() {
		debug.SetGCPercent(int(min(max(100*garbage/(liveHeap()+1), 25), gcPercent)))
	})
	return func() {
		stopTicker()
		debug.SetGCPercent(before)
	}
}

func liveHeap() int64 {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	return int64(live[0].Value.Uint64())
}

// setHeapLimit raises the heap limit by the given bytes above HeapLimit. The limit stays below the available
// memory, so that garbage does not fill the memory.
func setHeapLimit(extra float64) {
	debug.SetMemoryLimit(int64(min(HeapLimit+extra, max(extra, 0.75*limit.AvailableMemory()))))
}

// ReserveMemory returns an error if the parallel trials or the rows of a scenario cannot fit into the
// available memory. After TuneGC it also adjusts the heap limit to the trials. The arguments jobs and shard are
// as in run.Options.
func ReserveMemory(scenarios []*scenario.Scenario, jobs int, shard [2]int) error {
	available, maxNeed := limit.AvailableMemory(), 0.0
	jobs = cmp.Or(jobs, run.Jobs())
	options := run.Options{Shard: shard}
	for _, s := range scenarios {
		rows := 0.0
		for i := range s.Cells {
			cell := &s.Cells[i]
			if err := cell.CheckState(); err != nil {
				return exit.Errorf(exit.Environment, "%s: %w", s.Path, err)
			}
			trials := options.Trials(cell)
			rows += rowMemory(cell, trials)
			n := min(jobs, trials)
			need := trialMemory(cell) * float64(n)
			if need > available {
				return exit.Errorf(exit.Environment, "%s: %s needs about %s of memory for %s at a time, but only %s is available; %s",
					s.Path, cell, limit.FormatBytes(need), prose.Counted(n, "trial"), limit.FormatBytes(available),
					smallerTrials(cell, n))
			}
			maxNeed = max(maxNeed, need)
		}
		if rows > available {
			return exit.Errorf(exit.Environment, "%s: the results need at least %s of memory, but only %s is available; %s",
				s.Path, limit.FormatBytes(rows), limit.FormatBytes(available), fewerRows)
		}
	}
	if tunedGC {
		setHeapLimit(maxNeed)
	}
	return nil
}

// smallerTrials returns the advice for parallel trials that do not fit into memory.
func smallerTrials(cell *run.Cell, jobs int) string {
	s := &cell.Settings
	advice := "reduce workload.rate, observe or the number of servers"
	if s.Workload.Rate == 0 {
		advice = "reduce cluster.observers"
	} else if s.Cluster.SnapshotEntries > 0 {
		advice = "reduce workload.rate, workload.keys, observe, cluster.snapshot_entries or the number of servers"
	} else if catalog.Of(cell.System).Product == nil {
		advice += ", or set cluster.snapshot_entries"
	}
	if jobs > 1 {
		advice += ", or use fewer --jobs"
	}
	return advice
}

// raiseMemoryLimit keeps the heap limit above the memory in use, until the caller calls the returned
// function. Live trials need a higher limit, because ZooKeeper's client library allocates 3 MB of mostly
// unused memory per session. At the limit the garbage collector would run constantly, and the clients would
// be too slow to measure a server.
func raiseMemoryLimit() (stop func()) {
	before := debug.SetMemoryLimit(-1)
	current := before
	stopTicker := runPeriodically(100*time.Millisecond, func() {
		if inUse := liveHeap(); current-inUse < HeapLimit/2 {
			current = inUse + HeapLimit
			debug.SetMemoryLimit(current)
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
