package catalog

import (
	"slices"
	"strings"
)

// WireColumns are the columns that the switch of a live network measures.
var WireColumns = []string{"wire_packets", "wire_bytes", "wire_vote_packets", "wire_vote_bytes", "write_wire_packets", "write_wire_bytes"}

// ZooKeeperElectionPort is the port on which live ZooKeeper servers exchange their votes.
const ZooKeeperElectionPort = 3888

// ElectionPort returns the port that carries only the votes of live servers, or 0.
func (s *System) ElectionPort() uint16 {
	if s.Live != nil && s.Live.Runtime == JVM {
		return ZooKeeperElectionPort
	}
	return 0
}

// WhyUnmeasured returns why no trial of the system can have a value in a column, in one mode. It returns "" if a trial can
// have one.
func (s *System) WhyUnmeasured(column string, live bool) string {
	is := func(names ...string) bool { return slices.Contains(names, column) }
	needsSimulator := strings.HasPrefix(column, "apply_lag_") || strings.HasPrefix(column, "timer_") ||
		is("paper_ms", "read_hops", "read_messages", "write_hops", "write_messages")
	switch {
	case BuiltIn(s.Name) && !s.Measures(column):
		return "only other systems have such values"
	case is("sessions_expired") && !(live && s.Library != "" && s.Product == zooKeeper):
		return "only the stock clients of live zookeeper have sessions"
	case is("wire_vote_packets", "wire_vote_bytes") && s.ElectionPort() == 0:
		return "only ZooKeeper has a port for its votes"
	case live && (needsSimulator || is("write_bytes", "write_messages_by_type", "write_bytes_by_type")):
		return "only simulated trials have such values"
	case live && s.hidesLive(column):
		return "its live servers do not report such values"
	case live:
	case needsSimulator && s.Sim != nil && s.Sim.Goroutines:
		return "its simulation does not report such values"
	case is("writes_lost", "cpu_pressure", "late_ms", "core_wait_ms", "checked_ops", "clusters"), is(WireColumns...):
		return "only live trials have such values"
	}
	return ""
}

// hidesLive reports whether the live servers of a product do not report what a column needs.
func (s *System) hidesLive(column string) bool {
	if s.Product == nil || s.Live == nil {
		return false
	}
	switch column {
	case "messages", "bytes", "messages_by_type", "bytes_by_type", "finalize_restarts", "follow_votes", "follow_messages":
		return true
	case "join_ms":
		return s.Live.Runtime != OwnProgram
	case "level":
		return s.Live.Runtime == JVM
	}
	return slices.Contains(s.Live.Hides, column)
}
