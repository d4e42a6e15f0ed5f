package zookeepermember

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// A tree is the state that transactions change. It is ZooKeeper's DataTree without ACLs and watches. The
// root's path is "/" for clients and "" in snapshots.
//
// A tree can also be a layer, which holds only the changes to a base tree. A leader prepares requests in a
// layer whose base is the committed tree.
type tree struct {
	base     *tree            // tree below this layer; nil if this tree is not a layer
	nodes    map[string]*node // nodes by path; a nil node was deleted in this layer
	sessions map[int64]int32  // session timeouts in ms; nil in a layer
	last     Zxid
}

// A node is a znode. It is immutable: a change replaces the node.
type node struct {
	data                        []byte
	created, modified           int64 // zxids of the creation and of the last data change
	createdAt, modifiedAt       int64 // times of the same two changes, in ms since 1970
	version, cversion, aversion int32
	owner                       int64 // session that owns an ephemeral node
	childrenModified            int64 // zxid of the last creation or deletion of a child
	children                    int32
}

func newTree() *tree { return &tree{nodes: map[string]*node{}, sessions: map[int64]int32{}} }

func (t *tree) layer() *tree { return &tree{base: t, nodes: map[string]*node{}} }

// lookup returns the node at the given path, or nil if there is none.
func (t *tree) lookup(path string) *node {
	if path == "/" {
		path = ""
	}
	for ; t != nil; t = t.base {
		if n, ok := t.nodes[path]; ok {
			return n
		}
	}
	return nil
}

func (t *tree) set(path string, n *node) {
	if path == "/" {
		path = ""
	}
	if n == nil && t.base == nil {
		delete(t.nodes, path)
	} else {
		t.nodes[path] = n
	}
}

func parent(path string) string { return path[:max(0, strings.LastIndexByte(path, '/'))] }

