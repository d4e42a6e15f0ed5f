package run

import "context"

// liveSupport is empty, because a browser has no processes.
type liveSupport struct{}

// openWorker returns a new worker for the trials of a cell.
func (s *System) openWorker(ctx context.Context, cell *Cell) (worker, error) {
	return s.open(ctx, cell, nil)
}
