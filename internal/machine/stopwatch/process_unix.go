//go:build unix

package stopwatch

import (
	"syscall"
	"time"
)

const resolution = time.Microsecond

// ofProcess returns the CPU time that all threads of this process have used.
func ofProcess() (used time.Duration, ok bool) {
	var u syscall.Rusage
	err := syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), err == nil
}
