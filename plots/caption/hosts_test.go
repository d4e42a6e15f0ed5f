package caption

import (
	"strings"
	"testing"

	"raftzab/analysis"
	"raftzab/analysis/warning"
	"raftzab/internal/results"
	"raftzab/plots/figure"
)

// onHosts returns results with one cell, whose servers are 20 ms apart and 10 ms from the clients.
func onHosts(clients string) *results.Data {
	d := &results.Data{}
	d.Manifest.Cells = []results.Cell{{Mode: "live", System: "raft", Switch: true, Settings: []byte(`{"Cluster": {"Voters": 2},
		"Network": {"Delay": "1ms"}, "Workload": {"Clients": 2, "Rate": 20}, ` + clients + `}`)}}
	d.Run.Cells = []results.CellRun{{Mode: "live", System: "raft", Rows: 1, Origin: &results.Origin{Corrections: results.Format,
		Hosts: results.Hosts{{DelaysMS: []float64{0, 20}, ClientDelayMS: 10}, {DelaysMS: []float64{20, 0}, ClientDelayMS: 10}}}}}
	return d
}

func TestCaptionAndHeadingGiveOnlyTheTrueDelaysOnHosts(t *testing.T) {
	for clients, want := range map[string]struct{ caption, heading, absent string }{
		`"Clients": {"Delay": "200us"}`:             {"the clients were 10.00 ms away", "2 clients 10.00 ms away", "0.2 ms"},
		`"Clients": {"Delay": "30ms"}`:              {"one-way client delay 30 ms", "2 clients 30 ms away", "10.00"},
		`"Writers": {"Delay": "uniform(2ms, 4ms)"}`: {"the writers were at least 10.00 ms away", "2 clients,", "2-4 ms"},
		`"Clients": {}`:                             {"20.00 ms (10.00 ms to the clients) adds to", "2 clients,", "away"},
	} {
		d := onHosts(clients)
		placed := []figure.Placed{{Cell: &d.Manifest.Cells[0]}}
		c := newDraft(Subject{Figure: &figure.Figure{Y: "throughput_ops_s"}, Data: d, Placed: placed})
		c.addLoad()
		c.addOrigin()
		caption, heading := c.String(), strings.Join(c.setup.Heading(analysis.HostsOf(d, nil)), "; ")
		if !strings.Contains(caption, want.caption) || !strings.Contains(heading, want.heading) ||
			!strings.Contains(heading, "1 ms apart plus a real delay of 20.00 ms") || strings.Contains(caption+heading, want.absent) {
			t.Errorf("with %s, the caption is %q and the heading %q, want %+v", clients, caption, heading, want)
		}
	}
}

func TestTheWarningNamesTheHostThatDisturbedATrial(t *testing.T) {
	d, row := onHosts(`"Clients": {}`), results.NewTrial()
	row.Mode, row.System, row.Outcome = "live", "raft", results.OK
	row.HostProblem = "h2\x1b was unreachable for 900 ms; check the cable"
	d.Trials = results.RowsOf(row)
	sheet, got := warning.In(d).Sheet(), ""
	sheet.Add(sheet.Finder().OfAll("writes"))
	for _, w := range sheet.Warnings() {
		if w.Name == warning.Disturbed {
			got = w.String()
		}
	}
	const want = "The testbed disturbed 1 trial of Raft (!), because h2  was unreachable for 900 ms. Check the cable. [disturbed]"
	if got != want {
		t.Errorf("the warning is %q, want %q", got, want)
	}
}

// Each part of a footer is a line of its own, so it must be true without the one before.
func TestTheMachinesOfAModelAreNotThoseOfRealServers(t *testing.T) {
	live := results.Cell{Mode: "live", System: "zookeeper", Settings: []byte(`{}`)}
	for shares, want := range map[string]string{"false": "; each simulated server has", "true": "; all simulated servers share"} {
		model := results.Cell{Mode: "sim", System: "zookeeper", Settings: []byte(`{"Zab": {"SharedCores": ` + shares + `}}`)}
		c := draftOf("mean(elect_ms)", live, model)
		c.addOrigin()
		if footer := c.footer(); !strings.Contains(footer, want) || !strings.Contains(c.String(), want) {
			t.Errorf("the footer is %q and the caption %q, want %q in both", footer, c.String(), want)
		}
	}
}
