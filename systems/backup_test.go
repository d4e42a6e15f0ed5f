package systems_test

import (
	"encoding/binary"
	"fmt"
	"slices"

	"raftzab/protocols"
	"raftzab/systems"
)

// primaryBackup is a complete protocol with its own messages. Server 1 is always the primary. It commits an
// entry when the disks of all servers have it, so a single failure stops all writes.
var primaryBackup = systems.Replica[update, backupParams]{Name: "backup", Title: "Primary and backups", New: newBackup, Parse: parseUpdate}

type backupParams struct {
	Async bool // commit without waiting for any disk, which loses writes
}

const primary protocols.NodeID = 1

// An update goes from the primary to a backup. The answer is an update with only Length.
type update struct {
	Length  int               // number of entries on the backup's disk, as far as the sender knows
	Commit  int               // number of committed entries
	Entries []protocols.Entry // the entries after Length
}

func (update) Kind() uint8            { return 0 }
func (update) Chunk() protocols.Chunk { return protocols.Chunk{} }

func (m update) String() string {
	return fmt.Sprintf("Update length=%d entries=%d commit=%d", m.Length, len(m.Entries), m.Commit)
}

func (m update) Size() int {
	size := 16
	for _, e := range m.Entries {
		size += protocols.EntrySize + int(e.Command.Size)
	}
	return size
}

func (m update) AppendBinary(b []byte) ([]byte, error) {
	b = binary.BigEndian.AppendUint64(b, uint64(m.Length))
	b = binary.BigEndian.AppendUint64(b, uint64(m.Commit))
	for i := range m.Entries {
		b = protocols.AppendEntry(b, &m.Entries[i])
	}
	return b, nil
}

func parseUpdate(b []byte) (update, error) {
	s := protocols.Scan(b)
	m := update{Length: int(s.Uint64()), Commit: int(s.Uint64())}
	for s.Len() > 0 {
		m.Entries = append(m.Entries, s.Entry())
	}
	return m, s.Done()
}

type output = protocols.Output[update]

type backup struct {
	id        protocols.NodeID
	heartbeat protocols.Time
	async     bool

	log     []protocols.Entry
	commit  int            // number of committed entries
	durable []int          // number of entries on each server's disk, by ID; a backup knows only its own
	written []int          // length of the log after each write, by Seq - 1
	wake    protocols.Time // time of the primary's next heartbeat
}

func newBackup(s systems.Server, p backupParams) protocols.Replica[update] {
	b := &backup{id: s.ID, heartbeat: s.Raft.Heartbeat, async: p.Async, log: slices.Clone(s.Disk.Entries), durable: make([]int, len(s.Voters)+1)}
	b.durable[b.id] = len(b.log)
	return b
}

// position returns the position of the n-th entry.
func position(n int) protocols.EntryID {
	return protocols.EntryID{Epoch: uint64(min(n, 1)), Index: uint64(n)}
}

// append adds entries to the log, and asks for a write.
func (b *backup) append(entries []protocols.Entry, out *output) {
	n := len(b.log)
	b.log = append(b.log, entries...)
	b.written = append(b.written, len(b.log))
	out.Writes = append(out.Writes, protocols.Write{Seq: uint64(len(b.written)), After: position(n), Entries: b.log[n:]})
}

// commitUpTo passes the first n entries to the state machine.
func (b *backup) commitUpTo(n int, out *output) {
	if n > b.commit {
		out.Committed, b.commit = append(out.Committed, b.log[b.commit:n]...), n
	}
}

// broadcast sends only durable entries, so that no backup has an entry that the primary can lose.
func (b *backup) broadcast(out *output) {
	b.commitUpTo(min(slices.Min(b.durable[1:]), len(b.log)), out)
	for id := primary + 1; int(id) < len(b.durable); id++ {
		from := min(b.durable[id], b.durable[primary])
		out.Send(id, update{Length: from, Commit: b.commit, Entries: b.log[from:min(from+100, b.durable[primary])]})
	}
}

func (b *backup) Wake(now protocols.Time, out *output) {
	if b.id == primary && now >= b.wake {
		b.wake = now + b.heartbeat
		b.broadcast(out)
	}
	out.Wake = b.wake
}

func (b *backup) Receive(_ protocols.Time, from protocols.NodeID, m update, out *output) {
	out.Wake = b.wake
	if b.id == primary {
		b.durable[from] = max(b.durable[from], m.Length)
		b.commitUpTo(min(slices.Min(b.durable[1:]), len(b.log)), out)
		return
	}
	if known := len(b.log) - m.Length; known >= 0 && known < len(m.Entries) {
		b.append(m.Entries[known:], out)
	} else {
		out.Send(primary, update{Length: b.durable[b.id]})
	}
	b.commitUpTo(min(m.Commit, len(b.log)), out)
}

func (b *backup) Propose(_ protocols.Time, commands []protocols.Command, out *output) {
	out.Wake = b.wake
	for _, c := range commands {
		if b.id == primary {
			b.append([]protocols.Entry{{ID: position(len(b.log) + 1), Command: c}}, out)
		} else {
			out.Refused = append(out.Refused, protocols.Refusal{ID: c.ID, Leader: primary})
		}
	}
	if b.async && b.id == primary {
		b.commitUpTo(len(b.log), out)
	}
}

func (b *backup) Persisted(_ protocols.Time, seq uint64, out *output) {
	out.Wake, b.durable[b.id] = b.wake, b.written[seq-1]
	if b.id == primary {
		b.broadcast(out)
	} else {
		out.Send(primary, update{Length: b.durable[b.id]})
	}
}

func (b *backup) Read(_ protocols.Time, id protocols.RequestID, _ protocols.ReadMode, out *output) {
	out.Wake, out.Reads = b.wake, append(out.Reads, protocols.ReadState{ID: id})
}

func (b *backup) Disconnected(_ protocols.Time, _ protocols.NodeID, out *output) { out.Wake = b.wake }
func (b *backup) Compact(_ protocols.Time, _ protocols.Snapshot, out *output)    { out.Wake = b.wake }

func (b *backup) Status() protocols.Status {
	s := protocols.Status{Active: true, Leader: primary, Epoch: 1, Last: position(len(b.log)), Committed: position(b.commit)}
	if b.id == primary {
		s.Role = protocols.Leader
	}
	return s
}
