package tune

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"time"

	"raftzab/bench/run"
	"raftzab/experiments/exit"
)

// A Check compares real silent failures with the prediction. Times last until a write succeeds.
type Check struct {
	System      string   `json:"system"`
	Trials      int      `json:"trials"`
	Disturbed   int      `json:"disturbed"` // trials during which other programs kept the cores busy
	MeasuredMS  Estimate `json:"measured_ms"`
	PredictedMS float64  `json:"predicted_ms"`
}

const liveHead = `# Written by raftzab tune: the recommended setting on real servers, with the disk of this machine.

title = "Silent failures of %s"
question = "Does a failover take as long as predicted?"
minutes = %.1f
seed = 1
conditions = "given"

[[run]]
mode = "live"
systems = [%q]
trials = %d
boots = 2
set = { "network.rto_max" = "1s" }
`

// liveScenario returns the text of a scenario that tries a setting on the real product.
func (c *conditions) liveScenario(s setting) []byte {
	trials := 20
	if c.Quick {
		trials = 4
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, liveHead, c.For, float64(trials+2)*(s.timeout*3/2+3*time.Second).Minutes(), c.product.system, trials)
	c.writeCluster(&b)
	b.WriteString(leaderFault)
	fmt.Fprintf(&b, "\n[[case]]\nname = \"silent\"\n%s%s%s", c.product.keys(s), c.faultKeys(s, "power-off", 500*ms+2*c.roundTrip), probeKey(s))
	return b.Bytes()
}

// runLive runs the live scenario in the folder dir.
func (c *conditions) runLive(ctx context.Context, dir string, predicted *Outcome) (*Check, error) {
	cells, err := c.run(ctx, dir, live)
	if err != nil {
		return nil, err
	}
	cell := cells["silent"]
	outages := cell.Sample("outage_ms").Upper.Sample
	if len(outages) < cell.Rows.Len() || math.IsInf(outages.Mean(), 0) {
		return nil, exit.Errorf(exit.Environment, "--live: in some trials no write succeeded after the failure; do not use the recommendation before you have looked at the results in %s", dir)
	}
	check := &Check{c.product.system, len(outages), cell.Disturbed, meanOf(outages), predicted.FailoverMS.Value}
	for _, v := range run.Installed(c.product.system) {
		if v.Of == c.For {
			check.System = v.Of + " " + v.Is
		}
	}
	return check, nil
}
