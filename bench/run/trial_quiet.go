package run

// Most of a failover is spent waiting for a timer. Probes and polls find no change between two events, so the handler sleeps
// until the simulator's next event. This changes neither the rows nor the checksum.

// A forecaster is a system that knows how long it stays as it is. See sim.Cluster.NextEvent.
type forecaster interface {
	NextEvent() Time
}

// nextProbe returns when the handler must wake for the probes, or 0. Call it after all else that can cause an event.
func (h *trialHandler) nextProbe() Time {
	p := &h.meters.Probes
	h.probesSleep = false
	if h.forecaster == nil || h.config.Timeline > 0 { // a timeline counts each write in its window
		return p.Next()
	}
	change := min(h.forecaster.NextEvent(), h.limit())
	if change <= p.Next() || !h.isProbeFutile() {
		return p.Next()
	}
	h.probesSleep = true
	return p.FirstFrom(change)
}

// lastQuietPoll returns the last poll before which nothing can happen, counting from the one that is planned next.
func (h *trialHandler) lastQuietPoll(next Time) Time {
	if h.forecaster == nil || len(h.actors) > 0 || h.figure16 != nil {
		return next
	}
	quietUntil := min(h.forecaster.NextEvent(), h.limit()) - 1
	if due := h.schedule.Next(); due != 0 {
		quietUntil = min(quietUntil, h.base+due-1)
	}
	if quietUntil < next+runStep || !h.meters.OnlyAwaitsElection() || h.cell.hasProbes() && !h.isProbeFutile() {
		return next
	}
	return next + (quietUntil-next)/runStep*runStep
}
