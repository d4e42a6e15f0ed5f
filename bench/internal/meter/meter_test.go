package meter

import (
	"math"
	"time"

	"raftzab/bench/internal/schedule"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/protocols"
)

const (
	ms     = Time(time.Millisecond)
	second = Time(time.Second)
)

func isNumber(x results.Number) bool { return !math.IsNaN(float64(x)) }

func threeVoters() *schedule.Schedule {
	faults := new(schedule.Schedule)
	faults.Reset(&schedule.Config{Voters: 3}, 0)
	return faults
}

// useMeter prepares a single meter for a trial with probes and three voters.
func useMeter(m meter, c Config, view fault.View) {
	c.Servers = 3
	c.Voters = 3
	c.HasWriters = true
	m.reset(&c)
	m.attach(&cluster{view: view, faults: threeVoters(), probes: new(Probes)})
}

// A timedEvent is an event of a server.
type timedEvent struct {
	at     Time
	server NodeID
	protocols.Event
}

// rowAfter returns the row of a trial with three voters and the given events. Its warm-up ends at 1 s, and the trial ends
// at 10 s. Like a driver, it passes only the events that a meter has asked for.
func rowAfter(c Config, events []timedEvent) *results.Trial {
	c.Servers = 3
	c.Voters = 3
	var s Set
	s.Reset(&c, make(statusView, 3), threeVoters(), 0)
	s.EndWarmupAt(second)
	for _, e := range events {
		if s.Listen()&protocols.Events(e.Kind) != 0 {
			s.Observe(e.at, e.server, &e.Event)
		}
	}
	s.Poll(10*second, true)
	s.Finish()
	row := s.FailoverRow()
	s.Report(row)
	return new(row.Encode())
}
