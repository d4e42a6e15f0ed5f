package disturbance

import (
	"strings"
	"testing"
	"time"

	"raftzab/internal/results"
)

func TestAFaultOfTheTestbedNamesItsHostAndCause(t *testing.T) {
	const ms = time.Millisecond
	for want, change := range map[string]func(e []End){
		"":                                      func(e []End) { e[1].Silence[2], e[2].Loss, e[3].Shift[1] = 60*ms, 0.005, 5*ms },
		"h2 was unreachable for 210 ms":         func(e []End) { e[0].Silence[2], e[2].Silence[3], e[1].Loss = 200*ms, 210*ms, 0.5 },
		"this machine was unreachable":          func(e []End) { e[1].Silence[0], e[3].Silence[0] = 900*ms, 900*ms },
		"the path between h1 and h3 was":        func(e []End) { e[1].Silence[3] = 150 * ms },
		"tunnel dropped 3 packets on h1":        func(e []End) { e[1].Drops = 3 },
		"lost 2.0% of the packets for h3":       func(e []End) { e[3].Loss = 0.02 },
		"the ssh connection to h2 stalled":      func(e []End) { e[2].Stall = 400 * ms },
		"moved the clock of h1 by over 80 ms":   func(e []End) { e[1].Slew = 80 * ms },
		"the real delay of h3 changed by over ": func(e []End) { e[3].Shift[0], e[3].Shift[1] = 9*ms, 9*ms },
	} {
		ends := make([]End, 4)
		for i := range ends {
			ends[i] = End{Silence: make([]time.Duration, 4), Shift: make([]time.Duration, 4)}
		}
		change(ends)
		row := results.NewTrial()
		row.HostProblem = HostProblem(ends, []string{"this machine", "h1", "h2", "h3"})
		_, remedy := OfHosts(&row)
		got := Rule{untimed: true}.Reason(&row)
		if !strings.Contains(got, want) || (got == "") != (want == "") || got != "" && remedy == "" {
			t.Errorf("the reason is %q with the remedy %q, want %q", got, remedy, want)
		}
	}
}

func TestAStoredLossWithoutAHostStillDisturbs(t *testing.T) {
	if got := (Rule{}).Reason(&results.Trial{RealLoss: 0.02}); !strings.Contains(got, "real network") {
		t.Errorf("the reason is %q", got)
	}
}
