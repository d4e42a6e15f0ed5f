package lan

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"raftzab/internal/machine/proctree"
)

// Possible returns nil if a LAN can be created, either directly or after Reexec. Otherwise the error names
// the missing feature and the remedy. The result is computed once.
func Possible() error { return possible() }

var possible = sync.OnceValue(func() error {
	if tryNamespace() == nil {
		return nil
	}
	return mainObstacle(checkTUN(), checkUserNamespaces())
})

// mainObstacle chooses the failure that the user should fix first. It returns nil if there is no failure.
func mainObstacle(tun, namespaces *unavailableError) error {
	switch {
	case namespaces != nil && (tun == nil || namespaces.remedy == containerRemedy): // that remedy includes the device
		return namespaces
	case tun != nil:
		return tun
	}
	return nil
}

// tryNamespace checks that this process can create a network namespace with a TUN device.
func tryNamespace() error {
	return onThread(func() error {
		if err := unshareNetwork(); err != nil {
			return err
		}
		tun, err := openTUN()
		if err != nil {
			return fmt.Errorf("lan: %w", err)
		}
		return unix.Close(tun)
	})
}

// unshareNetwork moves the calling thread into a new network namespace.
func unshareNetwork() error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return fmt.Errorf("lan: new network namespace: %w", err)
	}
	return nil
}

// checkTUN returns the reason why /dev/net/tun cannot be opened, or nil.
func checkTUN() *unavailableError {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_CLOEXEC, 0)
	if err != nil {
		return explainTUN(err)
	}
	unix.Close(fd)
	return nil
}

// explainTUN returns the cause and the remedy for an error from opening /dev/net/tun.
func explainTUN(err error) *unavailableError {
	switch {
	case errors.Is(err, unix.EACCES):
		return &unavailableError{"this user may not open /dev/net/tun", "run as root, or allow it until the next boot: sudo chmod 666 /dev/net/tun"}
	case errors.Is(err, unix.EPERM): // a control group forbids the device, also to root
		return &unavailableError{"this container or service may not use /dev/net/tun",
			"start the container with --device /dev/net/tun, or allow the device for the service"}
	case errors.Is(err, unix.ENOENT):
		return &unavailableError{"there is no /dev/net/tun", "sudo modprobe tun; for a container: --device /dev/net/tun"}
	case errors.Is(err, unix.ENODEV) || errors.Is(err, unix.ENXIO):
		return &unavailableError{"the kernel has no driver for /dev/net/tun", "sudo modprobe tun, or use a kernel with CONFIG_TUN"}
	}
	return &unavailableError{fmt.Sprintf("/dev/net/tun cannot be opened: %v", err), "use a kernel with CONFIG_TUN"}
}

// appArmorSysctl is 1 by default on Ubuntu 24.04.
const appArmorSysctl = "kernel.apparmor_restrict_unprivileged_userns"

// blockingSysctls lists the sysctl values that keep ordinary users from creating namespaces.
var blockingSysctls = [...]struct {
	name, value, better string
	rootHelps           bool // live runs of root work with this value
}{
	{"user.max_net_namespaces", "0", "10000", false},
	{"user.max_user_namespaces", "0", "10000", true},
	{"kernel.unprivileged_userns_clone", "0", "1", true},
	{appArmorSysctl, "1", "0", true},
}

const containerRemedy = "for a container: --cap-add SYS_ADMIN --cap-add NET_ADMIN --device /dev/net/tun"

// namespaceRemedy says how to get namespaces with network privileges. The argument sysctls is the folder /proc/sys.
func namespaceRemedy(sysctls fs.FS, isRoot bool) string {
	for _, s := range blockingSysctls {
		text, err := fs.ReadFile(sysctls, strings.ReplaceAll(s.name, ".", "/"))
		if err != nil || strings.TrimSpace(string(text)) != s.value {
			continue
		}
		if s.name == appArmorSysctl && isRoot { // a container shows the value of its host, but needs other rights
			continue
		}
		remedy := fmt.Sprintf("sudo sysctl %s=%s", s.name, s.better)
		if s.rootHelps && !isRoot {
			remedy += ", or run as root"
		}
		return remedy
	}
	if isRoot {
		return containerRemedy
	}
	return "run as root; " + containerRemedy
}

// probeMode is the value of the environment variable containedKey in a probe process. A probe process only
// calls tryPrivileges and exits.
const probeMode = "probe"

// The probe runs in init, before main, so it works in any program that imports this package.
func init() {
	if os.Getenv(containedKey) != probeMode {
		return
	}
	if err := tryPrivileges(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// tryPrivileges is like tryNamespace, but omits the TUN device if it cannot be opened. That failure has another
// cause than missing privileges, and checkTUN reports it.
func tryPrivileges() error {
	if checkTUN() == nil {
		return tryNamespace()
	}
	return onThread(unshareNetwork)
}

// checkUserNamespaces returns the reason why this process cannot start a child with network privileges, or
// nil. It starts a probe process, because some systems allow user namespaces but grant no privileges in them.
func checkUserNamespaces() *unavailableError {
	cmd := exec.Command("/proc/self/exe")
	cmd.Env, cmd.SysProcAttr = append(os.Environ(), containedKey+"="+probeMode), namespaceAttr()
	output, err := proctree.CombinedOutput(cmd)
	if err == nil {
		return nil
	}
	var refusal syscall.Errno
	if errors.As(err, &refusal) {
		err = refusal
	}
	what := fmt.Sprintf("user namespaces are not available: %v", err)
	if len(output) > 0 {
		what = "user namespaces have no network privileges: " + strings.TrimPrefix(strings.TrimSpace(string(output)), "lan: ")
	}
	return explainNamespaces(what, os.DirFS("/proc/sys"), os.Getuid() == 0)
}

// explainNamespaces returns the cause and the remedy for a failure of the probe.
func explainNamespaces(failure string, sysctls fs.FS, isRoot bool) *unavailableError {
	remedy := namespaceRemedy(sysctls, isRoot)
	if strings.Contains(remedy, appArmorSysctl) {
		failure = "AppArmor restricts user namespaces"
	}
	return &unavailableError{failure, remedy}
}

// namespaceAttr returns the attributes that start a process as root in new namespaces. The PID namespace
// makes all descendants die with the process. The mount namespace lets the process mount a /proc for the new
// PID namespace.
func namespaceAttr() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{
		Cloneflags:  unix.CLONE_NEWUSER | unix.CLONE_NEWNET | unix.CLONE_NEWPID | unix.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}},
	}
}

// rootRemedy says how to get a right that root has. If root lacks the right, it is probably in a container.
func rootRemedy(containerFlags string) string {
	if os.Getuid() != 0 {
		return "run as root"
	}
	return "in a container, add " + containerFlags
}
