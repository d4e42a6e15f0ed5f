// Package measured reads the files in which users have their measurements: the output of ping, mtr and fio, Prometheus
// metrics, logs, tables and published values. Reading has three steps. The file clean.go cleans the text, format.go
// recognizes its format, and the file of that format parses it into spans of times.
//
// A reader accepts a file only if it has a sign of its format, and only for the purpose that this format measures.
// It uses a field, reports that it does not use the field, or refuses the file. Each error names the
// file, the cause and a remedy. docs/reference/files.md has the rules.
//
// Package textfile decodes the bytes. A reader ignores what copying adds to a file,
// such as colour codes, line numbers and timestamps. Without a unit, a table of regions takes the unit from a note
// below the table, or else assumes ms with a warning.
//
// # Ambiguous input
//
//   - For the time 1,234 or 1.234, the other numbers decide. Without such evidence a point is decimal. A comma is
//     decimal if semicolons separate the columns. With tabs, a comma is decimal if no time is a whole number of 100 or
//     more. Otherwise the file is refused. As a count, both mean 1234.
//   - In a column such as eu_to_us, "us" counts as microseconds, with a warning.
//   - Counts that never fall are cumulative under the header le, or with a +Inf row. Otherwise three such rows get a
//     warning, and more rows are refused.
//   - Several columns without a header are refused, and so is a row longer than its header.
//   - A column of labels such as p50, or of numbers such as 50, 90 and 99, makes a table a summary. It is refused unless that
//     column is named percentile or quantile.
//   - Between regions, 0, -, N/A and an empty cell mean no data, so the other direction is used.
//   - The names us-east-2, Ohio and "US East (Ohio)" all find the region "US East (Ohio) us-east-2". Several matches
//     are refused.
package measured

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/random"
	"raftzab/internal/text/prose"
)

// A Purpose says what the times in a file are needed for. It selects among the metrics of a file.
type Purpose int

const (
	Other Purpose = iota
	Delay         // one-way delay; round trips are halved
	Fsync         // duration of an fsync
	Pause         // length of a pause of a process
)

// purposes names the times of each purpose, and says how to measure them.
var purposes = map[Purpose]struct{ times, remedy string }{
	Delay: {"round trips", pingRemedy},
	Fsync: {"disk latencies", "use etcd's /metrics, or run " + FioCommand},
	Pause: {"pauses", "use a table of pauses, etcd's /metrics, or the log of a JVM with " + SafepointOption},
}

// PurposeOf returns the purpose of the file that a key of a scenario names, such as "link[0].delay".
func PurposeOf(key string) Purpose {
	name := key[strings.LastIndex(key, ".")+1:]
	return map[string]Purpose{"delay": Delay, "fsync": Fsync, "down": Pause}[name]
}

// A Description says what was read from a file.
type Description struct {
	File     string
	Format   string
	Unit     string   // unit of the times in the file
	Notes    []string // how the file was read
	Warnings []string // data that was not used, and assumptions that can change the numbers
}

// Samples are the times of one file.
type Samples struct {
	Description
	Name        string        // host, metric, job or column that was read; can be empty
	Count       int64         // number of measurements; 0 if the file does not say
	Median, P99 time.Duration // of the times in the file, before halving
	Halved      bool          // Distribution has half of each time
	Lost        int64         // number of probes without an answer, or of rows without a time
	Loss        float64       // share of Lost in all probes or rows
	Censored    float64       // share of the longest times, of which the file has only a lower bound
	Sparse      bool          // the percentiles are too far apart to spread the times evenly between them
	Period      time.Duration // how long the measurement lasted; 0 if the file does not say

	Interruptions []time.Duration      // of ping: the times in which all probes were lost
	Values        map[string][]float64 // of Prometheus: the counters and gauges by name, with a value for each series
	Servers       []string             // of Prometheus: the labels of the series that were added; each selects its series

	Distribution random.Distribution
	ranges       []span // nil if all times are exact
}

// A reading is the result of the reader of one format.
type reading struct {
	format, name, unit string
	spans              []span
	count              int64
	lost, probes       int64
	roundTrip          bool
	period             time.Duration
	interruptions      []time.Duration
	values             map[string][]float64
	servers            []string
}

