package tune

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/internal/measured"
	"raftzab/internal/random"
	"raftzab/internal/text/number"
	"raftzab/protocols"
)

// This file reads the records of stalls, and finds what they cannot show.

const (
	// minPeriod is the shortest complete record. Backups and other jobs stall a server once a day.
	minPeriod = 20 * time.Hour

	// maxThreshold is the length above which a record must have all pauses.
	maxThreshold = 100 * ms
)

// recordCommand prints the longest stall of each minute, for a week.
const recordCommand = `python3 -uc 'import time, timeit; [print(max(timeit.repeat(lambda: time.sleep(.01),
  number=1, repeat=6000)), "s") for minute in range(7 * 1440)]' > pauses.txt`

// askForPauses returns the request for a complete record of pauses.
func (c *conditions) askForPauses() Question {
	text := "To record the pauses of a server, run this command in its container or cgroup, and stop it after a day or more. " +
		"Then add --pauses pauses.txt --pause-every 1m, and --pauses-complete to declare that no pause is missing."
	if c.product.name == "zookeeper" {
		text += " Start the JVM with " + measured.SafepointOption + ", and pass that log with a second --pauses."
	}
	return Question{Flag: "--pauses-complete", Text: text, Command: recordCommand}
}

func (c *conditions) readPauses() error {
	if c.PausesComplete && !c.Given["pauses"] {
		return errors.New("--pauses-complete needs a recording of stalls; pass it with --pauses")
	}
	sources, err := c.readSources("pauses", c.Pauses, measured.Pause)
	if err != nil {
		return err
	}
	hasPeriod := func(s source) bool { return s.samples != nil && s.samples.Period > 0 }
	needsRate := slices.ContainsFunc(sources, func(s source) bool { return !hasPeriod(s) })
	var lacks []string
	busiest := ms
	for _, s := range sources {
		every, perDay := c.PauseEvery, func(g guess) float64 { return secondsPerDay / g.pauseEvery.Seconds() }
		if hasPeriod(s) && (needsRate || !c.Given["pause-every"]) {
			every, perDay = s.samples.Period/time.Duration(s.count()), s.ownRate
			c.derive("pause-every", "%s has a pause every %s", s.samples.File, formatTime(every))
		}
		mean := time.Duration(s.Mean())
		if every < ms || mean < 0 || mean > every/2 {
			return fmt.Errorf("with pauses every %v, a server would be paused most of the time; check --pause-every, and the unit in --pauses", every)
		}
		if c.Given["pauses"] {
			r := c.addRecord(byPauses, s, perDay)
			premise := ""
			if !hasPeriod(s) && !c.Given["pause-every"] {
				premise = "a pause every " + formatTime(every)
			}
			lack := r.lackOfPauses(every, premise)
			r.isComplete = lack == ""
			if r.isComplete {
				r.trust()
			} else {
				lacks = append(lacks, lack)
			}
			busiest = max(busiest, 2*mean)
		}
	}
	if needsRate || c.Given["pause-every"] {
		c.describePauseRate(busiest)
	}
	complete := c.hasCompleteRecords(byPauses)
	if complete && c.PausesComplete && (c.Given["pause-every"] || !needsRate) {
		c.describe("pauses-complete", "a server has no other stalls")
		return nil
	}
	for _, lack := range lacks {
		c.warnf("%s.", lack)
	}
	if complete && c.PausesComplete {
		c.warnf("The record of pauses is not complete without their frequency; add --pause-every.")
	}
	c.gaps = append(c.gaps, c.askForPauses())
	c.vary(uncertainPauses(c.askForPauses()), "pauses above 1 s that no file shows")
	return nil
}

func (c *conditions) describePauseRate(busiest time.Duration) {
	const text = "a server pauses every %s"
	if c.Given["pauses"] {
		c.describeOrVary(uncertainPauseRate(max(busiest, time.Second)), text, formatTime(c.PauseEvery))
	} else {
		c.describe("pause-every", text, formatTime(c.PauseEvery))
	}
}

// lackOfPauses says which pauses a record cannot show. It returns "" if the record can be complete. The premise is the
// assumption that has given the time between two pauses, if any.
func (r *record) lackOfPauses(every time.Duration, premise string) string {
	s := r.samples
	switch {
	case s == nil:
	case s.Format == measured.FormatJVMLog || strings.Contains(s.Name, "_gc_") && s.Values != nil:
		return s.File + " contains only GC pauses, so host stalls and CPU throttling are missing"
	case r.lacksLongest():
		return s.File + " does not show the longest pauses, which are the ones that cause elections"
	case r.Least() > toTime(maxThreshold):
		return fmt.Sprintf("%s has no pause below %s. The shorter ones are missing, as in a log with a threshold", s.File, formatTime(time.Duration(r.Least())))
	case r.count()*every.Hours() < minPeriod.Hours():
		return fmt.Sprintf("%s covers only %s%s. Stalls that occur once a day are missing",
			s.File, formatTime(time.Duration(r.count())*every), Assuming(premise))
	}
	return ""
}

// lacksLongest reports whether a file hides the times that are as long as a timeout.
func (r *record) lacksLongest() bool {
	longest, _ := r.Most()
	return r.samples.Format == measured.FormatSummary || r.samples.Censored > 0 && longest < toTime(8*time.Second)
}

