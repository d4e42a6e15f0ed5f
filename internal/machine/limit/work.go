// Package limit stops simulated trials that would never end, or that would use up the memory.
// docs/limits.md describes the limits.
package limit

import (
	"errors"
	"fmt"
	"time"

	"raftzab/protocols"
)

// The limits on the events of one simulated trial.
const (
	// At one instant of simulated time, a trial may have InstantEvents, plus InstantEventsPerParty for each
	// server and client, plus InstantEventsPerEarlier for each earlier event. The last term leaves room for a
	// backlog, such as the messages that wait for a paused server.
	InstantEvents           = 1_000_000
	InstantEventsPerParty   = 1000
	InstantEventsPerEarlier = 10

	// TrialEvents is the limit for the whole trial.
	TrialEvents = 10_000_000_000

	// PaceEvents is the number of events from which a forecast for the whole trial is made.
	PaceEvents = 20_000_000

	// EventsPerLibraryStep is the number of events that one step of hashicorp/raft counts as. Such a step
	// switches between goroutines, so it takes much longer than an event.
	EventsPerLibraryStep = 10
)

// Every error of Work.Check wraps ErrWork. It also wraps ErrStandstill if one instant has too many events.
var (
	ErrWork       = errors.New("too much work")
	ErrStandstill = fmt.Errorf("%w: simulated time stands still", ErrWork)
)

// A Work checks the events of one trial against the limits. It uses only event counts and simulated times,
// so the same seed always gives the same result.
type Work struct {
	Parties int            // number of servers and clients
	End     protocols.Time // earliest time at which the trial can end

	Progress *Progress      // receives the state at each check; can be nil
	Start    protocols.Time // Progress.Share counts from this time, because little happens before it
	Delay    protocols.Time // by how much the trial has postponed Start and End; only Progress.Share uses it

	instant mark // first check at the current simulated time
	pace    mark // check at which the last forecast was made
}

// A mark is a simulated time and the number of events up to that time.
type mark struct {
	at     protocols.Time
	events uint64
}

// Check returns an error if the trial has passed a limit, or would pass TrialEvents at its current pace. The
// argument events is the number of events since the start of the trial.
func (w *Work) Check(now protocols.Time, events uint64) error {
	if now != w.instant.at {
		w.instant = mark{now, events}
	}
	if p := w.Progress; p != nil {
		p.simulated = time.Duration(max(0, now-w.Delay-w.Start))
		p.Share = min(1, float64(p.simulated)/float64(max(1, w.End-w.Start)))
		p.events, p.instant = events, events-w.instant.events
		if p.simulated == 0 {
			p.idleEvents = events
		}
	}
	allowed := InstantEvents + InstantEventsPerParty*uint64(w.Parties) + InstantEventsPerEarlier*w.instant.events
	if events-w.instant.events > allowed {
		return fmt.Errorf("%w at %v, for more than %d events", ErrStandstill, time.Duration(now), allowed)
	}
	if events-w.pace.events < PaceEvents || now == w.pace.at && events <= TrialEvents {
		return nil
	}
	recent, took := events-w.pace.events, now-w.pace.at
	w.pace = mark{now, events}
	if float64(events)+float64(recent)*float64(max(0, w.End-now))/float64(max(1, took)) > TrialEvents {
		return fmt.Errorf("%w: the last %d million events took %v of simulated time, so the trial would pass the limit of %d billion events",
			ErrWork, recent/1e6, time.Duration(took), int(TrialEvents/1e9))
	}
	return nil
}
