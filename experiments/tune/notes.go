package tune

import (
	"cmp"
	"fmt"
	"time"

	"raftzab/internal/settings"
)

const (
	etcdGuide      = "https://etcd.io/docs/v3.5/tuning"
	zooKeeperGuide = "https://zookeeper.apache.org/doc/current/zookeeperAdmin.html"
)

// guidance says where a setting departs from the product's documentation.
func (c *conditions) guidance(s setting) (notes []string) {
	add := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	standard, trip := c.product.defaultSetting(), c.roundTrip
	switch c.product.name {
	case "etcd":
		if s.timeout < 10*trip {
			add("This departs from etcd's guide (%s), which asks for a timeout of ten round trips or more, here %s.", etcdGuide, formatTime(10*trip))
		}
		local := trip <= 10*ms && s.heartbeat == standard.heartbeat // the guide accepts the default in a local network
		if !local && (s.heartbeat < trip/2 || s.heartbeat > trip*3/2) {
			add("The heartbeat departs from etcd's guide (%s), which suggests 0.5 to 1.5 round trips, here %s to %s. "+
				"tune changes the heartbeat only to keep 10 to 50 heartbeats per timeout.",
				etcdGuide, formatTime(trip/2), formatTime(trip*3/2))
		}
		if !c.present.preVote {
			add("Pre-vote is off, so one follower with a bad connection can depose the leader. Set pre-vote to true, and run tune again.")
		}
	case "zookeeper":
		if s.timeout != standard.timeout {
			add("This departs from the %s of ZooKeeper's zoo_sample.cfg. Its guide (%s) has no rule for syncLimit.", formatTime(standard.timeout), zooKeeperGuide)
		}
	}
	return notes
}

// sideEffects says what else follows the timeout.
func (c *conditions) sideEffects(s setting) (notes []string) {
	add := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	p := &c.present
	change := func(f func(timeout time.Duration) time.Duration) string {
		return formatTime(f(s.timeout)) + " (now " + formatTime(f(p.timeout)) + ")"
	}
	switch {
	case s == p.setting:
	case c.product.name == "etcd":
		add("Three other etcd timers depend on this timeout. The shortest lease will last %s. A request will time out after %s. "+
			"Watches that require a leader will end after %s without one.",
			change(func(t time.Duration) time.Duration { return time.Duration(ticksIn(t*3/2, time.Second)) * time.Second }),
			change(settings.EtcdRequestTimeout),
			change(func(t time.Duration) time.Duration { return 3 * t }))
		if s.heartbeat < p.heartbeat {
			add("%s is off, so a restarted server waits for the old leader's slower heartbeat. Remove that line when all steps are done.", tickAdvance)
		}
	case c.product.name == "zookeeper":
		add("The election connection timeout defaults to this timeout. The JVM flag -Dzookeeper.quorumCnxnTimeoutMs=%d keeps it, "+
			"which TLS and SASL can need.", p.timeout/ms)
		if s.tick() != p.tick() {
			add("initLimit and the session timeout bounds depend on tickTime, so these lines preserve their current durations. Apply them to observers too.")
		}
	}
	return notes
}

// hazards returns the warnings that the user must read before applying a setting.
//
// A ZooKeeper follower that is cut off answers pings until its timeout, while the leader expires its sessions. Its clients
// learn of the problem too late, unless their sessions outlast that timeout and their last ping, a third of a session earlier.
func (c *conditions) hazards(s setting) []string {
	p := &c.present
	if c.product.name != "zookeeper" || s.timeout <= p.timeout {
		return nil
	}
	least := s.timeout * 3 / 2
	text := fmt.Sprintf("Session timeouts must exceed %s, which is 1.5 times the new timeout. "+
		"Otherwise a lock can have two holders while a follower is cut off. Change the clients first.", formatTime(least))
	if most := cmp.Or(p.maxSession, 20*p.tick()); most <= least {
		text += fmt.Sprintf(" Before that, raise maxSessionTimeout, which limits sessions to %s.", formatTime(most))
	}
	return []string{text}
}

// remarks returns the notes on a recommendation.
func (c *conditions) remarks(r *Report) []string {
	chosen := r.Recommended()
	notes := append(c.sideEffects(chosen.setting), c.guidance(chosen.setting)...)
	if c.product.name == "etcd" {
		notes = append(notes, "The rates hold for a new leader. etcd keeps its random timers for a whole term, so in the long run it has fewer elections.")
	}
	if c.product.isZab() && c.voters >= 5 && c.present.epochWait == 0 {
		notes = append(notes, fmt.Sprintf("With five or more voters, a late vote can stall an election until initLimit expires. "+
			"%s=%d in zoo.cfg ends most such stalls early.", epochWaitKey, max(500*ms, 10*c.roundTrip).Round(100*ms)/ms))
	}
	if c.Live && c.product.name == "zookeeper" && c.voters > 3 {
		notes = append(notes, "The predictions give each server its own machine. "+
			"The real servers of --live share this one, so they can be slower.")
	}
	switch {
	case chosen.Present:
	case chosen == &r.Settings[0]:
		why := cmp.Or(c.whyTooShort(timeoutBelow(chosen.setting.timeout)), "it is the shortest that tune knows")
		notes = append(notes, "No shorter timeout was tried: "+why+".")
	case chosen == &r.Settings[len(r.Settings)-1]:
		notes = append(notes, "No longer timeout was tried. Check the inputs: failures are very rare, or disturbances very long.")
	}
	return notes
}
