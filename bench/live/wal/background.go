package wal

import (
	"fmt"
	"sync"
)

// A taskRunner runs background tasks and records the store's first fatal error.
type taskRunner struct {
	inline bool
	group  sync.WaitGroup
	mu     sync.Mutex
	err    error
}

func (b *taskRunner) do(f func() error) {
	if b.inline {
		b.check(f())
		return
	}
	b.group.Go(func() { b.check(f()) })
}

func (b *taskRunner) check(err error) {
	if err != nil {
		b.fail(err)
	}
}

// fail records err unless an error is already recorded, and returns the recorded error. All later writes to
// the store fail.
func (b *taskRunner) fail(err error) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err == nil {
		b.err = fmt.Errorf("wal: %w", err)
	}
	return b.err
}

func (b *taskRunner) failed() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.err
}

func (b *taskRunner) wait() { b.group.Wait() }

func (b *taskRunner) markClosed() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.err = errClosed
}
