package lan

import (
	"errors"
	"os/exec"
	"runtime"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// A thread is a dedicated operating system thread that runs functions in order until it is closed. It is
// needed for two reasons:
//
//   - A network namespace belongs to a thread. New processes and sockets get the namespace of the thread that
//     creates them.
//   - A child gets its parent-death signal when the thread that forked it ends. If the Go runtime retired
//     that thread, the servers would die.
type thread struct {
	id   int
	work chan func()
	end  chan struct{}
	once sync.Once
}

func newThread() *thread {
	t := &thread{work: make(chan func()), end: make(chan struct{})}
	begun := make(chan struct{})
	go runLocked(func() {
		t.id = unix.Gettid()
		close(begun)
		for {
			select {
			case f := <-t.work:
				f()
			case <-t.end:
				return
			}
		}
	})
	<-begun
	return t
}

// runLocked runs f on a dedicated thread. The thread is never unlocked, so it ends with the goroutine.
// runLocked avoids the main thread, which would not end. Other processes also see the main thread's
// namespaces as those of the whole process.
func runLocked(f func()) {
	runtime.LockOSThread()
	if unix.Gettid() != unix.Getpid() {
		f()
		return
	}
	moved := make(chan struct{})
	go func() { // runs on another thread, because the caller holds the main thread
		runtime.LockOSThread()
		close(moved)
		f()
	}()
	<-moved
	runtime.UnlockOSThread()
}

var errEnded = errors.New("lan: the machine is gone")

// do runs f on the thread and waits for it. It fails only if the thread has been closed.
func (t *thread) do(f func()) error {
	done := make(chan struct{})
	select {
	case t.work <- func() { defer close(done); f() }:
		<-done
		return nil
	case <-t.end:
		return errEnded
	}
}

// try is like do, for a function that returns an error.
func (t *thread) try(f func() error) error {
	var err error
	failed := t.do(func() { err = f() })
	return errors.Join(failed, err)
}

// start calls cmd.Start on the thread. The child is killed when the thread ends.
func (t *thread) start(cmd *exec.Cmd) error {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = new(syscall.SysProcAttr)
	}
	cmd.SysProcAttr.Pdeathsig, cmd.SysProcAttr.Setpgid = syscall.SIGKILL, true
	return t.try(cmd.Start)
}

// close ends the thread and waits for its exit. After that, its children have been sent SIGKILL.
func (t *thread) close() error {
	t.once.Do(func() { close(t.end) })
	for wait := time.Millisecond; wait < 2*time.Second; wait *= 2 {
		if unix.Tgkill(unix.Getpid(), t.id, 0) == unix.ESRCH {
			return nil
		}
		time.Sleep(wait)
	}
	return errors.New("lan: a machine's thread does not end")
}

// onThread runs f on a temporary thread.
func onThread(f func() error) error {
	t := newThread()
	err := t.try(f)
	return errors.Join(err, t.close())
}
