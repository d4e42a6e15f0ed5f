// Package parallel runs a few large pieces of work side by side, with the outcome of running them in order.
package parallel

import (
	"runtime"
	"sync"
)

// most limits a group even on many cores, because each piece can hold the rows of a whole scenario, or a large image.
const most = 4

// A Group runs functions. Only one goroutine may call its methods. The zero value is ready for use.
type Group struct {
	running sync.WaitGroup
	slots   chan struct{}
	errs    []*error
}

// Go waits for a free core, and starts f.
func (g *Group) Go(f func() error) {
	if g.slots == nil {
		g.slots = make(chan struct{}, min(most, runtime.GOMAXPROCS(0)))
	}
	err := new(error)
	g.errs = append(g.errs, err)
	g.slots <- struct{}{}
	g.running.Go(func() {
		defer func() { <-g.slots }()
		*err = f()
	})
}

// Wait waits for all functions. It returns the error of the first one that was started and has failed.
func (g *Group) Wait() error {
	g.running.Wait()
	for _, err := range g.errs {
		if *err != nil {
			return *err
		}
	}
	return nil
}
