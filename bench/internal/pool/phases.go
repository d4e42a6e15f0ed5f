package pool

import (
	"context"
	"sync"
	"time"
)

// Phases keeps the starts of JVMs away from the trials of other clusters, because such a start fills the cores for about a second.
// All clusters that are at work are in the same phase, and the others are idle. The zero value is ready for use.
type Phases struct {
	mu        sync.Mutex
	current   Phase
	members   int
	waiting   [phaseCount]int
	nextTrial time.Time
}

// A Phase is what a cluster does.
type Phase int

const (
	Preparing         Phase = iota // any number of clusters start their servers, or warm them up
	MeasuringAlone                 // one cluster runs a trial
	MeasuringTogether              // clusters begin their trials one trialInterval apart
	phaseCount
)

// trialInterval is the least time between the starts of two trials. Otherwise their elections would come at the same time.
const trialInterval = 1500 * time.Millisecond

const phasePoll = 10 * time.Millisecond

// Enter waits until the caller may work in a phase, or until ctx ends. The caller must call leave before it enters again.
func (p *Phases) Enter(ctx context.Context, phase Phase) (leave func()) {
	p.update(func() { p.waiting[phase]++ })
	for !p.tryEnter(phase) {
		select {
		case <-ctx.Done():
			p.update(func() { p.waiting[phase]-- })
			return func() {}
		case <-time.After(phasePoll):
		}
	}
	return func() { p.update(func() { p.members-- }) }
}

func (p *Phases) update(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func (p *Phases) tryEnter(phase Phase) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.admits(phase) {
		return false
	}
	if phase == MeasuringTogether {
		p.nextTrial = time.Now().Add(trialInterval)
	}
	p.waiting[phase]--
	p.members++
	p.current = phase
	return true
}

// admits reports whether a cluster may enter a phase now. The phase changes only when no cluster is waiting for the current one,
// which keeps the clusters synchronized so that their JVMs start at the same time.
func (p *Phases) admits(phase Phase) bool {
	switch {
	case phase != p.current:
		return p.members == 0 && p.waiting[p.current] == 0
	case p.members == 0 || phase == Preparing:
		return true
	}
	return phase == MeasuringTogether && !time.Now().Before(p.nextTrial)
}
