package run

import (
	"raftzab/protocols"
	"raftzab/results"
)

type (
	Time   = protocols.Time
	NodeID = protocols.NodeID
)

func milliseconds(t Time) results.Number { return results.Number(t) / 1e6 }

// earlierTime returns the earlier of two times. Zero means never.
func earlierTime(a, b Time) Time {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}
