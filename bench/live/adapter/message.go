package adapter

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"raftzab/bench"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A message is the part of a Maelstrom message that the adapter reads. A body between two servers can have
// any fields with any types, so the fields are decoded only when they are needed.
type message struct {
	dest string
	body map[string]json.RawMessage
}

func parseMessage(line []byte) (m message, err error) {
	var fields struct {
		Dest string
		Body map[string]json.RawMessage
	}
	if json.Unmarshal(line, &fields) != nil || fields.Dest == "" || fields.Body == nil {
		return m, errors.New("it is not a JSON object with dest and body; a node must write its log to standard error")
	}
	return message{fields.Dest, fields.Body}, nil
}

// text returns a field of the body, or "" if the field is not a string.
func (m *message) text(field string) (s string) {
	json.Unmarshal(m.body[field], &s)
	return s
}

// number returns a field of the body. The result ok is false if the field is not a whole number from 0.
func (m *message) number(field string) (n uint64, ok bool) {
	x, err := strconv.ParseFloat(string(m.body[field]), 64) // some languages write 7 as 7.0
	if err != nil || x < 0 || x > 1<<53 || x != math.Trunc(x) {
		return 0, false
	}
	return uint64(x), true
}

// has reports whether the body has a field that is not null.
func (m *message) has(field string) bool {
	return m.body[field] != nil && string(m.body[field]) != "null"
}

// nodeName returns the name of a server. Maelstrom counts from 0.
func nodeName(id protocols.NodeID) string { return fmt.Sprint("n", id-1) }

// A client's number modulo clientStride is the server that the client asks. The stride exceeds the highest
// number of voters.
const clientStride = 32

// route returns the server to which a message must travel, and whether the message is for a client of that
// server.
func (m *message) route(servers int) (to protocols.NodeID, forClient bool, err error) {
	n, err := strconv.ParseUint(m.dest[1:], 10, 63)
	switch {
	case err == nil && n < uint64(servers) && m.dest == nodeName(protocols.NodeID(n+1)):
		return protocols.NodeID(n + 1), false, nil
	case err == nil && m.dest[0] == 'c' && n%clientStride >= 1 && n%clientStride <= uint64(servers):
		return protocols.NodeID(n % clientStride), true, nil
	case strings.HasSuffix(m.dest, "-kv") || m.dest == "lin-tso":
		return 0, false, errors.New("it is for a service of Maelstrom, which raftzab does not have; the nodes must replicate the data themselves")
	}
	return 0, false, fmt.Errorf("its dest is neither a client nor one of the nodes n0 to n%d", servers-1)
}

// Maelstrom's error codes that need their own treatment.
const (
	codeNotSupported = 10
	codeMalformed    = 12
	codeNoKey        = 20
)

// definiteCodes are the error codes which promise that the request had no effect.
var definiteCodes = []uint64{1, 11, 14, codeNoKey, 21, 22, 30}

// result returns the outcome of a request and the value that was read. The message is the request's reply.
func (m *message) result(op uint8) (outcome bench.Outcome, value uint64, err error) {
	kind := m.text("type")
	code, _ := m.number("code")
	value, isNumber := m.number("value")
	switch {
	case kind == "write_ok" && op == kv.Put:
		return bench.OK, 0, nil
	case kind == "read_ok" && op == kv.Get && (isNumber || string(m.body["value"]) == "null"):
		return bench.OK, value, nil
	case kind == "read_ok" && op == kv.Get:
		return 0, 0, errors.New("its value is not a number that a client has written")
	case kind != "error" && op == kv.Get:
		return 0, 0, errors.New("the reply to a read must have the type read_ok or error")
	case kind != "error":
		return 0, 0, errors.New("the reply to a write must have the type write_ok or error")
	case code == codeNotSupported, code == codeMalformed:
		return 0, 0, errors.New("the node must support read and write of the workload lin-kv")
	case code == codeNoKey && op == kv.Get:
		return bench.OK, 0, nil
	case op == kv.Get, slices.Contains(definiteCodes, code):
		return bench.Refused, 0, nil
	}
	return bench.Unknown, 0, nil
}

// The kinds of messages between servers, as far as they show which server leads.
const (
	kindForwarded uint8 = iota // a client's read or write
	kindRequest
	kindReply
)

func (m *message) kind() uint8 {
	switch kind := m.text("type"); {
	case m.has("in_reply_to"):
		return kindReply
	case kind == "read", kind == "write":
		return kindForwarded
	}
	return kindRequest
}
