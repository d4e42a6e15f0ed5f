package run

import (
	"context"
	"runtime"
	"testing"
	"time"

	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// loadedCell returns a cell without faults whose clients send 10,000 operations per second for the given
// time.
func loadedCell(system string, length settings.Duration) *Cell {
	cell := failoverCell(system, 0, 1)
	s := &cell.Settings
	s.Faults, s.Probe, s.Observe, s.Limit = nil, settings.Probe{}, length, length+10_000*ms
	s.Workload = settings.Workload{Clients: 100, Rate: 10_000, Reads: 0.5, Keys: 1000}
	completeWorkload(&s.Workload, map[string]string{"zab": "zab"}[system])
	return cell
}

// BenchmarkLoad simulates 60 s of 10,000 operations per second on five servers, with all checks. It reports
// the peak memory.
func BenchmarkLoad(b *testing.B) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		b.Run(system, func(b *testing.B) {
			cell := loadedCell(system, 60_000*ms)
			cell.Settings.Cluster.SnapshotEntries = map[string]int{"raft": 10_000, "zab": 10_000}[system]
			s, err := Lookup(system)
			if err != nil {
				b.Fatal(err)
			}
			var events uint64
			var most runtime.MemStats
			start := time.Now()
			for b.Loop() {
				w, err := s.open(context.Background(), cell, nil)
				if err != nil {
					b.Fatal(err)
				}
				row, _, violation, err := w.runTrial(0)
				if err != nil || violation != nil || row.Outcome != results.OK || row.ReadsFailed+row.WritesFailed > 0 {
					b.Fatalf("row = %+v (error %v, violation %v), want ok without failed operations", row, err, violation)
				}
				runtime.ReadMemStats(&most)
				events += w.(eventCounter).events()
			}
			wall := time.Since(start).Seconds()
			b.ReportMetric(600_000*float64(b.N)/wall, "operations/s")
			b.ReportMetric(float64(events)/wall, "events/s")
			b.ReportMetric(float64(events)/float64(b.N), "events/op")
			b.ReportMetric(float64(most.Sys)/(1<<20), "MiB")
		})
	}
}

// BenchmarkOperation simulates one trial with about b.N operations.
func BenchmarkOperation(b *testing.B) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		b.Run(system, func(b *testing.B) {
			w := openSimWorker(b, loadedCell(system, settings.Duration(b.N)*ms/10))
			if _, _, violation, err := w.runTrial(0); err != nil || violation != nil {
				b.Fatalf("the trial has error %v, violation %v, want neither", err, violation)
			}
		})
	}
}

// BenchmarkHashicorpLoad is like BenchmarkLoad, but simulates only 10 s.
func BenchmarkHashicorpLoad(b *testing.B) {
	cell := loadedCell("hashicorp", 10_000*ms)
	for b.Loop() {
		if _, err := Run(b.Context(), cell, Options{Jobs: 1}); err != nil {
			b.Fatal(err)
		}
	}
}
