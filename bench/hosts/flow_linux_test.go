package hosts

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"raftzab/bench/live/lan"
	"raftzab/internal/machine/launch"
	"raftzab/internal/network"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
	"raftzab/tests/hostrig"
)

// A slowPart takes a packet only when the test does.
type slowPart struct {
	lan.Part
	numbers chan uint32
}

func (p slowPart) Receive(packet []byte) { p.numbers <- binary.BigEndian.Uint32(packet) }

func listen(t *testing.T) (*net.UDPConn, netip.AddrPort) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn, parseAddress(conn.LocalAddr().String())
}

// twoEnds returns the ends 0 and 1. A limit above 0 makes the path to end 1 drop all longer datagrams.
func twoEnds(t *testing.T, limit int) (sender, receiver *tunnel) {
	conn0, at0 := listen(t)
	conn1, at1 := listen(t)
	if limit > 0 {
		path, via := listen(t)
		go func(to netip.AddrPort) {
			for b := make([]byte, 2*mtu); t.Context().Err() == nil; {
				if n, err := path.Read(b); err == nil && n <= limit {
					path.WriteToUDPAddrPort(b[:n], to)
				}
			}
		}(at1)
		at1 = via
	}
	routes := newRoutes(map[int]netip.AddrPort{0: at0, 1: at1})
	return newTunnel(t.Context(), 0, routes[0], func(int) *net.UDPConn { return conn0 }),
		newTunnel(t.Context(), 1, routes[1], func(int) *net.UDPConn { return conn1 })
}

// burst is more than any buffer of the tunnel takes.
const burst = 10_000

var cluster7 = []byte{packetBody, 0, 0, 0, 7}

func numbered(i uint32) []byte {
	return append(binary.BigEndian.AppendUint32(nil, i), make([]byte, mtu-4)...)
}

func TestABurstWaitsForAReceiverWithoutRoom(t *testing.T) {
	sender, receiver := twoEnds(t, 0)
	part, to := slowPart{numbers: make(chan uint32)}, sender.peers[1]
	receiver.parts.Store(uint32(7), part)
	sender.flush(t.Context())
	to.acknowledge(0, receiver.peers[0].room, time.Nanosecond) // a busy machine would make the path seem long
	for i := range uint32(burst) {
		sender.forward(to, cluster7, numbered(i))
	}
	if drops := sender.drops() + receiver.drops(); drops > 0 {
		t.Fatalf("the tunnel has dropped %d packets", drops)
	}
	for i := range uint32(burst) {
		if got := <-part.numbers; got != i {
			t.Fatalf("packet %d arrives in the place of %d", got, i)
		}
	}
}

func TestTheRoomDoesNotLimitALongPath(t *testing.T) {
	f := flow{room: 8, roundTrip: 1000}
	for now := range int64(5000) {
		if f.isFull(now) {
			t.Fatalf("the flow stops at %d, although the receiver reads at once", now)
		}
		f.sent, f.unread = f.sent+1, append(f.unread, now)
		f.acknowledge(uint64(max(0, now-1000)), 8)
	}
	if !f.isFull(5100) {
		t.Error("the flow continues, although the receiver has stopped")
	}
}

func TestAnOverflowIsNotBlamedOnTheNetwork(t *testing.T) {
	sender, receiver := twoEnds(t, 0)
	part := slowPart{numbers: make(chan uint32)}
	receiver.parts.Store(uint32(7), part)
	stop := receiver.watchTrial(t.Context(), 1)
	for i := range uint32(burst) {
		sender.send(sender.peers[1], cluster7, numbered(i))
	}
	receiver.parts.Delete(uint32(7))
	go func() { <-part.numbers }()
	if end := stop(); end.Drops == 0 || end.Loss > 0 {
		t.Errorf("the tunnel counts %d drops of its own, and a loss of %g in the network", end.Drops, end.Loss)
	}
}

func TestTheMTUSuitsThePath(t *testing.T) {
	const headers = 20 + 8 // of IPv4 and UDP
	for path, want := range map[int]int{1460: mtu, 1420: 1360, 1280: 1200, 576: 500} {
		sender, _ := twoEnds(t, path-headers)
		if delays := sender.measureDelays(t.Context()); delays[1] <= 0 || sender.mtu() != want {
			t.Errorf("a path with the MTU %d gets the delay %v and the MTU %d, want %d", path, delays[1], sender.mtu(), want)
		}
	}
}

func TestAHostBehindNATBindsItsOwnAddressAndAdvertisesThePublicOne(t *testing.T) {
	runtime.LockOSThread() // the thread ends with the test, and its namespace with it
	need.Feature(t, "network namespaces", unix.Unshare(unix.CLONE_NEWNET))
	clitest.MustExec(t, "", "ip", "link", "set", "lo", "up")
	clitest.MustExec(t, "", "ip", "address", "add", "172.31.0.5/24", "dev", "lo")
	public, private := parseAddress("192.0.2.1:7000"), parseAddress("172.31.0.5")
	at, file, err := bindFor(public, private)
	if err != nil {
		t.Fatal(err)
	}
	conn, _ := socketOf(file)
	defer conn.Close()
	if at != public || conn.LocalAddr().String() != "172.31.0.5:7000" {
		t.Errorf("the socket at %v advertises %v", conn.LocalAddr(), at)
	}
	if _, _, err := bindFor(public, private); err == nil || !strings.Contains(bindProblem(public, err).Remedy, "another port") {
		t.Errorf("a taken port gives %v", err)
	}
	for _, c := range [][2]string{{"172.31.0.6", "172.31.0.5"}, {"192.0.2.1", "127.0.0.1"}, {"192.0.2.1", "UNKNOWN"}} {
		if mayMapTo(parseAddress(c[0]).Addr(), parseAddress(c[1])) {
			t.Errorf("%s passes for the public address of %s", c[0], c[1])
		}
	}
}

func TestPipesThatNobodyReadsDoNotLoseTheHost(t *testing.T) {
	need.Slow(t)
	rig := hostrig.New(t)
	t.Setenv("PATH", rig.Path)
	targets, _ := ParseTargets(rig.Hosts)
	s, err := Connect(t.Context(), targets[:1], func() {})
	if err != nil || s.Problems() != nil {
		t.Fatalf("cannot connect: %v", err)
	}
	defer s.Close()
	n, err := s.NewNetwork(lan.Config{Network: network.Config{Nodes: 1}}, false)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	out, outEnd, _ := os.Pipe()
	events, eventsEnd, _ := os.Pipe()
	commandsEnd, commands, _ := os.Pipe()
	defer out.Close()
	defer commands.Close()
	const size = 17_000_000 // more than outputWindow
	cmd := &exec.Cmd{Args: []string{"sh", "-c", "head -c 17000000 /dev/zero >&4"}, Stdout: outEnd,
		ExtraFiles: []*os.File{commandsEnd, eventsEnd}}
	p, err := n.Machine(1).Start(launch.Command{Cmd: cmd, Home: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	_, err = commands.Write(make([]byte, 1<<20)) // the process never reads them
	err = errors.Join(err, n.PowerOff(1))
	if err != nil {
		t.Fatalf("with two full pipes, the host fails: %v", err)
	}
	if got, _ := io.Copy(io.Discard, events); got != size || p.Wait().Code != 0 || s.Err() != nil {
		t.Errorf("%d of %d bytes arrive, and the set has the error %v", got, size, s.Err())
	}
}
