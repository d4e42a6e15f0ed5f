//go:build !js

package run

import (
	"errors"
	"fmt"
	"time"

	"raftzab/bench/fault"
)

// noticeReset is the time that servers get to report a broken connection, so that the wait for their readiness sees it.
const noticeReset = Time(500 * time.Millisecond)

// renewConnections resets the connections whose links the previous trial has changed. A longer delay grows their congestion
// window, and Linux keeps that window while heartbeats flow. The next trial would then skip the stall of a full window, and
// show about half the staleness. The relay needs no reset, because its delays are invisible to TCP.
func (w *liveWorker) renewConnections() error {
	if w.lastRecord == nil || w.relay != nil {
		return nil
	}
	var resets []fault.Fault
	for _, f := range w.lastRecord.Faults {
		if f.Kind == fault.Link && !f.Back {
			resets = append(resets, fault.Fault{Kind: fault.Reset, From: f.From, To: f.To})
		}
	}
	if resets == nil {
		return nil
	}
	err := w.inject(resets)
	if errors.Is(err, errors.ErrUnsupported) {
		const note = "%s: warning: each trial inherits the congestion windows of the previous one: %v"
		w.cell.stats.addNote(fmt.Sprintf(note, w.cell, err))
		return nil
	}
	return errors.Join(err, w.between(noticeReset, func(Time) {}))
}
