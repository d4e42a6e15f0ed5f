package wal

import (
	"fmt"
	"sync"
)

// A background runs asynchronous tasks and records the store's first fatal error.
type background struct {
	inline bool
	group  sync.WaitGroup
	mu     sync.Mutex
	err    error
}

func (b *background) do(f func() error) {
	if b.inline {
		b.check(f())
		return
	}
	b.group.Go(func() { b.check(f()) })
}

func (b *background) check(err error) {
	if err != nil {
		b.fail(err)
	}
}

// fail records err unless an error is already recorded, and returns the recorded error. All later writes to
// the store fail.
func (b *background) fail(err error) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err == nil {
		b.err = fmt.Errorf("wal: %w", err)
	}
	return b.err
}

func (b *background) failed() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.err
}

func (b *background) wait() { b.group.Wait() }

func (b *background) markClosed() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.err = errClosed
}
