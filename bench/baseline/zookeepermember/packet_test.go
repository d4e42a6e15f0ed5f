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

// recorded returns the lines of testdata/packets.txt. Each line has a packet's sender, type and bytes, and
// the corresponding message.
func recorded(t testing.TB) (lines [][4]string) {
	text, err := os.ReadFile("testdata/packets.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if fields := strings.SplitN(strings.TrimSpace(line), " ", 4); len(fields) == 4 && fields[0] != "#" {
			lines = append(lines, [4]string(fields))
		}
	}
	return lines
}

// Recorded packets from both ZooKeeper and this package decode to the expected messages. This package's
// packets also encode to the same bytes.
func TestPacketsAreZooKeepers(t *testing.T) {
	for _, line := range recorded(t) {
		sender, kind, want := line[0], line[1], line[3]
		b, err := hex.DecodeString(line[2])
		if err != nil {
			t.Fatal(err)
		}
		r := read(b)
		var m zab.Message
		var again []byte
		switch kind {
		case "notification":
			m = r.notification()
			again = appendNotification(nil, &m)
		case "snapshot":
			tree := r.tree()
			if got := fmt.Sprintf("sessions %d nodes %d", len(tree.sessions), len(tree.nodes)); got != want || r.err != nil {
				t.Errorf("a snapshot has %s, %v; want %s", got, r.err, want)
			}
			continue
		case "packet":
			p := r.packet()
			if got := p.append(nil); !bytes.Equal(got, b) {
				t.Errorf("%s\nis read and written as\n%x", line[2], got)
			}
			m, err = p.message()
			if err != nil {
				t.Error(err)
			}
			body := p.data
			switch m.Type {
			case zab.FollowerInfo, zab.ObserverInfo, zab.LeaderInfo, zab.AckEpoch:
				body = nil // encode builds this body itself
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

// A client can move its session from a real server to this server and back.
func TestPasswordsAreZooKeepers(t *testing.T) {
	const session, want = 0x010002cb231a0001, "4719b61551e36b1b27abb9d2b61a8214" // recorded from server 1 of ZooKeeper 3.8.0
	if got := hex.EncodeToString(passwordOf(session)); got != want {
		t.Errorf("%x has the password %s; want %s", session, got, want)
	}
}

func TestPacketsThatAreNoneAreRefused(t *testing.T) {
	for name, p := range map[string]packet{
		"an unknown type":                    {kind: 99},
		"a learner without a number":         {kind: qpFollowerInfo, data: make([]byte, 8)},
		"a learner with too large a number":  {kind: qpFollowerInfo, data: appendLong(nil, 1<<16+1)},
		"ACKEPOCH without an epoch":          {kind: qpAckEpoch, data: []byte{1, 2, 3}},
		"a proposal shorter than its header": {kind: qpProposal, data: make([]byte, headerSize-1)},
		"a request without an operation":     {kind: qpRequest, data: make([]byte, requestSize-1)},
	} {
		if m, err := p.message(); err == nil {
			t.Errorf("%s: %v", name, m)
		}
	}
	for name, b := range map[string][]byte{
		"a buffer that ends early":  appendInt(appendLong(appendInt(nil, qpAck), 1), 5),
		"a buffer that is too long": appendInt(appendLong(appendInt(nil, qpAck), 1), maxBuffer+1),
		"a negative length":         appendInt(appendLong(appendInt(nil, qpAck), 1), -2),
	} {
		r := read(b)
		if p := r.packet(); r.err == nil {
			t.Errorf("%s: %+v", name, p)
		}
	}
	for name, b := range map[string][]byte{
		"a short notification":    append(appendInt(nil, 28), make([]byte, 28)...),
		"a state that is unknown": append(appendInt(nil, 40), bytes.Repeat([]byte{4}, 40)...),
	} {
		r := read(b)
		if m := r.notification(); r.err == nil {
			t.Errorf("%s: %v", name, m)
		}
	}
}

// FuzzPacket checks that a valid packet encodes to its original bytes, and that its message survives a round
// trip.
func FuzzPacket(f *testing.F) {
	for _, line := range recorded(f) {
		b, _ := hex.DecodeString(line[2])
		f.Add(b)
	}
	f.Add(emptySnapshot())
	f.Fuzz(func(t *testing.T, b []byte) {
		r := read(b)
		if m := r.notification(); r.err == nil {
			again := read(appendNotification(nil, &m))
			if got := again.notification(); got != m {
				t.Errorf("%+v comes back as %+v", m, got)
			}
		}
		read(b).tree()
		r = read(b)
		p := r.packet()
		if r.err != nil {
			return
		}
		written := p.append(nil)
		if got := read(written).packet(); !reflect.DeepEqual(got, p) {
			t.Errorf("%+v comes back as %+v", p, got)
		}
		m, err := p.message()
		if err != nil {
			return
		}
		out := encode(&m, p.data)
		if got, err := out.message(); err != nil || got != m {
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
