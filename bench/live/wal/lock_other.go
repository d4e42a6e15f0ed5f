//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package wal

import (
	"errors"
	"io"
)

// Lock always fails on systems without flock(2). A lock is necessary, because two stores would corrupt a
// shared directory. A plain lock file is no substitute, because it would remain after the process is killed.
func (osFS) Lock(string) (io.Closer, error) {
	return nil, errors.New("this system has no flock(2), without which a store is not safe")
}