// findPaths returns the sorted paths of the nodes for which the function match returns true.
func (t *tree) findPaths(match func(path string, n *node) bool) []string {
	found := map[string]bool{}
	for layer := t; layer != nil; layer = layer.base {
		for path := range layer.nodes {
			if n := t.lookup(path); n != nil && match(path, n) {
				found[path] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// apply executes a committed or proposed transaction. Executing a transaction twice is safe. This matters
// because a leader may send a snapshot, and then send transactions that the snapshot already contains.
func (t *tree) apply(transaction []byte) {
	r := newReader(transaction)
	h := r.readHeader()
	t.change(&h, h.op, r)
	t.last = unpackZxid(h.zxid)
}

func (t *tree) change(h *header, op int32, r *reader) {
	switch op {
	case opCreate, opCreate2, opCreateContainer, opCreateTTL:
		path, data := r.readString(), r.readBuffer()
		r.readACLs()
		owner := int64(0)
		if (op == opCreate || op == opCreate2) && r.readBool() {
			owner = h.session
		}
		t.create(path, &node{data: data, owner: owner, created: h.zxid, modified: h.zxid, childrenModified: h.zxid, createdAt: h.time, modifiedAt: h.time}, r.readInt())
	case opDelete, opDeleteContainer:
		t.remove(h, r.readString())
	case opSetData:
		path, data, version := r.readString(), r.readBuffer(), r.readInt()
		if n := t.lookup(path); n != nil {
			changed := *n
			changed.data, changed.version, changed.modified, changed.modifiedAt = data, version, h.zxid, h.time
			t.set(path, &changed)
		}
	case opSetACL:
		path := r.readString()
		r.readACLs()
		if n := t.lookup(path); n != nil {
			changed := *n
			changed.aversion = r.readInt()
			t.set(path, &changed)
		}
	case opCreateSession:
		if t.base == nil {
			t.sessions[h.session] = r.readInt()
		}
	case opCloseSession:
		if t.base == nil {
			delete(t.sessions, h.session)
		}
		r.readVector(func() { t.remove(h, r.readString()) })
	case opMulti:
		if parts := r.readParts(); !slices.ContainsFunc(parts, func(p part) bool { return p.op == opError }) {
			for _, p := range parts {
				t.change(h, p.op, newReader(p.body))
			}
		}
	}
}

// A part is one operation of a multi transaction. It is encoded like a transaction without a header.
type part struct {
	op   int32
	body []byte
}

func (r *reader) readParts() (parts []part) {
	r.readVector(func() { parts = append(parts, part{r.readInt(), r.readBuffer()}) })
	return parts
}

func (t *tree) create(path string, n *node, cversion int32) {
	parentNode := t.lookup(parent(path))
	if parentNode == nil {
		return
	}
	changed := *parentNode
	if t.lookup(path) == nil {
		changed.children++
	}
	changed.cversion, changed.childrenModified = max(changed.cversion, cversion), max(changed.childrenModified, n.created)
	t.set(parent(path), &changed)
	t.set(path, n)
}

func (t *tree) remove(h *header, path string) {
	parentNode := t.lookup(parent(path))
	if t.lookup(path) == nil || parentNode == nil {
		return
	}
	changed := *parentNode
	changed.children--
	changed.childrenModified = max(changed.childrenModified, h.zxid)
	t.set(parent(path), &changed)
	t.set(path, nil)
}

// appendStat appends the node's Stat record for a client. In a Stat, cversion counts the creations and
// deletions of children. As in ZooKeeper, the node stores only the creations, so appendStat computes the sum.
func (n *node) appendStat(b []byte) []byte {
	b = appendLong(appendLong(appendLong(appendLong(b, n.created), n.modified), n.createdAt), n.modifiedAt)
	b = appendInt(appendInt(appendInt(b, n.version), 2*n.cversion-n.children), n.aversion)
	return appendLong(appendInt(appendInt(appendLong(b, n.owner), int32(len(n.data))), n.children), n.childrenModified)
}

// childNames returns the names of a node's children.
func (t *tree) childNames(path string) []string {
	names := t.findPaths(func(p string, _ *node) bool { return p != "" && parent(p) == strings.TrimSuffix(path, "/") })
	for i, name := range names {
		names[i] = name[strings.LastIndexByte(name, '/')+1:]
	}
	return names
}

func (t *tree) appendStat(b []byte, path string) []byte {
	return cmp.Or(t.lookup(path), &node{}).appendStat(b) // the node is nil if the same multi request has deleted it
}

// appendResult appends the body of the reply to a successful transaction.
func (t *tree) appendResult(b []byte, op int32, r *reader) []byte {
	switch op {
	case opCreate:
		return appendString(b, r.readString())
	case opCreate2:
		path := r.readString()
		return t.appendStat(appendString(b, path), path)
	case opSetData:
		return t.appendStat(b, r.readString())
	case opMulti:
		for _, p := range r.readParts() {
			failed := int32(ok)
			if p.op == opError {
				failed = newReader(p.body).readInt()
			}
			b = appendInt(appendBool(appendInt(b, p.op), false), failed)
			if p.op == opError {
				b = appendInt(b, failed)
			} else {
				b = t.appendResult(b, p.op, newReader(p.body))
			}
		}
		return appendInt(appendBool(appendInt(b, -1), true), -1)
	}
	return b
}

// snapshotSignature is the string at the end of every snapshot.
const snapshotSignature = "BenWasHere"

// readSnapshot reads the snapshot that follows a SNAP packet. The snapshot has no length prefix.
func (r *reader) readSnapshot() *tree {
	t := newTree()
	r.readVector(func() {
		id := r.readLong()
		t.sessions[id] = r.readInt()
	})
	r.readVector(func() { // skip the ACLs, which nodes refer to by number
		r.readLong()
		r.readACLs()
	})
	for r.err == nil {
		path := r.readString()
		if path == "/" { // "/" marks the end; the root's path is ""
			break
		}
		n := &node{data: r.readBuffer()}
		r.readLong() // skip the number of the node's ACL
		n.created, n.modified, n.createdAt, n.modifiedAt = r.readLong(), r.readLong(), r.readLong(), r.readLong()
		n.version, n.cversion, n.aversion = r.readInt(), r.readInt(), r.readInt()
		n.owner, n.childrenModified = r.readLong(), r.readLong()
		t.nodes[path] = n
	}
	if s := r.readString(); r.err == nil && s != snapshotSignature {
		r.err = errSignature
	}
	for path := range t.nodes {
		if parentNode := t.nodes[parent(path)]; path != "" && parentNode != nil {
			parentNode.children++
		}
	}
	return t
}

// builtinPaths lists the nodes that even an empty tree has. They cannot be deleted.
var builtinPaths = []string{"", "/zookeeper", "/zookeeper/quota", "/zookeeper/config"}

// emptySnapshot returns the snapshot of a new server.
func emptySnapshot() []byte {
	b := appendInt(appendInt(nil, 0), 0)
	for _, path := range builtinPaths {
		b = appendLong(appendBuffer(appendString(b, path), []byte{}), -1)
		b = append(b, make([]byte, 4*8+3*4+2*8)...)
	}
	return appendString(appendString(b, "/"), snapshotSignature)
}
