package measured

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A style is one way to write a table.
type style struct {
	separator, mark, group string
	unit                   time.Duration
	title, utf16           bool
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func drawStyle(r *rand.Rand) style {
	s := style{separator: pick(r, ",", ";", "\t", "|", "   "), mark: pick(r, ".", ","), unit: pick(r, time.Microsecond, time.Millisecond, time.Second), title: r.IntN(2) == 0, utf16: r.IntN(4) == 0}
	s.group = pick(r, "", "'", "\u202f", string(rune(otherMark(s.mark[0]))))
	return s
}

func (s style) number(x float64) string {
	whole, fraction, _ := strings.Cut(strconv.FormatFloat(x, 'f', -1, 64), ".")
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + s.group + whole[i:]
	}
	return strings.TrimSuffix(whole+s.mark+fraction, s.mark)
}

func (s style) time(t time.Duration) string { return s.number(float64(t) / float64(s.unit)) }

func (s style) table(rows [][]string) string {
	var b strings.Builder
	if s.title {
		b.WriteString("Measured on db1, 3 March 2026\n\n")
	}
	for i, cells := range rows {
		cells = slices.Clone(cells)
		for j, c := range cells {
			if s.separator == "," && strings.Contains(c, ",") {
				cells[j] = `"` + c + `"`
			}
		}
		if s.separator != "|" {
			fmt.Fprintln(&b, strings.Join(cells, s.separator))
			continue
		}
		fmt.Fprintf(&b, "| %s |\n", strings.Join(cells, " | "))
		if i == 0 {
			fmt.Fprintf(&b, "|%s\n", strings.Repeat("---|", len(cells)))
		}
	}
	if s.utf16 {
		return littleEndian(b.String())
	}
	return b.String()
}

// A generator writes a file from rising times and their counts. It returns the text, and the number of
// measurements that the file has up to each time.
type generator func(s style, times []time.Duration, counts []int) (string, []int)

func cumulate(counts []int) (sums []int) {
	sum := 0
	for _, n := range counts {
		sum += n
		sums = append(sums, sum)
	}
	return sums
}

func oneEach(times []time.Duration) []int { return cumulate(slices.Repeat([]int{1}, len(times))) }

func tableOf(header string, weights func([]int) []int) generator {
	return func(s style, times []time.Duration, counts []int) (string, []int) {
		rows := [][]string{strings.Split(strings.ReplaceAll(header, "U", unitSymbols[s.unit]), ",")}
		for i, t := range times {
			rows = append(rows, []string{s.time(t), s.number(float64(weights(counts)[i]))}[:len(rows[0])])
		}
		if len(rows[0]) == 1 {
			return s.table(rows), oneEach(times)
		}
		return s.table(rows), cumulate(counts)
	}
}

func linesOf(line func(i int, t time.Duration) string) generator {
	return func(_ style, times []time.Duration, _ []int) (text string, sums []int) {
		for i, t := range times {
			text += line(i, t) + "\n"
		}
		return text, oneEach(times)
	}
}

var generators = map[string]generator{
	"column":     tableOf("delay (U)", slices.Clone),
	"histogram":  tableOf("delay_U,frequency", slices.Clone),
	"cumulative": tableOf("le_U,count", cumulate),
	"ping": linesOf(func(i int, t time.Duration) string {
		return fmt.Sprintf("64 bytes from 192.0.2.2: icmp_seq=%d ttl=52 time=%v ms", i, float64(t)/1e6)
	}),
	"fio log": linesOf(func(i int, t time.Duration) string { return fmt.Sprintf("%d, %d, 1, 4096, 0", i, t) }),
	"Prometheus": func(_ style, times []time.Duration, counts []int) (text string, sums []int) {
		sums = cumulate(counts)
		for i, t := range times {
			text += fmt.Sprintf("a_seconds_bucket{le=\"%v\"} %v\n", t.Seconds(), float64(sums[i]))
		}
		return text + fmt.Sprintf("a_seconds_bucket{le=\"+Inf\"} %d\n", sums[len(sums)-1]), sums
	},
	"fio": func(_ style, times []time.Duration, counts []int) (text string, sums []int) {
		sums, text = cumulate(counts), "sync percentiles (nsec):\n"
		for i, t := range times {
			text += fmt.Sprintf(" | %.12fth=[%d],\n", 100*float64(sums[i])/float64(sums[len(sums)-1]), t)
		}
		return text, sums
	},
}

// drawTimes returns rising times. The last one has decimals that reveal the decimal mark in each unit.
func drawTimes(r *rand.Rand, n int) (times []time.Duration) {
	t := time.Duration(0)
	for range n {
		t += time.Duration(1+r.IntN(999)) * pick(r, time.Microsecond, 100*time.Microsecond, time.Millisecond)
		times = append(times, t)
	}
	times[n-1] += 500
	return times
}

