package marks

import (
	"math"
	"slices"
	"strings"
	"testing"
)

// The slow disk of one follower does not change the rate.
const steadyRate = `observe = "1s"
run = [{mode = "sim", systems = ["raft"], trials = 4}]
cluster.voters = 3
workload = {clients = 2, rate = 1000, arrivals = "constant", window = "100ms"}
fault = [{at = "uniform(2s, 3s)", kind = "disk", target = "follower", fsync = "20ms"}]
figure = [{name = "f", mark = "rate"}]
`

func TestTheEndOfATrialIsNoDipInTheRate(t *testing.T) {
	for _, window := range []string{"10ms", "100ms", "10s"} {
		text := strings.Replace(steadyRate, "100ms", window, 1)
		b, _ := build(t, measured(t, text), text)
		for _, x := range b.chart.panels[0].Series[0].Points {
			if !(math.Abs(x.Values[0].X-1000) < 50) {
				t.Errorf("windows of %s have the rate %v at %v s, want 1000", window, x.Values[0].X, x.X)
			}
		}
	}
}

func TestASlowDiskIsLabelledWithItsTime(t *testing.T) {
	text := strings.Replace(steadyRate, "uniform(2s, 3s)", "2s", 1)
	b, _ := build(t, measured(t, text), text)
	texts := styledFigure{drawing: b.drawing}.texts()
	if !slices.Contains(texts, "disk: follower, fsync 20 ms") || !strings.Contains(b.caption.Text, "fsync latency of 20 ms") {
		t.Errorf("the texts are %q, and the caption is %q", texts, b.caption.Text)
	}
}

func TestTheRateEndsAtTheLimit(t *testing.T) {
	text := strings.Replace(steadyRate, `"uniform(2s, 3s)", kind = "disk", target = "follower", fsync = "20ms"`,
		`"1s", kind = "crash", target = "follower", ready = true`, 1) +
		"warmup = '1s'\nlimit = '3200ms'\nraft.election_timeout = '2500ms-3s'"
	b, _ := build(t, measured(t, text), text)
	points := b.chart.panels[0].Series[0].Points
	if last := points[len(points)-1].X; last > 3.2 {
		t.Errorf("the last point is at %v s", last)
	}
}
