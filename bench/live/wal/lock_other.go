//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package wal

import (
	"errors"
	"io"
)

// Lock always fails on systems without flock(2). Two stores in one directory would corrupt it. A lock that
// outlives a killed process would have to be removed by hand.
func (osFS) Lock(string) (io.Closer, error) {
	return nil, errors.New("this system has no flock(2), without which a store is not safe")
}
