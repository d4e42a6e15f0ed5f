package stopwatch

import (
	"time"

	"golang.org/x/sys/windows"
)

// Windows adds to the CPU time only at the ticks of its clock.
const resolution = time.Second / 64

// ofProcess returns the CPU time that all threads of this process have used.
func ofProcess() (used time.Duration, ok bool) {
	var created, exited, kernel, user windows.Filetime
	err := windows.GetProcessTimes(windows.CurrentProcess(), &created, &exited, &kernel, &user)
	return durationOf(kernel) + durationOf(user), err == nil
}

// durationOf converts a length of time. Filetime.Nanoseconds would treat it as a date.
func durationOf(t windows.Filetime) time.Duration {
	return (time.Duration(t.HighDateTime)<<32 | time.Duration(t.LowDateTime)) * 100 * time.Nanosecond
}
