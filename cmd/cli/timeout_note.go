package cli

import (
	"slices"
	"strings"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/study/runner"
	"raftzab/internal/system/catalog"
	"raftzab/internal/system/effective"
)

// timeoutWarnFactor is the ratio between the timeouts of two systems that causes a warning. At this ratio or
// above, a comparison measures the timeouts rather than the protocols.
const timeoutWarnFactor = 2

// timeoutNote returns a note that lists each system's timeout for detecting a failed leader. If verbose is
// false, it returns the note only if the timeouts differ by timeoutWarnFactor or more. Otherwise it returns
// "".
func timeoutNote(rows []runner.Cell, verbose bool) string {
	var all []string
	var least, most time.Duration
	for _, r := range rows {
		s := &r.Spec.Settings
		if len(r.Sample("elect_ms").Sample) == 0 || s.Observe > 0 { // no election was measured
			continue
		}
		low, high := s.Raft.ElectionTimeout.Min, s.Raft.ElectionTimeout.Max
		if system, err := run.Lookup(r.Spec.System); err != nil || r.Spec.Mode == run.Conversation {
			return ""
		} else if system.Protocol == "zab" {
			low = s.Zab.Tick * run.Duration(s.Zab.SyncLimit)
			high = low
		}
		if catalog.Of(r.System).Heartbeat == catalog.HeartbeatTicks {
			least, most := effective.EtcdTimeout(time.Duration(low), time.Duration(s.Raft.Heartbeat))
			low, high = run.Duration(least), run.Duration(most)
		}
		text := r.Spec.System + " " + low.String()
		if high != low {
			text += "-" + high.String()
		}
		if slices.Contains(all, text) {
			continue
		}
		if slices.ContainsFunc(all, func(other string) bool { return strings.HasPrefix(other, r.Spec.System+" ") }) {
			return "" // one system has several timeouts, which the table already shows
		}
		mean := time.Duration(low+high) / 2
		all = append(all, text)
		if least == 0 || mean < least {
			least = mean
		}
		most = max(most, mean)
	}
	text := strings.Join(all, ", ")
	switch {
	case most >= timeoutWarnFactor*least && len(all) > 1:
		return "timeouts differ: " + text + `. To compare protocols, set timeouts = "matched"`
	case verbose && text != "":
		return "timeouts: " + text
	}
	return ""
}
