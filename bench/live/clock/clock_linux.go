package clock

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// origin and originAt are the same instant, as a time.Time and as a raw CLOCK_MONOTONIC value. Monotonic
// needs this pair, because Go reads the clock without a system call but does not expose the raw value.
var origin, originAt = calibrate()

// calibrate returns the same instant as a time.Time and as a raw clock value. It measures many times and
// keeps the fastest measurement. The result is accurate to about a tenth of a microsecond.
func calibrate() (time.Time, int64) {
	var best, at int64
	var origin time.Time
	for i := range 100 {
		before := clockGettime()
		now := time.Now()
		after := clockGettime()
		if i == 0 || after-before < best {
			best, origin, at = after-before, now, before+(after-before)/2
		}
	}
	return origin, at
}

func clockGettime() int64 {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		panic(fmt.Sprintf("clock: clock_gettime: %v", err)) // every Linux has this clock
	}
	return now.Nano()
}

// Monotonic returns CLOCK_MONOTONIC in nanoseconds.
func Monotonic() int64 { return originAt + int64(time.Since(origin)) }

// An Alarm sends on C when the duration of the last Set has passed. C may still hold a signal from an earlier
// Set.
//
// An Alarm uses a timerfd because an idle Go runtime rounds its timers to milliseconds. A live run needs
// shorter waits, and spinning would take a core from the servers.
type Alarm struct {
	C    <-chan struct{}
	file *os.File
	fd   int
}

// NewAlarm returns an alarm that is not set.
func NewAlarm() (*Alarm, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("clock: timerfd_create: %w", err)
	}
	fired := make(chan struct{}, 1)
	a := &Alarm{C: fired, file: os.NewFile(uintptr(fd), "timerfd"), fd: fd}
	go func() {
		var expirations [8]byte
		for {
			if _, err := a.file.Read(expirations[:]); err != nil {
				return // the alarm has been closed
			}
			select {
			case fired <- struct{}{}:
			default:
			}
		}
	}()
	return a, nil
}

// Set makes the alarm fire after d, and cancels the previous setting. If d is not positive, the alarm fires
// at once.
func (a *Alarm) Set(d time.Duration) error {
	at := unix.ItimerSpec{Value: unix.NsecToTimespec(max(int64(d), 1))} // zero would disarm the timer
	if err := unix.TimerfdSettime(a.fd, 0, &at, nil); err != nil {
		return fmt.Errorf("clock: timerfd_settime: %w", err)
	}
	return nil
}

// Close releases the timer. It must not be called concurrently with Set.
func (a *Alarm) Close() error { return a.file.Close() }
