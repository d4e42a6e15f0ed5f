package hashicorp

import (
	"errors"
	"fmt"
	"runtime/debug"
	"testing"
	"testing/synctest"
)

// errLeak means that goroutines were blocked forever when a trial ended.
var errLeak = errors.New("hashicorp: goroutines are left")

// runInBubble runs f in a synctest bubble, which is a group of goroutines with its own virtual clock. It
// returns when f and all goroutines started by f have ended. It returns an error if f panics or leaks a
// goroutine.
//
// Package testing/synctest is meant for tests, and its only entry point requires a *testing.T. A zero
// testing.T works as long as no code reports a failure through it. So runInBubble does not pass the testing.T
// to f. Importing package testing registers no flags, because a plain binary never calls testing.Init.
// TestBubbleOutsideTests fails if a Go release stops accepting a zero testing.T.
func runInBubble(f func()) (err error) {
	returned := false
	defer func() {
		switch p := recover(); { // synctest panics on a deadlock
		case p != nil && returned:
			err = fmt.Errorf("%w: %v", errLeak, p)
		case p != nil:
			err = fmt.Errorf("hashicorp: virtual time: %v", p)
		}
	}()
	synctest.Test(new(testing.T), func(*testing.T) {
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("hashicorp: panic: %v\n%s", p, debug.Stack())
			}
		}()
		f()
		returned = true
	})
	return err
}

// waitIdle returns when all other goroutines of the bubble are blocked.
func waitIdle() { synctest.Wait() }
