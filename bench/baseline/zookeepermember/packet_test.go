package zookeepermember

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"raftzab/zab"
)

// readRecordedPackets returns the lines of testdata/packets.txt. Each line has a packet's sender, type and
// bytes, and the corresponding message.
func readRecordedPackets(t testing.TB) (lines [][4]string) {
	text, err := os.ReadFile("testdata/packets.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if fields := strings.SplitN(strings.TrimSpace(line), " ", 4); len(fields) == 4 && fields[0] != "#" {
			lines = append(lines, [4]string(fields))
		}
	}
	if len(lines) == 0 {
		t.Fatal("testdata/packets.txt has no packet, want some")
	}
	return lines
}

// Each recorded packet must decode to the expected message. If this package sent the packet, the message must
// also encode to the recorded bytes.
func TestPacketsMatchZooKeeper(t *testing.T) {
	for _, line := range readRecordedPackets(t) {
		sender, kind, want := line[0], line[1], line[3]
		b, err := hex.DecodeString(line[2])
		if err != nil {
			t.Fatal(err)
		}
		r := newReader(b)
		var m zab.Message
		var again []byte
		switch kind {
		case "notification":
			m = r.readNotification()
			again = appendNotification(nil, &m)
		case "snapshot":
			tree := r.readSnapshot()
			if got := fmt.Sprintf("sessions %d nodes %d", len(tree.sessions), len(tree.nodes)); got != want || r.err != nil {
				t.Errorf("a snapshot has %s, %v; want %s", got, r.err, want)
			}
			continue
		case "packet":
			p := r.readPacket()
			if got := p.append(nil); !bytes.Equal(got, b) {
				t.Errorf("%s\nis read and written as\n%x", line[2], got)
			}
			m, err = p.toMessage()
			if err != nil {
				t.Error(err)
			}
			body := p.data
			switch m.Type {
			case zab.FollowerInfo, zab.ObserverInfo, zab.LeaderInfo, zab.AckEpoch:
				body = nil // the function encode builds the body of these messages
			}
			out := encode(&m, body)
			out.auth = p.auth
			again = out.append(nil)
		}
		if r.err != nil || m.String() != want {
			t.Errorf("%s\nis %v, %v; want %s", line[2], m, r.err, want)
		}
		if sender == ">" && !bytes.Equal(again, b) {
			t.Errorf("%v is sent as\n%x; want\n%s", m, again, line[2])
		}
	}
}

// Session passwords must match ZooKeeper's, so that a client can move its session between a real server and
// this server.
func TestPasswordsMatchZooKeeper(t *testing.T) {
	const session, want = 0x010002cb231a0001, "4719b61551e36b1b27abb9d2b61a8214" // recorded from server 1 of ZooKeeper 3.8.0
	if got := hex.EncodeToString(passwordOf(session)); got != want {
		t.Errorf("%x has the password %s; want %s", session, got, want)
	}
}

func TestMalformedPacketsAreRejected(t *testing.T) {
	for name, p := range map[string]packet{
		"an unknown type":                    {kind: 99},
		"a learner without a number":         {kind: qpFollowerInfo, data: make([]byte, 8)},
		"a learner with too large a number":  {kind: qpFollowerInfo, data: appendLong(nil, 1<<16+1)},
		"ACKEPOCH without an epoch":          {kind: qpAckEpoch, data: []byte{1, 2, 3}},
		"a proposal shorter than its header": {kind: qpProposal, data: make([]byte, headerSize-1)},
		"a request without an operation":     {kind: qpRequest, data: make([]byte, requestSize-1)},
	} {
		if m, err := p.toMessage(); err == nil {
			t.Errorf("%s: packet is converted to %v, want an error", name, m)
		}
	}
	for name, b := range map[string][]byte{
		"a buffer that ends early":  appendInt(appendLong(appendInt(nil, qpAck), 1), 5),
		"a buffer that is too long": appendInt(appendLong(appendInt(nil, qpAck), 1), maxBuffer+1),
		"a negative length":         appendInt(appendLong(appendInt(nil, qpAck), 1), -2),
	} {
		r := newReader(b)
		if p := r.readPacket(); r.err == nil {
			t.Errorf("%s: packet is read as %+v, want an error", name, p)
		}
	}
	for name, b := range map[string][]byte{
		"a short notification":    append(appendInt(nil, 28), make([]byte, 28)...),
		"a state that is unknown": append(appendInt(nil, 40), bytes.Repeat([]byte{4}, 40)...),
	} {
		r := newReader(b)
		if m := r.readNotification(); r.err == nil {
			t.Errorf("%s: notification is read as %v, want an error", name, m)
		}
	}
}

// FuzzPacket checks that a valid packet and its message are unchanged after encoding and decoding.
func FuzzPacket(f *testing.F) {
	for _, line := range readRecordedPackets(f) {
		b, _ := hex.DecodeString(line[2])
		f.Add(b)
	}
	f.Add(emptySnapshot())
	f.Fuzz(func(t *testing.T, b []byte) {
		r := newReader(b)
		if m := r.readNotification(); r.err == nil {
			again := newReader(appendNotification(nil, &m))
			if got := again.readNotification(); got != m {
				t.Errorf("%+v comes back as %+v", m, got)
			}
		}
		newReader(b).readSnapshot()
		r = newReader(b)
		p := r.readPacket()
		if r.err != nil {
			return
		}
		written := p.append(nil)
		if got := newReader(written).readPacket(); !reflect.DeepEqual(got, p) {
			t.Errorf("%+v comes back as %+v", p, got)
		}
		m, err := p.toMessage()
		if err != nil {
			return
		}
		out := encode(&m, p.data)
		if got, err := out.toMessage(); err != nil || got != m {
			t.Errorf("%+v comes back as %+v, %v", m, got, err)
		}
		switch m.Type {
		case zab.Proposal, zab.Inform:
			newTree().apply(p.data)
		case zab.Request:
			q := parseRequest(p.data)
			newTree().prepare(&q)
		}
	})
}
