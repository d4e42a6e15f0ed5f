package hosts

import (
	"bytes"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"raftzab/bench/live/lan"
)

// A recordingPart keeps the packets that it receives.
type recordingPart struct {
	lan.Part
	packets []string
}

func (p *recordingPart) Receive(packet []byte) { p.packets = append(p.packets, string(packet)) }

// A wiretap has two ends whose datagrams go to the test, which decides what arrives.
type wiretap struct {
	wire *net.UDPConn
	ends map[int]*tunnel
	part *recordingPart // of both ends
}

func newWiretap(t testing.TB) *wiretap {
	listen := func() *net.UDPConn {
		conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return conn
	}
	w := &wiretap{wire: listen(), ends: map[int]*tunnel{}, part: &recordingPart{}}
	at := parseAddress(w.wire.LocalAddr().String())
	for end, routes := range newRoutes(map[int]netip.AddrPort{1: at, 2: at}) {
		conn := listen()
		w.ends[end] = newTunnel(t.Context(), end, routes, func(int) *net.UDPConn { return conn })
		w.ends[end].parts.Store(uint32(7), w.part)
	}
	return w
}

// datagram returns what end 1 sends to end 2 for a packet.
func (w *wiretap) datagram(t testing.TB, packet string) []byte {
	w.ends[1].send(w.ends[1].peers[2], []byte{packetBody, 0, 0, 0, 7}, []byte(packet))
	b := make([]byte, 2*mtu)
	w.wire.SetReadDeadline(time.Now().Add(time.Minute))
	n, err := w.wire.Read(b)
	if err != nil {
		t.Fatal(err)
	}
	return b[:n]
}

func (w *wiretap) deliver(end int, datagram []byte) {
	w.ends[end].receive(bytes.Clone(datagram), netip.AddrPort{})
}

func TestOnlyAuthenticAndNewDatagramsArrive(t *testing.T) {
	w := newWiretap(t)
	first, lost, third := w.datagram(t, "first packet"), w.datagram(t, "lost packet"), w.datagram(t, "third packet")
	if bytes.Contains(first, []byte("packet")) {
		t.Errorf("the datagram %q is not encrypted", first)
	}
	for i := range lost {
		w.deliver(2, lost[:i])
		changed := bytes.Clone(lost)
		changed[i] ^= 1
		w.deliver(2, changed)
	}
	w.deliver(1, append([]byte{2}, lost[1:]...))              // reflected to its sender
	w.deliver(2, newWiretap(t).datagram(t, "of another run")) // with the same numbers and counter
	for _, d := range [][]byte{third, first, third, first} {  // reordered, and then replayed
		w.deliver(2, d)
	}
	if want := []string{"third packet", "first packet"}; !slices.Equal(w.part.packets, want) {
		t.Errorf("%q arrived, want %q", w.part.packets, want)
	}
	if sent, lost := w.ends[2].count(2); sent != 3 || lost != 1 {
		t.Errorf("%d of %d datagrams count as lost, want 1 of 3", lost, sent)
	}
}

func TestAReplayIsDroppedHoweverOldItIs(t *testing.T) {
	var w replayWindow
	for counter := uint64(1); counter < 5000; counter++ {
		if !w.accept(counter) {
			t.Fatalf("the new counter %d is dropped", counter)
		}
		for _, age := range []uint64{0, 1, 1023, 1024, 1025, 2048} {
			if age <= counter && w.accept(counter-age) {
				t.Fatalf("%d is accepted again after %d", counter-age, counter)
			}
		}
	}
}

func TestEachRunAndDirectionHasItsOwnKey(t *testing.T) {
	keys := map[[32]byte]bool{}
	for range 2 {
		for _, routes := range newRoutes(map[int]netip.AddrPort{0: {}, 1: {}, 2: {}}) {
			for _, r := range routes {
				keys[r.Seal] = true
			}
		}
	}
	if len(keys) != 2*6 {
		t.Errorf("two runs with six directions have %d keys", len(keys))
	}
}

func TestTheTunnelNeverListensOnAllAddresses(t *testing.T) {
	for _, address := range []string{"", "UNKNOWN", "0.0.0.0", "::"} {
		if file, err := bind(parseAddress(address)); err == nil {
			file.Close()
			t.Errorf("a socket is bound to %q", address)
		}
	}
}

func FuzzForgedDatagramsAreDropped(f *testing.F) {
	f.Add(newWiretap(f).datagram(f, "a packet"))
	w := newWiretap(f)
	f.Fuzz(func(t *testing.T, datagram []byte) {
		w.deliver(2, datagram)
		if sent, _ := w.ends[2].count(2); sent > 0 || w.part.packets != nil {
			t.Errorf("%q is accepted", datagram)
		}
	})
}

func TestEachTrialSeesTheLongestSilenceSinceItBegan(t *testing.T) {
	var p peer
	for i, at := range []int64{1000, 1020, 1920, 1940, 2140, 2160} {
		p.accept(uint64(i+1), netip.AddrPort{}, at)
	}
	for begin, want := range map[int64]time.Duration{0: 900, 1500: 900, 1930: 200, 2150: 20, 2200: 0} {
		if got := p.silences.since(begin); got != want {
			t.Errorf("since %d, the longest silence is %d, want %d", begin, got, want)
		}
	}
}
