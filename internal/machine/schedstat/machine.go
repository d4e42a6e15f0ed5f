package schedstat

import (
	"fmt"
	"io/fs"
	"math"
	"os"
	"runtime"
	"strings"
	"time"
)

// A Machine is a reading of the cores that this process may use.
type Machine struct {
	at                   time.Time
	cores                int
	idle, worked, stolen time.Duration    // sums over the cores
	limits               map[string]limit // by the name of the cgroup
}

// clockTick is the unit of the times in /proc.
const clockTick = 10 * time.Millisecond

// Cores returns how many cores this process can use, given its affinity and the CPU limits of its cgroups. The result
// can be a fraction, also below 1.
func Cores() float64 { return ReadMachine().limited(runtime.NumCPU()) }

// ReadMachine returns the current reading.
func ReadMachine() Machine { return machineIn(os.DirFS("/"), time.Now()) }

// machineIn reads the folders proc and sys in root.
func machineIn(root fs.FS, now time.Time) Machine {
	m := Machine{at: now, limits: limitsIn(root)}
	allowed := textAfter(readText(root, "proc/self/status"), "Cpus_allowed_list:")
	for line := range strings.Lines(readText(root, "proc/stat")) {
		var core int
		var user, nice, system, idle, waitsForDisk, irq, softIRQ, stolen int64
		_, err := fmt.Sscanf(line, "cpu%d %d %d %d %d %d %d %d %d", &core, &user, &nice, &system, &idle, &waitsForDisk, &irq, &softIRQ, &stolen)
		if err == nil && !strings.HasPrefix(line, "cpu ") && inList(allowed, core) {
			m.cores++
			m.idle += time.Duration(idle+waitsForDisk) * clockTick
			m.worked += time.Duration(user+nice+system+irq+softIRQ) * clockTick
			m.stolen += time.Duration(stolen) * clockTick
		}
	}
	return m
}

// BusySince returns how many of the Cores were busy on average since an earlier reading. Stolen time does not count. It
// returns NaN without readings.
//
// A core is free only if the host and each limit leave room for it. So the work of other containers counts only when the
// host has fewer idle cores than this container could still use.
func (m Machine) BusySince(earlier Machine) float64 {
	elapsed := m.nanosecondsSince(earlier)
	free := float64(m.cores) - float64(m.workedSince(earlier))/elapsed
	for group, l := range m.limits {
		if before, ok := earlier.limits[group]; ok {
			free = min(free, l.cores-float64(l.used-before.used)/elapsed)
		}
	}
	return max(0, m.limited(m.cores)-max(0, free))
}

// StolenSince returns the share of the cores' time that a hypervisor has taken since an earlier reading, from 0 to 1. It
// returns NaN without readings.
func (m Machine) StolenSince(earlier Machine) float64 {
	share := float64(m.stolen-earlier.stolen) / m.nanosecondsSince(earlier) / float64(m.cores)
	return min(1, max(0, share))
}

// nanosecondsSince returns the time between two readings, or NaN if they cannot be compared.
func (m Machine) nanosecondsSince(earlier Machine) float64 {
	if m.cores == 0 || m.cores != earlier.cores || !m.at.After(earlier.at) {
		return math.NaN()
	}
	return float64(m.at.Sub(earlier.at))
}

// occupiedSince returns the time in which the cores were not idle. It includes stolen time.
func (m Machine) occupiedSince(earlier Machine) time.Duration {
	return max(0, time.Duration(m.cores)*m.at.Sub(earlier.at)-(m.idle-earlier.idle))
}

// workedSince returns the time in which the cores ran programs or the kernel.
//
// The kernel measures idle time exactly, but only samples work. Time that is stolen from a waking core can also count as idle.
// So idle and stolen time give two bounds, and the samples decide between them.
func (m Machine) workedSince(earlier Machine) time.Duration {
	most := m.occupiedSince(earlier)
	least := most - (m.stolen - earlier.stolen)
	return min(most, max(least, m.worked-earlier.worked))
}

// throttledSince returns for how long CPU limits have stopped threads, as a sum over the cores.
func (m Machine) throttledSince(earlier Machine) (sum time.Duration) {
	for group, l := range m.limits {
		if before, ok := earlier.limits[group]; ok {
			sum += l.throttled - before.throttled
		}
	}
	return sum
}

// limited returns the lowest of a number of cores and all limits.
func (m Machine) limited(cores int) float64 {
	least := float64(cores)
	for _, l := range m.limits {
		least = min(least, l.cores)
	}
	return least
}

// inList reports whether a list such as "0-3,8" has a number.
func inList(list string, n int) bool {
	for part := range strings.SplitSeq(strings.TrimSpace(list), ",") {
		var low, high int
		if found, _ := fmt.Sscanf(part, "%d-%d", &low, &high); found > 0 && (n == low || low < n && n <= high) {
			return true
		}
	}
	return false
}
