package hashicorpnode

import (
	"slices"
	"sync"
	"testing"
	"time"
)

// BenchmarkWrites runs closed-loop clients against a leader with fsync on, like the benchmark in
// bench/live/host. One run batches writes, as Vault does. The other run uses the library's default, which is
// no batching.
func BenchmarkWrites(b *testing.B) {
	b.Run("gathered", func(b *testing.B) { benchmarkWrites(b, true, 64) })
	b.Run("single", func(b *testing.B) { benchmarkWrites(b, false, 64) })
}

func benchmarkWrites(b *testing.B, batched bool, clients int) {
	c := newCluster(b, func(s *Settings) { s.Images, s.BatchApply = 100_000, batched })
	leader := c.awaitLeader(0)
	for _, s := range c.servers { // turn off all events, so that writes cause no reports
		s.sendCommand(listenFor(0))
	}
	var sessions []*client
	for i := range clients {
		l := c.client(uint32(i + 1))
		l.at = leader
		l.retry(l.put(uint32(i), 0), nil)
		sessions = append(sessions, l)
	}
	took := make([][]time.Duration, clients)
	b.ResetTimer()
	begin := time.Now()
	var all sync.WaitGroup
	for i, l := range sessions {
		n := (b.N + i) / clients
		all.Go(func() {
			for range n {
				sent := time.Now()
				l.retry(l.put(uint32(i), 1), nil)
				took[i] = append(took[i], time.Since(sent))
			}
		})
	}
	all.Wait()
	elapsed := time.Since(begin)
	b.StopTimer()
	latencies := slices.Concat(took...)
	slices.Sort(latencies)
	b.ReportMetric(float64(b.N)/elapsed.Seconds(), "writes/s")
	b.ReportMetric(float64(latencies[len(latencies)/2])/1e6, "p50-ms")
	b.ReportMetric(float64(latencies[len(latencies)*99/100])/1e6, "p99-ms")
}
