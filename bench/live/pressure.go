package live

import (
	"os"
	"strconv"
	"strings"
	"time"

	"raftzab/bench/live/clock"
)

// A Pressure is a reading of the kernel's CPU pressure counter. The counter is the total time during which at
// least one task on this machine waited for a core. It comes from the line "some" of /proc/pressure/cpu.
type Pressure struct {
	at      int64 // time of the reading, from clock.Monotonic
	stalled time.Duration
}

// ReadPressure returns the current reading, or false if the kernel provides none.
func ReadPressure() (Pressure, bool) {
	text, err := os.ReadFile("/proc/pressure/cpu")
	if err != nil {
		return Pressure{}, false
	}
	stalled, ok := parsePressure(string(text))
	return Pressure{clock.Monotonic(), stalled}, ok
}

// parsePressure returns the total of a line such as "some avg10=0.00 avg60=0.00 avg300=0.00 total=123". The
// kernel gives the total in microseconds.
func parsePressure(text string) (time.Duration, bool) {
	for conn := range strings.Lines(text) {
		averages, ok := strings.CutPrefix(conn, "some ")
		_, total, found := strings.Cut(averages, "total=")
		if !ok || !found {
			continue
		}
		us, err := strconv.ParseInt(strings.TrimSpace(total), 10, 64)
		return time.Duration(us) * time.Microsecond, err == nil
	}
	return 0, false
}

// Since returns the CPU pressure between an earlier reading and p. The result is the fraction of the time
// during which at least one task waited for a core, from 0 to 1.
func (p Pressure) Since(earlier Pressure) float64 {
	if p.at <= earlier.at {
		return 0
	}
	return min(1, float64(p.stalled-earlier.stalled)/float64(p.at-earlier.at))
}
