package parallel

import (
	"errors"
	"runtime"
	"testing"
)

func TestTheErrorDoesNotDependOnTiming(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	first, secondHasFailed := errors.New("first"), make(chan struct{})
	var g Group
	g.Go(func() error {
		<-secondHasFailed
		return first
	})
	g.Go(func() error { return errors.New("second") })
	g.Go(func() error { // It gets the slot of the second.
		close(secondHasFailed)
		return nil
	})
	if err := g.Wait(); err != first {
		t.Errorf("error = %v, want that of the function that was started first", err)
	}
}
