package describe

import (
	"cmp"
	"maps"
	"slices"

	"raftzab/internal/fault"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

// An event is one fault of a cell.
type event struct {
	*settings.FaultSpec
	index int // in the file
	words section
	order order // set by briefSchedule

	servers int // of the cluster, if all of them vote; otherwise 0
}

// A clause keeps its subject and its ending apart, so that alternatives can share them.
type clause struct{ subject, predicate, ending string }

func (c clause) String() string { return join(" ", c.subject, c.predicate, c.ending) }

const varyingGroups = "varying groups"

// clause says what happens, but not when.
func (e event) clause() clause {
	s := maps.Clone(e.words)
	delete(s, "kind")
	delete(s, "at")
	var c clause
	c.subject, c.predicate = e.action(s)
	length := "for $"
	switch {
	case e.Kind.Has(fault.Stops) && e.Target.Who == fault.Listed:
		length = "and restart $ later"
	case e.Kind.Has(fault.Stops):
		length = "and restarts $ later"
	}
	c.ending = join(" ", s.take("role", "as $"), s.take("for", length), s.take("empty_disk", "with an empty disk"))
	if periods := join(" and ", s.take("down", "downtimes of $"), s.take("up", "uptimes of $")); periods != "" {
		c.ending = join(" ", c.ending, "with", periods)
	}
	if details := e.details(s); details != "" {
		c.ending = join(" ", c.ending, "("+details+")")
	}
	return c
}

func (e event) action(s section) (subject, predicate string) {
	switch e.Kind {
	case fault.Partition:
		subject, predicate = e.cutOff(s)
		if subject != "" {
			return subject, predicate
		}
		if s["groups"] != varyingGroups && settings.IsPartial(&settings.FaultSpec{Groups: e.Groups}) {
			return "the network", "is partially partitioned" + s.take("groups", " into $")
		}
		return "the network", "is partitioned" + s.take("groups", " into $")
	case fault.Flapping:
		if s["from"] == "" {
			break
		}
		return s.links(), "are repeatedly cut"
	case fault.Reset:
		return "the connections" + s.take("target", " of $") + s.take("from", " from $") + s.take("to", " to $"), "are reset"
	case fault.Disk:
		predicate = join(" and ", s.take("fsync", "an fsync latency of $"), s.take("fail", "a failing disk"))
	case fault.Clock:
		change := join(" and ", s.take("skew", "jumps forward by $"), s.take("back", "is set back by $"),
			s.take("drift", "drifts by $"))
		return "the clock" + s.take("target", " of $"), cmp.Or(change, "runs at normal speed")
	case fault.Transfer:
		return "the leader", "transfers leadership" + s.take("target", " to $")
	case fault.Chaotic:
		return "random faults", "are injected" + s.take("every", " every $")
	case fault.Rolling:
		return "the cluster", "undergoes a rolling restart"
	}
	words := e.Kind.Words()
	switch {
	case e.Kind.Has(fault.Degrades):
		return s.links(), words.Many + " " + s.quality()
	case e.Kind.Has(fault.OnLinks) && e.Kind.Keys().Has("from"):
		return s.links(), words.Many
	case e.Target.Who == fault.Listed:
		return cmp.Or(s.take("target", "$"), "every server"), join(" ", words.Many, predicate)
	}
	return cmp.Or(s.take("target", "$"), "every server"), join(" ", words.One, predicate)
}

// cutOff names the smaller side of a partition around the leader, whose groups are roles and not IDs. It returns no words for
// any other partition.
func (e event) cutOff(s section) (subject, predicate string) {
	isInTwo := len(e.Groups) == 2 && len(e.Groups[0])+len(e.Groups[1]) == e.servers && !settings.IsPartial(e.FaultSpec)
	if !isInTwo || e.Target.Who != fault.Leader || s["groups"] == varyingGroups {
		return "", ""
	}
	delete(s, "groups")
	delete(s, "target")
	withLeader := len(e.Groups[0])
	if !slices.Contains(e.Groups[0], 1) {
		withLeader = len(e.Groups[1])
	}
	switch others := e.servers - withLeader; {
	case withLeader == 1:
		return "the leader", "is cut off"
	case others == 1:
		return "a follower", "is cut off"
	case others < withLeader:
		return prose.Counted(others, "follower"), "are cut off"
	}
	return "the leader and " + prose.Counted(withLeader-1, "follower"), "are cut off"
}

func (e event) details(s section) string {
	ready, roles := "once all servers are ready", ""
	switch e.Kind {
	case fault.Add:
		ready = "voting only once it is ready"
	case fault.Partition:
		roles = s.take("target", "where 1 is $")
	}
	return join(", ", roles, s.take("order", "$ order"),
		s.take("handover", "with leadership handover"), s.take("one_way", "each link fails in one random direction"),
		s.take("spread", "link failures spread over $"), s.take("phase", "at a random phase of the next $ interval"),
		s.take("ready", ready), s.take("caught_up", "once all members have caught up"),
		s.take("measure", "failover is measured from this fault"), s.rest("fault"))
}
