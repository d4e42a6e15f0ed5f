package lan

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// containedKey is the environment variable that marks a process started by Reexec.
const containedKey = "RAFTZAB_CONTAINED"

// Reexec obtains the privileges to create a LAN. Call it before New, and before anything that must happen
// only once. An error names the missing feature, as with Possible.
//
// If the process already has the privileges, for example as root, Reexec just returns. Otherwise Reexec
// starts this program again as a child process, with the same arguments. The child is root in a new user
// namespace. The parent forwards signals to the child and exits with the child's exit code. Reexec then
// returns only in the child.
//
// The child dies with the parent. The child is PID 1 of its namespace, so all its descendants die too.
func Reexec() error {
	if os.Getenv(containedKey) != "" {
		os.Unsetenv(containedKey)
		prepareNamespaces()
		return tryNamespace()
	}
	if tryNamespace() == nil {
		return nil
	}
	if err := Possible(); err != nil {
		return err
	}
	code, err := runInNamespaces(os.Args[1:]...)
	if err != nil {
		return err
	}
	os.Exit(code)
	return nil
}

// prepareNamespaces brings up the loopback interface and mounts a new /proc. It ignores errors, because
// neither step is essential. The machines have their own interfaces, and in the old /proc only the process
// IDs are wrong.
func prepareNamespaces() {
	if s, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0); err == nil {
		bringUp(s, "lo")
		unix.Close(s)
	}
	if unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, "") == nil {
		unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, "")
	}
}

// runInNamespaces runs this program in new namespaces and returns its exit code.
func runInNamespaces(args ...string) (code int, err error) {
	cmd := exec.Command("/proc/self/exe", args...)
	cmd.Args[0] = os.Args[0]
	cmd.Env = append(os.Environ(), containedKey+"=1")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	cmd.SysProcAttr = namespaceAttr()
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGQUIT)
	if !signal.Ignored(syscall.SIGHUP) { // under nohup, the child must ignore it too
		signal.Notify(signals, syscall.SIGHUP)
	}
	defer signal.Stop(signals)
	if err := newThread().start(cmd); err != nil { // the thread is never closed, because its end would kill the child
		return 0, fmt.Errorf("lan: this program in namespaces of its own: %w", err)
	}
	ended := make(chan struct{})
	go func() {
		for {
			select {
			case s := <-signals:
				cmd.Process.Signal(s)
			case <-ended:
				return
			}
		}
	}()
	err = cmd.Wait()
	close(ended)
	var exit *exec.ExitError
	switch {
	case err == nil:
		return 0, nil
	case !errors.As(err, &exit):
		return 0, fmt.Errorf("lan: this program in namespaces of its own: %w", err)
	}
	if status, ok := exit.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return 128 + int(status.Signal()), nil // shells report death by a signal in the same way
	}
	return exit.ExitCode(), nil
}
