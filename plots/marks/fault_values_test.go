package marks

import (
	"strings"
	"testing"
)

func TestEventsAreLabelledWithTheirValues(t *testing.T) {
	const base = `observe = "2s"
run = [{mode = "sim", systems = ["raft"], trials = 1}]
cluster.voters = 3
workload = {clients = 1, rate = 50, window = "100ms"}
probe = {interval = "50ms", timeline = "100ms"}
`
	for keys, labels := range map[string][]string{
		"kind = 'link', delay = '20ms'}, {at = '3s', kind = 'link', delay = '30ms'": {"delay 20 ms", "delay 30 ms"},
		"kind = 'link', from = 'leader', both = true, loss = 0.05, for = '1s'":      {"loss 5%", "restored"},

		"kind = 'link', bandwidth = 2e6":                   {"2 Mbit/s"},
		"kind = 'disk', target = 'leader', fsync = '9ms'":  {"fsync 9 ms"},
		"kind = 'disk', target = 'leader', fail = true":    {"fsync fails"},
		"kind = 'clock', target = 'leader', skew = '1s'":   {"forward 1 s"},
		"kind = 'clock', target = 'leader', back = '50ms'": {"back 50 ms"},
		"kind = 'clock', target = 'leader', drift = -0.1":  {"drift -10%"},
		"kind = 'partition', groups = [[1], [2, 3]]":       {"1 + 2"},
	} {
		for _, at := range []string{"2s", "uniform(2s, 2.4s)"} {
			text := base + "fault = [{at = '" + at + "', " + keys + "}]\n"
			d := measured(t, text)
			for _, mark := range []string{"rate", "timeline"} {
				b, _ := build(t, d, text+"figure = [{name = 'f', width = 'page', mark = '"+mark+"'}]")
				texts := strings.Join(styledFigure{drawing: b.drawing}.texts(), "|")
				for _, label := range labels {
					if strings.Count(texts, label) != 1 {
						t.Errorf("%s of %s at %s: the texts are %q, want %q once", mark, keys, at, texts, label)
					}
				}
			}
		}
	}
}
