package measured

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftzab/internal/lists"
)

// Each of these patterns matches the line of one event. One of its groups has the length of the event.
var (
	slowSync = newPattern(`slow fdatasync.*?took\\?"?[:=] ?\\?"?([\d.hmsµ]+)|sync duration of ([\d.hmsµ]+)`)

	// Each version of ZooKeeper has this message, but the layout of the line around it is configurable.
	slowLogWrite = newPattern(slowLogWriteStart + `.*? took (\d+ ?ms)`)
	syncThread   = newPattern(slowLogWriteStart + `SyncThread:\d+`)

	// A JVM stops at a safepoint for each pause of its collector, and for other reasons.
	safepoint = newPattern(`Safepoint ".* Total: (\d+ ns)|application threads were stopped: ([\d.,]+ s)`)
	gcPause   = newPattern(`GC\(\d+\) (?:\w: )?Pause .* ([\d.,]+ms)\s*$|(?:\[(?:Full GC|GC (?:\(|pause|remark|cleanup)).*|^), ([\d.,]+ s)ecs\]`)

	// collectorRuns matches lines that show a collector, but no pause. ZGC writes no others with -Xlog:gc.
	collectorRuns = newPattern(`GC\(\d+\) (Garbage|Major|Minor) Collection \(|` +
		`\] Using (The Z Garbage Collector|G1|Serial|Parallel|Shenandoah)\s*$`)

	// These match the lines that a healthy server logs too.
	zooKeeperLine = newPattern(`\[myid:\d*\] |` +
		`\b(INFO|WARN|ERROR)\b.*(org\.apache\.zookeeper\.|o\.a\.z\.|QuorumPeer|ZooKeeperServer|ServerCnxn)`)
	etcdLine = newPattern(`"caller": ?"(etcd\w+|embed|rafthttp|mvcc|wal)/|"logger": ?"raft"|` +
		`\b[INWE] \| (etcd\w+|embed|raft\w*|mvcc|wal): `)

	wallClock = newPattern(`(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)|^(\w{3} [ \d]\d \d\d:\d\d:\d\d)`)
	jvmClock  = newPattern(`\[ *([\d.,]+[mn]?s)\]|^([\d.,]+): `)
)

const slowLogWriteStart = "fsync-ing the write ahead log in "

func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(s string) bool { return strings.Contains(text, s) })
}

// hasEvent reports whether a line matches a pattern. It tries only the lines with one of the words, which is faster.
func hasEvent(text string, event pattern, words ...string) bool {
	for line := range strings.Lines(text) {
		if containsAny(line, words...) && event.MatchString(line) {
			return true
		}
	}
	return false
}

func isEtcdLog(text string) bool { return hasEvent(text, slowSync, "sync") }

func hasSafepoints(text string) bool { return hasEvent(text, safepoint, "Safepoint", "stopped") }

func isZooKeeperLog(text string) bool { return hasEvent(text, slowLogWrite, slowLogWriteStart) }

func hasPauses(text string) bool { return hasSafepoints(text) || hasEvent(text, gcPause, "GC") }

func isJVMLog(text string) bool {
	return hasPauses(text) || hasEvent(text, collectorRuns, "Collection (", "] Using ")
}

// rejectQuietLog returns an error if f is the log of a server. It explains a file in which no format has found a time.
func (f *file) rejectQuietLog(p Purpose) error {
	var server, threshold, remedy string
	switch {
	case inHead(zooKeeperLine.MatchString)(f.stamped):
		server, threshold, remedy = "ZooKeeper", "fsync.warningthresholdms, 1 s by default", "measure all syncs with "+FioCommand
	case inHead(etcdLine.MatchString)(f.stamped):
		server, threshold, remedy = "etcd", "1 s", "use etcd's /metrics, which has all syncs"
	default:
		return nil
	}
	if p == Delay || p == Pause {
		return f.errorf(0, "is a log of %s, and has no %s; %s", server, purposes[p].times, purposes[p].remedy)
	}
	return f.errorf(0, "is a log of %s in which no sync exceeded the threshold (%s), so it has no times; %s",
		server, threshold, remedy)
}

const (
	formatEtcdLog      = "log of etcd"
	formatZooKeeperLog = "log of ZooKeeper"
)

// HasOnlySlowSyncs reports whether s is from a log that omits the syncs below a threshold.
func (s *Samples) HasOnlySlowSyncs() bool {
	return s.Format == formatEtcdLog || s.Format == formatZooKeeperLog
}

