package lan

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// quotaPeriod is how often a node's CPU quota is refilled. The kernel's default of 100 ms could stop a busy
// node for longer than an election takes.
const quotaPeriod = 10 * time.Millisecond

// A hierarchy is a cgroup tree that has the cpu controller. It is either the unified tree of version 2 or the
// cpu tree of version 1.
type hierarchy struct {
	root    string
	unified bool // cgroup version 2
}

// hierarchies lists the possible mount points.
var hierarchies = []hierarchy{{"/sys/fs/cgroup", true}, {"/sys/fs/cgroup/cpu", false}, {"/sys/fs/cgroup/cpu,cpuacct", false}}

// findHierarchy returns the first mounted hierarchy that has the cpu controller.
func findHierarchy() (h hierarchy, ok bool) {
	for _, h := range hierarchies {
		if h.unified {
			text, _ := os.ReadFile(filepath.Join(h.root, "cgroup.controllers"))
			ok = slices.Contains(strings.Fields(string(text)), "cpu")
		} else {
			_, err := os.Stat(filepath.Join(h.root, "tasks"))
			ok = err == nil
		}
		if ok {
			return h, true
		}
	}
	return h, false
}

// GroupFolders returns the directories in which Limit may create cgroups for the given name.
func GroupFolders(name string) (folders []string) {
	for _, h := range hierarchies {
		folders = append(folders, filepath.Join(h.root, name))
	}
	return folders
}

