package measured

import (
	"cmp"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/lists"
)

var (
	fioJSONSign  = newPattern(`"(fio version|jobname)"\s*:`)
	fioJSONStart = newPattern(`(?m)^ *\{\s*"`)
	fioTextSign  = newPattern(`\(groupid=\d+, jobs=\d+\)|(sync|lat) (percentiles \([num]sec\):|\([num]sec\): min=)`)

	fioJob         = newPattern(`^(.+?): \(groupid=\d+`)
	fioOperation   = newPattern(`^(read|write|trim|mixed) ?: (IOPS|io)=`)
	fioRange       = newPattern(`^(sync|clat|lat) \(([num]sec)\): min= *([\d.]+[kKM]?) *, max= *([\d.]+[kKM]?)`)
	fioMean        = newPattern(`avg= *(\d[\d.]*[kKM]?)`)
	fioPercentiles = newPattern(`^(sync|clat|lat) percentiles \(([num]sec)\):`)
	fioPercentile  = newPattern(`([\d.]+)th=\[ *([\d.]+[kKM]?)\]`)
	fioIssued      = newPattern(`^issued.*total=(?:r=)?(\d+)[,/](?:w=)?(\d+)[,/](?:d=)?(\d+)(?:,(\d+))?(?:,? short=(\d+))?`)

	fioLogLine = newPattern(`^\d+, (\d+), ([0-3]), (\d+)(, (0x)?[[:xdigit:]]+){0,3}$`)
	fioLogName = newPattern(`_(bw|iops|slat|clat|lat)(\.\d+)?\.log`)
)

// FioCommand measures the syncs of the disk that has the working directory.
const FioCommand = "fio --name=wal --rw=write --fdatasync=1 --size=22m --bs=2300 --unlink=1 > fio.txt"

// fioOperations lists the operations in the order in which fio numbers them.
var fioOperations = []string{"read", "write", "trim", "sync"}

// A fioResult has the latencies of one operation of one job. It has either percentiles or spans.
type fioResult struct {
	job, operation string
	run            int // number of the start of fio in the file
	unit           time.Duration
	count          int64
	low, high      time.Duration // high is 0 if the file lacks the range
	mean           time.Duration // 0 if the file lacks it
	percentiles    []point
	spans          []span
}

// readFioText reads the normal output of fio.
func readFioText(f *file, names []string, p Purpose) (reading, error) {
	var results []*fioResult
	var job, operation string
	run, ended := 1, false
	var current *fioResult                  // owner of the percentiles that follow
	ofJob := map[string]*fioResult{}        // by operation
	ranges := map[string][3]time.Duration{} // minimum, maximum and mean, by the kind of latency
	for number, line := range f.lines {
		if strings.HasPrefix(line, "Run status") || strings.HasPrefix(line, "Starting ") {
			ended = len(results) > 0
		} else if m := fioJob.FindStringSubmatch(line); m != nil {
			job, operation, current = m[1], "", nil
			clear(ofJob)
			clear(ranges)
		} else if m := fioOperation.FindStringSubmatch(line); m != nil {
			operation = m[1]
			clear(ranges)
		} else if m := fioRange.FindStringSubmatch(line); m != nil {
			low, errLow := f.timeAt(number, m[3], unitNames[m[2]])
			high, errHigh := f.timeAt(number, m[4], unitNames[m[2]])
			if err := cmp.Or(errLow, errHigh); err != nil {
				return reading{}, err
			}
			var average time.Duration
			if stated := fioMean.FindStringSubmatch(line); stated != nil {
				average, _ = f.timeAt(number, stated[1], unitNames[m[2]]) // a damaged mean counts as missing
			}
			ranges[m[1]] = [3]time.Duration{low, high, average}
		} else if m := fioPercentiles.FindStringSubmatch(line); m != nil {
			current = &fioResult{job: job, operation: cmp.Or(operation, "io"), unit: unitNames[m[2]]}
			current.low, current.high, current.mean = ranges[m[1]][0], ranges[m[1]][1], ranges[m[1]][2]
			if m[1] == "sync" {
				current.operation = "sync"
			}
			switch earlier := ofJob[current.operation]; {
			case earlier != nil && m[1] == "lat": // lat includes clat
				earlier.percentiles = nil
			case earlier != nil, ended:
				run, ended = run+1, false
				clear(ofJob)
			}
			current.run = run
			ofJob[current.operation], results = current, append(results, current)
		} else if m := fioIssued.FindStringSubmatch(line); m != nil {
			if m[4] == "0" && m[1] == "0" { // fio reports its calls of fdatasync as short reads
				m[4] = m[5]
			}
			for i, name := range fioOperations {
				if r := ofJob[name]; r != nil {
					r.count, _ = strconv.ParseInt(m[i+1], 10, 48)
				}
			}
		} else if strings.Contains(line, "percentiles") {
			current = nil
		} else if current != nil {
			for _, m := range fioPercentile.FindAllStringSubmatch(line, -1) {
				t, err := f.timeAt(number, m[2], current.unit)
				if err != nil {
					return reading{}, err
				}
				percent, _ := strconv.ParseFloat(m[1], 64)
				current.percentiles = append(current.percentiles, point{t, percent / 100, number})
			}
		}
	}
	for _, r := range results {
		if run > 1 {
			r.job = strings.TrimSpace(r.job + " run " + strconv.Itoa(r.run))
		}
	}
	return f.chooseFio("fio", results, names, p)
}

