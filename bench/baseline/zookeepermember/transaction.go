package zookeepermember

import "encoding/binary"

// These are the operations of requests and transactions, as defined in ZooKeeper's ZooDefs.OpCode.
const (
	opCreateSession   int32 = -10
	opCloseSession    int32 = -11
	opError           int32 = -1
	opCreate          int32 = 1
	opDelete          int32 = 2
	opExists          int32 = 3
	opGetData         int32 = 4
	opSetData         int32 = 5
	opSetACL          int32 = 7
	opGetChildren     int32 = 8
	opSync            int32 = 9
	opPing            int32 = 11
	opGetChildren2    int32 = 12
	opCheck           int32 = 13
	opMulti           int32 = 14
	opCreate2         int32 = 15
	opCreateContainer int32 = 19
	opDeleteContainer int32 = 20
	opCreateTTL       int32 = 21
)

// A request is a client's operation that a server forwards to its leader. The body is the record that the
// client sent, or the timeout of a new session.
type request struct {
	session  int64
	cxid, op int32
	body     []byte
}

// requestSize is the size of an encoded request without its body.
const requestSize = 8 + 4 + 4

func (q *request) bytes() []byte {
	return append(appendInt(appendInt(appendLong(nil, q.session), q.cxid), q.op), q.body...)
}

// parseRequest decodes a request. The slice b must have at least requestSize bytes.
func parseRequest(b []byte) request {
	r := newReader(b)
	return request{r.readLong(), r.readInt(), r.readInt(), b[requestSize:]}
}

// opcodeOf returns the opcode of an encoded request.
func opcodeOf(b []byte) int32 { return int32(binary.BigEndian.Uint32(b[12:])) }

// A header is the first part of each transaction, as in ZooKeeper's TxnHeader. All servers log the
// transaction of a PROPOSAL unchanged. A transaction may end with a digest of the tree. This package neither
// reads nor writes the digest.
type header struct {
	session int64
	cxid    int32
	zxid    int64
	time    int64 // ms since 1970, by the leader's clock
	op      int32
}

const headerSize = 8 + 4 + 8 + 8 + 4

func (h *header) bytes() []byte {
	return appendInt(appendLong(appendLong(appendInt(appendLong(nil, h.session), h.cxid), h.zxid), h.time), h.op)
}

func (r *reader) readHeader() header {
	return header{r.readLong(), r.readInt(), r.readLong(), r.readLong(), r.readInt()}
}

// readACLs reads a vector of ACLs and returns it in encoded form.
func (r *reader) readACLs() []byte {
	count := int32(0)
	var list []byte
	r.readVector(func() {
		count++
		list = appendString(appendString(appendInt(list, r.readInt()), r.readString()), r.readString())
	})
	return append(appendInt(nil, count), list...)
}
