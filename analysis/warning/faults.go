package warning

import (
	"slices"

	"raftzab/internal/fault"
	"raftzab/internal/settings"
)

var connectedClients = &kind{
	name:    "connected-clients",
	when:    "Stock clients meet a fault of links, such as `isolate`, which leaves their own connections intact.",
	columns: outage.and(resume, named("down_ms", "up", "sessions_expired")),
	key:     "clients.library",
	class:   where(func(c *cell) bool { return c.Clients.IsStock() && settings.HasLinkFault(c.Settings) }),
	sentence: says("Link faults affect only the links between servers, " +
		"so clients still reach every running server and can recover much sooner than if they were cut off too"),
	remedy: "To cut a server off from its clients as well, use a fault of kind power-off",
}

// The rest of this file says what the faults of a scenario can do. It judges only by the settings, because check warns before
// any trial has run, so a target such as "random" counts as the leader.

// hasFault reports whether the cell has a fault of one of the kinds.
func (c *cell) hasFault(kinds ...fault.Kind) bool {
	return slices.ContainsFunc(c.Faults, func(f settings.FaultSpec) bool { return isKind(f, kinds...) })
}

func (c *cell) countFaults(match func(settings.FaultSpec) bool) (n int) {
	for _, f := range c.Faults {
		if match(f) {
			n++
		}
	}
	return n
}

// mayLoseLeader reports whether a fault of the cell can end a leadership.
func (c *cell) mayLoseLeader() bool { return slices.ContainsFunc(c.Faults, mayDepose) }

// mayHitLeader reports whether a fault can end a leadership, or needs a timeout to be noticed.
func mayHitLeader(f settings.FaultSpec) bool {
	isNoticedAtOnce := isKind(f, fault.Crash, fault.Stop, fault.Remove)
	return !isRepair(f) && !(isNoticedAtOnce && sparesLeader(f))
}

// sparesLeader reports whether a fault hits only other servers than the leader. The target of a transfer is the next leader,
// so a transfer never spares the present one.
func sparesLeader(f settings.FaultSpec) bool {
	others := []fault.Who{fault.Follower, fault.Observer, fault.Spare, fault.Down}
	return f.Kind != fault.Transfer && slices.Contains(others, f.Target.Who)
}

func isRepair(f settings.FaultSpec) bool  { return settings.IsRepair(f) }
func mayDepose(f settings.FaultSpec) bool { return !isRepair(f) && !sparesLeader(f) }
func cutsLinks(f settings.FaultSpec) bool { return f.Kind.Has(fault.Cuts) }
func adds(f settings.FaultSpec) bool      { return f.Kind == fault.Add }
func addsLoss(f settings.FaultSpec) bool  { return f.Loss != nil && *f.Loss > 0 }

func isKind(f settings.FaultSpec, kinds ...fault.Kind) bool { return slices.Contains(kinds, f.Kind) }
