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
// A tree can be a layer of changes on top of another tree. A leader prepares requests on such a layer above
// the committed tree.
type tree struct {
	base     *tree            // tree below this layer; nil if this tree is not a layer
	nodes    map[string]*node // nodes by path; a nil node was deleted in this layer
	sessions map[int64]int32  // session timeouts in ms; nil in a layer
	last     Zxid
}

// A node is a znode. It is immutable: a change replaces the node.
type node struct {
	data                        []byte
	created, modified           int64 // zxids
	createdAt, modifiedAt       int64 // ms since 1970
	version, cversion, aversion int32
	owner                       int64 // session that owns an ephemeral node
	childrenModified            int64 // zxid
	children                    int32
}

func newTree() *tree { return &tree{nodes: map[string]*node{}, sessions: map[int64]int32{}} }

func (t *tree) layer() *tree { return &tree{base: t, nodes: map[string]*node{}} }

// node returns the node at path, or nil if there is none.
func (t *tree) node(path string) *node {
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

// paths returns the sorted paths of the nodes for which match returns true.
func (t *tree) paths(match func(path string, n *node) bool) []string {
	found := map[string]bool{}
	for layer := t; layer != nil; layer = layer.base {
		for path := range layer.nodes {
			if n := t.node(path); n != nil && match(path, n) {
				found[path] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// apply executes a committed or proposed transaction. Executing a transaction twice is safe. This matters
// because a leader's snapshot may already contain transactions that the leader sends after it.
func (t *tree) apply(transaction []byte) {
	r := read(transaction)
	h := r.header()
	t.change(&h, h.op, r)
	t.last = unpack(h.zxid)
}

func (t *tree) change(h *header, op int32, r *reader) {
	switch op {
	case opCreate, opCreate2, opCreateContainer, opCreateTTL:
		path, data := r.string(), r.buffer()
		r.acls()
		owner := int64(0)
		if (op == opCreate || op == opCreate2) && r.bool() {
			owner = h.session
		}
		t.create(path, &node{data: data, owner: owner, created: h.zxid, modified: h.zxid, childrenModified: h.zxid, createdAt: h.time, modifiedAt: h.time}, r.int())
	case opDelete, opDeleteContainer:
		t.remove(h, r.string())
	case opSetData:
		path, data, version := r.string(), r.buffer(), r.int()
		if n := t.node(path); n != nil {
			changed := *n
			changed.data, changed.version, changed.modified, changed.modifiedAt = data, version, h.zxid, h.time
			t.set(path, &changed)
		}
	case opSetACL:
		path := r.string()
		r.acls()
		if n := t.node(path); n != nil {
			changed := *n
			changed.aversion = r.int()
			t.set(path, &changed)
		}
	case opCreateSession:
		if t.base == nil {
			t.sessions[h.session] = r.int()
		}
	case opCloseSession:
		if t.base == nil {
			delete(t.sessions, h.session)
		}
		r.vector(func() { t.remove(h, r.string()) })
	case opMulti:
		if parts := r.parts(); !slices.ContainsFunc(parts, func(p part) bool { return p.op == opError }) {
			for _, p := range parts {
				t.change(h, p.op, read(p.body))
			}
		}
	}
}

// A part is one operation of a multi. It is a transaction without a header.
type part struct {
	op   int32
	body []byte
}

func (r *reader) parts() (parts []part) {
	r.vector(func() { parts = append(parts, part{r.int(), r.buffer()}) })
	return parts
}

func (t *tree) create(path string, n *node, cversion int32) {
	parentNode := t.node(parent(path))
	if parentNode == nil {
		return
	}
	changed := *parentNode
	if t.node(path) == nil {
		changed.children++
	}
	changed.cversion, changed.childrenModified = max(changed.cversion, cversion), max(changed.childrenModified, n.created)
	t.set(parent(path), &changed)
	t.set(path, n)
}

func (t *tree) remove(h *header, path string) {
	parentNode := t.node(parent(path))
	if t.node(path) == nil || parentNode == nil {
		return
	}
	changed := *parentNode
	changed.children--
	changed.childrenModified = max(changed.childrenModified, h.zxid)
	t.set(parent(path), &changed)
	t.set(path, nil)
}

// appendStat appends the node's Stat record for a client. ZooKeeper reports cversion as the number of child
// creations and deletions, but stores only the creations.
func (n *node) appendStat(b []byte) []byte {
	b = appendLong(appendLong(appendLong(appendLong(b, n.created), n.modified), n.createdAt), n.modifiedAt)
	b = appendInt(appendInt(appendInt(b, n.version), 2*n.cversion-n.children), n.aversion)
	return appendLong(appendInt(appendInt(appendLong(b, n.owner), int32(len(n.data))), n.children), n.childrenModified)
}

// children returns the names of a node's children.
func (t *tree) children(path string) []string {
	names := t.paths(func(p string, _ *node) bool { return p != "" && parent(p) == strings.TrimSuffix(path, "/") })
	for i, name := range names {
		names[i] = name[strings.LastIndexByte(name, '/')+1:]
	}
	return names
}

func (t *tree) appendStat(b []byte, path string) []byte {
	return cmp.Or(t.node(path), &node{}).appendStat(b) // a multi may delete what it has created
}

// appendResult appends the body of the reply to a successful transaction.
func (t *tree) appendResult(b []byte, op int32, r *reader) []byte {
	switch op {
	case opCreate:
		return appendString(b, r.string())
	case opCreate2:
		path := r.string()
		return t.appendStat(appendString(b, path), path)
	case opSetData:
		return t.appendStat(b, r.string())
	case opMulti:
		for _, p := range r.parts() {
			failed := int32(ok)
			if p.op == opError {
				failed = read(p.body).int()
			}
			b = appendInt(appendBool(appendInt(b, p.op), false), failed)
			if p.op == opError {
				b = appendInt(b, failed)
			} else {
				b = t.appendResult(b, p.op, read(p.body))
			}
		}
		return appendInt(appendBool(appendInt(b, -1), true), -1)
	}
	return b
}

// signature ends the content of a snapshot.
const signature = "BenWasHere"

// tree reads the snapshot that follows a SNAP packet. The snapshot has no length prefix.
func (r *reader) tree() *tree {
	t := newTree()
	r.vector(func() {
		id := r.long()
		t.sessions[id] = r.int()
	})
	r.vector(func() { // skip the ACLs, which nodes refer to by number
		r.long()
		r.acls()
	})
	for r.err == nil {
		path := r.string()
		if path == "/" { // "/" marks the end; the root's path is ""
			break
		}
		n := &node{data: r.buffer()}
		r.long() // skip the number of the node's ACL
		n.created, n.modified, n.createdAt, n.modifiedAt = r.long(), r.long(), r.long(), r.long()
		n.version, n.cversion, n.aversion = r.int(), r.int(), r.int()
		n.owner, n.childrenModified = r.long(), r.long()
		t.nodes[path] = n
	}
	if s := r.string(); r.err == nil && s != signature {
		r.err = errSignature
	}
	for path := range t.nodes {
		if parentNode := t.nodes[parent(path)]; path != "" && parentNode != nil {
			parentNode.children++
		}
	}
	return t
}

// permanent lists the nodes of an empty tree.
var permanent = []string{"", "/zookeeper", "/zookeeper/quota", "/zookeeper/config"}

// emptySnapshot returns the snapshot of a new server.
func emptySnapshot() []byte {
	b := appendInt(appendInt(nil, 0), 0)
	for _, path := range permanent {
		b = appendLong(appendBuffer(appendString(b, path), []byte{}), -1)
		b = append(b, make([]byte, 4*8+3*4+2*8)...)
	}
	return appendString(appendString(b, "/"), signature)
}
