package hosts

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"raftzab/bench/live/lan"
	"raftzab/internal/machine/limit"
)

// An inspection is what a host finds out before its agent starts, so that one failure does not hide the others.
type inspection struct {
	Instance  string    // equal for two logins to one running machine
	Obstacles []Problem // each of them prevents all runs

	TempDir string // in which the script has created the agent's directory
	Free    uint64 // bytes in it
	NoExec  bool   // no program in it can start
}

// The log of a server grows in steps of up to leastSpace bytes. A long run can need ampleSpace.
const (
	leastSpace = 64 << 20
	ampleSpace = 2 << 30
)

// HowToSet says how to set a variable that the script takes from ~/.profile, whatever the login shell is.
func HowToSet(variable string) string {
	return fmt.Sprintf("add 'export %s=DIRECTORY' to ~/.profile on that host", variable)
}

var (
	tmpRemedy   = "choose a directory of yours on a local disk, with 2 GB free and without noexec, and " + HowToSet("TMPDIR")
	cacheRemedy = "choose a directory of yours with 300 MB free and without noexec, and " + HowToSet("XDG_CACHE_HOME")
)

// Inspect prints the inspection of this host. It must precede Serve, which may start this program again.
func Inspect() {
	dir := os.TempDir()
	found := inspection{Instance: instance(), Obstacles: switchObstacles(), TempDir: filepath.Dir(dir), NoExec: isNoExec(dir)}
	var err error
	found.Free, err = limit.FreeSpace(dir)
	if err == nil && found.Free < leastSpace {
		found.Obstacles = append(found.Obstacles, Problem{found.space(), tmpRemedy})
	}
	text, _ := json.Marshal(found)
	fmt.Printf("raftzab: found %s\n", text)
}

// parseInspection leaves out what it cannot read, because the greeting decides whether there is an agent.
func parseInspection(text string) (found inspection) {
	json.Unmarshal([]byte(text), &found)
	found.Instance, found.TempDir = clean(found.Instance), clean(found.TempDir)
	found.Obstacles = found.Obstacles[:min(len(found.Obstacles), 10)]
	for i, p := range found.Obstacles {
		found.Obstacles[i] = Problem{clean(p.What), clean(p.Remedy)}
	}
	return found
}

func (i inspection) space() string {
	return fmt.Sprintf("%s has only %d MB free", i.TempDir, i.Free/1e6)
}
func (i inspection) noExec() string { return i.TempDir + " is mounted with noexec" }

// instance identifies the running kernel, and the container in it. A name or a machine ID would not do, because clones of one disk
// image can share both.
func instance() string {
	boot, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	network, _ := os.Readlink("/proc/self/ns/net")
	name, _ := os.Hostname()
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, boot, network, name)))
}

func isNoExec(dir string) bool {
	file := filepath.Join(dir, "program")
	defer os.Remove(file)
	if os.WriteFile(file, nil, 0o700) != nil {
		return false
	}
	_, err := exec.LookPath(file)
	return err != nil
}

// switchObstacles returns all that the packet switch lacks on this machine. The error of lan.Possible names only the first.
func switchObstacles() (all []Problem) {
	if lan.Possible() == nil {
		return nil
	}
	for _, f := range lan.Facts() {
		if f.Remedy != "" && (f.Name == "/dev/net/tun" || f.Name == "user namespaces") {
			all = append(all, Problem{f.State, f.Remedy})
		}
	}
	return all
}

// withPrivileges is acrossReexec if the packet switch is possible. Otherwise no trial can run, but the remaining checks can.
func withPrivileges[T any](open func() (T, []*os.File, error)) (T, []*os.File, error) {
	if lan.Possible() != nil {
		return open()
	}
	return acrossReexec(open)
}
