package lan

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/sys/unix"
)

func init() { roles["without-tun"] = runWithoutTUN }

// runWithoutTUN hides the TUN device in a mount namespace of its own, and prints the states of two facts.
func runWithoutTUN([]string) error {
	if os.Getenv(containedKey) == "" {
		code, err := runInNamespaces()
		if err != nil {
			return err
		}
		os.Exit(code)
	}
	os.Unsetenv(containedKey)
	prepareNamespaces()
	if err := unix.Mount("tmpfs", "/dev/net", "tmpfs", 0, ""); err != nil {
		return err
	}
	fmt.Printf("%s; user namespaces: %s\n", tunFact().State, userNamespaceFact().State)
	return nil
}

func TestAMissingTUNDeviceIsNotBlamedOnUserNamespaces(t *testing.T) {
	needNamespaces(t)
	cmd := role("without-tun")
	const want = "there is no /dev/net/tun; user namespaces: available"
	if got := startAndReadLine(t, cmd, cmd.Start); got != want {
		t.Errorf("the facts are %q, want %q", got, want)
	}
	waitExitCode(t, cmd)
}

func TestEachFailureOfTheTUNDeviceHasItsRemedy(t *testing.T) {
	for err, want := range map[error]string{
		unix.EACCES: "chmod 666",
		unix.EPERM:  "start the container with --device /dev/net/tun",
		unix.ENOENT: "modprobe tun",
		unix.ENODEV: "CONFIG_TUN",
	} {
		if got := explainTUN(err).remedy; !strings.Contains(got, want) {
			t.Errorf("the remedy for %q is %q, want %q in it", err, got, want)
		}
	}
}

func TestEachRefusalOfUserNamespacesHasItsRemedy(t *testing.T) {
	for _, c := range []struct {
		sysctl, value string
		isRoot        bool
		want          string
	}{
		{"user/max_user_namespaces", "0", false, "sudo sysctl user.max_user_namespaces=10000, or run as root"},
		{"user/max_user_namespaces", "0", true, "sudo sysctl user.max_user_namespaces=10000"},
		{"user/max_net_namespaces", "0", false, "sudo sysctl user.max_net_namespaces=10000"},
		{"kernel/apparmor_restrict_unprivileged_userns", "1", false,
			"sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0, or run as root"},
		{"user/max_user_namespaces", "100", false, "run as root; " + containerRemedy},
		{"user/max_user_namespaces", "100", true, containerRemedy},
	} {
		sysctls := fstest.MapFS{c.sysctl: {Data: []byte(c.value + "\n")}}
		if got := namespaceRemedy(sysctls, c.isRoot); got != c.want {
			t.Errorf("%s = %s, root: %t: the remedy is %q, want %q", c.sysctl, c.value, c.isRoot, got, c.want)
		}
	}
}

func TestUbuntuAndItsContainersGetOneCompleteRemedy(t *testing.T) {
	ubuntu := fstest.MapFS{"kernel/apparmor_restrict_unprivileged_userns": {Data: []byte("1\n")}}
	user := mainObstacle(nil, explainNamespaces("refused", ubuntu, false))
	if want := "AppArmor restricts user namespaces; sudo sysctl "; !strings.HasPrefix(user.Error(), want) {
		t.Errorf("a user reads %q, want the beginning %q", user, want)
	}
	container := mainObstacle(explainTUN(unix.ENOENT), explainNamespaces("refused", ubuntu, true))
	if want := "refused; " + containerRemedy; container.Error() != want {
		t.Errorf("root in a container reads %q, want %q", container, want)
	}
}
