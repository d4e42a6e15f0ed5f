//go:build !js

package run

import (
	"context"
	"fmt"
	"slices"
	"time"

	"raftzab/internal/catalog/registry"
	"raftzab/internal/random"
	"raftzab/internal/settings"
)

// These limit the sample that precedes the live trials of a registered system.
const (
	sampleTrials  = 3
	sampleTime    = 3 * time.Second
	sampleClients = 8
	sampleRate    = 200
)

// checkEncoding simulates a few trials of a live cell, and passes their messages through the system's encoding. These trials
// have the cell's parameters and faults, so they send the messages that matter. The live servers do not check their
// messages, because that would slow the measurement.
func (r registered) checkEncoding(ctx context.Context, cell *Cell) error {
	var found *registry.EncodingError
	r.onEncodingError = func(e *registry.EncodingError) {
		if found == nil {
			found = e
			return
		}
		found.Lost = slices.Compact(slices.Sorted(slices.Values(append(found.Lost, e.Lost...))))
	}
	ctx, stop := context.WithTimeout(ctx, sampleTime)
	defer stop()
	sample := sampleOf(cell)
	w, err := r.open(ctx, sample, nil)
	if err != nil {
		return err
	}
	for trial := 0; trial < sampleTrials && ctx.Err() == nil; trial++ {
		w.runTrial(trial) // any other failure is for the live trials to show
	}
	if found != nil {
		return fmt.Errorf("%s cannot run live: %w", r.Name, found)
	}
	return w.close()
}

// sampleOf returns a simulated cell that sends the kinds of messages of a live cell, but fewer of them.
func sampleOf(cell *Cell) *Cell {
	sample := &Cell{Scenario: cell.Scenario, Mode: Sim, System: cell.System, Trials: sampleTrials, Seed: cell.Seed,
		Settings: cell.Settings, AwaitsLeader: true}
	s := &sample.Settings
	s.Workload.Clients, s.Workload.Rate = min(s.Workload.Clients, sampleClients), min(s.Workload.Rate, sampleRate)
	s.Disk.Fsync = random.Always(Time(time.Millisecond))
	if s.Network.Delay.Mean() < Time(time.Millisecond) { // without a delay, clients would keep simulated time from passing
		s.Network.Delay = random.Always(Time(time.Millisecond))
	}
	s.Network.RTOMin, s.Network.RTOMax = settings.Duration(200*time.Millisecond), settings.Duration(time.Second) // a cell on loopback has none
	return sample
}
