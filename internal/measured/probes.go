package measured

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"raftzab/internal/lists"
	"raftzab/internal/text/prose"
)

// This file turns the runs of ping or mtr into times and a loss.

// reading returns the times of the hosts that the names select.
func (p *pingParser) reading(names []string) (reading, error) {
	hostOf := func(r *pingRun) string { return r.host }
	runs := filter(p.runs, func(r *pingRun) bool {
		return r.host != "" || len(p.byName) == 0 || r.replies() > 0 || r.summary != nil
	})
	hosts := lists.Distinct(runs, hostOf)
	for _, name := range names {
		if name != everything && p.byName[name] == nil {
			return reading{}, p.errorf(0, "has no host %q; specify one of %s", name, list(hosts))
		}
	}
	switch {
	case len(names) == 0 && len(hosts) > 1:
		return reading{}, &AmbiguousError{File: p.name, What: "hosts", Names: hosts, canPool: true}
	case len(names) > 0 && !slices.Contains(names, everything):
		runs = filter(runs, func(r *pingRun) bool { return slices.Contains(names, r.host) || slices.Contains(names, r.address) })
	}
	x := reading{format: p.program, name: list(lists.Distinct(runs, hostOf)), unit: "ms", roundTrip: true}
	for _, r := range runs {
		p.addRun(&x, r)
	}
	if x.count == 0 {
		return x, p.errorf(0, "is the output of %s, but has no reply with a time; check that the host answers, and measure again", p.program)
	}
	if p.duplicates.n > 0 {
		p.note("duplicate replies are not used: %v", p.duplicates)
	}
	if p.skipped.n > 0 {
		p.warn("has text that is not a complete reply of ping, and is not used: %v", p.skipped)
	}
	return x, nil
}

// addRun adds the times and the loss of a run to x.
func (p *pingParser) addRun(x *reading, r *pingRun) {
	sent, received := r.sent, r.received
	switch failed := int64(r.failures.n); {
	case r.counted && r.replies() > 0 && r.replies()+failed == sent: // Windows counts "host unreachable" as received
		received = r.replies()
	case r.counted:
	case len(r.answered) > 0:
		first := r.latest
		for n := range r.answered {
			first = min(first, n)
		}
		if r.started {
			first = min(first, 1)
		}
		sent, received = int64(r.latest-first+1), r.replies()
		if sent > received {
			p.warn("has no summary, so each missing sequence number counts as a lost packet")
		}
	default:
		sent, received = r.replies()+failed, r.replies()
		if failed > 0 {
			p.warn("has no summary, so each line without a time counts as a lost packet: %v", r.failures)
		}
	}
	x.probes, x.lost = x.probes+max(sent, received), x.lost+max(0, sent-received)
	if r.replies() == r.untimed && r.summary != nil {
		p.warn("has only the summary of %s, so the median and the 99th percentile are estimates; use the line of each reply of ping", p.program)
		x.spans, x.count = append(x.spans, fromSummary(r.summary, float64(max(1, received)))...), x.count+max(1, received)
		return
	}
	if r.replies() != received {
		p.warn("has the lines of %s, but its summary counts %d; only the lines give times", prose.Counted(int(r.replies()), "answer"), received)
	}
	for _, t := range r.times {
		x.spans = append(x.spans, span{t, t, 1})
	}
	if r.belowOne > 0 {
		x.spans = append(x.spans, span{0, time.Millisecond, float64(r.belowOne)})
		p.note("the times below 1 ms are spread evenly from 0 to 1 ms")
	}
	x.count += r.replies() - r.untimed
	if r.replies() == received {
		p.addInterruptions(x, r, sent)
	}
}

// addInterruptions adds the times in which three or more probes in a row were lost.
func (p *pingParser) addInterruptions(x *reading, r *pingRun, sent int64) {
	interval := cmp.Or(r.period/time.Duration(max(1, sent-1)), time.Second)
	x.period += time.Duration(sent) * interval
	answered := filter(slices.Sorted(maps.Keys(r.answered)), func(n int) bool { return r.answered[n] })
	for i := 1; i < len(answered); i++ {
		lost := answered[i] - answered[i-1] - 1
		if lost < 3 {
			continue
		}
		x.interruptions = append(x.interruptions, time.Duration(min(float64(lost)*float64(interval), float64(maxTime))))
		if r.period == 0 {
			p.warn("has interruptions, but not the time between its probes, which counts as 1 s; keep the summary of Linux's ping")
		}
	}
}

// fromSummary returns spans with a given minimum, mean and maximum, and with the standard deviation if the
// summary has one.
func fromSummary(summary []time.Duration, weight float64) []span {
	low, middle, high := summary[0], summary[1], summary[2]
	switch {
	case high == 0: // Windows rounds down to whole milliseconds
		return []span{{0, time.Millisecond, weight}}
	case low == middle || middle == high:
		return []span{{middle, middle, weight}}
	}
	// One span on each side of the mean has the variance below*above/3. Weight at the mean lowers the variance,
	// and weight at the extremes raises it, up to three times.
	below, above, ratio := float64(middle-low), float64(high-middle), 1.0
	if len(summary) > 3 {
		ratio = min(3, 3*float64(summary[3])*float64(summary[3])/(below*above))
	}
	center, extremes := max(0, 1-ratio), max(0, (ratio-1)/2)
	left, right, even := weight*above/(below+above), weight*below/(below+above), max(0, 1-center-extremes)
	return []span{{low, low, left * extremes}, {low, middle, left * even}, {middle, middle, weight * center},
		{middle, high, right * even}, {high, high, right * extremes}}
}
