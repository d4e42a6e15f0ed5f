package znode

import (
	"bufio"
	"encoding/binary"
	"hash/adler32"
	"io"
)

// snapshotZxid is the last transaction of a prepared snapshot. It is not zero, so a leader sends the snapshot to an empty server.
const snapshotZxid = 1<<32 | 1

// SnapshotName is the name of a prepared snapshot in a server's data directory. It contains snapshotZxid.
const SnapshotName = "snapshot.100000001"

// WriteSnapshot writes a snapshot in the format of ZooKeeper's class FileSnap. It has the keys from 0 to keys-1. Their data are
// zeros of the given size, and their versions are 0.
func WriteSnapshot(to io.Writer, keys, size int) error {
	const magic, version, database, sessions, acls, openACL = 'Z'<<24 | 'K'<<16 | 'S'<<8 | 'N', 2, -1, 0, 0, -1
	checksum := adler32.New()
	w := juteWriter{bufio.NewWriter(io.MultiWriter(to, checksum))}
	w.ints(magic, version)
	w.longs(database)
	w.ints(sessions, acls)
	node := func(path string, data []byte, children int) {
		w.buffer([]byte(path))
		w.buffer(data)
		w.longs(openACL, snapshotZxid, snapshotZxid, 0, 0) // ACL, czxid, mzxid, ctime, mtime
		w.ints(0, children, 0)                             // version, cversion, aversion
		w.longs(0, snapshotZxid)                           // ephemeralOwner, pzxid
	}
	node("", nil, keys)
	for _, path := range []string{"/zookeeper", "/zookeeper/quota", "/zookeeper/config"} {
		node(path, nil, 0)
	}
	data := make([]byte, size)
	for key := range uint32(keys) {
		node(Path(key), data, 0)
	}
	w.buffer([]byte("/")) // ends the tree
	if err := w.Flush(); err != nil {
		return err
	}
	w.longs(int64(checksum.Sum32()))
	w.buffer([]byte("/"))
	return w.Flush()
}

// A juteWriter writes values in ZooKeeper's encoding. Flush reports the first error.
type juteWriter struct{ *bufio.Writer }

func (w juteWriter) ints(values ...int) {
	for _, v := range values {
		w.Write(binary.BigEndian.AppendUint32(w.AvailableBuffer(), uint32(v)))
	}
}

func (w juteWriter) longs(values ...int64) {
	for _, v := range values {
		w.Write(binary.BigEndian.AppendUint64(w.AvailableBuffer(), uint64(v)))
	}
}

func (w juteWriter) buffer(data []byte) {
	w.ints(len(data))
	w.Write(data)
}
