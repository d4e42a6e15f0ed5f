package measured

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/lists"
	"raftzab/internal/text/spelling"
)

const labelPattern = `\s*([\w.]+|"[^"]*")\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^",}\s]+))\s*,?`

var (
	prometheusSign = newPattern(`(?m)^\s*(# (TYPE [\w:.]+ (counter|gauge|histogram|summary|untyped|unknown)|HELP [\w:.]+ )|[\w:.]*\{\s*\w+\s*=\s*"|[\w:]+_sum \d.*\n\s*[\w:]+_count \d)`)
	selectorText   = newPattern(`^([A-Za-z_:][\w:.]*)?\s*(\{(?:[^"}]|"(?:[^"\\]|\\.)*")*\})?`)
	labelText      = newPattern(labelPattern)

	// obviousMetrics has patterns for the metrics of each purpose, best first.
	obviousMetrics = map[Purpose][]pattern{
		Delay: {newPattern(peerProbes), newPattern(`round_?trip|(^|_)(rtt|ping)(_|$)`)},
		Fsync: {newPattern(`wal_fsync|fsynctime$`), newPattern(`fsync|fdatasync`)},
		Pause: {newPattern(`(^|_)(gc|jvm|vm|process)_.*pause|^go_gc_duration`)},
	}

	// usualMetrics names the metrics that a file should have for each purpose. No metric replaces ping.
	usualMetrics = map[Purpose]string{
		Fsync: "etcd_disk_wal_fsync_duration_seconds or ZooKeeper's fsynctime",
		Pause: "go_gc_duration_seconds or a JVM's pauses",
	}

	// otherFsyncs matches the fsyncs of etcd that no write waits for.
	otherFsyncs = newPattern(`^etcd_snap_`)

	// machineLabels say where a series was measured. Series that differ only in these labels are added.
	machineLabels = strings.Fields("instance job pod node host hostname server member container endpoint service namespace")
)

// FormatSummary is the Format of quantiles from Prometheus. They describe only the last minutes.
const FormatSummary = "Prometheus summary"

// peerProbes is part of the name of etcd_network_peer_round_trip_time_seconds. etcd's rafthttp/probing_status.go adds the
// smoothed time of two HTTP probers to this histogram, and one of them opens a connection for each probe.
const peerProbes = "peer_round_trip"

const (
	pingRemedy        = "measure with ping instead, as in ping -c 10000 -i 0.01 HOST > ping.txt"
	peerProbesProblem = "etcd's peer_round_trip_time, whose values are moving averages that include connection setup, " +
		"so they overstate the usual round trip and hide its spikes; " + pingRemedy
)

// warnOfPeerProbes warns if a metric's name, or the text of an exported table, mentions peerProbes.
func (f *file) warnOfPeerProbes(text string) {
	if strings.Contains(text, peerProbes) {
		f.warn("has %s", peerProbesProblem)
	}
}

// A series is one histogram or summary with one set of labels.
type series struct {
	metric             string
	labels             map[string]string // without le and quantile
	buckets, quantiles []sample
	sum, count         sample // the line is 0 if the file lacks the value
}

// A sample is the value of one line. Its key is the bound of a bucket, or a quantile.
type sample struct {
	key, value float64
	line       int
}

// selector returns the name of the series, without the given labels.
func (s *series) selector(omit ...string) string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(s.labels)) {
		if !slices.Contains(omit, name) {
			pairs = append(pairs, name+`="`+s.labels[name]+`"`)
		}
	}
	if pairs == nil {
		return s.metric
	}
	return s.metric + "{" + strings.Join(pairs, ",") + "}"
}

// parseSelector parses the name and the labels at the start of s, and returns the remaining text.
func parseSelector(s string) (name string, labels map[string]string, rest string) {
	m := selectorText.FindStringSubmatch(s)
	labels = map[string]string{}
	for _, l := range labelText.FindAllStringSubmatch(m[2], -1) {
		labels[l[1]] = l[2] + l[3]
	}
	return m[1], labels, s[len(m[0]):]
}

