// Package disturbance has the one rule for a live trial that other work on the machine disturbed. The rule
// decides which trials are repeated, marked and warned of. It never reads what a trial measured of the system.
//
// A trial is disturbed in these cases:
//
//   - A server's threads waited for a core for more than 0.25 ms on average.
//   - On a network with delays, one packet in 100 was more than 6 ms late.
//   - On loopback, or without delays, processes waited for a core during more than 60 % of the trial.
//   - On other hosts, the testbed itself had a fault, such as an outage of the real network (hosts.go). The limit on late
//     packets also applies there to a fault that is held up.
//
// The limits on waiting for a core do not apply to a closed loop, because such clients use all cores. Only the faults of
// hosts apply to a scenario that counts writes_lost. In the stored trials of results/reference/agreement, the rule rejects
// 96% of those from a busy computer, and 3% of those from an idle computer.
//
// A disturbed trial runs again later. It runs again at once if its shared servers would otherwise give no result,
// because intervals need each start. If a run ends before the next attempt, the disturbed attempt counts until the run
// continues.
package disturbance

import (
	"fmt"
	"math"

	"raftzab/internal/column/loss"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// The limits of the columns late_ms, core_wait_ms and cpu_pressure. ZooKeeper's threads wait under 0.1 ms on an idle
// computer, and 0.3 to 0.8 ms when other work doubles its failover time. The other two limits come from the
// reference results.
const (
	maxLateMS   = 6
	maxWaitMS   = 0.25
	maxPressure = 0.6
)

// A Rule holds the settings of a cell on which the rule depends.
type Rule struct {
	untimed    bool // the cell counts lost writes, which do not depend on timing
	closedLoop bool // the clients keep all cores busy by themselves
}

// NewRule returns the rule for a cell with the given settings.
func NewRule(s *settings.Settings) Rule {
	return Rule{untimed: loss.IsCounted(s.Columns), closedLoop: settings.HasClosedLoop(s)}
}

// Reason returns why a trial counts as disturbed, or "" if it does not.
func (r Rule) Reason(row *results.Trial) string {
	switch cause, _ := OfHosts(row); {
	case cause != "":
		return cause
	case r.untimed:
	case row.LateMS > maxLateMS && row.ClockError > 0:
		return fmt.Sprintf("packets were late, or a fault was held up, by more than %d ms", maxLateMS)
	case row.LateMS > maxLateMS:
		return fmt.Sprintf("one packet in 100 was more than %d ms late", maxLateMS)
	case row.CoreWait > maxWaitMS && !r.closedLoop:
		return fmt.Sprintf("other work or a CPU limit made the servers wait for a core, for more than %g ms on average", maxWaitMS)
	case math.IsNaN(float64(row.LateMS)) && row.Pressure > maxPressure && !r.closedLoop:
		return fmt.Sprintf("processes waited for a core during more than %.0f%% of the time", 100*maxPressure)
	}
	return ""
}

// RuleOf returns the rule for a cell of stored results.
func RuleOf(c *results.Cell) Rule { return NewRule(settings.Of(c.Settings)) }

// MaxStolen is the share of stolen time above which the host counts as the cause of disturbed trials.
const MaxStolen = 0.03

// Remedy says what helps against disturbed trials. The argument is the share of the cores' time that the host of a virtual machine
// has taken meanwhile, or NaN.
func Remedy(stolen float64) string {
	if stolen > MaxStolen {
		return fmt.Sprintf("the host of this virtual machine took %.0f%% of the processor's time (stolen time), so use dedicated cores", 100*stolen)
	}
	return "stop other programs and run again"
}
