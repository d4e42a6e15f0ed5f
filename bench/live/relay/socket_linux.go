package relay

import (
	"errors"
	"net/netip"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftzab/bench/live/clock"
)

const noSocket = -1

func sockaddr(at netip.AddrPort) unix.Sockaddr {
	return &unix.SockaddrInet4{Addr: at.Addr().As4(), Port: int(at.Port())}
}

// An option is a boolean socket option.
type option struct{ level, name int }

var (
	noDelay      = option{unix.IPPROTO_TCP, unix.TCP_NODELAY}
	timestamps   = option{unix.SOL_SOCKET, unix.SO_TIMESTAMPNS}
	reuseAddress = option{unix.SOL_SOCKET, unix.SO_REUSEADDR}
	latePort     = option{unix.IPPROTO_IP, unix.IP_BIND_ADDRESS_NO_PORT} // otherwise reconnecting clients exhaust the ports
)

// bind returns a nonblocking socket that is bound to an address.
func bind(at netip.AddrPort, options ...option) (int, error) {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return noSocket, err
	}
	for _, o := range options {
		unix.SetsockoptInt(fd, o.level, o.name, 1) // a sandbox may lack timestamps or latePort, and neither is essential
	}
	if err := unix.Bind(fd, sockaddr(at)); err != nil {
		unix.Close(fd)
		return noSocket, err
	}
	return fd, nil
}

// listen listens on a free port. Accepted sockets inherit the options.
func listen(address netip.Addr) (fd int, at netip.AddrPort, err error) {
	fd, err = bind(netip.AddrPortFrom(address, 0), noDelay, timestamps)
	if err != nil {
		return noSocket, at, err
	}
	name, err := unix.Getsockname(fd)
	if err := errors.Join(err, unix.Listen(fd, unix.SOMAXCONN)); err != nil {
		unix.Close(fd)
		return noSocket, at, err
	}
	return fd, netip.AddrPortFrom(address, uint16(name.(*unix.SockaddrInet4).Port)), nil
}

// dial begins to connect.
func dial(from netip.Addr, to netip.AddrPort) (int, error) {
	fd, err := bind(netip.AddrPortFrom(from, 0), noDelay, timestamps, latePort)
	if err != nil {
		return noSocket, err
	}
	if err := unix.Connect(fd, sockaddr(to)); err != nil && !errors.Is(err, unix.EINPROGRESS) {
		unix.Close(fd)
		return noSocket, err
	}
	return fd, nil
}

// isListening tests a port without connecting to it. With SO_REUSEADDR, which Go and Java also set, only a listener makes
// the bind fail, and the test cannot keep a server from listening.
func (r *Relay) isListening(at netip.AddrPort) bool {
	fd, err := bind(at, reuseAddress)
	if errors.Is(err, unix.EADDRINUSE) {
		return true
	}
	if !r.failed(err) {
		unix.Close(fd)
	}
	return false
}

// receive reads from a socket, and returns when the process wrote the data. Without privileges the relay sometimes waits
// for a core, and that wait would otherwise add to the link's delay without showing in the lateness.
func receive(fd int, b []byte) (n int, writtenAt Time, err error) {
	var control struct {
		header unix.Cmsghdr
		stamp  unix.Timespec
	}
	n, _, _, _, err = unix.Recvmsg(fd, b, unsafe.Slice((*byte)(unsafe.Pointer(&control)), unsafe.Sizeof(control)), 0)
	var age time.Duration
	if control.header.Type == unix.SCM_TIMESTAMPNS {
		age = max(time.Since(time.Unix(control.stamp.Unix())), 0)
	}
	return n, Time(clock.Monotonic()) - Time(age), err
}

func send(fd int, b []byte) (int, error) { return unix.SendmsgN(fd, b, nil, nil, unix.MSG_NOSIGNAL) }

func hasError(fd int) bool {
	code, _ := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ERROR)
	return code != 0
}

func (r *Relay) watch(fd int) {
	event := unix.EpollEvent{Fd: int32(fd), Events: unix.EPOLLIN | unix.EPOLLOUT | unix.EPOLLET}
	r.failed(unix.EpollCtl(r.epoll, unix.EPOLL_CTL_ADD, fd, &event))
}

// setAlarm wakes the event loop at a time, or never if the time is 0.
func (r *Relay) setAlarm(at Time) {
	r.armed = at
	spec := unix.ItimerSpec{Value: unix.NsecToTimespec(int64(at))}
	r.failed(unix.TimerfdSettime(r.alarm, unix.TFD_TIMER_ABSTIME, &spec, nil))
}
