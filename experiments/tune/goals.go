package tune

import (
	"errors"
	"fmt"
	"slices"
)

// This file handles the goals that replace the least downtime: few elections, and a short failover.

func (c *conditions) readGoals() (err error) {
	if c.Given["max-failover"] {
		if c.MaxFailover < ms {
			return fmt.Errorf("--max-failover: must be at least 1ms, not %v", c.MaxFailover)
		}
		c.describe("max-failover", "the goal is that 95%% of the failovers end within %s", formatTime(c.MaxFailover))
	}
	if !c.Given["max-elections"] {
		return nil
	}
	c.describe("max-elections", "the goal is at most %s", c.MaxElections)
	c.goal, err = parseRate("max-elections", c.MaxElections)
	if err == nil && c.goal.events == 0 {
		return errors.New("--max-elections: no timeout rules out all elections; try 1/year")
	}
	return err
}

const met, missed, undecided = "met", "missed", "undecided"

// judgeFailover compares the interval of a 95th percentile with --max-failover. It returns "" without that flag.
func (c *conditions) judgeFailover(p95 Estimate) string {
	switch goal := c.MaxFailover.Seconds(); {
	case goal == 0:
		return ""
	case p95.High <= goal:
		return met
	case p95.Low > goal:
		return missed
	}
	return undecided
}

// missesGoal reports whether measurements show that the present setting has too many elections.
func (j *judge) missesGoal() bool {
	d := &j.diagnosis
	goal := j.goal.perDay()
	return d.measured > goal || d.Observed != nil && !d.unexplained() && *d.Observed-j.Failures/daysPerYear > goal
}

// decideByFailover returns the index of the longest timeout that meets --max-failover, and explains it in the report.
// Of all timeouts that meet the goal, it has the fewest elections.
func (j *judge) decideByFailover(r *Report) int {
	r.Rule = "tune chooses the longest timeout with which 95% of failovers after a silent failure finish within your goal."
	for _, q := range j.gaps {
		r.Questions = append(r.Questions, q.because("This shows how often a stall would cause an election."))
	}
	goal, fallback, doubt := formatTime(j.MaxFailover), j.now, ""
	defer func() { r.Reason += doubt }()
	for i, o := range slices.Backward(r.Settings) {
		switch {
		case o.Excluded != "":
		case o.Goal == met:
			r.Reason = "it is the longest tried timeout with which 95% of the failovers end within " + goal
			if j.goal != nil && o.MostElections > j.goal.perDay() {
				r.Reason += ", but it may miss your goal for elections"
			} else if i < j.now && j.gaps != nil {
				r.Reason += ". Elections may become more frequent, and your records are too incomplete to say by how much"
			}
			return i
		default:
			if o.Goal == undecided {
				doubt = ". With " + formatTime(o.setting.timeout) + ", the trials are too close to your goal to decide it"
			}
			r.Reason = fmt.Sprintf("no timeout meets your goal of %s; even with a timeout of %s, a failover can take %s",
				goal, formatTime(o.setting.timeout), FormatMilliseconds(o.FailoverP95MS))
			if doubt != "" {
				r.Reason = "no timeout is shown to meet your goal of " + goal
			}
			if r.Present().Excluded != "" {
				fallback = i
			}
		}
	}
	return fallback
}