// fioLatency is a latency in the JSON output of fio.
type fioLatency struct {
	Min, Max, Mean, N float64
	Percentile, Bins  map[string]float64
}

// fioJSONOperation is an operation in the JSON output of fio. Version 2 has only Old, in microseconds.
type fioJSONOperation struct {
	Count      float64    `json:"total_ios"`
	Total      fioLatency `json:"lat_ns"`
	Completion fioLatency `json:"clat_ns"`
	Old        fioLatency `json:"clat"`
}

func isFioJSON(text string) bool {
	return fioJSONSign.MatchString(text) && fioJSONStart.MatchString(text)
}

// readFioJSON reads the output of fio with --output-format=json or json+. Messages can precede the document.
func readFioJSON(f *file, names []string, p Purpose) (reading, error) {
	type job struct {
		Jobname                 string
		Read, Write, Trim, Sync fioJSONOperation
	}
	var document struct {
		Jobs    []job
		Clients []job `json:"client_stats"`
	}
	start := fioJSONStart.FindStringIndex(f.text)[0]
	line := 1 + strings.Count(f.text[:start], "\n")
	if n := strings.Count(f.text, `"fio version"`); n > 1 {
		return reading{}, f.severalf(0, "has %d reports of fio", n)
	}
	if err := json.NewDecoder(strings.NewReader(f.text[start:])).Decode(&document); err != nil {
		return reading{}, f.errorf(line, "the JSON of fio that begins here is damaged (%v); run fio again with --output=FILE", err)
	}
	var results []*fioResult
	for _, j := range append(document.Jobs, document.Clients...) {
		for i, o := range []fioJSONOperation{j.Read, j.Write, j.Trim, j.Sync} {
			latency, unit := o.Total, time.Nanosecond
			if latency.Percentile == nil {
				latency = o.Completion
			}
			if latency.Percentile == nil {
				latency, unit = o.Old, time.Microsecond
			}
			if latency.Max == 0 {
				continue
			}
			r := &fioResult{job: j.Jobname, operation: fioOperations[i], unit: unit, count: int64(cmp.Or(latency.N, o.Count))}
			if !r.fill(latency, line) {
				return reading{}, f.errorf(line, "the job %s has a latency that is negative or too large; run fio again", j.Jobname)
			}
			results = append(results, r)
		}
	}
	return f.chooseFio("fio JSON", results, names, p)
}

