// Package stopwatch measures how long work takes, without the time in which it waits for a core. So other work on the
// machine does not change an estimate that comes from such a measurement.
package stopwatch

import (
	"context"
	"time"
)

// A Stopwatch measures the CPU time of work that runs on one core.
type Stopwatch struct {
	wall time.Time
	cpu  time.Duration
}

// Start returns a running Stopwatch.
func Start() Stopwatch {
	cpu, _ := ofProcess()
	return Stopwatch{time.Now(), cpu}
}

// Elapsed returns the CPU time since the start, or the wall time if the operating system reports no CPU time.
//
// Goroutines move between threads, so we can only read the CPU time of the whole process. That time includes the garbage
// collector on the other cores. Work on one core cannot need more than the wall time, so the smaller time is the better one.
func (s Stopwatch) Elapsed() time.Duration {
	wall := time.Since(s.wall)
	if cpu, ok := ofProcess(); ok {
		return min(wall, cpu-s.cpu+resolution) // without the resolution, short work would seem to take no time
	}
	return wall
}

// WithTimeout is like context.WithTimeout, but the context ends when the Stopwatch reaches the limit.
func (s Stopwatch) WithTimeout(parent context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(parent)
	go func() {
		defer cancel()
		for ctx.Err() == nil && s.Elapsed() < limit {
			select {
			case <-ctx.Done():
			case <-time.After(max(time.Millisecond, limit-s.Elapsed())): // the Stopwatch is never faster than the wall clock
			}
		}
	}()
	return ctx, cancel
}
