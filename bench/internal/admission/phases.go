package admission

import (
	"context"
	"sync"
	"time"
)

// Phases keeps the starts of JVMs away from the trials of other clusters, because such a start fills the cores for about a second.
// Either clusters prepare their servers, or clusters measure. The zero value is ready for use.
type Phases struct {
	mu        sync.Mutex
	members   [2]int // by phase
	waiting   [2]int
	next      Phase // the phase that goes first when no cluster is in any
	nextTrial time.Time
}

// A Phase is what a cluster does.
type Phase int

const (
	Preparing Phase = iota
	Measuring
)

// trialInterval is the least time between the starts of two trials. Otherwise their elections would come at the same time.
const trialInterval = 1500 * time.Millisecond

const phasePoll = 10 * time.Millisecond

// Enter waits until no cluster is in the other phase, or until ctx ends. The caller must call leave before it enters again.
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
	return func() { p.update(func() { p.members[phase]-- }) }
}

func (p *Phases) update(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func (p *Phases) tryEnter(phase Phase) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	other := 1 - phase
	if p.members[other] > 0 || p.members[phase] == 0 && p.next == other && p.waiting[other] > 0 {
		return false
	}
	if phase == Measuring {
		if p.members[phase] > 0 && time.Now().Before(p.nextTrial) {
			return false
		}
		p.nextTrial = time.Now().Add(trialInterval)
	}
	p.waiting[phase]--
	p.members[phase]++
	p.next = other
	return true
}
