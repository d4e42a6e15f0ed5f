package caption

import (
	"testing"

	"raftzab/results"
)

func TestCaptionsNameTheClientsOfProducts(t *testing.T) {
	cell := func(mode, system, settings string) results.Cell {
		return results.Cell{Mode: mode, System: system, Settings: []byte(settings)}
	}
	stock := cell("live", "zookeeper", `{"Clients": {"Library": "stock", "Deadline": "5s", "SessionTimeout": "18s"},
		"Workload": {"Preload": true, "Keys": 1000000, "ValueSize": 128}}`)
	for _, c := range []struct {
		cell    results.Cell
		y, want string
	}{
		{cell("live", "zookeeper", "{}"), "mean(outage_ms)", "The testbed's own clients reconnect within 2 ms.\n"},
		{cell("live", "zookeeper", "{}"), "mean(rounds)", "\n"},
		{cell("sim", "zookeeper", "{}"), "mean(outage_ms)", "\n"},
		{stock, "mean(rounds)",
			"Stock clients use go-zookeeper/zk (deadline 5 s, session timeout 18 s). " +
				"The servers start with 1,000,000 keys of 128 bytes.\n"},
	} {
		got := draftOf(c.y, c.cell)
		got.addClients()
		if got.String() != c.want {
			t.Errorf("the caption of %s is %q, want %q", c.y, got.String(), c.want)
		}
	}
}
