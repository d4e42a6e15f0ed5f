package load

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"raftzab/bench"
	"raftzab/bench/live/guest"
)

// runCrowd runs one round against a test server. The function begin handles the server's requests.
func runCrowd(t *testing.T, clients, connections int, begin guest.Begin) (Round, error) {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	at := free.Addr().(*net.TCPAddr).AddrPort()
	free.Close()
	port, err := guest.Listen(netip.AddrPortFrom(at.Addr().Unmap(), at.Port()), begin)
	if err != nil {
		t.Fatal(err)
	}
	go port.Accept()
	defer port.Close()
	session := uint32(0)
	c := Crowd{Clients: clients, Speak: func(conn net.Conn) (Dialect, error) { session++; return Own(conn, session), nil }, Dial: func() (conns []net.Conn, err error) {
		for range connections {
			conn, err := net.Dial("tcp", at.String())
			if err != nil {
				return conns, err
			}
			conns = append(conns, conn)
		}
		return conns, nil
	}}
	return c.Run(10*time.Millisecond, 50*time.Millisecond)
}

func TestEachClientHasOneWriteInFlight(t *testing.T) {
	for _, c := range []struct{ clients, connections int }{{1, 1}, {1, 3}, {10, 3}} {
		var inflight, most, answered atomic.Int64
		r, err := runCrowd(t, c.clients, c.connections, func(r bench.Request, _ func(bench.Reply)) func() bench.Reply {
			for n := inflight.Add(1); n > most.Load(); {
				most.Store(n)
			}
			return func() bench.Reply {
				time.Sleep(100 * time.Microsecond)
				inflight.Add(-1)
				answered.Add(1)
				return bench.Reply{ID: r.ID, Node: 1, Value: r.Value}
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		if most.Load() != int64(c.clients) || inflight.Load() != 0 {
			t.Errorf("%d clients have up to %d writes under way, and leave %d", c.clients, most.Load(), inflight.Load())
		}
		if n := len(r.Took); n == 0 || int64(n) >= answered.Load() || r.Took[0] < 100*time.Microsecond || r.Quantile(0) > r.Quantile(1) {
			t.Errorf("%d clients: %d of %d writes were measured; they took %v to %v", c.clients, n, answered.Load(), r.Quantile(0), r.Quantile(1))
		}
	}
}

func TestAWriteThatFailsEndsTheRound(t *testing.T) {
	_, err := runCrowd(t, 4, 2, func(r bench.Request, _ func(bench.Reply)) func() bench.Reply {
		return func() bench.Reply {
			outcome := bench.OK
			if r.ID.Seq == 100 {
				outcome = bench.Refused
			}
			return bench.Reply{ID: r.ID, Value: r.Value, Outcome: outcome}
		}
	})
	if err == nil || !strings.Contains(err.Error(), "answers write 100") {
		t.Errorf("the round ends with %v", err)
	}
}

// Replies from ZooKeeper that arrive in pieces are counted when they are complete. A failed write is
// detected.
func TestZooKeepersAnswersAreCounted(t *testing.T) {
	own, peer := net.Pipe()
	defer own.Close()
	go func() {
		defer peer.Close()
		from := bufio.NewReader(peer)
		next := func() []byte {
			var size [4]byte
			io.ReadFull(from, size[:])
			b := make([]byte, binary.BigEndian.Uint32(size[:]))
			io.ReadFull(from, b)
			return b
		}
		packet := func(body ...byte) []byte { return append([]byte{0, 0, 0, byte(len(body))}, body...) }
		next()
		peer.Write(packet(make([]byte, 37)...))
		var out []byte
		for i := range 3 {
			head := make([]byte, replyHeader+68)
			copy(head, next()[:4]) // xid
			if i == 2 {
				head[15] = 0x9b // err
			}
			out = append(out, packet(head...)...)
		}
		peer.Write(out[:100])
		peer.Write(out[100:])
	}()
	z, err := ZooKeeper(own)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := own.Write(z.Append(z.Append(z.Append(nil, 7), 8), 9)); err != nil {
		t.Fatal(err)
	}
	var sent []time.Duration
	for err == nil {
		sent, err = z.Answers(sent)
	}
	if !slices.Equal(sent, []time.Duration{7, 8}) || !strings.Contains(err.Error(), "answers write 3") {
		t.Errorf("writes of %d are answered, then %v", sent, err)
	}
}
