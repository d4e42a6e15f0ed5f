package proctree

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Prepare configures a command that will call Supervise. When the parent of the process ends, the process
// gets SIGCONT instead of SIGKILL. So it can end its descendants, even if it was paused.
func Prepare(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGCONT}
}

// Pause stops a supervisor and all its descendants.
func Pause(pid int) error { return signalAll(pid, unix.SIGSTOP) }

// Resume continues a supervisor and all its descendants.
func Resume(pid int) error { return signalAll(pid, unix.SIGCONT) }

// KillDescendants kills all descendants of a supervisor. None of them runs after the first one has died. The
// supervisor continues, even if it was paused.
func KillDescendants(pid int) error {
	err := Pause(pid)
	signalDescendants(pid, unix.SIGKILL)
	return errors.Join(err, signalGroup(pid, unix.SIGCONT))
}

// KillGroup kills the rest of the process group of a process that has not been reaped yet.
func KillGroup(pid int) error { return signalGroup(pid, unix.SIGKILL) }

// signalAll signals the process group first, because that reaches nearly all descendants at the same instant.
func signalAll(pid int, s unix.Signal) error {
	err := signalGroup(pid, s)
	signalDescendants(pid, s)
	return err
}

func signalGroup(pid int, s unix.Signal) error {
	if err := unix.Kill(-pid, s); err != unix.ESRCH {
		return err
	}
	return nil
}

func signalDescendants(pid int, s unix.Signal) {
	for _, child := range descendants(pid) {
		unix.Kill(child, s) // the process may have ended meanwhile
	}
}

// descendants returns the children of a process, their children, and so on.
func descendants(pid int) []int {
	all := Tree(pid)
	return all[min(1, len(all)):]
}

// Tree returns a process and its descendants. It returns nil if /proc belongs to another PID namespace, because the numbers in
// /proc would name other processes.
func Tree(pid int) []int {
	if self, _ := os.Readlink("/proc/self"); self != strconv.Itoa(os.Getpid()) {
		return nil
	}
	all := []int{pid}
	for i := 0; i < len(all); i++ {
		tasks := fmt.Sprintf("/proc/%d/task/", all[i])
		threads, _ := os.ReadDir(tasks) // the process may have ended meanwhile
		for _, t := range threads {
			text, _ := os.ReadFile(tasks + t.Name() + "/children")
			for field := range strings.FieldsSeq(string(text)) {
				if child, err := strconv.Atoi(field); err == nil {
					all = append(all, child)
				}
			}
		}
	}
	return all
}

// reapTimeout is how long killed processes may take to exit.
const reapTimeout = 10 * time.Second

// Supervise starts a command as the only child of this process. Orphans of the child become children of this
// process. The child does not inherit the files in private.
//
// The channel exited receives the result of cmd.Wait. The function end kills all descendants of this process,
// and waits until they have exited.
func Supervise(cmd *exec.Cmd, private ...*os.File) (exited <-chan error, end func(), err error) {
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return nil, nil, err
	}
	for _, f := range private {
		unix.CloseOnExec(int(f.Fd()))
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	started, result := make(chan error), make(chan error, 1)
	go func() {
		runtime.LockOSThread() // the child gets its signal when this thread ends
		err := cmd.Start()
		started <- err
		if err == nil {
			result <- cmd.Wait()
		}
	}()
	if err := <-started; err != nil {
		return nil, nil, err
	}
	return result, func() {
		cmd.Process.Kill()
		for deadline := time.Now().Add(reapTimeout); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
			signalDescendants(os.Getpid(), unix.SIGKILL)
			if !reapChildren() {
				return
			}
		}
	}, nil
}

// reapChildren reaps all children that have exited. It reports whether a child is left.
func reapChildren() bool {
	for {
		if pid, err := unix.Wait4(-1, nil, unix.WNOHANG, nil); pid <= 0 {
			return err != unix.ECHILD
		}
	}
}
