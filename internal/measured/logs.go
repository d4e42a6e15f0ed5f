package measured

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Each of these patterns matches the line of one event. One of its groups has the length of the event.
var (
	slowSync = newPattern(`slow fdatasync.*?took\\?"?[:=] ?\\?"?([\d.hmsµ]+)|sync duration of ([\d.hmsµ]+)`)

	// A JVM stops at a safepoint for each pause of its collector, and for other reasons.
	safepoint = newPattern(`Safepoint ".* Total: (\d+ ns)|application threads were stopped: ([\d.,]+ s)`)
	gcPause   = newPattern(`GC\(\d+\) (?:\w: )?Pause .* ([\d.,]+ms)\s*$|(?:\[(?:Full GC|GC (?:\(|pause|remark|cleanup)).*|^), ([\d.,]+ s)ecs\]`)

	wallClock = newPattern(`(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)|^(\w{3} [ \d]\d \d\d:\d\d:\d\d)`)
	jvmClock  = newPattern(`\[ *([\d.,]+m?s)\]|^([\d.,]+): `)
)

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

func isJVMLog(text string) bool { return hasEvent(text, gcPause, "GC") || hasSafepoints(text) }

// FormatEtcdLog is the Format of a file that has only the slow syncs of a disk.
const FormatEtcdLog = "log of etcd"

func readEtcdLog(f *file, names []string, _ Purpose) (reading, error) {
	f.warn("lacks all syncs below 1 s, because etcd does not log them; etcd's /metrics has all syncs")
	return f.readLog(reading{format: FormatEtcdLog, name: "slow syncs", unit: "s"}, slowSync, names)
}

// FormatJVMLog is the Format of a file with the pauses of a JVM.
const FormatJVMLog = "log of a JVM"

func readJVMLog(f *file, names []string, p Purpose) (reading, error) {
	if p == Delay || p == Fsync {
		f.warn("has pauses of a JVM, but this key is not a pause; check the name of the file")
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
		t, err := parseLogTime(m[1] + m[2])
		if err != nil || t > maxTime {
			return x, f.errorf(number, "%.60q is not a time between 0 and a day; remove the line", m[1]+m[2])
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
