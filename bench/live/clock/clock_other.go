//go:build !linux

package clock

import (
	"errors"
	"time"
)

var began = time.Now()

// Monotonic returns the nanoseconds since this process started. Live runs need Linux, so no other process has
// to share this clock.
func Monotonic() int64 { return int64(time.Since(began)) }

var errUnsupported = errors.New("clock: exact alarms are made of timerfd, which is Linux's")

// An Alarm sends on C when the duration of the last Set has passed.
type Alarm struct{ C <-chan struct{} }

// NewAlarm returns an error, because alarms need Linux.
func NewAlarm() (*Alarm, error) { return nil, errUnsupported }

// Set returns an error, because alarms need Linux.
func (a *Alarm) Set(time.Duration) error { return errUnsupported }

// Close does nothing.
func (a *Alarm) Close() error { return nil }
