package lan

import (
	"cmp"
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

// runLocked runs f on a dedicated thread. The thread is never unlocked, so it ends with the goroutine. The
// main thread is not used, for two reasons. It would not end, and other processes would see its namespaces as
// the namespaces of the whole process.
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

// runFunc runs f on the thread and waits until f returns. It fails only if the thread has been closed.
func (t *thread) runFunc(f func()) error {
	done := make(chan struct{})
	select {
	case t.work <- func() { defer close(done); f() }:
		<-done
		return nil
	case <-t.end:
		return errEnded
	}
}

// runWithError runs f on the thread and returns the error of f. It also fails if the thread has been closed.
func (t *thread) runWithError(f func() error) error {
	var err error
	failed := t.runFunc(func() { err = f() })
	return errors.Join(failed, err)
}

// start calls cmd.Start on the thread. The child is killed when the thread ends, unless cmd names another
// signal for that event.
func (t *thread) start(cmd *exec.Cmd) error {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = new(syscall.SysProcAttr)
	}
	cmd.SysProcAttr.Pdeathsig, cmd.SysProcAttr.Setpgid = cmp.Or(cmd.SysProcAttr.Pdeathsig, syscall.SIGKILL), true
	return t.runWithError(cmd.Start)
}

// close ends the thread and waits for its exit. When the thread exits, the kernel sends SIGKILL to the
// processes that the thread has started.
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
	err := t.runWithError(f)
	return errors.Join(err, t.close())
}