// askForDisk returns the request for a measurement of the disk.
func (c *conditions) askForDisk() Question {
	if c.product.name == "etcd" {
		return Question{Flag: "--fsync",
			Text:    "Save the metrics of each server that has run for a day or more. Then add one --fsync for each file.",
			Command: "curl http://localhost:2379/metrics > metrics.txt    # with kubeadm or k3s: port 2381"}
	}
	return Question{Flag: "--fsync",
		Text:    "Measure on each server, in a directory on its log disk. Then add one --fsync for each file.",
		Command: measured.FioCommand}
}

func (c *conditions) readDisk() error {
	if !(c.Writes > 0 && c.Writes <= 1e6) {
		return fmt.Errorf("--writes: %v is not a number of writes per second; use more than 0, and at most 1000000", c.Writes)
	}
	sources, err := c.readSources("fsync", c.Fsync, measured.Fsync)
	if err != nil {
		return err
	}
	var whole []source // they also have the fast syncs
	for _, s := range sources {
		switch {
		case s.samples == nil || !s.samples.HasOnlySlowSyncs():
			whole = append(whole, s)
		case s.samples.Period == 0:
			return fmt.Errorf("--fsync: %s does not show how often a sync is slow; use the whole log with its dates, "+
				"etcd's /metrics, or the output of fio", s.samples.File)
		default:
			c.addRecord(byDisk, s, s.ownRate)
			c.derive("fsync", "%s covers %s", s.samples.File, formatTime(s.samples.Period))
		}
	}
	c.hasAllSyncs = whole != nil && c.Given["fsync"]
	if whole == nil {
		whole = append(whole, usualFsync)
		c.assume("fsync", "the other syncs take about %s", formatTime(usualFsync.quantile(0.5)))
	}
	c.fsync = c.slowest("fsync", whole)
	if median := c.fsync.quantile(0.5); median > time.Second {
		return fmt.Errorf("--fsync: a median of %s is too slow for consensus; check the unit", formatTime(median))
	}
	if mean := time.Duration(c.fsync.Mean()); mean > time.Second {
		return fmt.Errorf("--fsync: a mean of %s is too slow for consensus; check the unit", formatTime(mean))
	}
	c.readWrites(whole)
	c.addSyncs(whole)
	if !c.hasAllSyncs || !c.hasCompleteRecords(byDisk) {
		c.gaps = append(c.gaps, c.askForDisk())
		c.vary(uncertainDisk(c.askForDisk()), "syncs above 1 s that no file shows")
	}
	return nil
}

var usualFsync = newSource(random.Distribution{Shape: random.Lognormal, A: toTime(ms), Sigma: 0.3})

// readWrites takes the rate of writes from the busiest server's metrics, unless the user has set it.
func (c *conditions) readWrites(disks []source) {
	perSecond := 0.0
	for _, s := range disks {
		if s.samples != nil && s.samples.Period > 0 && s.samples.Count > 0 {
			perSecond = max(perSecond, s.ownRate(guess{})/secondsPerDay)
		}
	}
	if perSecond == 0 || c.Given["writes"] {
		c.describeOrVary(uncertainWrites, "%s writes per second", number.Format(c.Writes))
		return
	}
	c.Writes = measured.Significant(perSecond, 3)
	c.derive("writes", "%s fsyncs per second, by the metrics", number.Format(c.Writes))
}

// addSyncs adds the records of disks.
func (c *conditions) addSyncs(disks []source) {
	for _, s := range disks {
		capacity := 1 / time.Duration(s.Mean()).Seconds() // writes share an fsync if the disk is busy
		r := c.addRecord(byDisk, s, func(g guess) float64 { return secondsPerDay * min(g.writes, capacity) })
		if s.samples == nil {
			r.isComplete = true
			continue
		}
		hours, premise := 24*r.count()/r.perDay(c.usual()), c.writesPremise()
		if s.samples.Period > 0 {
			hours, premise = s.samples.Period.Hours(), ""
			c.derive("fsync", "%s has at least %.0f syncs above the current timeout", s.samples.File, r.count()*r.surelyAbove(c.present.timeout))
		} else if strings.HasPrefix(s.samples.Format, "fio") { // fio syncs without a break
			hours, premise = r.count()/capacity/3600, ""
		}
		period := formatTime(time.Duration(hours*float64(time.Hour))) + Assuming(premise)
		switch {
		case r.lacksLongest():
			c.warnf("%s does not show the slowest syncs, which are the ones that cause elections.", s.samples.File)
		case c.product.stopsLeader(byDisk) && hours < minPeriod.Hours():
			longest, _ := s.Most()
			c.warnf("%s covers only %s. It has no sync above %s, so slower syncs are assumed.",
				s.samples.File, period, formatTime(time.Duration(longest)))
		case hours < minPeriod.Hours():
			r.isComplete = true
		default:
			r.trust()
			r.isComplete = true
			if premise != "" && c.product.stopsLeader(byDisk) {
				c.warnf("%s counts as complete, because it covers %s. Add --writes.", s.samples.File, period)
			}
		}
	}
}

// addInterruptions adds the times in which ping got no reply. They cut off a leader as a pause does.
func (c *conditions) addInterruptions(ping *measured.Samples) {
	var times []protocols.Time
	for _, t := range ping.Interruptions {
		times = append(times, toTime(t))
	}
	s := newSource(random.NewMeasured("", times, nil))
	s.samples = &measured.Samples{Count: int64(len(times)), Period: ping.Period, Distribution: s.Distribution}
	c.addRecord(byNetwork, s, s.ownRate)
	c.derive("ping", "interruptions in %s: %d, of up to %s", formatTime(ping.Period), len(times), formatTime(slices.Max(ping.Interruptions)))
}
