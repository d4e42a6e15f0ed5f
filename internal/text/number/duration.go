package number

import (
	"strings"
	"time"
)

// Duration formats a setting for prose, as in "150 ms".
func Duration(d time.Duration) string {
	switch {
	case d < time.Second:
		return Setting(float64(d)/float64(time.Millisecond)) + " ms"
	case d%time.Hour == 0:
		return Setting(d.Hours()) + " h"
	}
	return Setting(d.Seconds()) + " s"
}

// Span joins two formatted durations, as in "0.5-1 s".
func Span(low, high string) string {
	x, unit, _ := strings.Cut(low, " ")
	switch {
	case low == high:
		return low
	case strings.HasSuffix(high, " "+unit):
		return x + "-" + high
	case unit == "ms" && strings.HasSuffix(high, " s"):
		return Setting(Parse(x)/1000) + "-" + high
	}
	return low + " to " + high
}
