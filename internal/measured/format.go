package measured

import (
	"errors"
	"strings"
)

// This file has the second step of reading: it recognizes the format of a clean text.

// A format is a kind of file, with its parser.
type format struct {
	program  string                 // that writes the format; "" for a table
	measures Purpose                // what its times are; Other if that depends on the metric or the column
	matches  func(text string) bool // reports whether a text has something that only this program writes
	parse    func(f *file, names []string, p Purpose) (reading, error)
}

var pingFormat = format{"ping", Delay, inHead(pingSign.MatchString), readPing}

// formats are tried in this order. A text that has none of them must have the form of a table.
var formats = []format{
	{"fio", Fsync, inHead(isFioJSON), readFioJSON},
	{"fio", Fsync, inHead(fioTextSign.MatchString), readFioText},
	{"fio", Fsync, inHead(isFioLog), readFioLog},
	{"Prometheus", Other, inHead(prometheusSign.MatchString), readPrometheus},
	{"etcd", Fsync, isEtcdLog, readEtcdLog},
	{"ZooKeeper", Fsync, isZooKeeperLog, readZooKeeperLog},
	{"a JVM", Pause, isJVMLog, readJVMLog},
	{"mtr", Delay, inHead(mtrHeader.MatchString), readMtr},
	pingFormat,
}

const knownFormats = "the known ones are the output of ping, mtr and fio, Prometheus metrics, a JVM's log of pauses, " +
	"a log of etcd or ZooKeeper that reports slow syncs, and a table with a column of times"

// inHead limits a test to the beginning of a text.
func inHead(matches func(string) bool) func(string) bool {
	return func(text string) bool { return matches(text[:min(len(text), 1<<16)]) }
}

func (f *file) recognize(p Purpose) format {
	for _, known := range formats {
		if known.program == "ZooKeeper" && p == Pause && hasPauses(f.text) { // both it and its JVM can log to the standard output
			continue
		}
		if known.matches(f.text) {
			return known
		}
	}
	return format{parse: readTable}
}

// checkPurpose rejects the output of a program that measures something else than p.
func (f *file) checkPurpose(x format, p Purpose) error {
	if p == Other || x.measures == Other || x.measures == p || f.stored {
		return nil
	}
	return f.errorf(0, "is the output of %s, and has %s instead of %s; %s",
		x.program, purposes[x.measures].times, purposes[p].times, purposes[p].remedy)
}

// readTable reads a column of times. A text that does not resemble a table has an unknown format.
func readTable(f *file, names []string, p Purpose) (x reading, err error) {
	t, err := f.parseTable()
	isTable := err == nil
	if isTable {
		x, err = t.readColumn(names)
		f.warnOfPeerProbes(x.name)
		if p == Delay { // a title or another column can name the metric
			f.warnOfPeerProbes(f.stamped)
		}
		if errors.As(err, new(summaryError)) {
			return x, err
		}
		// Any text has spaces, so they are no evidence of columns.
		isProven := err == nil && x.spans != nil && (f.stored || t.separator != ' ' && t.separator != 0 || timeWords.in(x.name))
		if x.format != "percentiles" && t.listsProperties() || !isProven && !t.resemblesTable() {
			x.format, isTable, err = "", false, f.errorf(0, "has an unknown format; %s", knownFormats)
		}
	}
	if !isTable {
		if quiet := f.rejectQuietLog(p); quiet != nil {
			return x, quiet
		}
	}
	if err != nil && x.format != "percentiles" && !f.stored {
		if line, text := f.summaryLine(); line > 0 {
			return x, f.rejectSummary(line, text)
		}
	}
	return x, err
}

// propertyName matches a name such as zk_uptime or "Node count:". Its group lacks a number at the end.
var propertyName = newPattern(`^([A-Za-z]+[_.][\w.]*?|[A-Za-z][\w ()/]*:)\d*$`)

// listsProperties reports whether most rows have the name of another property, and its value. Such values are no samples.
func (t *table) listsProperties() bool {
	rows := filter(t.rows, func(r row) bool { return !r.comment })
	names := map[string]bool{}
	for _, r := range rows {
		if m := propertyName.FindStringSubmatch(r.cells[0]); m != nil && len(r.cells) > 1 {
			names[m[1]] = true
		}
	}
	if len(names) < 3 || 2*len(names) <= len(rows) {
		return false
	}
	return propertyName.MatchString(rows[0].cells[0]) && (isData(rows[0]) || !namesTime(row{cells: rows[0].cells[1:]}))
}

// resemblesTable reports whether half of the rows consist mainly of values, or a short header names a time.
func (t *table) resemblesTable() bool {
	rows := filter(t.rows, func(r row) bool { return !r.comment })
	if len(rows) == 0 {
		return false
	}
	if first := rows[0]; namesTime(first) && !strings.ContainsAny(first.text, "0123456789=") && len(strings.Fields(first.text)) <= 4*len(first.cells) {
		return true
	}
	data := filter(rows, func(r row) bool {
		values := len(filter(r.cells, resemblesValue))
		return values > 0 && len(wordPattern.FindAllString(r.text, -1)) <= 3*values
	})
	return len(data) > 0 && 2*len(data) >= len(rows)-1
}
