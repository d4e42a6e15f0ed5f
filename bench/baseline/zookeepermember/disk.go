package zookeepermember

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"

	"raftzab/protocols"
)

// A disk is a directory with a log and the snapshots that leaders have sent. The log has one record for each
// protocols.Write. The record also holds the transactions of the written entries. A record consists of a
// length, a CRC32C and a body. An incomplete record means that the process was killed during a write.
// Recovery treats such a record as the end of the log.
//
// Nothing is ever removed from the log. So the log has the whole history since the last snapshot, and can be
// compared with the logs of other servers.
type disk struct {
	dir  string
	log  *os.File
	jobs *queue[job]
}

// A job is a log record or a snapshot that must be written.
type job struct {
	record   []byte
	seq      uint64
	at       Zxid
	snapshot []byte // nil for a log record
}

const logName = "log"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A recoveredState holds the contents of a disk. These are the state of the zab.Replica and the transactions
// by zxid.
type recoveredState struct {
	protocols.Recovered
	transactions map[Zxid][]byte
}

// openDisk opens the disk in dir and recovers its contents. It creates dir if necessary.
func openDisk(dir string) (*disk, *recoveredState, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, nil, err
	}
	found, size, err := recoverLog(dir)
	if err != nil {
		return nil, nil, err
	}
	d := &disk{dir: dir, jobs: newQueue[job]()}
	if found.Snapshot.At != (Zxid{}) {
		snapshot, err := d.readSnapshot(found.Snapshot.At)
		if err != nil {
			return nil, nil, err
		}
		found.Snapshot.Size = uint64(len(snapshot))
	}
	d.log, err = os.OpenFile(filepath.Join(dir, logName), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, nil, err
	}
	return d, found, d.log.Truncate(size)
}

// recoverLog reads the log of a server. The server may be running. The result size is the total size of the
// complete records, in bytes.
func recoverLog(dir string) (_ *recoveredState, size int64, err error) {
	name := filepath.Join(dir, logName)
	log, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, 0, err
	}
	found := &recoveredState{transactions: map[Zxid][]byte{}}
	for rest := log; len(rest) >= 8; {
		body := rest[8:]
		n := int64(binary.BigEndian.Uint32(rest))
		if int64(len(body)) < n {
			break
		}
		body = body[:n]
		if crc32.Checksum(body, castagnoli) != binary.BigEndian.Uint32(rest[4:]) {
			return nil, 0, fmt.Errorf("%s is damaged behind byte %d", name, size)
		}
		r := newReader(body)
		found.Apply(r.readRecord(found.transactions))
		if r.err != nil {
			return nil, 0, fmt.Errorf("%s: a record at byte %d: %w", name, size, r.err)
		}
		size += 8 + n
		rest = log[size:]
	}
	return found, size, nil
}

// History returns the transactions in a server's log, and the last zxid of the snapshot that precedes them.
// The server may be running.
func History(dir string) (transactions [][]byte, snapshot Zxid, err error) {
	found, _, err := recoverLog(dir)
	if err != nil {
		return nil, Zxid{}, fmt.Errorf("zookeepermember: %w", err)
	}
	for i := range found.Entries {
		transactions = append(transactions, found.transactions[found.Entries[i].ID])
	}
	return transactions, found.Snapshot.At, nil
}

// appendRecord encodes w as a log record and appends the record to b.
func appendRecord(b []byte, w *protocols.Write, transactions map[Zxid][]byte) []byte {
	at := len(b)
	b = append(b, make([]byte, 8)...)
	for _, x := range w.Registers {
		b = appendLong(b, int64(x))
	}
	b = appendLong(appendLong(appendLong(b, packZxid(w.Snapshot)), packZxid(w.Base)), packZxid(w.After))
	b = appendInt(b, int32(len(w.Entries)))
	for i := range w.Entries {
		b = appendBuffer(b, transactions[w.Entries[i].ID])
	}
	body := b[at+8:]
	binary.BigEndian.PutUint32(b[at:], uint32(len(body)))
	binary.BigEndian.PutUint32(b[at+4:], crc32.Checksum(body, castagnoli))
	return b
}

// readRecord decodes the body of a log record, and adds the record's transactions to the map.
func (r *reader) readRecord(transactions map[Zxid][]byte) (w protocols.Write) {
	for i := range w.Registers {
		w.Registers[i] = uint64(r.readLong())
	}
	w.Snapshot, w.Base, w.After = unpackZxid(r.readLong()), unpackZxid(r.readLong()), unpackZxid(r.readLong())
	r.readVector(func() {
		transaction := r.readBuffer()
		if len(transaction) < headerSize {
			r.err = errLength
			return
		}
		z := unpackZxid(newReader(transaction).readHeader().zxid)
		transactions[z] = transaction
		w.Entries = append(w.Entries, protocols.Entry{ID: z, Command: placeholderCommand})
	})
	return w
}

// writeLoop writes the queued jobs and reports when they are durable. Records that are queued together share
// one fsync.
func (d *disk) writeLoop(persisted func(seq uint64), fail func(error)) {
	for {
		var records bytes.Buffer
		seq := uint64(0)
		for _, j := range d.jobs.takeAll() {
			if j.snapshot != nil { // save the snapshot before the record that refers to it
				if err := d.save(j.at, j.snapshot); err != nil {
					fail(err)
					return
				}
				continue
			}
			records.Write(j.record)
			seq = j.seq
		}
		if seq == 0 {
			continue
		}
		_, err := d.log.Write(records.Bytes())
		if err == nil {
			err = d.log.Sync()
		}
		if err != nil {
			fail(err)
			return
		}
		persisted(seq)
	}
}

func (d *disk) name(at Zxid) string { return filepath.Join(d.dir, fmt.Sprintf("snapshot-%v", at)) }

func (d *disk) save(at Zxid, snapshot []byte) error {
	f, err := os.Create(d.name(at))
	if err != nil {
		return err
	}
	_, err = f.Write(snapshot)
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// readSnapshot returns the contents of the snapshot at a zxid. The snapshot at zxid 0 is the empty tree.
func (d *disk) readSnapshot(at Zxid) ([]byte, error) {
	if at == (Zxid{}) {
		return emptySnapshot(), nil
	}
	return os.ReadFile(d.name(at))
}
