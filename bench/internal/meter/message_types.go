package meter

import (
	"slices"

	"raftzab/bench/internal/traffic"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
)

// WriteTrafficColumns are the columns that need calls of Load.OnWriteMessage.
var WriteTrafficColumns = []string{"write_bytes", "write_messages_by_type", "write_bytes_by_type"}

// A messageTally counts messages. Its index is their kind.
type messageTally []traffic.Amount

func (t *messageTally) add(kind uint8, size int) {
	for int(kind) >= len(*t) {
		*t = append(*t, traffic.Amount{})
	}
	(*t)[kind].Add(size)
}

func countOf(a traffic.Amount) int { return a.Count }
func bytesOf(a traffic.Amount) int { return a.Bytes }

// sum returns the messages or bytes of all types, for each of n elections or writes.
func (t messageTally) sum(of func(traffic.Amount) int, n int) results.Number {
	sum := 0
	for _, a := range t {
		sum += of(a)
	}
	return results.Number(sum) / results.Number(n)
}

// split is like sum, and also adds a column for each type to the row. It returns None if the scenario has not asked for them.
func (t messageTally) split(row *Row, c *Config, prefix string, of func(traffic.Amount) int, n int) results.Number {
	if !c.hasColumn(prefix + "by_type") {
		return results.None
	}
	for kind, a := range t {
		if of(a) == 0 {
			continue
		}
		column := prefix + c.MessageTypes.Name(kind)
		i := slices.IndexFunc(row.Counters, func(c results.Counter) bool { return c.Column == column })
		if i < 0 {
			i = len(row.Counters)
			row.Counters = append(row.Counters, results.Counter{Column: column})
		}
		row.Counters[i].Value += results.Number(of(a)) / results.Number(n)
	}
	return t.sum(of, n)
}

// reportTypes fills the columns on the types of messages in an election that has ended.
func (m *failoverMeter) reportTypes(row *Row, c *Config) {
	if m.winner != 0 && c.MessageTypes != nil {
		row.MessagesByType = m.byType.split(row, c, "messages_", countOf, 1)
		row.BytesByType = m.byType.split(row, c, "bytes_", bytesOf, 1)
	}
}

// OnWriteMessage receives a message between two servers that a write has caused.
func (m *Load) OnWriteMessage(kind uint8, size int) { m.ofWrites.add(kind, size) }

// reportWriteTraffic fills the columns on the messages of a write.
func (m *Load) reportWriteTraffic(row *Row) {
	switch {
	case !m.trial.ShowsWriteMessages || m.trial.ProbeInterval > 0 || m.byKind[writing].answered() == 0:
	case m.sharesMessages():
		lacks(row, states.SharedMessages, WriteTrafficColumns...)
	default:
		writes := m.ended[writing]
		row.WriteBytes = m.ofWrites.sum(bytesOf, writes)
		row.WriteMessagesByType = m.ofWrites.split(row, m.trial, "write_messages_", countOf, writes)
		row.WriteBytesByType = m.ofWrites.split(row, m.trial, "write_bytes_", bytesOf, writes)
	}
}
