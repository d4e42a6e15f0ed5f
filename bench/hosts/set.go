package hosts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/live/lan"
)

// A Set is the connected hosts of a run. Server i of each cluster runs on host i.
type Set struct {
	all    []*host
	usable []*host // those whose agent has started
	tunnel *tunnel
	notes  sync.Map      // the results of KernelNotes
	lastID atomic.Uint64 // of requests, processes and clusters

	obstacles []Problem // why this machine cannot run the packet switch for the clients

	ctx     context.Context
	stop    context.CancelCauseFunc
	onLoss  func()
	failing sync.Mutex
}

var errClosed = errors.New("the hosts have been closed")

// A session is what the controller has opened before lan.Reexec. Its files are the sockets, and then three for each agent.
type session struct {
	Greetings []greeting
	Sockets   int
	SocketOf  []int // for each host
}

// Connect starts an agent on each host, and checks the network between them. It returns a Set even if hosts have Problems.
//
// Like lan.Reexec, it may start this program again, so the caller must not have done anything that may happen only once. The
// function onLoss is called when a host is lost, before any call fails because of that. Only the start depends on ctx.
func Connect(ctx context.Context, targets []Target, onLoss func()) (*Set, error) {
	opened, files, err := withPrivileges(func() (session, []*os.File, error) { return openSession(ctx, targets) })
	if err != nil {
		return nil, err
	}
	s := &Set{onLoss: onLoss, obstacles: switchObstacles()}
	s.ctx, s.stop = context.WithCancelCause(context.Background())
	sockets := make([]*net.UDPConn, opened.Sockets)
	for i := range sockets {
		sockets[i], err = socketOf(files[i])
		if err != nil {
			return nil, err
		}
	}
	files = files[len(sockets):]
	addresses := map[int]netip.AddrPort{controller: {}}
	for i, t := range targets {
		h := &host{Target: t, greeting: opened.Greetings[i], set: s, number: i + 1}
		s.all = append(s.all, h)
		if h.Problem == nil {
			s.usable, addresses[h.number] = append(s.usable, h), h.greeting.Address
		}
	}
	routes := newRoutes(addresses)
	socketFor := func(peer int) *net.UDPConn { return sockets[opened.SocketOf[peer-1]] }
	s.tunnel = newTunnel(s.ctx, controller, routes[controller], socketFor)
	self, _ := os.Executable()
	for i, h := range s.usable {
		h.paths.Store(self, h.Program)
		h.attach(login{in: files[3*i], out: files[3*i+1], errs: files[3*i+2]})
	}
	if err := s.checkNetwork(routes); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func openSession(ctx context.Context, targets []Target) (_ session, _ []*os.File, err error) {
	if runtime.GOOS != "linux" {
		return session{}, nil, lan.Possible()
	}
	p, err := readProgram()
	if err != nil {
		return session{}, nil, err
	}
	greetings, logins := startAgents(ctx, targets, p)
	opened := session{Greetings: greetings, SocketOf: make([]int, len(targets))}
	var sockets, pipes []*os.File
	var bound []netip.Addr
	for i, l := range logins {
		if l == nil {
			continue
		}
		ip, err := sourceFor(greetings[i].Address)
		if err == nil && !slices.Contains(bound, ip) {
			var socket *os.File
			socket, err = bind(netip.AddrPortFrom(ip, 0))
			if err == nil {
				bound, sockets = append(bound, ip), append(sockets, socket)
			}
		}
		if err != nil {
			greetings[i].Problem = &Problem{"this machine cannot reach its address: " + err.Error(), udpRemedy}
			l.in.Close()
			continue
		}
		opened.SocketOf[i], pipes = slices.Index(bound, ip), append(pipes, l.in, l.out, l.errs)
	}
	opened.Sockets = len(sockets)
	return opened, append(sockets, pipes...), context.Cause(ctx)
}

// sourceFor returns the address from which this machine would send to a host. It sends nothing.
func sourceFor(to netip.AddrPort) (netip.Addr, error) {
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(to))
	if err != nil {
		return netip.Addr{}, err
	}
	defer conn.Close()
	return parseAddress(conn.LocalAddr().String()).Addr(), nil
}

const udpRemedy = "write NAME=ADDRESS:PORT with an address that all machines reach, such as the public one in a cloud, " +
	"and allow UDP to that port in the firewall"

// checkNetwork starts the tunnel, measures the delays between all ends, and records the problems.
func (s *Set) checkNetwork(routes map[int][]route) error {
	if _, err := s.each(func(h *host) (*reply, error) { return h.do(join{h.number, routes[h.number]}) }); err != nil {
		return err
	}
	var measuring sync.WaitGroup
	var own []time.Duration
	measuring.Go(func() { own = s.tunnel.measureDelays(s.ctx) })
	replies, err := s.each(func(h *host) (*reply, error) { return h.do(measureDelays{}) })
	measuring.Wait()
	for i, h := range s.usable {
		h.delays = make([]time.Duration, len(own))
		copy(h.delays, replies[i].Delays)
		h.delays[controller] = own[h.number]
		h.Problem = h.networkProblem()
	}
	go func() {
		if missing := s.tunnel.watch(s.ctx, silence+pingInterval); missing >= 0 {
			s.all[missing-1].fail(fmt.Errorf("no UDP datagram has come for %v", silence))
		}
	}()
	return err
}

func (h *host) networkProblem() *Problem {
	var missing []string
	if h.delays[controller] <= 0 {
		missing = append(missing, h.set.nameOf(controller))
	}
	for _, o := range h.set.usable {
		isBlamed := h.set.tunnel.peers[o.number].recentPings() == nil && missing == nil // its own problem explains this one
		switch {
		case o == h:
		case o.number < h.number && o.greeting.Address.Addr() == h.greeting.Address.Addr():
			return &Problem{"it has the same address as " + o.Name(), "write NAME=ADDRESS with an address of only this host"}
		case h.delays[o.number] <= 0 && !isBlamed:
			missing = append(missing, o.Name())
		}
	}
	if missing == nil {
		return nil
	}
	return &Problem{fmt.Sprintf("UDP is blocked between %v and %s", h.greeting.Address, strings.Join(missing, ", ")), udpRemedy}
}

func (s *Set) nameOf(end uint64) string {
	if end >= 1 && end <= uint64(len(s.all)) {
		return s.all[end-1].Name()
	}
	return "this machine"
}

// each calls a function for all usable hosts at once. It returns their replies, and the first error.
func (s *Set) each(f func(*host) (*reply, error)) ([]*reply, error) {
	replies, errs := make([]*reply, len(s.usable)), make([]error, len(s.usable))
	var all sync.WaitGroup
	for i, h := range s.usable {
		all.Go(func() { replies[i], errs[i] = f(h) })
	}
	all.Wait()
	return replies, cmp.Or(errs...)
}

// fail ends the Set, unless it has ended.
func (s *Set) fail(err error) {
	s.failing.Lock()
	defer s.failing.Unlock()
	if s.ctx.Err() == nil && err != errClosed {
		s.onLoss()
	}
	s.stop(err)
}

// Err returns the loss of a host, or nil.
func (s *Set) Err() error {
	s.failing.Lock()
	defer s.failing.Unlock()
	if err := context.Cause(s.ctx); err != errClosed {
		return err
	}
	return nil
}

// Close ends the agents, and waits a moment for them to clean up.
func (s *Set) Close() {
	s.fail(errClosed)
	timeout := time.After(3 * time.Second)
	for _, h := range s.usable {
		select {
		case <-h.ended:
		case <-timeout:
			return
		}
	}
}
