package check

import (
	"slices"

	"raftzab/protocols"
)

// This file finds the connected majority, of which Liveness demands progress.

// Reconfigured records the configurations in which progress needs a majority; see Invariants.Needed. After
// each change, all servers get new time to elect a leader and to catch up.
func (l *Liveness) Reconfigured(now protocols.Time, all []protocols.Configuration) {
	l.configurations, l.changing, l.members, l.leader, l.silentFaultAt = all, true, 0, 0, now
	clear(l.leftAt) // a newcomer lacks the whole log
	l.updateMajority(now)
}

func (l *Liveness) all() nodeSet { return 1<<(l.Nodes+1) - 2 }

// voters returns the servers that vote in any configuration.
func (l *Liveness) voters() (s nodeSet) {
	for _, c := range l.configurations {
		s |= nodeSet(c)
	}
	return s
}

// outsiders returns the servers that some configuration lacks. A leader need not send to them.
func (l *Liveness) outsiders() (s nodeSet) {
	for _, c := range l.configurations {
		s |= l.all() &^ nodeSet(c|c>>32)
	}
	return s
}

// changingRoles returns the servers that vote in one configuration and observe in another.
func (l *Liveness) changingRoles() (s nodeSet) {
	for _, c := range l.configurations {
		s |= l.voters() & nodeSet(c>>32)
	}
	return s
}

// isMajority reports whether s contains a majority of each configuration.
func (l *Liveness) isMajority(s nodeSet) bool {
	return !slices.ContainsFunc(l.configurations, func(c protocols.Configuration) bool { return !c.HasMajority(s.has) })
}

func (l *Liveness) connectedMajority() nodeSet {
	alive := l.up &^ l.paused
	for from := alive & l.voters(); from != 0; {
		var start protocols.NodeID
		start, from = from.next()
		group := setOf(start)
		for todo := group; todo != 0; {
			var a protocols.NodeID
			a, todo = todo.next()
			for rest := alive &^ group; rest != 0; {
				var b protocols.NodeID
				b, rest = rest.next()
				if l.open[a].has(b) || l.open[b].has(a) {
					group |= setOf(b)
					todo |= setOf(b)
				}
			}
		}
		from &^= group
		if !l.isMajority(group) {
			continue
		}
		if group&(l.slow|l.failing|l.drifting) != 0 || !l.Stable && group&l.outsiders() != 0 { // a removed server can depose leaders
			return 0
		}
		for s := group; s != 0; {
			var a protocols.NodeID
			a, s = s.next()
			if group&^(l.open[a]&l.good[a]) != 0 {
				return 0
			}
		}
		return group
	}
	return 0
}

func (l *Liveness) hasOneVoter() bool { return l.Voters == 1 && !l.changing }
