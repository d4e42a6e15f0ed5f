package limit

import (
	"io/fs"
	"math"
	"os"
	"path"
	"strconv"
	"strings"
)

// A room is the memory that the kernel still grants the process, in bytes. A field is +Inf if there is no
// limit, or if the system is not Linux.
type room struct {
	physical  float64 // the lowest of MemAvailable and the rest of each cgroup's limit
	addresses float64 // the rest of the limit on address space (ulimit -v) or on data (ulimit -d)
}

func readRoom() room { return roomIn(os.DirFS("/")) }

// roomIn reads the room from the folders proc and sys in root.
func roomIn(root fs.FS) room {
	r := room{math.Inf(1), math.Inf(1)}
	if kB, ok := numberAfter(readText(root, "proc/meminfo"), "MemAvailable:"); ok {
		r.physical = 1024 * kB
	}
	limits := readText(root, "proc/self/limits")
	for name, usage := range map[string]string{"Max address space": "VmSize:", "Max data size": "VmData:"} {
		if most, ok := numberAfter(limits, name); ok {
			kB, _ := numberAfter(readText(root, "proc/self/status"), usage)
			r.addresses = min(r.addresses, max(0, most-1024*kB))
		}
	}
	for line := range strings.Lines(readText(root, "proc/self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controller, group, _ := strings.Cut(rest, ":")
		if files, ok := cgroupVersions[controller]; ok {
			r.physical = min(r.physical, files.room(root, group))
		}
	}
	return r
}

// cgroupFiles names the files of the memory controller in one version of cgroups.
type cgroupFiles struct {
	mount, limit, usage string
	statPrefix          string // prefix of the lines in memory.stat that include the child groups
}

// cgroupVersions has versions 2 and 1, by the name of the controller in /proc/self/cgroup.
var cgroupVersions = map[string]cgroupFiles{
	"":       {"sys/fs/cgroup", "memory.max", "memory.current", ""},
	"memory": {"sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_"},
}

// room returns the bytes that a cgroup and all its parents still grant. Cached files count as free, because
// the kernel drops them before it kills a process.
func (f cgroupFiles) room(root fs.FS, group string) float64 {
	least := math.Inf(1)
	for group = path.Join("/", group); ; group = path.Dir(group) {
		read := func(name string) string { return readText(root, path.Join(f.mount, group, name)) }
		if most, ok := numberAfter(read(f.limit), ""); ok && most < 1<<62 { // version 1 shows no limit as a huge number
			used, _ := numberAfter(read(f.usage), "")
			stat := read("memory.stat")
			active, _ := numberAfter(stat, f.statPrefix+"active_file ")
			inactive, _ := numberAfter(stat, f.statPrefix+"inactive_file ")
			least = min(least, max(0, most-used+active+inactive))
		}
		if group == "/" {
			return least
		}
	}
}

// readText returns the content of a file, or "" if the file cannot be read.
func readText(root fs.FS, name string) string {
	text, _ := fs.ReadFile(root, name)
	return string(text)
}

// numberAfter returns the number that follows the prefix, in the first line that starts with the prefix. It
// returns false if there is no such line, or if the line has a word such as "unlimited" instead.
func numberAfter(text, prefix string) (float64, bool) {
	for line := range strings.Lines(text) {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			word, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
			n, err := strconv.ParseFloat(word, 64)
			return n, err == nil
		}
	}
	return 0, false
}
