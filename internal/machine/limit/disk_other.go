//go:build !linux

package limit

import (
	"errors"
	"math"
)

// FreeSpace always returns an error on this system. Only live runs check the free space, and live runs work
// only on Linux.
func FreeSpace(string) (uint64, error) { return 0, errors.New("not looked at here") }

// OpenFiles reports no limit on this system, for the same reason.
func OpenFiles() int { return math.MaxInt32 }
