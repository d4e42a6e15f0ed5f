package hosts

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"

	"raftzab/bench/live/lan"
)

// bindFor binds the socket of an agent that the other ends shall reach at the given address. The result has the port.
//
// A cloud's public address belongs to no interface, because a 1:1 NAT maps it to a private one. The socket then takes the address
// at which ssh has arrived.
func bindFor(given, sshd netip.AddrPort) (netip.AddrPort, *os.File, error) {
	file, err := bind(given)
	if errors.Is(err, syscall.EADDRNOTAVAIL) && mayMapTo(given.Addr(), sshd) {
		file, err = bind(netip.AddrPortFrom(sshd.Addr(), given.Port()))
	}
	if err != nil {
		return given, nil, err
	}
	conn, err := net.FilePacketConn(file)
	if err != nil {
		return given, nil, errors.Join(err, file.Close())
	}
	defer conn.Close()
	return netip.AddrPortFrom(given.Addr(), parseAddress(conn.LocalAddr().String()).Port()), file, nil
}

// mayMapTo reports whether a NAT can stand between two addresses. One in the host's own subnets is rather a mistake, for which a
// neighbour would get our pings.
func mayMapTo(public netip.Addr, private netip.AddrPort) bool {
	subnets, _ := net.InterfaceAddrs()
	isNeighbour := slices.ContainsFunc(subnets, func(a net.Addr) bool {
		subnet, _ := netip.ParsePrefix(a.String())
		return subnet.Contains(public)
	})
	return !isNeighbour && isUnicast(private) && !private.Addr().IsLoopback() && private.Addr().Is4() == public.Is4()
}

// addressOfSSHD returns the zero value if sshd does not tell.
func addressOfSSHD() netip.AddrPort {
	if connection := strings.Fields(os.Getenv("SSH_CONNECTION")); len(connection) == 4 {
		return parseAddress(connection[2])
	}
	return netip.AddrPort{}
}

// bindProblem explains an error of bindFor.
func bindProblem(at netip.AddrPort, err error) *Problem {
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return &Problem{fmt.Sprintf("another program, or another run of raftzab, uses UDP port %d", at.Port()),
			fmt.Sprintf("give another port, or omit it as in NAME=%v to get a free one", at.Addr())}
	case errors.Is(err, syscall.EACCES):
		return &Problem{fmt.Sprintf("UDP port %d needs root", at.Port()), "give a port from 1024 up"}
	}
	return &Problem{err.Error(), "write NAME=ADDRESS with one of the addresses that 'ip address' lists on that host; " +
		"a cloud's public address also works, if ssh connects to it"}
}

// bind never listens on all addresses.
func bind(at netip.AddrPort) (*os.File, error) {
	if !isUnicast(at) {
		return nil, errors.New("the address of its sshd is unknown or link-local")
	}
	conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(at))
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.File()
}

func socketOf(file *os.File) (*net.UDPConn, error) {
	defer file.Close()
	conn, err := net.FilePacketConn(file)
	udp, _ := conn.(*net.UDPConn)
	return udp, err
}

// A socketReply describes one end of the tunnel.
type socketReply struct {
	Buffer int64 // bytes of its smallest receive buffer
	MTU    int
}

// describeSocket returns a socketReply.
type describeSocket struct{}

func (describeSocket) do(a *agent, _ *cluster) (reply, error) {
	return reply{Socket: a.tunnel.Load().describe()}, nil
}

func (t *tunnel) describe() socketReply {
	r := socketReply{wantedBuffer, t.mtu()}
	for _, conn := range t.conns {
		size, _ := bufferOf(conn)
		r.Buffer = min(r.Buffer, size)
	}
	return r
}

// notes returns what the results must record of this end.
func (t *tunnel) notes() []string {
	if size := t.mtu(); size < mtu {
		return []string{fmt.Sprintf("network: the MTU is %d bytes, because a path drops larger datagrams", size)}
	}
	return nil
}

// NetworkAdvice returns what limits the tunnel on each machine, although runs work.
func (s *Set) NetworkAdvice() (facts []lan.Fact) {
	add := func(name string, r socketReply) {
		const meaning = "carries the servers' packets"
		if r.Buffer > 0 && r.Buffer < wantedBuffer/2 {
			facts = append(facts, lan.Fact{Name: "UDP buffer on " + name, Meaning: meaning,
				State:  fmt.Sprintf("%d KB, which heavy loads between distant hosts can overflow", r.Buffer/1000),
				Remedy: fmt.Sprintf("for such loads, sudo sysctl -w net.core.rmem_max=%d", wantedBuffer)})
		}
		if r.MTU > 0 && r.MTU < mtu {
			facts = append(facts, lan.Fact{Name: "MTU on " + name, Meaning: meaning,
				State: fmt.Sprintf("%d bytes instead of %d, because a path drops larger datagrams", r.MTU, mtu)})
		}
	}
	add(s.nameOf(controller), s.tunnel.describe())
	replies, _ := s.each(func(h *host) (*reply, error) { return h.do(describeSocket{}) })
	for i, r := range replies {
		add(s.usable[i].Name(), r.Socket)
	}
	return facts
}
