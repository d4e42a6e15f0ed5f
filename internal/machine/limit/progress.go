package limit

import (
	"context"
	"time"
)

// A Progress records how far the trials of one worker have come. It allows a forecast from a trial that was
// stopped early. Read it only after the worker has stopped.
type Progress struct {
	Begun int     // number of trials that have begun
	Share float64 // finished part of the last trial, from 0 to 1

	earlier uint64  // events of the trials before the last one
	events  uint64  // events of the last trial
	instant uint64  // those of these events that happened at the current simulated time
	heap    float64 // bytes in use before the first trial

	idleEvents uint64        // events of the last trial before Work.Start
	simulated  time.Duration // simulated time of the last trial since Work.Start
}

// A forecast from a part of the first trial needs this much work after Work.Start.
const (
	forecastEvents = 4000
	forecastTime   = time.Millisecond
)

// Trials returns the number of finished trials, plus the finished part of the last one. It returns 0 if the first trial has
// stopped too early for a forecast.
//
// Such a trial has spent its time on the start of the servers, and on the first requests, which all clients may send at once.
// Its Share can be a millionth, and a forecast would multiply these one-time costs by a million.
func (p *Progress) Trials() float64 {
	hasPace := p.events-p.idleEvents >= forecastEvents && p.simulated >= forecastTime
	if p.Begun <= 1 && p.Share < 1 && !hasPace {
		return 0
	}
	return float64(p.Begun-1) + p.Share
}

type progressKey struct{}

// WithProgress returns a context whose trials record their progress.
func WithProgress(parent context.Context) (context.Context, *Progress) {
	p := &Progress{heap: readHeap().used}
	return context.WithValue(parent, progressKey{}, p), p
}

// BeginTrial counts a new trial in the Progress of a context, and returns that Progress. It returns nil if the
// context has no Progress.
func BeginTrial(ctx context.Context) *Progress {
	p, _ := ctx.Value(progressKey{}).(*Progress)
	if p != nil {
		*p = Progress{Begun: p.Begun + 1, earlier: p.Events(), heap: p.heap}
	}
	return p
}

// Events returns the events of all trials, as far as their last checks have counted them.
func (p *Progress) Events() uint64 { return p.earlier + p.events }

// NearsWorkLimit reports whether the last trial would reach a limit on events at its pace so far.
func (p *Progress) NearsWorkLimit() bool {
	return p.instant > InstantEvents/100 || p.Share > 0 && float64(p.events)/p.Share > TrialEvents
}

// NearsMemoryLimit reports whether the first trial is unfinished, and may fill half of the free memory at its
// pace so far. A trial that was stopped before its clients began has no pace yet, so it may.
func (p *Progress) NearsMemoryLimit() bool {
	h := readHeap()
	return p.Begun <= 1 && (p.Share <= 0 || (h.used-p.heap)/p.Share > readRoom().total(h.free)/2)
}