// fill copies the times of l to r. It reports whether all values are valid.
func (r *fioResult) fill(l fioLatency, line int) bool {
	valid := isCount(float64(r.count))
	convert := func(x float64) time.Duration {
		t, ok := toTime(x, r.unit)
		valid = valid && ok
		return t
	}
	r.low, r.high, r.mean = convert(l.Min), convert(l.Max), convert(l.Mean)
	for _, key := range slices.Sorted(maps.Keys(l.Percentile)) {
		if percent, _ := strconv.ParseFloat(key, 64); percent > 0 { // version 2 fills the list with zeros
			r.percentiles = append(r.percentiles, point{convert(l.Percentile[key]), percent / 100, line})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(l.Bins)) {
		if x, err := strconv.ParseFloat(key, 64); err == nil && r.unit == time.Nanosecond { // version 2 numbers the bins
			r.spans, valid = append(r.spans, span{convert(x), convert(x), l.Bins[key]}), valid && isCount(l.Bins[key])
		}
	}
	return valid
}

// isFioLog reports whether the first line of text is a line of a log of fio.
func isFioLog(text string) bool {
	first, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return fioLogLine.MatchString(strings.TrimSpace(first))
}

// readFioLog reads a file from fio's option --write_lat_log. Only the name of the file distinguishes it from
// the logs of bandwidth and of operations per second.
func readFioLog(f *file, names []string, p Purpose) (reading, error) {
	names, unit := takeUnit(names)
	switch m := fioLogName.FindStringSubmatch(filepath.Base(f.name)); {
	case m != nil && !strings.HasSuffix(m[1], "clat") && m[1] != "lat":
		return reading{}, f.errorf(0, "is by its name the %s log of fio, which lacks the whole latency; use the file NAME_lat.1.log of --write_lat_log=NAME", m[1])
	case unit != 0:
	default:
		f.warn("counts as a latency log of fio 3, in ns; use %v to confirm this, or us for fio 2",
			Reference{File: f.name, Names: append(slices.Clone(names), "ns")})
	}
	var results []*fioResult
	for _, name := range fioOperations {
		results = append(results, &fioResult{operation: name, unit: cmp.Or(unit, time.Nanosecond)})
	}
	var averages tally
	for number, line := range f.lines {
		if line == "" {
			continue
		}
		m := fioLogLine.FindStringSubmatch(line)
		if m == nil {
			return reading{}, f.errorf(number, "%.60q is not a line of a latency log of fio; remove it", line)
		}
		r := results[m[2][0]-'0']
		t, err := f.timeAt(number, m[1], r.unit)
		if err != nil {
			return reading{}, err
		}
		if m[3] == "0" && r.operation != "sync" {
			averages.add(number, line)
		}
		r.spans, r.count = append(r.spans, span{t, t, 1}), r.count+1
	}
	if averages.n > 0 {
		f.warn("has one value for each interval, which hides single latencies: %v; run fio without --log_avg_msec", averages)
	}
	return f.chooseFio("fio log", results, names, p)
}

// chooseFio returns the times of the job and the operation that the names select. The default operation is
// sync, or else write.
func (f *file) chooseFio(format string, results []*fioResult, names []string, p Purpose) (reading, error) {
	nameOf := func(r *fioResult) string { return strings.TrimSpace(r.job + " " + r.operation) }
	all := filter(results, func(r *fioResult) bool { return r.percentiles != nil || r.spans != nil })
	if all == nil {
		return reading{}, f.errorf(0, "is the output of fio, but has no percentiles of a latency; run fio 3.5 or later with --fdatasync=1, and keep all its output")
	}
	chosen := all
	for _, name := range names {
		chosen = filter(chosen, func(r *fioResult) bool {
			return slices.Contains([]string{everything, r.job, r.operation, nameOf(r)}, name)
		})
		if chosen == nil {
			return reading{}, f.errorf(0, "has no job or operation %q; specify one of %s", name, list(lists.Distinct(all, nameOf)))
		}
	}
	for _, operation := range []string{"sync", "write"} {
		if found := filter(chosen, func(r *fioResult) bool { return r.operation == operation }); found != nil {
			chosen = found
		}
	}
	used := lists.Distinct(chosen, nameOf)
	if len(used) > 1 && !slices.Contains(names, everything) {
		return reading{}, &AmbiguousError{File: f.name, What: "jobs or operations", Names: used, canPool: true}
	}
	operation := chosen[0].operation
	if p == Fsync && operation != "sync" && !slices.Contains(names, operation) && !slices.Contains(names, used[0]) {
		f.warn("has no latency of sync, so that of %s is used, which includes no fsync unless fio ran with --sync=1; use the normal output of fio 3.5 or later with --fdatasync=1", operation)
	}
	if others := lists.Unique(append(slices.Clone(used), lists.Distinct(all, nameOf)...))[len(used):]; len(others) > 0 {
		f.note("not used: %s", list(others))
	}
	if len(chosen) > 1 {
		f.note("%d results are added", len(chosen))
	}
	x := reading{format: format, name: list(used)}
	var units unitSet
	counted := !slices.ContainsFunc(chosen, func(r *fioResult) bool { return r.count == 0 }) // fio does not count each kind of sync
	for _, r := range chosen {
		weight := 1.0
		if counted {
			weight, x.count = float64(r.count), x.count+r.count
		}
		spans, err := f.fioSpans(r, weight)
		if err != nil {
			return x, err
		}
		x.spans = append(x.spans, spans...)
		units.add(r.unit)
	}
	x.unit = units.String()
	return x, nil
}

func (f *file) fioSpans(r *fioResult, weight float64) ([]span, error) {
	if r.spans != nil {
		return r.spans, nil
	}
	points, low, high, last := r.percentiles, r.low, r.high, 0.0
	for _, p := range points {
		low, high, last = min(low, p.time), max(high, p.time), max(last, p.value) // percentiles are rounded, and can be outside the range
	}
	if r.high > 0 {
		points = append(points, point{low, 0, points[0].line})
	}
	if r.high > 0 && last < 1 {
		points = append(points, point{high, 1, points[0].line})
	}
	return f.fromQuantiles(points, weight, r.mean)
}
