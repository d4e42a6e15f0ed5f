package zookeepermember

import (
	"fmt"
	"math"
	"path"
	"slices"
	"strings"
	"unicode"
)

// A code is a result code, as in ZooKeeper's KeeperException.Code.
type code int32

const (
	ok                      code = 0
	runtimeInconsistency    code = -2 // code of each operation that follows the failed one in a multi request
	unsupported             code = -6
	badArguments            code = -8
	noNode                  code = -101
	badVersion              code = -103
	noChildrenForEphemerals code = -108
	nodeExists              code = -110
	notEmpty                code = -111
	sessionExpired          code = -112
)

// This package supports only these two flags of a create request. ZooKeeper's other flags are for containers
// and TTL nodes.
const (
	flagEphemeral  = 1
	flagSequential = 2
)

// containerOwner is the value of node.owner that marks a container node.
const containerOwner = math.MinInt64

// prepare returns the type and body of the transaction for a request, like ZooKeeper's PrepRequestProcessor.
// It does not change the tree. A failed request also becomes a transaction, which holds the error code.
func (t *tree) prepare(q *request) (op int32, body []byte) {
	r := newReader(q.body)
	switch q.op {
	case opCreateSession:
		return q.op, appendInt(nil, r.readInt())
	case opCloseSession:
		return q.op, t.prepareClose(q.session)
	case opMulti:
		return t.prepareMulti(q.session, r)
	}
	body, failed := t.prepareOne(q.op, r)
	if failed != ok {
		return opError, appendInt(nil, int32(failed))
	}
	return q.op, body
}

// prepareClose returns the body of a closeSession transaction, which lists the session's ephemeral nodes.
func (t *tree) prepareClose(session int64) []byte {
	ephemeral := t.findPaths(func(_ string, n *node) bool { return n.owner == session })
	b := appendInt(nil, int32(len(ephemeral)))
	for _, path := range ephemeral {
		b = appendString(b, path)
	}
	return b
}

// prepareOne prepares a single create, delete, setData or check operation. These operations can also be part
// of a multi request.
func (t *tree) prepareOne(op int32, r *reader) (body []byte, failed code) {
	switch op {
	case opCreate, opCreate2:
		body, failed = t.prepareCreate(r)
	case opDelete:
		path, expected := r.readString(), r.readInt()
		_, failed = t.nextVersion(path, expected)
		if failed == ok && slices.Contains(builtinPaths, path) {
			failed = badArguments
		} else if failed == ok && t.lookup(path).children > 0 {
			failed = notEmpty
		}
		body = appendString(nil, path)
	case opSetData:
		path, data, expected := r.readString(), r.readBuffer(), r.readInt()
		var version int32
		version, failed = t.nextVersion(path, expected)
		body = appendInt(appendBuffer(appendString(nil, path), data), version)
	case opCheck:
		path, expected := r.readString(), r.readInt()
		var version int32
		version, failed = t.nextVersion(path, expected)
		body = appendInt(appendString(nil, path), version)
	default:
		return nil, unsupported
	}
	if r.err != nil {
		return nil, badArguments
	}
	return body, failed
}

// nextVersion returns the version that a node has after its next write. An expected version of -1 matches any
// version.
func (t *tree) nextVersion(path string, expected int32) (int32, code) {
	switch n := t.lookup(path); {
	case n == nil:
		return 0, noNode
	case expected != -1 && expected != n.version:
		return 0, badVersion
	default:
		return n.version + 1, ok
	}
}

func (t *tree) prepareCreate(r *reader) ([]byte, code) {
	name, data, acls, flags := r.readString(), r.readBuffer(), r.readACLs(), r.readInt()
	parentNode := t.lookup(parent(name))
	if parentNode == nil {
		return nil, noNode
	}
	if flags&flagSequential != 0 {
		name += fmt.Sprintf("%010d", parentNode.cversion)
	}
	switch {
	case flags&^(flagEphemeral|flagSequential) != 0:
		return nil, unsupported
	case !strings.HasPrefix(name, "/") || path.Clean(name) != name || strings.ContainsFunc(name, unicode.IsControl):
		return nil, badArguments
	case t.lookup(name) != nil:
		return nil, nodeExists
	case parentNode.owner != 0 && parentNode.owner != containerOwner:
		return nil, noChildrenForEphemerals
	}
	b := append(appendBuffer(appendString(nil, name), data), acls...)
	return appendInt(appendBool(b, flags&flagEphemeral != 0), parentNode.cversion+1), ok
}

// prepareMulti prepares the operations of a multi request in order. Each operation sees the changes of the
// earlier operations. If one operation fails, none takes effect.
func (t *tree) prepareMulti(session int64, r *reader) (op int32, body []byte) {
	layer, count, broken := t.layer(), int32(0), false
	for {
		op, last := r.readInt(), r.readBool()
		r.readInt() // skip the error code, which is used only in replies
		if r.err != nil {
			return opError, appendInt(nil, int32(badArguments))
		}
		if last {
			return opMulti, append(appendInt(nil, count), body...)
		}
		part, failed := layer.prepareOne(op, r)
		switch {
		case failed == unsupported: // the length of the operation is unknown, so parsing must stop
			return opError, appendInt(nil, int32(failed))
		case broken:
			failed = runtimeInconsistency
		}
		if failed != ok {
			broken, op, part = true, opError, appendInt(nil, int32(failed))
		} else {
			layer.change(&header{session: session}, op, newReader(part))
		}
		body, count = appendBuffer(appendInt(body, op), part), count+1
	}
}