// Read returns the times in text, which is the content of the file that r names.
func Read(r Reference, text string, p Purpose) (*Samples, error) {
	f, err := clean(r.File, text, false)
	if err != nil {
		return nil, err
	}
	return f.samples(f.recognize(p), r, p)
}

func (f *file) samples(kind format, r Reference, p Purpose) (*Samples, error) {
	if err := f.checkPurpose(kind, p); err != nil {
		return nil, err
	}
	x, err := kind.parse(f, r.Names, p)
	if err != nil {
		return nil, err
	}
	if totalWeight(x.spans) == 0 {
		return nil, f.errorf(0, "has no times; put one on each line")
	}
	s := &Samples{Name: printable(x.name), Count: x.count, Lost: x.lost, Halved: r.Half || x.roundTrip && p == Delay}
	s.Format, s.Period, s.Interruptions, s.Values, s.Censored = x.format, x.period, x.interruptions, x.values, f.censored
	s.Servers, s.Sparse = x.servers, f.sparse
	if slices.ContainsFunc(x.spans, func(s span) bool { return s.low < s.high }) {
		s.ranges = x.spans
	}
	switch {
	case x.roundTrip && (p == Fsync || p == Pause) && len(r.Names) == 0 && !f.stored:
		return nil, f.errorf(0, "has round trips instead of %s; %s", purposes[p].times, purposes[p].remedy)
	case r.Half || !x.roundTrip:
	case p != Delay:
		f.warn("has round trips of a network, but this key is not a delay; check the name of the file")
	case s.Probed():
		f.note("%s measures round trips, so half of each time is the one-way delay", x.format)
	default:
		f.warn("has round trips, so half of each time is the one-way delay; use %v to confirm this", Reference{File: r.File, Names: r.Names, Half: true})
	}
	if x.lost > 0 {
		s.Loss = float64(x.lost) / float64(x.probes)
	}
	s.Description = f.describe(x.format, x.unit)
	s.Median, s.P99 = median(x.spans), quantile(x.spans, 0.99)
	s.Distribution = distribution(cmp.Or(r.written, r.String()), x.spans, s.Halved)
	return s, nil
}

// Probed reports whether s is from ping or mtr, so that its Loss is that of the network.
func (s *Samples) Probed() bool { return s.Format == "ping" || s.Format == "mtr" }

// LowerBounds returns the distribution in which each time is as short as the file allows. It differs from
// s.Distribution if the file has buckets or percentiles.
func (s *Samples) LowerBounds() random.Distribution {
	if s.ranges == nil {
		return s.Distribution
	}
	spans := slices.Clone(s.ranges)
	for i := range spans {
		spans[i].high = spans[i].low
	}
	return distribution("", spans, s.Halved)
}

// OneWayLoss returns the probability of loss in each direction that explains s.Loss of the round trips. It
// has three significant digits.
func (s *Samples) OneWayLoss() float64 { return Significant(1-math.Sqrt(1-s.Loss), 3) }

// String describes s in one line.
func (s *Samples) String() string {
	parts := []string{s.Format}
	if s.Name != "" {
		parts = append(parts, s.Name)
	}
	if s.Count > 0 {
		parts = append(parts, prose.Counted(int(s.Count), "time")+" in "+s.Unit)
	} else {
		parts = append(parts, "times in "+s.Unit)
	}
	parts = append(parts, "median "+Milliseconds(s.Median), "99th percentile "+Milliseconds(s.P99))
	if s.Lost > 0 || s.Probed() {
		parts = append(parts, fmt.Sprintf("%d lost (%v%%)", s.Lost, Significant(100*s.Loss, 3)))
	}
	return s.File + ": " + strings.Join(parts, ", ")
}

// Milliseconds formats d in milliseconds, with four significant digits.
func Milliseconds(d time.Duration) string {
	return strconv.FormatFloat(Significant(float64(d)/1e6, 4), 'f', -1, 64) + " ms"
}

// Significant rounds x to a number of significant digits.
func Significant(x float64, digits int) float64 {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', digits, 64), 64)
	return x
}
