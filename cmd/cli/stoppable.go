package cli

import (
	"context"
	"errors"
	"fmt"

	"raftzab/bench/run"
	"raftzab/internal/limit"
)

// runStoppable calls f, and returns early after Ctrl-C or when the memory runs out. The argument advice says
// how to use less memory. After an early return f keeps running, so the command must end, and f must not need
// a clean-up.
func runStoppable(ctx context.Context, advice string, f func() error) error {
	ctx, stop := limit.WatchMemory(ctx)
	defer stop()
	done := make(chan error, 1)
	go func() { done <- f() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	if err := context.Cause(ctx); errors.Is(err, limit.ErrMemory) {
		return fmt.Errorf("%w; %s", err, advice)
	}
	return run.ErrInterrupted
}
