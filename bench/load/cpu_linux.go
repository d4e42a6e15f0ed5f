package load

import (
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// CPU returns the CPU time that a process has used so far. On a shared machine, CPU time is a better measure
// of cost than elapsed time.
func CPU(pid int) (time.Duration, error) {
	var used unix.Timespec
	if err := unix.ClockGettime(int32(^pid<<3|2), &used); err != nil { // clock_getcpuclockid(3)
		return 0, fmt.Errorf("load: CPU time of process %d: %w", pid, err)
	}
	return time.Duration(used.Nano()), nil
}
