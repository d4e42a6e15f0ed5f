package run

import "context"

// A browser has no processes, and the systems of others are left out.
type machine struct{}

// Systems are all systems, in the order in which figures list them.
var Systems = []*System{ownRaft, ownZab}

// worker opens what runs the trials of a cell.
func (s *System) worker(ctx context.Context, cell *Cell) (worker, error) {
	return s.open(ctx, cell, nil)
}
