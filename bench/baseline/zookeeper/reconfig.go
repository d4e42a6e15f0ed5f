package zookeeper

import (
	"fmt"

	"raftzab/bench"
	"raftzab/bench/internal/znode"
	"raftzab/internal/catalog"
	"raftzab/protocols"
)

// serverLines returns members in the form of the command reconfig.
func (e *Ensemble) serverLines(c protocols.Configuration) (lines []string) {
	for _, s := range e.servers {
		role := "participant"
		if c.IsObserver(s.id) {
			role = "observer"
		}
		if c.IsMember(s.id) {
			lines = append(lines, fmt.Sprintf("server.%d=%s:%d:%d:%s;%[2]s:%[6]d", s.id, s.address, quorumPort, electionPort, role, clientPort))
		}
	}
	return lines
}

// reconfig sends the whole list of members, so a repetition is harmless. A removed leader often closes the connection
// before it answers.
func (s *session) reconfig(to protocols.Configuration) (bench.Reply, error) {
	stat, err := s.client.Reconfig(s.serverLines(to), -1)
	if err == nil {
		return bench.Reply{At: znode.SplitZxid(stat.Mzxid)}, nil
	}
	if admission, code, ok := catalog.RefusalOf(err); ok {
		return bench.Reply{Outcome: bench.Refused, Value: uint64(admission), Version: code}, nil
	}
	return bench.Reply{}, err
}
