package hosts

import (
	"encoding/json"
	"errors"
	"net"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftzab/bench/live/clock"
	"raftzab/bench/live/lan"
)

// architecture returns what "uname -sm" prints.
func architecture() string {
	var u unix.Utsname
	unix.Uname(&u)
	return "Linux " + unix.ByteSliceToString(u.Machine[:])
}

// sleepUntil waits for a time of clock.Monotonic. Go's timers would round it to milliseconds.
func sleepUntil(at int64) {
	t := unix.NsecToTimespec(max(at, 0))
	for unix.ClockNanosleep(unix.CLOCK_MONOTONIC, unix.TIMER_ABSTIME, &t, nil) == unix.EINTR {
	}
}

// readClocks keeps the quickest of three readings, because the first one after a sleep is slow.
func readClocks() (best reading) {
	for i := range 3 {
		var raw unix.Timespec
		before := clock.Monotonic()
		unix.ClockGettime(unix.CLOCK_MONOTONIC_RAW, &raw)
		if after := clock.Monotonic(); i == 0 || after-before < best.after-best.before {
			best = reading{before, raw.Nano(), after}
		}
	}
	return best
}

// bufferOf returns the size of a socket's receive buffer, and how many datagrams the socket has dropped.
func bufferOf(conn *net.UDPConn) (size, drops int64) {
	var info [unix.SK_MEMINFO_VARS]uint32
	length := uint32(unsafe.Sizeof(info))
	if raw, err := conn.SyscallConn(); err == nil {
		raw.Control(func(fd uintptr) {
			unix.Syscall6(unix.SYS_GETSOCKOPT, fd, unix.SOL_SOCKET, unix.SO_MEMINFO,
				uintptr(unsafe.Pointer(&info)), uintptr(unsafe.Pointer(&length)), 0)
		})
	}
	return int64(info[unix.SK_MEMINFO_RCVBUF]), int64(info[unix.SK_MEMINFO_DROPS])
}

// handoverKey is the environment variable in which acrossReexec passes a handover.
const handoverKey = "RAFTZAB_HANDOVER"

type handover[T any] struct {
	State T
	FDs   []int
}

// acrossReexec calls open and then lan.Reexec, after which an unprivileged process has no network. If that starts this program
// again, the child must come here too. It then gets what open has returned in its parent. The state must contain no secret.
func acrossReexec[T any](open func() (T, []*os.File, error)) (state T, files []*os.File, err error) {
	if os.Getenv(handoverKey) == "" {
		state, files, err := open()
		if err != nil {
			return state, nil, err
		}
		h := handover[T]{State: state}
		for _, f := range files {
			fd, err := unix.Dup(int(f.Fd())) // unlike the original, the copy is inherited
			if err != nil {
				return state, nil, err
			}
			h.FDs = append(h.FDs, fd)
			f.Close()
		}
		text, _ := json.Marshal(h)
		os.Setenv(handoverKey, string(text))
	}
	defer os.Unsetenv(handoverKey)
	var h handover[T]
	err = errors.Join(lan.Reexec(), json.Unmarshal([]byte(os.Getenv(handoverKey)), &h))
	for _, fd := range h.FDs {
		unix.CloseOnExec(fd)
		unix.SetNonblock(fd, true) // so that Close and deadlines interrupt a call
		files = append(files, os.NewFile(uintptr(fd), "handover"))
	}
	return h.State, files, err
}
