package meter

import (
	"raftzab/bench/internal/traffic"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/protocols"
)

// This file counts the packets between live servers. The driver records them in System.Packets.

// reportWire fills the columns on the packets of an election that has ended.
func (m *failoverMeter) reportWire(row *Row) {
	if m.system.Packets == nil {
		return
	}
	all := m.system.Packets.Between(m.faultAt, m.activeAt, traffic.AnyPort)
	row.WirePackets, row.WireBytes = results.Number(all.Count), results.Number(all.Bytes)
	if m.system.ElectionPort != 0 {
		votes := m.system.Packets.Between(m.faultAt, m.activeAt, m.system.ElectionPort)
		row.WireVotePackets, row.WireVoteBytes = results.Number(votes.Count), results.Number(votes.Bytes)
	}
}

// reportLeastWire records the packets of an election that has no winner at the given time.
func (m *failoverMeter) reportLeastWire(row *Row, now Time) {
	if m.system.Packets == nil {
		return
	}
	all := m.system.Packets.Between(m.faultAt, now, traffic.AnyPort)
	atLeast(row, "wire_packets", all.Count)
	atLeast(row, "wire_bytes", all.Bytes)
	if m.system.ElectionPort != 0 {
		votes := m.system.Packets.Between(m.faultAt, now, m.system.ElectionPort)
		atLeast(row, "wire_vote_packets", votes.Count)
		atLeast(row, "wire_vote_bytes", votes.Bytes)
	}
}

// reportWire fills the columns on the packets of a write. The switch cannot tell which request has caused a packet.
func (m *Load) reportWire(row *Row) {
	readsMaySend := m.ended[reading] > 0 && m.cfg.Mode != protocols.ReadLocal
	switch {
	case m.trial.Packets == nil || m.ackedWrites == 0:
	case readsMaySend || m.trial.ProbeInterval > 0:
		lacks(row, states.SharedMessages, "write_wire_packets", "write_wire_bytes")
	default:
		all := m.trial.Packets.Between(m.start(), m.to, traffic.AnyPort)
		row.WriteWirePackets = results.Number(all.Count) / results.Number(m.ackedWrites)
		row.WriteWireBytes = results.Number(all.Bytes) / results.Number(m.ackedWrites)
	}
}
