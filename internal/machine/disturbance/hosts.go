package disturbance

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/internal/results"
)

// An End has what one machine of a run on hosts has measured of the testbed during a trial. Its lists have a value for each End.
type End struct {
	Silence []time.Duration // the longest time without a datagram from the other end
	Shift   []time.Duration // by how much the real delay to it differs from the one that results record
	Stall   time.Duration   // the longest time by which its ssh connection has held up a message
	Slew    time.Duration   // by how much a time daemon has moved its clock, beyond what the clock bound allows for
	Drops   int64           // datagrams for which our own tunnel had no room
	Loss    float64         // the fraction of the datagrams for it that the real network has lost
}

const (
	maxSilence  = 100 * time.Millisecond // five pings in a row
	maxStall    = 200 * time.Millisecond // TCP's shortest retransmission timeout
	maxSlew     = time.Millisecond
	maxRealLoss = 0.01
)

const networkRemedy = "check the network and the load of the hosts, and run again"

// HostProblem returns the column host_problem for some ends and their names: the first cause that disturbs the trial, a
// semicolon, and its remedy. An outage comes first, because it causes the other signs too.
func HostProblem(ends []End, names []string) string {
	if who, most := worstLink(ends, names, maxSilence, func(e End) []time.Duration { return e.Silence }); who != "" {
		return fmt.Sprintf("%s was unreachable for %d ms; %s", who, most.Milliseconds(), networkRemedy)
	}
	for i, e := range ends {
		switch {
		case e.Drops > 0:
			return fmt.Sprintf("raftzab's tunnel dropped %d packets on %s for lack of buffer space; "+
				"run sudo sysctl -w net.core.rmem_max=8388608 there, or lower the load", e.Drops, names[i])
		case e.Loss > maxRealLoss:
			return fmt.Sprintf("the real network lost %.1f%% of the packets for %s; %s", 100*e.Loss, names[i], networkRemedy)
		case e.Stall > maxStall:
			return fmt.Sprintf("the ssh connection to %s stalled for %d ms; %s", names[i], e.Stall.Milliseconds(), networkRemedy)
		case e.Slew > maxSlew:
			return fmt.Sprintf("a time daemon moved the clock of %s by over %d ms; run again when that clock is synchronized",
				names[i], e.Slew.Milliseconds())
		}
	}
	if who, most := worstLink(ends, names, maxLateMS*time.Millisecond, func(e End) []time.Duration { return e.Shift }); who != "" {
		return fmt.Sprintf("the real delay of %s changed by over %d ms; %s", who, most.Milliseconds(), networkRemedy)
	}
	return ""
}

// worstLink finds the link with the highest value above a limit. Both ends see a link fail, so it names the one with more such
// links, or else the link.
func worstLink(ends []End, names []string, limit time.Duration, of func(End) []time.Duration) (who string, most time.Duration) {
	seen := func(at, from int) time.Duration {
		if all := of(ends[at]); from < len(all) {
			return all[from]
		}
		return 0
	}
	var a, b int
	failed := make([]int, len(ends))
	for i := range ends {
		for j := range i {
			value := max(seen(i, j), seen(j, i))
			if value > limit {
				failed[i], failed[j] = failed[i]+1, failed[j]+1
			}
			if value > most {
				a, b, most = j, i, value
			}
		}
	}
	switch {
	case most <= limit:
		return "", 0
	case failed[a] > failed[b]:
		return names[a], most
	case failed[b] > failed[a]:
		return names[b], most
	}
	return fmt.Sprintf("the path between %s and %s", names[a], names[b]), most
}

// LongestSilence returns the column silence_ms.
func LongestSilence(ends []End) (most time.Duration) {
	for _, e := range ends {
		most = max(most, slices.Max(append(e.Silence, 0)))
	}
	return most
}

// OfHosts returns why the hosts or their network have disturbed a trial, and what helps. Both are empty if they have not.
func OfHosts(row *results.Trial) (cause, remedy string) {
	if row.HostProblem == "" && row.RealLoss > maxRealLoss { // stored results may lack the column
		return fmt.Sprintf("the real network lost more than %.0f%% of the packets", 100*maxRealLoss), networkRemedy
	}
	cause, remedy, _ = strings.Cut(row.HostProblem, "; ")
	return cause, remedy
}
