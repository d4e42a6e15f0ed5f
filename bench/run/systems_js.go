package run

import "context"

// A browser has no processes, and the systems of others are left out.
type liveSupport struct{}

// Systems are all systems, in the order in which figures list them.
var Systems = []*System{raftSystem, zabSystem}

// worker opens what runs the trials of a cell.
func (s *System) worker(ctx context.Context, cell *Cell) (worker, error) {
	return s.open(ctx, cell, nil)
}
