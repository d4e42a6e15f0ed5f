// Package schedstat reads from Linux how busy the cores are, and how long the threads of some processes wait for a core. On
// other systems it has no readings.
package schedstat

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"raftzab/internal/machine/proctree"
)

// A Group is a set of processes with their descendants. It is safe for concurrent use.
type Group struct {
	mu   sync.Mutex
	pids []int
}

// Add adds a process.
func (g *Group) Add(pid int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.pids = append(g.pids, pid)
}

// A thread holds the counters of /proc/PID/task/TID/schedstat.
type thread struct {
	ran, waited time.Duration
	turns       int64 // how often it got a core
}

// A Reading has the counters of a group, of this process, and of the machine.
type Reading struct {
	machine Machine
	own     time.Duration // processor time of this process
	family  time.Duration // the same with its ended children, and with the processes of the group
	threads map[string]thread
}

// Read returns the current reading. It forgets the processes that have ended.
func (g *Group) Read() Reading {
	g.mu.Lock()
	defer g.mu.Unlock()
	r := Reading{threads: map[string]thread{}}
	g.pids = slices.DeleteFunc(g.pids, func(pid int) bool {
		before := len(r.threads)
		for _, p := range proctree.Tree(pid) {
			readThreads(p, r.threads)
			running, ended := processorTime(strconv.Itoa(p))
			r.family += running + ended
		}
		return len(r.threads) == before
	})
	own, ended := processorTime("self")
	r.machine, r.own = ReadMachine(), own
	r.family += own + ended
	return r
}

func readThreads(pid int, into map[string]thread) {
	tasks := fmt.Sprintf("/proc/%d/task/", pid)
	entries, _ := os.ReadDir(tasks) // the process may have ended
	for _, e := range entries {
		text, _ := os.ReadFile(tasks + e.Name() + "/schedstat")
		var t thread
		if _, err := fmt.Sscan(string(text), &t.ran, &t.waited, &t.turns); err == nil {
			into[e.Name()] = t
		}
	}
}

// processorTime returns the time of a process in /proc, and the time of its children that have ended.
func processorTime(name string) (own, children time.Duration) {
	const userTime = 11 // position after the name of the program; the system time and both times of the children follow
	text, _ := os.ReadFile("/proc/" + name + "/stat")
	fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
	if len(fields) < userTime+4 { // the process has ended
		return 0, 0
	}
	at := func(i int) time.Duration {
		ticks, _ := strconv.Atoi(fields[userTime+i])
		return time.Duration(ticks) * clockTick
	}
	return at(0) + at(1), at(2) + at(3)
}

// WaitSince returns how long a thread of the group has waited for a core because of other work or a container's CPU limit, on
// average each time that it could run. The result is in milliseconds, or NaN without readings. This process has served the given
// number of groups.
//
// The kernel does not say why a thread waited. So the waits count fully up to the time for which a limit has stopped threads. The
// rest is divided between the group and all other work by their processor times. Stolen time counts as other work.
func (r Reading) WaitSince(earlier Reading, groups int) float64 {
	var sum thread
	for id, t := range r.threads {
		before := earlier.threads[id]
		sum.ran, sum.waited, sum.turns = sum.ran+t.ran-before.ran, sum.waited+t.waited-before.waited, sum.turns+t.turns-before.turns
	}
	if sum.turns <= 0 || math.IsNaN(r.machine.nanosecondsSince(earlier.machine)) {
		return math.NaN()
	}
	all := float64(r.machine.occupiedSince(earlier.machine))
	own := float64(sum.ran) + float64(r.own-earlier.own)/float64(groups)
	if groups == 1 { // only then do all ended processes belong to the group, such as a crashed leader
		own = max(own, float64(r.family-earlier.family))
	}
	others := max(0, all-own) / max(all, 1)
	throttled := min(sum.waited, r.machine.throttledSince(earlier.machine))
	waited := float64(throttled) + others*float64(sum.waited-throttled)
	return waited / float64(sum.turns) / float64(time.Millisecond)
}