// For each time in a file, the share of the distribution up to that time must be the share in the file. That
// fails if the reader drops or changes any time or count.
func TestNoTimeAndNoCountIsDropped(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, name := range slices.Sorted(maps.Keys(generators)) {
		for range 200 {
			times := drawTimes(r, 1+r.IntN(8))
			var counts []int
			for range times {
				counts = append(counts, 1+r.IntN(pick(r, 9, 9999, 9999999)))
			}
			text, sums := generators[name](drawStyle(r), times, counts)
			var s *Samples
			f, err := clean("x_lat.1.log", text, true) // random percentiles can skip the median
			if err == nil {
				s, err = f.samples(f.recognize(Other), Reference{File: f.name}, Other)
			}
			if err != nil {
				t.Fatalf("%s: cannot read the generated text: %v\n%s", name, err, text)
			}
			total := sums[len(sums)-1]
			for i, limit := range times {
				var upTo, all float64
				for at, n := range s.Distribution.Measured.All() {
					all += float64(n)
					if time.Duration(at) <= limit+1 {
						upTo += float64(n)
					}
				}
				most, _ := s.Distribution.Most()
				if got := upTo / all * float64(total); got < float64(sums[i])-0.01 || got > float64(sums[i])+0.01 || s.Count != int64(total) && name != "fio" ||
					i > 0 && time.Duration(most) <= times[i-1] || time.Duration(most) < times[len(times)-1]*9/10 {
					t.Fatalf("%s: %v of %d times up to %v, want %d of %d\n%s", name, got, s.Count, limit, sums[i], total, text)
				}
			}
		}
	}
}

// A further number anywhere in a table must change the distribution, cause a remark, or cause an error.
func TestNoFurtherNumberIsIgnoredSilently(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	outcome := func(text string) string {
		s, err := Read(Reference{File: "x"}, text, Other)
		if err != nil {
			return err.Error()
		}
		return fmt.Sprint(s.Description, s.Count, maps.Collect(s.Distribution.Measured.All()))
	}
	for range 2000 {
		s := drawStyle(r)
		rows := [][]string{pick(r, []string{"delay_ms"}, []string{"delay_ms", "count"}, []string{"le_ms", "count"}, []string{"delay_ms", "size"}, []string{"5ms"})}
		for _, t := range drawTimes(r, 1+r.IntN(4)) {
			rows = append(rows, []string{s.number(float64(t)/1e6) + pick(r, "ms", " ms"), strconv.Itoa(1 + r.IntN(99))}[:len(rows[0])])
		}
		before, i := s.table(rows), r.IntN(len(rows))
		switch r.IntN(3) {
		case 0:
			rows = slices.Insert(rows, i, slices.Repeat([]string{"777"}, len(rows[0])))
		case 1:
			i = max(i, 1)
			rows[i] = append(rows[i], "777")
		case 2:
			rows[0] = append(rows[0], pick(r, "n", "other", "loss", "jitter_ms"))
			for i := 1; i < len(rows); i++ {
				rows[i] = append(rows[i], "777")
			}
		}
		if after := s.table(rows); outcome(before) == outcome(after) && !strings.Contains(outcome(after), "; ") && !strings.Contains(outcome(after), "not used") {
			t.Fatalf("these files both give %s\n%s\n%s", outcome(after), before, after)
		}
	}
}

func TestNoRoundTripIsDroppedOrMoved(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	regions := []string{"us", "eu west", "São Paulo", "ap-south-1"}
	for range 1000 {
		s, want := drawStyle(r), map[[2]string]time.Duration{}
		header := "rtt (" + unitSymbols[s.unit] + ")"
		matrix, pairs := [][]string{append([]string{header}, regions...)}, [][]string{{"from", "to", header}}
		for _, i := range r.Perm(len(regions)) {
			cells := []string{regions[i]}
			for j, to := range regions {
				text := pick(r, "-", "N/A", "0")
				if i < j || r.IntN(2) == 0 {
					want[[2]string{regions[i], to}] = drawTimes(r, 1)[0]
					text = s.time(want[[2]string{regions[i], to}])
				}
				cells, pairs = append(cells, text), append(pairs, []string{regions[i], to, text})
			}
			matrix = append(matrix, cells)
		}
		text := s.table(pick(r, matrix, pairs))
		got, err := ReadRoundTrips("x", text, regions)
		if err != nil || !maps.EqualFunc(got.times, want, func(a, b time.Duration) bool { return (a - b).Abs() <= 1 }) {
			t.Fatalf("%s\ngot %#v, %v\nwant %v", text, got, err, want)
		}
	}
}