// A page holds the histograms and summaries of a file in the text format of Prometheus or OpenMetrics.
type page struct {
	*file
	series   []*series
	byName   map[string]*series
	comments map[string]string    // text of HELP and UNIT, by metric
	damaged  map[string]int       // first bucket or quantile that is not valid, by metric
	values   map[string][]float64 // of all other lines, by name
	invalid  tally
}

func (p *page) parseLine(number int, line string) {
	if fields := strings.SplitN(line, " ", 4); len(fields) == 4 && fields[0] == "#" && (fields[1] == "HELP" || fields[1] == "UNIT") {
		p.comments[fields[2]] += " (" + fields[3] + ")"
	}
	if line == "" || line[0] == '#' {
		return
	}
	name, labels, rest := parseSelector(line)
	text, _, _ := strings.Cut(strings.TrimSpace(strings.ReplaceAll(rest, "\t", " ")), " ") // a timestamp or an exemplar can follow
	value, err := strconv.ParseFloat(text, 64)
	key, isBucket := labels["le"]
	q, isQuantile := labels["quantile"]
	x := sample{value: value, line: number}
	if err == nil && (isBucket || isQuantile) {
		x.key, err = strconv.ParseFloat(cmp.Or(key, q), 64)
	}
	if err != nil {
		p.invalid.add(number, line)
		if metric := strings.TrimSuffix(name, "_bucket"); p.damaged[metric] == 0 && (isBucket || isQuantile || metric != name) {
			p.damaged[metric] = number
		}
		return
	}
	if !isBucket && !isQuantile {
		p.values[name] = append(p.values[name], value)
	}
	delete(labels, "le")
	delete(labels, "quantile")
	find := func(suffix string) *series {
		s := &series{metric: strings.TrimSuffix(name, suffix), labels: labels}
		id := s.selector()
		if p.byName[id] == nil {
			p.byName[id], p.series = s, append(p.series, s)
		}
		return p.byName[id]
	}
	switch {
	case isBucket:
		s := find("_bucket")
		s.buckets = append(s.buckets, x)
	case isQuantile:
		s := find("")
		s.quantiles = append(s.quantiles, x)
	case strings.HasSuffix(name, "_sum"):
		find("_sum").sum = x
	case strings.HasSuffix(name, "_count"):
		find("_count").count = x
	}
}

// unitOf returns the unit of a metric, from its name or its comments. It returns 0 if they name none.
func (p *page) unitOf(metric string) time.Duration {
	for _, units := range []unitSet{unitsIn(metric, false), unitsIn(p.comments[metric], true)} {
		if len(units) == 1 {
			return units[0]
		}
	}
	if strings.HasSuffix(metric, "fsynctime") { // ZooKeeper documents the unit only in its manual
		return time.Millisecond
	}
	return 0
}

