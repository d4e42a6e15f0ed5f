package schedstat

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A limit is a reading of a cgroup that has a CPU limit, such as a container. The kernel describes the files in
// admin-guide/cgroup-v2.rst and scheduler/sched-bwc.rst.
type limit struct {
	cores           float64
	used, throttled time.Duration
}

// limitsIn returns the limits of this process's cgroup and of its parents. In a container, the upper part of the tree is not
// mounted. The container's limit is then found at the top.
func limitsIn(root fs.FS) map[string]limit {
	limits := map[string]limit{}
	for line := range strings.Lines(readText(root, "proc/self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		read := readLimitV2
		if slices.Contains(strings.Split(controllers, ","), "cpu") {
			read = readLimitV1
		} else if controllers != "" {
			continue
		}
		for group = path.Join("/", group); ; group = path.Dir(group) {
			if l, ok := read(root, group); ok {
				limits[group] = l
			}
			if group == "/" {
				break
			}
		}
	}
	return limits
}

func readLimitV2(root fs.FS, group string) (l limit, ok bool) {
	const mount = "sys/fs/cgroup"
	quota, period, _ := strings.Cut(readText(root, mount, group, "cpu.max"), " ")
	if number(quota) <= 0 || number(period) <= 0 { // "max" means no limit
		return l, false
	}
	stat := readText(root, mount, group, "cpu.stat")
	l.cores = float64(number(quota)) / float64(number(period))
	l.used = time.Duration(number(textAfter(stat, "usage_usec "))) * time.Microsecond
	l.throttled = time.Duration(number(textAfter(stat, "throttled_usec "))) * time.Microsecond
	return l, true
}

func readLimitV1(root fs.FS, group string) (l limit, ok bool) {
	const mount = "sys/fs/cgroup/cpu"
	quota := number(readText(root, mount, group, "cpu.cfs_quota_us"))
	period := number(readText(root, mount, group, "cpu.cfs_period_us"))
	if quota <= 0 || period <= 0 { // -1 means no limit
		return l, false
	}
	stat := readText(root, mount, group, "cpu.stat")
	l.cores = float64(quota) / float64(period)
	l.throttled = time.Duration(number(textAfter(stat, "throttled_time ")))
	l.used = time.Duration(number(readText(root, "sys/fs/cgroup/cpuacct", group, "cpuacct.usage")))
	if l.used == 0 { // without cpuacct, only the periods that used the whole quota are known
		l.used = time.Duration(quota*number(textAfter(stat, "nr_throttled "))) * time.Microsecond
	}
	return l, true
}

// readText returns the content of a file, or "" if the file cannot be read.
func readText(root fs.FS, elements ...string) string {
	text, _ := fs.ReadFile(root, path.Join(elements...))
	return string(text)
}

// textAfter returns the rest of the first line that starts with the prefix.
func textAfter(text, prefix string) string {
	_, rest, _ := strings.Cut("\n"+text, "\n"+prefix)
	rest, _, _ = strings.Cut(rest, "\n")
	return rest
}

// number returns 0 if the text is not an integer.
func number(text string) int64 {
	n, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	return n
}
