package lab

import (
	"errors"
	"slices"
	"time"

	"raftzab/bench/run"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// withActionsOnTime returns the cell of a Setup, and by how much its trial is postponed. The actions in the cell are earlier
// by that time. If an action comes while the trial waits for its leader, the trial does not wait.
func (s *Setup) withActionsOnTime() (cell *run.Cell, delay protocols.Time, err error) {
	faults := len(s.Settings.Faults) - s.AddedFaults
	requests := len(s.Settings.Requests) - s.AddedRequests
	if min(faults, requests, s.AddedFaults, s.AddedRequests) < 0 {
		return nil, 0, errors.New("lab: the numbers of added faults and requests do not fit the settings")
	}
	if s.Basic {
		return s.cell(), 0, nil
	}
	cell = s.cell()
	cell.Settings.Faults = cell.Settings.Faults[:faults]
	cell.Settings.Requests = cell.Settings.Requests[:requests]
	delay, err = s.delayOf(cell)
	if err != nil || s.AddedFaults+s.AddedRequests == 0 {
		return cell, delay, err
	}
	cell = s.cell()
	if followWarmup := advanceActions(&cell.Settings, faults, requests, delay); followWarmup || delay == 0 {
		if withActions, err := s.delayOf(cell); err != nil || withActions == delay {
			return cell, delay, err
		}
	}
	cell = s.cell()
	cell.AwaitsLeader = false
	stepper, err := run.NewStepper(cell, s.Trial, nil, nil)
	if err != nil {
		return nil, 0, err
	}
	delay, _ = stepper.Postponed() // by the phase of the heartbeats
	advanceActions(&cell.Settings, faults, requests, delay)
	return cell, delay, nil
}

// delayOf simulates the start of the trial in a cell, and returns by how much it is postponed.
func (s *Setup) delayOf(cell *run.Cell) (protocols.Time, error) {
	const step = protocols.Time(100 * time.Millisecond)
	stepper, err := run.NewStepper(cell, s.Trial, nil, nil)
	violation := ""
	for until := step; err == nil; until += step {
		if delay, waits := stepper.Postponed(); !waits || violation != "" {
			return delay, nil
		}
		violation, err = stepper.Run(until)
	}
	return 0, err
}

// advanceActions makes the faults and requests from the given indexes on earlier by d. It reports whether all of them still
// follow the warm-up.
func advanceActions(x *settings.Settings, firstFault, firstRequest int, d protocols.Time) bool {
	x.Faults = slices.Clone(x.Faults)
	x.Requests = slices.Clone(x.Requests)
	followWarmup := true
	advance := func(at protocols.Time) protocols.Time {
		followWarmup = followWarmup && at-d >= x.Warmup.Time()
		return max(0, at-d)
	}
	for i := firstFault; i < len(x.Faults); i++ {
		x.Faults[i].At = random.Always(advance(x.Faults[i].At.Least()))
	}
	for i := firstRequest; i < len(x.Requests); i++ {
		x.Requests[i].At = settings.Duration(advance(x.Requests[i].At.Time()))
	}
	return followWarmup
}
