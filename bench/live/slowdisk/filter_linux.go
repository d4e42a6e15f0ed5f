package slowdisk

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"strconv"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A listener is the descriptor on which the calls of one filter arrive.
type listener int

// A notification is the kernel's struct seccomp_notif.
type notification struct {
	id       uint64
	thread   uint32
	_        uint32
	number   uint32 // of the system call
	_        uint32 // architecture
	_        uint64 // address of the instruction
	argument [6]uint64
}

// A response is the kernel's struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     int64 // the result of the call
	_     int32 // its error
	flags uint32
}

// architectures has the kernel's names for Go's architectures. Each architecture numbers the system calls differently.
var architectures = map[string]uint32{
	"386": unix.AUDIT_ARCH_I386, "amd64": unix.AUDIT_ARCH_X86_64, "arm": unix.AUDIT_ARCH_ARM, "arm64": unix.AUDIT_ARCH_AARCH64,
	"loong64": unix.AUDIT_ARCH_LOONGARCH64, "ppc64le": unix.AUDIT_ARCH_PPC64LE, "riscv64": unix.AUDIT_ARCH_RISCV64,
	"s390x": unix.AUDIT_ARCH_S390X,
}

// installFilter filters the syncs of the calling thread, and of all processes that it starts later.
func installFilter() (listener, error) {
	architecture, ok := architectures[runtime.GOARCH]
	if !ok {
		return 0, fmt.Errorf("no filter for %s", runtime.GOARCH)
	}
	const (
		load, ifEqual, result    = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, unix.BPF_RET
		numberAt, architectureAt = 0, 4 // offsets in struct seccomp_data
	)
	filter := []unix.SockFilter{ // Jt and Jf are the instructions to skip if the comparison is true or false
		{Code: load, K: architectureAt},
		{Code: ifEqual, K: architecture, Jf: 3},
		{Code: load, K: numberAt},
		{Code: ifEqual, K: unix.SYS_FSYNC, Jt: 2},
		{Code: ifEqual, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: result, K: unix.SECCOMP_RET_ALLOW},
		{Code: result, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil { // otherwise only root may install a filter
		return 0, os.NewSyscallError("prctl", err)
	}
	// As with a real disk, only a fatal signal ends the wait. Otherwise each signal would begin the delay again.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, os.NewSyscallError("seccomp", errno)
	}
	return listener(fd), nil
}

// receive waits for the next call. It returns io.EOF when the filter has no thread and no process left.
func (l listener) receive() (*call, error) {
	for {
		state := []unix.PollFd{{Fd: int32(l), Events: unix.POLLIN}}
		_, err := unix.Poll(state, -1)
		switch events := state[0].Revents; {
		case err != nil && err != unix.EINTR:
			return nil, os.NewSyscallError("poll", err)
		case events&unix.POLLHUP != 0:
			return nil, io.EOF
		case events&unix.POLLIN == 0:
			continue
		}
		c := &call{listener: l}
		switch err := l.control(unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&c.notification)); err {
		case nil:
			return c, nil
		case unix.ENOENT: // a signal has ended the call in the meantime
		default:
			return nil, os.NewSyscallError("ioctl", err)
		}
	}
}

func (l listener) control(request uintptr, argument unsafe.Pointer) error {
	for {
		switch _, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(l), request, uintptr(argument)); errno {
		case 0:
			return nil
		case unix.EINTR:
		default:
			return errno
		}
	}
}

// close makes the waiting calls fail, and all later ones.
func (l listener) close() error { return unix.Close(int(l)) }

// A call is a sync that waits for an answer.
type call struct {
	notification
	listener listener
	isSynced bool // this process has made the call's file durable
}

// isWaiting reports false if the call's process has been killed.
func (c *call) isWaiting() bool {
	return c.listener.control(unix.SECCOMP_IOCTL_NOTIF_ID_VALID, unsafe.Pointer(&c.id)) == nil
}

// release ends the wait. The kernel then performs the call, unless the file is already durable.
func (c *call) release() {
	r := response{id: c.id}
	if !c.isSynced {
		r.flags = unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE
	}
	c.listener.control(unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&r)) // fails only if the process has been killed
}

// hasOwnProc reports whether /proc has the numbers of this process's PID namespace.
var hasOwnProc = sync.OnceValue(func() bool {
	self, _ := os.Readlink("/proc/self")
	return self == strconv.Itoa(os.Getpid())
})

// syncFile performs the call in this process, and reports whether it has succeeded.
func (c *call) syncFile() bool {
	if !hasOwnProc() {
		return false
	}
	path := fmt.Sprintf("/proc/%d/fd/%d", c.thread, int32(c.argument[0]))
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() && !info.IsDir() { // opening a pipe or a device has effects
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	_, _, errno := unix.Syscall(uintptr(c.number), file.Fd(), 0, 0)
	return errno == 0
}