func readPrometheus(f *file, names []string, purpose Purpose) (reading, error) {
	p := &page{file: f, byName: map[string]*series{}, comments: map[string]string{}, damaged: map[string]int{}, values: map[string][]float64{}}
	for number, line := range f.lines {
		p.parseLine(number, line)
	}
	if p.invalid.n > 0 {
		f.warn("has text that is not a sample, and is not used: %v", p.invalid)
	}
	names, given := takeUnit(names)
	chosen, err := p.choose(names, purpose)
	if err != nil {
		return reading{}, err
	}
	metric := chosen[0].metric
	f.warnOfPeerProbes(metric)
	unit := cmp.Or(p.unitOf(metric), given)
	switch {
	case p.damaged[metric] > 0:
		return reading{}, f.errorf(p.damaged[metric], "%s lacks a valid value; save the output of /metrics again, without changes", metric)
	case unit == 0:
		return reading{}, f.errorf(0, "names no unit of time for %s; add the unit, for example %v", cmp.Or(metric, "its buckets"), Reference{File: f.name, Names: append(slices.Clone(names), "ms")})
	case given != 0 && given != unit:
		return reading{}, f.errorf(0, "has %s in %s, not in %s; remove the unit from samples()", metric, unitSymbols[unit], unitSymbols[given])
	}
	x := reading{format: "Prometheus histogram", name: chosen[0].selector(), unit: unitSymbols[unit], values: p.values}
	x.roundTrip = pathIn(metric) == roundTrip || vocabulary{"ping"}.in(metric)
	if len(chosen) > 1 {
		x.name = metric
		labels := lists.Distinct(chosen, func(s *series) string { return strings.TrimPrefix(s.selector(), metric) })
		f.note("%d series are added: %s", len(chosen), list(labels))
		if len(lists.Distinct(chosen, func(s *series) string { return s.selector(machineLabels...) })) == 1 {
			x.servers = labels
		}
	}
	sum := 0.0
	for _, s := range chosen {
		spans, err := p.spansOf(s, unit)
		if err != nil {
			return x, err
		}
		if s.buckets == nil {
			x.format = FormatSummary
		}
		x.spans, sum = append(x.spans, spans...), sum+s.sum.value
		if s.buckets != nil || s.count.line > 0 {
			x.count += int64(math.Round(totalWeight(spans)))
		}
	}
	if totalWeight(x.spans) == 0 {
		return x, f.errorf(0, "has no measurement in %s; save the metrics while the server has load", x.name)
	}
	if actual, ok := toTime(sum/float64(x.count), unit); ok && actual > 0 && math.Abs(float64(mean(x.spans))/float64(actual)-1) > 0.25 {
		f.warn("has a mean of %s by its _sum, but the times that are read have %s; the %s is too coarse", Milliseconds(actual), Milliseconds(mean(x.spans)), x.format)
	}
	return x, nil
}

// choose returns the series that the names select, or else those of the obvious metric for the purpose. All
// belong to one metric.
func (p *page) choose(names []string, purpose Purpose) ([]*series, error) {
	metricOf := func(s *series) string { return s.metric }
	usable := filter(p.series, func(s *series) bool { return s.buckets != nil || s.quantiles != nil })
	if usable == nil && len(p.damaged) > 0 {
		return nil, p.errorf(0, "names Prometheus metrics, but lacks their values, as in %v; save the output of /metrics without changes", p.invalid)
	}
	if usable == nil {
		return nil, p.errorf(0, `has Prometheus metrics, but no bucket (le="...") and no quantile; a sum and a count give only the mean, so save the whole output of /metrics`)
	}
	chosen, named := usable, false
	for _, name := range filter(names, func(name string) bool { return name != everything }) {
		metric, labels, rest := parseSelector(name)
		named = named || metric != ""
		chosen = filter(chosen, func(s *series) bool {
			for label, value := range labels {
				if s.labels[label] != value {
					return false
				}
			}
			return rest == "" && (metric == "" || s.metric == metric || s.metric+"_bucket" == metric)
		})
		if chosen == nil {
			return nil, p.errorf(0, "has no buckets or quantiles of %s; the closest match is %s", name, spelling.Nearest(name, lists.Distinct(usable, func(s *series) string { return s.selector() })))
		}
	}
	if !named {
		var err error
		chosen, err = p.obvious(chosen, purpose)
		if err != nil {
			return nil, err
		}
	}
	if metrics := lists.Distinct(chosen, metricOf); len(metrics) > 1 {
		return nil, &AmbiguousError{File: p.name, What: "metrics", Names: metrics}
	}
	if kinds := lists.Distinct(chosen, func(s *series) string { return s.selector(machineLabels...) }); len(kinds) > 1 && !slices.Contains(names, everything) {
		err := &AmbiguousError{File: p.name, What: "series", Names: kinds, canPool: true}
		if strings.Contains(chosen[0].metric, peerProbes) {
			return nil, fmt.Errorf("%w. These are %s", err, peerProbesProblem)
		}
		return nil, err
	}
	return chosen, nil
}

