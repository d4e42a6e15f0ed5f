package exit

import (
	"context"
	"time"

	"raftzab/bench/run"
)

// UntilInterrupted calls f, but returns run.ErrInterrupted as soon as ctx ends. The function f keeps running then, so the
// command must end, and f must not need a clean-up.
func UntilInterrupted(ctx context.Context, f func() error) error {
	done := make(chan error, 1)
	if ctx.Err() == nil {
		go func() { done <- f() }()
	}
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return run.ErrInterrupted
	}
}

type graceKey struct{}

// WithGrace gives a command some time after ctx has ended, in which it can still show what it has measured.
func WithGrace(ctx context.Context, grace time.Duration) context.Context {
	late, end := context.WithCancel(context.Background())
	context.AfterFunc(ctx, func() { time.AfterFunc(grace, end) })
	return context.WithValue(ctx, graceKey{}, late)
}

// WithinGrace is like UntilInterrupted, but waits for the time of WithGrace. Without that, it waits for f, because a library
// must leave nothing running.
func WithinGrace(ctx context.Context, f func() error) error {
	if late, ok := ctx.Value(graceKey{}).(context.Context); ok {
		return UntilInterrupted(late, f)
	}
	return f()
}
