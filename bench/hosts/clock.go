package hosts

import (
	"slices"
	"time"
)

// An exchange is a ping with its answer. The times are in nanoseconds, on our clock except for remote.
type exchange struct{ sent, remote, received int64 }

func (x exchange) roundTrip() int64 { return x.received - x.sent }

// Time daemons change the rate of the monotonic clock: the kernel's discipline by up to 500 ppm, and chrony by up to 8%. So the
// bound allows for the former on both clocks, and each end measures what exceeds it, against its undisciplined clock.
const (
	maxSlewRate       = 1000e-6 // a correction of the frequency, and one of the offset
	maxOscillatorRate = 500e-6  // the most that the kernel can correct
	maxDrift          = 2 * (maxSlewRate + maxOscillatorRate)
)

// A reading has the undisciplined clock between two readings of the monotonic one.
type reading struct{ before, raw, after int64 }

// slewSince returns by how much a time daemon has certainly moved the clock beyond maxSlewRate.
func (r reading) slewSince(last reading) int64 {
	elapsed := r.raw - last.raw
	return max(0, max(r.before-last.after-elapsed, elapsed-(r.after-last.before))-int64(maxSlewRate*float64(elapsed)))
}

// exchanges has the latest pings of one peer.
type exchanges []exchange

const (
	pingInterval       = 100 * time.Millisecond // over ssh
	tunnelPingInterval = 20 * time.Millisecond  // so that the shortest outages show

	keptFor       = 3 * time.Second
	keptExchanges = 256
)

func (xs *exchanges) add(x exchange) {
	for len(*xs) >= keptExchanges || len(*xs) > 0 && (*xs)[0].received < x.sent-int64(keptFor) {
		*xs = (*xs)[1:]
	}
	*xs = append(*xs, x)
}

// offset estimates how far the peer's clock is ahead. The peer has read its clock at some time during a round trip, so the
// error is at most half of that, however unequal the two directions are, plus the drift since then.
func (xs exchanges) offset(now int64) (offset, bound int64) {
	for i, x := range xs {
		own := (x.roundTrip()+1)/2 + int64(maxDrift*float64(now-x.sent))
		if i == 0 || own < bound {
			offset, bound = x.remote-x.sent-x.roundTrip()/2, own
		}
	}
	return offset, bound
}

// quantile returns a quantile of some part of the exchanges, or 0 if there are none.
func (xs exchanges) quantile(q float64, part func(exchange) int64) time.Duration {
	if len(xs) == 0 {
		return 0
	}
	values := make([]int64, len(xs))
	for i, x := range xs {
		values[i] = part(x)
	}
	slices.Sort(values)
	return time.Duration(values[int(q*float64(len(xs)-1))])
}

// delay returns the one-way delay: half of the median round trip.
func (xs exchanges) delay() time.Duration { return xs.quantile(0.5, exchange.roundTrip) / 2 }