// obvious returns the series that best suit a purpose.
func (p *page) obvious(all []*series, purpose Purpose) ([]*series, error) {
	if found := matching(all, obviousMetrics[purpose]); found != nil {
		if slices.ContainsFunc(found, func(s *series) bool { return !otherFsyncs.MatchString(s.metric) }) {
			return found, nil
		}
		all = found
	}
	if times := filter(all, func(s *series) bool { return p.unitOf(s.metric) != 0 }); times != nil {
		all = times
	}
	metrics := lists.Distinct(all, func(s *series) string { return s.metric })
	if purpose == Other || all[0].metric == "" || p.stored && len(metrics) == 1 {
		return all, nil
	}
	named := Reference{File: p.name, Names: []string{"NAME"}}
	if purpose == Delay {
		return nil, p.errorf(0, "has no metric of round trips; %s. If a metric does measure the delay, use %v. It has %s",
			pingRemedy, named, list(metrics))
	}
	return nil, p.errorf(0, "lacks the metric %s; save the whole output of /metrics. "+
		"If another metric measures the same, use %v. It has %s", usualMetrics[purpose], named, list(metrics))
}

// matching returns the series that match the first pattern with any match.
func matching(all []*series, patterns []pattern) []*series {
	for _, pattern := range patterns {
		if found := filter(all, func(s *series) bool { return pattern.MatchString(s.metric) }); found != nil {
			return found
		}
	}
	return nil
}

// spansOf returns the times of a series.
func (p *page) spansOf(s *series, unit time.Duration) ([]span, error) {
	invalid := func(x sample) error {
		return p.errorf(x.line, "%s has a value that is negative, too large or not a number; save the output of /metrics again", s.metric)
	}
	if !isCount(s.count.value) {
		return nil, invalid(s.count)
	}
	var points []point
	for _, b := range s.buckets {
		bound, ok := toTime(max(0, b.key), unit)
		if b.key*float64(unit) > float64(maxTime) {
			bound, ok = unbounded, true
		}
		if !ok || !isCount(b.value) {
			return nil, invalid(b)
		}
		if n := len(points) - 1; n >= 0 && points[n].time == bound && s.buckets[0].key != b.key && (bound == 0 || bound == unbounded) {
			points = points[:n] // several bounds are outside the range of times
		}
		points = append(points, point{bound, b.value, b.line})
	}
	if points != nil {
		sortByTime(points)
		switch last := points[len(points)-1]; {
		case last.time != unbounded && s.count.line > 0:
			points = append(points, point{unbounded, s.count.value, s.count.line})
		case last.time != unbounded:
			p.warn(`lacks the bucket le="+Inf", so times above %s can be missing`, Milliseconds(last.time))
		case s.count.line > 0 && s.count.value != last.value:
			p.warn("has %.10g times in its buckets, but %.10g in line %d; the buckets are used", last.value, s.count.value, s.count.line)
		}
		return p.fromBuckets(points, true)
	}
	for _, q := range s.quantiles {
		t, ok := toTime(q.value, unit)
		switch {
		case math.IsNaN(q.value): // there was no recent measurement
			p.warn("has no recent measurement in line %d, so that series is not used", q.line)
			return nil, nil
		case !ok || !(q.key >= 0 && q.key <= 1):
			return nil, invalid(q)
		}
		points = append(points, point{t, q.key, q.line})
	}
	if s.count.line == 0 {
		return p.fromQuantiles(points, 1, 0)
	}
	return p.fromQuantiles(points, s.count.value, 0) // the sum covers the life of the process, but the quantiles only recent times
}

// isCount reports whether x can be the number or the share of some measurements.
func isCount(x float64) bool { return x == 0 || x >= 1e-100 && x <= 1e15 }
