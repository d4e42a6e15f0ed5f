package zookeepermember

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// openACL is an encoded ACL that grants all permissions to all clients.
var openACL = appendString(appendString(appendInt(appendInt(nil, 1), 31), "world"), "anyone")

func create(path string, flags int32) []byte {
	return appendInt(append(appendBuffer(appendString(nil, path), []byte("x")), openACL...), flags)
}

func change(path string, version int32) []byte { return appendInt(appendString(nil, path), version) }

func setData(path string, version int32) []byte {
	return appendInt(appendBuffer(appendString(nil, path), []byte("data")), version)
}

// encodeMulti encodes a multi request. The arguments alternate between opcode and body.
func encodeMulti(operations ...any) (b []byte) {
	for i := 0; i < len(operations); i += 2 {
		b = append(appendInt(appendBool(appendInt(b, operations[i].(int32)), false), -1), operations[i+1].([]byte)...)
	}
	return appendInt(appendBool(appendInt(b, -1), true), -1)
}

// The test prepares each request on the proposed state and executes it on the committed state, as a leader
// does. The expected results are those of ZooKeeper.
func TestRequestsBecomeTransactions(t *testing.T) {
	committed := newReader(emptySnapshot()).readSnapshot()
	pending := committed.layer()
	for i, c := range []struct {
		session int64
		op      int32
		body    []byte
		want    code
		tree    string // path, version and number of children of each node afterwards
	}{
		{7, opCreateSession, appendInt(nil, 4000), ok, ""},
		{7, opCreate, create("/a", 0), ok, "/a 0 0"},
		{7, opCreate, create("/a", 0), nodeExists, "/a 0 0"},
		{7, opCreate, create("/b/c", 0), noNode, "/a 0 0"},
		{7, opCreate, create("/a//c", 0), noNode, "/a 0 0"},
		{7, opCreate, create("/a/..", 0), badArguments, "/a 0 0"},
		{7, opCreate, create("/c", 4), unsupported, "/a 0 0"},
		{7, opCreate, create("/c", 0)[:9], badArguments, "/a 0 0"},
		{7, opCreate2, create("/a/e", flagEphemeral), ok, "/a 0 1 /a/e 0 0"},
		{7, opCreate, create("/a/e/f", 0), noChildrenForEphemerals, "/a 0 1 /a/e 0 0"},
		{7, opCreate, create("/a/s-", flagSequential|flagEphemeral), ok, "/a 0 2 /a/e 0 0 /a/s-0000000001 0 0"},
		{7, opDelete, change("/a", -1), notEmpty, "/a 0 2 /a/e 0 0 /a/s-0000000001 0 0"},
		{7, opDelete, change("/a/s-0000000001", 1), badVersion, "/a 0 2 /a/e 0 0 /a/s-0000000001 0 0"},
		{7, opDelete, change("/a/s-0000000001", 0), ok, "/a 0 1 /a/e 0 0"},
		{7, opDelete, change("/zookeeper/quota", -1), badArguments, "/a 0 1 /a/e 0 0"},
		{7, opSetData, setData("/a", 0), ok, "/a 1 1 /a/e 0 0"},
		{7, opSetData, setData("/a", 0), badVersion, "/a 1 1 /a/e 0 0"},
		{7, opSetData, setData("/b", -1), noNode, "/a 1 1 /a/e 0 0"},
		{7, opMulti, encodeMulti(opCheck, change("/a", 1), opCreate, create("/m", 0), opSetData, setData("/m", 0)), ok, "/a 1 1 /a/e 0 0 /m 1 0"},
		{7, opMulti, encodeMulti(opDelete, change("/m", -1), opDelete, change("/m", -1), opCreate, create("/n", 0)), ok, "/a 1 1 /a/e 0 0 /m 1 0"},
		{7, opMulti, encodeMulti(opCloseSession, []byte{}), unsupported, "/a 1 1 /a/e 0 0 /m 1 0"},
		{7, opMulti, []byte{1}, badArguments, "/a 1 1 /a/e 0 0 /m 1 0"},
		{7, opSetACL, nil, unsupported, "/a 1 1 /a/e 0 0 /m 1 0"},
		{7, opCloseSession, nil, ok, "/a 1 0 /m 1 0"},
	} {
		q := request{c.session, int32(i), c.op, c.body}
		h := header{session: c.session, zxid: int64(i + 1)}
		var body []byte
		h.op, body = pending.prepare(&q)
		transaction := append(h.bytes(), body...)
		pending.apply(transaction)
		committed.apply(transaction)
		got := ok
		if h.op == opError {
			got = code(newReader(body).readInt())
		}
		if got != c.want {
			t.Errorf("request %d: %d; want %d", i, got, c.want)
		}
		for name, x := range map[string]*tree{"proposed": pending, "committed": committed} {
			var nodes []string
			for _, path := range x.findPaths(func(path string, _ *node) bool { return !slices.Contains(builtinPaths, path) }) {
				n := x.lookup(path)
				nodes = append(nodes, fmt.Sprintf("%s %d %d", path, n.version, n.children))
			}
			if got := strings.Join(nodes, " "); got != c.tree {
				t.Errorf("request %d: %s is %q; want %q", i, name, got, c.tree)
			}
		}
	}
	if len(committed.sessions) > 0 {
		t.Errorf("sessions %v are open", committed.sessions)
	}
}

// The result of a failed multi request shows which operation failed.
func TestMultiRequestFailsAtomically(t *testing.T) {
	x := newReader(emptySnapshot()).readSnapshot()
	_, body := x.prepare(&request{op: opMulti, body: encodeMulti(opCreate, create("/a", 0), opDelete, change("/b", -1), opCreate, create("/c", 0))})
	want := appendInt(appendBool(appendInt(nil, opCreate), false), 0)
	want = appendString(want, "/a")
	for _, failed := range []code{noNode, runtimeInconsistency} {
		want = appendInt(appendInt(appendBool(appendInt(want, opError), false), int32(failed)), int32(failed))
	}
	want = appendInt(appendBool(appendInt(want, -1), true), -1)
	if got := x.appendResult(nil, opMulti, newReader(body)); !slices.Equal(got, want) {
		t.Errorf("the client gets\n%x; want\n%x", got, want)
	}
}
