//go:build !linux

package load

import (
	"errors"
	"time"
)

// CPU returns an error, because it needs Linux.
func CPU(int) (time.Duration, error) {
	return 0, errors.New("load: only Linux tells the CPU time of another process")
}
