package figure

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// In a closed loop, an operation takes the number of clients divided by the throughput (Little's law). Comparing that time with
// its parts shows what limits the throughput.

// NeedsCPU reports whether a cell simulates a closed loop without CPU costs. Nothing then limits the servers, so its throughput
// and latencies say nothing about real ones.
func NeedsCPU(mode string, s *settings.Settings) bool {
	return mode == "sim" && settings.HasClosedLoop(s) && !settings.HasCosts(&s.CPU)
}

const noCell = "false"

// whereCPUIsKnown returns a condition that leaves out the systems and cases with a cell that NeedsCPU. It returns "" if there are
// none, and noCell if nothing remains.
func whereCPUIsKnown(cells []results.Cell) string {
	var all, lacking []string
	for _, c := range cells {
		others := fmt.Sprintf("(mode != %q || system != %q || case != %q)", c.Mode, c.System, c.Case)
		if c.Case == "" {
			others = fmt.Sprintf("(mode != %q || system != %q)", c.Mode, c.System)
		}
		all = lists.AppendNew(all, others)
		if NeedsCPU(c.Mode, settings.Of(c.Settings)) {
			lacking = lists.AppendNew(lacking, others)
		}
	}
	if lacking != nil && len(lacking) == len(all) {
		return noCell
	}
	return strings.Join(lacking, " && ")
}

// ClientsLimit reports whether more load would have raised the throughput of a trial. In an open loop, the servers have then kept
// up. In a closed loop, an operation has taken little longer than its messages and its fsync, so hardly any has queued.
func ClientsLimit(s *settings.Settings, t *results.Trial) bool {
	const keptUp, littleLonger = 0.9, 1.5
	w := &s.Workload
	if !settings.HasClosedLoop(s) {
		return w.Rate > 0 && float64(t.Throughput) >= keptUp*w.Rate
	}
	quorum := settings.QuorumRoundTrip(s).Seconds()
	read, write := shortestTrip(s, s.Readers), shortestTrip(s, s.Writers)+quorum
	if w.ReadMode == "readindex" || w.ReadMode == "sync" {
		read += quorum
	}
	if t.Mode == "sim" {
		write += settings.Mean(&s.Disk.Fsync).Seconds()
	}
	return float64(t.Throughput)*littleLonger*(w.Reads*read+(1-w.Reads)*write) > float64(w.Clients)
}

// shortestTrip returns the round trip from the readers or writers to their nearest server, in seconds.
func shortestTrip(s *settings.Settings, side settings.Side) float64 {
	return time.Duration(slices.Min(s.RoundTrips(side)[1:])).Seconds()
}