func readEtcdLog(f *file, names []string, _ Purpose) (reading, error) {
	f.warn("lacks all syncs below 1 s, because etcd does not log them; etcd's /metrics has all syncs")
	return f.readLog(reading{format: formatEtcdLog, name: "slow syncs", unit: "s"}, slowSync, names)
}

func readZooKeeperLog(f *file, names []string, _ Purpose) (reading, error) {
	f.warn("lacks all syncs below fsync.warningthresholdms (1 s by default), because ZooKeeper does not log them; " +
		"fio measures all syncs")
	var damaged tally
	for number, line := range f.lines {
		if strings.Contains(line, slowLogWriteStart) && !slowLogWrite.MatchString(line) {
			damaged.add(number, line)
		}
	}
	if damaged.n > 0 {
		f.warn("has slow syncs without a time, which are not used: %v", damaged)
	}
	if len(lists.Unique(syncThread.FindAllString(f.text, -1))) > 1 { // the thread is named after the server's ID
		f.warn("has the slow syncs of several servers, which count as one disk; save the log of each server in its own file")
	}
	return f.readLog(reading{format: formatZooKeeperLog, name: "slow syncs", unit: "ms"}, slowLogWrite, names)
}

// FormatJVMLog is the Format of a file with the pauses of a JVM.
const FormatJVMLog = "log of a JVM"

// SafepointOption makes a JVM log its pauses, whichever collector it uses. A JVM that cannot write its log does not start, so
// the file is in a directory that any service can write to, and has the process ID in its name.
const SafepointOption = "-Xlog:safepoint:file=/tmp/safepoint-%p.log (Java 9 or later)"

func readJVMLog(f *file, names []string, _ Purpose) (reading, error) {
	if !hasPauses(f.text) {
		return reading{}, f.errorf(0, "is the log of a JVM, but has no pause, as with ZGC's -Xlog:gc; start the JVM with %s",
			SafepointOption)
	}
	if hasSafepoints(f.text) {
		return f.readLog(reading{format: FormatJVMLog, name: "safepoints", unit: "ms"}, safepoint, names)
	}
	return f.readLog(reading{format: FormatJVMLog, name: "collector", unit: "ms"}, gcPause, names)
}

// readLog adds the lengths of the events in a log to x, and the period that the log covers.
func (f *file) readLog(x reading, event pattern, names []string) (reading, error) {
	if len(names) > 0 {
		return x, f.errorf(0, "is the %s, and has nothing to choose; remove %q", x.format, names[0])
	}
	for number, line := range f.lines {
		m := event.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		length := strings.Join(m[1:], "")
		t, err := parseLogTime(length)
		if err != nil || t > maxTime {
			return x, f.errorf(number, "%.60q is not a time between 0 and a day; remove the line", length)
		}
		x.spans, x.count = append(x.spans, span{t, t, 1}), x.count+1
	}
	x.period = cmp.Or(f.periodByDates(), f.periodByUptime())
	return x, nil
}

func parseLogTime(s string) (time.Duration, error) {
	return time.ParseDuration(strings.ReplaceAll(strings.ReplaceAll(s, ",", "."), " ", ""))
}

// periodByDates returns the time from the earliest line to the latest, or 0 if the lines have no dates.
func (f *file) periodByDates() time.Duration {
	var dated, yearless []time.Time
	for line := range strings.Lines(f.stamped) {
		for _, m := range wallClock.FindAllStringSubmatch(line[:min(len(line), 160)], 1) {
			if t, err := time.Parse(time.DateTime, m[1]+" "+m[2]); err == nil {
				dated = append(dated, t)
			} else if t, err := time.Parse(time.Stamp, m[3]); err == nil {
				if yearless != nil && yearless[0].Month()-t.Month() > 6 {
					t = t.AddDate(1, 0, 0)
				}
				yearless = append(yearless, t)
			}
		}
	}
	if len(yearless) > len(dated) {
		dated = yearless
	}
	if dated == nil {
		return 0
	}
	return slices.MaxFunc(dated, time.Time.Compare).Sub(slices.MinFunc(dated, time.Time.Compare))
}

// periodByUptime adds up the time between the lines of a JVM. The uptime falls where the JVM has restarted.
func (f *file) periodByUptime() (period time.Duration) {
	previous := unbounded
	for line := range strings.Lines(f.stamped) {
		for _, m := range jvmClock.FindAllStringSubmatch(line, 1) {
			if t, err := parseLogTime(cmp.Or(m[1], m[2]+"s")); err == nil {
				period, previous = period+max(0, t-previous), t
			}
		}
	}
	return period
}
