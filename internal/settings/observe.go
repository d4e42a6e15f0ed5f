package settings

import (
	"cmp"
	"math"
	"time"

	"raftzab/internal/fault"
)

// These decide for how long a cluster without faults is observed.
const (
	undisturbedPeriod = 30 * time.Second // enough to count spurious elections
	EnoughLatencies   = 50               // a workload that is measured for so many latencies has no relevant error
)

// TimeToObserve returns a value for observe that covers the faults, the requests and the recovery.
func TimeToObserve(s *Settings, protocol string) time.Duration {
	const step = 5 * time.Second
	if IsUndisturbed(s) {
		return undisturbedPeriod
	}
	length := EnoughLatencies * WriteLatency(s)
	if start, _ := observationStart(s); len(s.Faults)+len(s.Requests) > 0 {
		length = endOfStory(s, protocol) - start
	}
	return max(step, (length + step - 1).Truncate(step))
}

// TimeNeeded returns a limit that leaves a trial the time for its faults, its recovery and its observation.
func TimeNeeded(s *Settings, protocol string) time.Duration {
	_, start := observationStart(s)
	end := start + time.Duration(s.Observe+s.WaitForReplies())
	if s.Observe == 0 {
		end = endOfStory(s, protocol)
	}
	return (end + time.Second - 1).Truncate(time.Second)
}

// RecoveryTime returns how long a cluster may need to replace its leader. It follows from the mean timeout, so that systems with
// matched timeouts get the same faults and periods.
func RecoveryTime(s *Settings, protocol string) time.Duration { return 5 * meanTimeout(s, protocol) }

func meanTimeout(s *Settings, protocol string) time.Duration {
	least, most := Timeout(s, protocol)
	return (least + most) / 2
}

// endOfStory returns when a cluster has usually recovered from the last fault. Retries back off exponentially, so after an
// outage they can stay silent for as long again. Then an election may follow.
func endOfStory(s *Settings, protocol string) time.Duration {
	start, last := observationStart(s)
	for _, f := range s.Faults {
		latest, _ := f.At.Most()
		length := cmp.Or(Length(s, f), OwnLength(&f, s, protocol)) + time.Duration(f.Spread)
		switch {
		case f.Kind == fault.Start: // its outage has lasted since the start
			length = time.Duration(latest) - start
		case f.Kind.Has(fault.Cuts | fault.Halts):
			length *= 2
		}
		last = max(last, time.Duration(latest)+length)
	}
	for _, r := range s.Requests {
		last = max(last, time.Duration(r.At))
	}
	return last + RecoveryTime(s, protocol)
}

// OwnLength returns when a fault ends by itself, or 0 if it does not. A rolling restart can wait for an election at each server.
func OwnLength(f *FaultSpec, s *Settings, protocol string) time.Duration {
	if f.Kind == fault.Rolling {
		each := cmp.Or(Mean(f.Down), time.Second) + cmp.Or(Mean(f.Up), time.Second) + meanTimeout(s, protocol)
		return time.Duration(s.Cluster.Servers()) * each
	}
	return time.Duration(f.For)
}

// observationStart returns the earliest and the latest time at which the observation can begin.
func observationStart(s *Settings) (earliest, latest time.Duration) {
	if len(s.Faults) == 0 {
		return time.Duration(s.Warmup), time.Duration(s.Warmup)
	}
	earliest, firstEnd := time.Duration(math.MaxInt64), time.Duration(math.MaxInt64)
	for _, f := range s.Faults {
		most, _ := f.At.Most()
		earliest, firstEnd = min(earliest, time.Duration(f.At.Least())), min(firstEnd, time.Duration(most))
	}
	for _, f := range s.Faults {
		if most, _ := f.At.Most(); time.Duration(f.At.Least()) <= firstEnd { // it can be the first
			latest = max(latest, time.Duration(most))
		}
	}
	return earliest, latest
}