// createChild creates a cgroup that has the cpu controller and can hold processes.
//
// In version 2, the top group of a container is not the kernel's root group. If the top group has processes, enabling the
// controller makes it a "threaded domain". Groups below it are then invalid until they are threaded too. See the section
// "Threads" of the kernel's admin-guide/cgroup-v2.rst.
func (h hierarchy) createChild(dir string) error {
	if err := os.Mkdir(dir, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	if !h.unified {
		return nil
	}
	if err := os.WriteFile(filepath.Join(filepath.Dir(dir), "cgroup.subtree_control"), []byte("+cpu"), 0); err != nil {
		return err
	}
	typeFile := filepath.Join(dir, "cgroup.type")
	kind, err := os.ReadFile(typeFile)
	if err != nil || !strings.Contains(string(kind), "invalid") {
		return err
	}
	return os.WriteFile(typeFile, []byte("threaded"), 0)
}

// createCgroup creates a cgroup whose processes share a quota of the given number of cores.
func (h hierarchy) createCgroup(dir string, cores float64) error {
	if err := h.createChild(dir); err != nil {
		return err
	}
	quota, period := strconv.FormatInt(int64(cores*float64(quotaPeriod.Microseconds())), 10), strconv.FormatInt(quotaPeriod.Microseconds(), 10)
	write := func(file, text string) error { return os.WriteFile(filepath.Join(dir, file), []byte(text), 0) }
	if h.unified {
		return write("cpu.max", quota+" "+period)
	}
	return errors.Join(write("cpu.cfs_period_us", period), write("cpu.cfs_quota_us", quota))
}

// Limitable returns nil if Limit works on this machine. Otherwise the error names the missing feature and the
// remedy.
func Limitable() error {
	h, ok := findHierarchy()
	if !ok {
		return &unavailableError{"there is no cgroup controller of cores",
			"mount cgroup version 2, as current distributions do; a container needs the controller from its host"}
	}
	name := fmt.Sprintf("raftzab-live-try-%d", os.Getpid())
	l := newLimited(nil, h, name)
	err := l.group(1, 0.5)
	err = cmp.Or(err, l.removeCgroups()) // on a read-only mount, the removal fails too
	if err != nil {
		return &unavailableError{fmt.Sprintf("cgroups are not available: %v", err), rootRemedy("--privileged")}
	}
	return nil
}

// A limitedNetwork is a Network that limits CPU time by putting each node into its own cgroup.
type limitedNetwork struct {
	Network
	hierarchy
	dir    string // parent directory of the nodes' cgroups, which the networks of a run share
	serial int
	made   []NodeID
}

// limited tracks the networks of this process. Several are open at once if cells take turns.
var limited = struct {
	sync.Mutex
	count int
	open  map[int]string // the dir of each serial
}{open: map[int]string{}}

func newLimited(n Network, h hierarchy, name string) *limitedNetwork {
	limited.Lock()
	defer limited.Unlock()
	limited.count++
	l := &limitedNetwork{Network: n, hierarchy: h, dir: filepath.Join(h.root, name), serial: limited.count}
	limited.open[l.serial] = l.dir
	return l
}

// Limit wraps n so that each node's processes use at most quota cores in total. Nodes then do not compete for
// CPU time. Closing the result also closes n. The cgroups are created in GroupFolders(name), and no other run
// may use that name.
func Limit(n Network, nodes int, quota float64, name string) (Network, error) {
	h, ok := findHierarchy()
	if !ok {
		return nil, Limitable()
	}
	l := newLimited(n, h, name)
	for id := NodeID(1); int(id) <= nodes; id++ {
		if err := l.group(id, quota); err != nil {
			return nil, errors.Join(fmt.Errorf("lan: a quota of cores for node %d: %w", id, err), l.removeCgroups())
		}
	}
	return l, nil
}

func (l *limitedNetwork) folder(id NodeID) string {
	return filepath.Join(l.dir, fmt.Sprintf("network%d-node%d", l.serial, id))
}

func (l *limitedNetwork) group(id NodeID, quota float64) error {
	if err := l.createChild(l.dir); err != nil {
		return err
	}
	l.made = append(l.made, id)
	return l.createCgroup(l.folder(id), quota)
}

// Start starts the process and immediately moves it into its node's cgroup.
func (l *limitedNetwork) Start(id NodeID, cmd *exec.Cmd) error {
	if err := l.Network.Start(id, cmd); err != nil || id == Clients {
		return err
	}
	err := os.WriteFile(filepath.Join(l.folder(id), "cgroup.procs"), []byte(strconv.Itoa(cmd.Process.Pid)), 0)
	if err != nil && !errors.Is(err, os.ErrProcessDone) && !errors.Is(err, syscall.ESRCH) {
		cmd.Process.Kill()
		cmd.Wait()
		return fmt.Errorf("lan: a quota of cores for node %d: %w", id, err)
	}
	return nil
}

// Observed returns the notes of the wrapped network. It adds a note on how often each node has used up its
// CPU quota.
func (l *limitedNetwork) Observed() []string {
	lines := l.Network.Observed()
	for _, id := range l.made {
		text, err := os.ReadFile(filepath.Join(l.folder(id), "cpu.stat"))
		if err != nil {
			continue
		}
		var periods, throttled int
		for line := range strings.Lines(string(text)) {
			fmt.Sscanf(line, "nr_periods %d", &periods)
			fmt.Sscanf(line, "nr_throttled %d", &throttled)
		}
		lines = append(lines, fmt.Sprintf("cores: node %d exhausted its CPU quota in %d of %d active periods of %v",
			id, throttled, periods, quotaPeriod))
	}
	return lines
}

func (l *limitedNetwork) Unwrap() Network { return l.Network }

func (l *limitedNetwork) Close() error { return errors.Join(l.Network.Close(), l.removeCgroups()) }

// removeCgroups deletes the cgroups. It retries, because their last processes may still be exiting.
func (l *limitedNetwork) removeCgroups() (err error) {
	for range 100 {
		err = nil
		for _, id := range l.made {
			if e := os.Remove(l.folder(id)); !errors.Is(e, fs.ErrNotExist) {
				err = errors.Join(err, e)
			}
		}
		if err == nil { // only now may another network remove the parent
			err = l.releaseDir()
		}
		if err == nil || errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		time.Sleep(20 * time.Millisecond)
	}
	return fmt.Errorf("lan: groups of processes: %w", err)
}

// releaseDir removes the parent cgroup, unless another network uses it.
func (l *limitedNetwork) releaseDir() error {
	limited.Lock()
	defer limited.Unlock()
	delete(limited.open, l.serial)
	if slices.Contains(slices.Collect(maps.Values(limited.open)), l.dir) {
		return nil
	}
	return os.Remove(l.dir)
}

func quotaFact() Fact {
	f := Fact{Name: "quota of cores", State: "possible", Meaning: "limits the CPU time of each live server ([cpu] quota), so that servers do not compete for cores"}
	var l *unavailableError
	if errors.As(Limitable(), &l) {
		f.State, f.Remedy = "impossible: "+l.what+" (needed only for cpu.quota)", l.remedy
	}
	return f
}
