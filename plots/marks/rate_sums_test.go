package marks

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

const allOverTime = `
[[figure]]
name = "f"
mark = "rate"
measures = ["mean(throughput_ops_s)", "mean(reads_failed)", "mean(writes_failed)", "max(t_max_ms)", "mean(terms)",
	"mean(reads)", "mean(writes)", "mean(stale)"]
`

// randomWorkload returns a scenario whose time series begins with a healthy cluster. If it is aligned, all windows are complete.
func randomWorkload(random *rand.Rand, isAligned bool) string {
	pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	at, window := pick("1500ms", "2s"), pick("50ms", "100ms", "500ms")
	if !isAligned {
		at, window = "uniform(1200ms, 2s)", fmt.Sprint(20+random.IntN(700), "ms")
	}
	return fmt.Sprintf(`seed = %d
conditions = "equal"
observe = "2s"
run = [{mode = "sim", systems = [%q], trials = 2}]
cluster.voters = %s
network.delay = %q
workload = {clients = 4, reads = 0.6, keys = 2, window = %q, timeout = %q%s}
fault = [{at = %q, kind = %q, target = %q%s}]
`, 1+random.IntN(1000), pick("raft", "zab", "etcd", "zookeeper"), pick("3", "5"), pick("5ms", "uniform(2ms, 12ms)"),
		window, pick("200ms", "1s"), pick(", rate = 200", ", rate = 100, arrivals = 'constant'", ", rate = 300, stay = true", ""),
		at, pick("crash", "isolate", "pause", "power-off"), pick("leader", "follower", "majority"), pick("", ", for = '700ms'"))
}

func isClose(a, b results.Number) bool { return math.Abs(float64(a-b)) <= 1e-6*max(1, float64(b)) }

func TestWindowsAddUpToTheColumnsOfTheirTrial(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range need.Sample(12, 60) {
		text := randomWorkload(random, false)
		d := measured(t, text+allOverTime)
		for _, trial := range d.Trials.List() {
			var sum results.Window
			var ended, seconds results.Number
			for _, w := range d.Windows {
				if w.Trial != trial.Trial {
					continue
				}
				ended, seconds = ended+results.Number(w.Reads+w.Writes), seconds+w.Length/1000
				sum.DueReads, sum.DueWrites = sum.DueReads+w.DueReads, sum.DueWrites+w.DueWrites
				sum.ReadsFailed, sum.WritesFailed, sum.Terms = sum.ReadsFailed+w.ReadsFailed, sum.WritesFailed+w.WritesFailed, w.Terms
				if w.DueReads > 0 {
					sum.Stale, sum.TimeMost = sum.Stale+w.Stale*w.DueReads, max(sum.TimeMost, w.TimeMost)
				} else if w.Stale >= 0 || w.TimeMost >= 0 {
					t.Errorf("a window without reads has a staleness:\n%s", text)
				}
			}
			for name, got := range map[string]results.Number{"reads": sum.DueReads, "writes": sum.DueWrites,
				"reads_failed": sum.ReadsFailed, "writes_failed": sum.WritesFailed, "throughput_ops_s": ended / seconds,
				"stale": sum.Stale / sum.DueReads, "t_max_ms": sum.TimeMost, "terms": sum.Terms} {
				if want := trial.Value(name).(results.Number); !isClose(got, want) {
					t.Errorf("trial %d has %s = %v, and its windows have %v:\n%s", trial.Trial, name, want, got, text)
				}
			}
		}
		if got, want := fmt.Sprint(d.Trials.List()), fmt.Sprint(measured(t, text).Trials.List()); got != want {
			t.Errorf("the figure changes the trials from\n%s to\n%s in\n%s", want, got, text)
		}
	}
}

func TestCurvesAddUpToTheColumnsOfTheirTrials(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	for range need.Sample(4, 16) {
		text := randomWorkload(random, true) + allOverTime
		d := measured(t, text)
		b, _ := build(t, d, text)
		first, second := d.Trials.At(0), d.Trials.At(1)
		curve := func(i int) (area, highest, last results.Number) {
			points := b.chart.panels[i].Series[0].Points
			for _, x := range points {
				last = results.Number(x.Values[0].X)
				if last >= 0 {
					area, highest = area+last*results.Number(points[1].X-points[0].X), max(highest, last)
				}
			}
			return area, highest, last
		}
		seconds := (d.Windows[len(d.Windows)-1].At + d.Windows[0].Length) / 1000
		operations, _, _ := curve(0)
		failedReads, _, _ := curve(1)
		failedWrites, _, _ := curve(2)
		_, stalest, _ := curve(3)
		_, _, terms := curve(4)
		reads, _, _ := curve(5)
		writes, _, _ := curve(6)
		for name, x := range map[string][2]results.Number{
			"throughput":       {operations / seconds, (first.Throughput + second.Throughput) / 2},
			"reads and writes": {reads + writes, operations},
			"failed reads":     {failedReads, (first.ReadsFailed + second.ReadsFailed) / 2},
			"failed writes":    {failedWrites, (first.WritesFailed + second.WritesFailed) / 2},
			"staleness":        {stalest, max(first.TimeMost, second.TimeMost)},
			"terms":            {terms, (first.Terms + second.Terms) / 2},
		} {
			if !isClose(x[0], x[1]) {
				t.Errorf("the curve of %s gives %v, want %v:\n%s", name, x[0], x[1], text)
			}
		}
	}
}
