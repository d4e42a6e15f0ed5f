package tune

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/internal/lists"
	"raftzab/internal/text/number"
)

// conditions describe the user's cluster: the options, and what the files say.
type conditions struct {
	Options
	product *product
	present config

	voters    int
	regions   []string      // region of each voter, or nil
	table     string        // file with the round trips between regions, or ""
	roundTrip time.Duration // mean round trip between the most distant voters
	loss      float64       // share of the packets in one direction

	delay, fsync   source    // as they are simulated
	hasAllSyncs    bool      // the user has given the fast syncs too, whose number follows from the writes
	records        []*record // what stalls a leader
	seats          int       // number of servers with their own records; 0 if all are alike
	uncertain      []uncertainty
	gaps           []Question // measurements without which no shorter timeout is advised
	observed, goal *rate      // of elections; nil if unknown

	files           map[string][]byte // copies of the user's files, by their name in the output folder
	inputs          []Input
	notes, warnings []string
}

// describe records an input. It is an assumption unless the user has set the flag.
func (c *conditions) describe(flag, format string, args ...any) {
	c.inputs = append(c.inputs, Input{"--" + flag, fmt.Sprintf(format, args...), !c.Given[flag]})
}

func (c *conditions) assume(flag, format string, args ...any) {
	c.inputs = append(c.inputs, Input{"--" + flag, fmt.Sprintf(format, args...), true})
}

// derive records an input that follows from a file of another flag.
func (c *conditions) derive(flag, format string, args ...any) {
	c.inputs = append(c.inputs, Input{"--" + flag, fmt.Sprintf(format, args...), false})
}

func (c *conditions) warnf(format string, args ...any) {
	c.warnings = lists.AppendNew(c.warnings, fmt.Sprintf(format, args...))
}

func (c *conditions) notef(format string, args ...any) {
	c.notes = append(c.notes, fmt.Sprintf(format, args...))
}

// readInputs checks the options and reads the files.
func readInputs(o Options) (*conditions, error) {
	i := slices.Index(Products(), o.For)
	if i < 0 {
		return nil, fmt.Errorf("--for: %q is unknown; use one of %s", o.For, strings.Join(Products(), ", "))
	}
	c := &conditions{Options: o, product: &products[i], files: map[string][]byte{}}
	if !c.Given["for"] {
		c.assume("for", "the product is %s", c.For)
	}
	for _, flag := range o.Repeated {
		c.warnf("--%s is given several times, and only the last value is used.", flag)
	}
	for _, read := range []func() error{c.readPresent, c.readServers, c.readNetwork, c.readPauses, c.readDisk, c.readPreVote,
		c.readCosts, c.readElections, c.readGoals} {
		if err := read(); err != nil {
			return nil, err
		}
	}
	c.varyRareStalls()
	return c, nil
}

// maxVoters limits the size of the cluster.
const maxVoters = 15

// readServers sets the number of voters and their regions.
func (c *conditions) readServers() error {
	votes, flag := c.present.votes, "config"
	for i := range c.Regions {
		c.Regions[i] = strings.TrimSpace(c.Regions[i])
	}
	if c.Given["servers"] && c.Regions != nil && len(c.Regions) != c.Servers {
		return fmt.Errorf("--regions names %d servers, but --servers is %d; use one region for each server, for example eu,eu,us", len(c.Regions), c.Servers)
	}
	count, countFlag := c.Servers, "servers"
	if c.Regions != nil {
		count, countFlag = len(c.Regions), "regions"
	}
	switch differs := c.Given[countFlag] && count != len(votes); {
	case len(votes) > 0 && differs && c.product.isZab():
		return fmt.Errorf("--%s has %d servers, but %s lists %d, observers included; make them agree", countFlag, count, c.Config, len(votes))
	case len(votes) == 0 || differs: // members of etcd can join later, so initial-cluster can be out of date
		if len(votes) > 0 {
			c.notef("The size of initial-cluster is %d. It is not used, because --%s has %d.", len(votes), countFlag, count)
		}
		votes, flag = slices.Repeat([]bool{true}, min(max(count, 0), maxVoters+1)), countFlag
	}
	for i, isVoter := range votes {
		if isVoter {
			c.voters++
		}
		if isVoter && c.Regions != nil {
			c.regions = append(c.regions, c.Regions[i])
		}
	}
	switch {
	case c.voters > maxVoters:
		return fmt.Errorf("--%s: tune simulates at most %d voters; use a scenario for more", flag, maxVoters)
	case c.voters < 3 && flag == "config" && !c.product.isZab():
		return errors.New("--config: initial-cluster has fewer than 3 voters; if members joined later, specify the current size, for example --servers 3")
	case c.voters < 3:
		return fmt.Errorf("--%s: with fewer than 3 voters no timeout helps, because no majority remains when the leader fails; use 3 or more servers", flag)
	case c.voters%2 == 0:
		c.notef("%d voters survive no more failures than %d.", c.voters, c.voters-1)
	}
	text := fmt.Sprintf("%d voters", c.voters)
	if c.regions != nil {
		text += " in " + strings.Join(c.regions, ", ")
	}
	if n := len(votes) - c.voters; n > 0 {
		text += fmt.Sprintf("; observers (%d) are not simulated, because no election or write waits for them", n)
	}
	c.describe(flag, "%s", text)
	return nil
}

func (c *conditions) readCosts() error {
	switch {
	case !(c.Failures > 0 && c.Failures <= 1e5):
		return fmt.Errorf("--failures: %v is not a number of failures per year; use more than 0, and at most 100000", c.Failures)
	case !(c.Silent >= 0 && c.Silent <= 1):
		return fmt.Errorf("--silent: %v is not a fraction; use a number from 0 to 1", c.Silent)
	case c.ElectionCost < 0 || c.ElectionCost > time.Hour:
		return fmt.Errorf("--election-cost: must be between 0s and 1h, not %v", c.ElectionCost)
	case c.ClientTimeout < ms || c.ClientTimeout > time.Hour:
		return fmt.Errorf("--client-timeout: must be between 1ms and 1h, not %v", c.ClientTimeout)
	}
	c.describeOrVary(uncertainFailures, "the leader fails %s times a year", number.Format(c.Failures))
	if c.product.isZab() {
		c.describeOrVary(uncertainSilence, "%s%% of the failures close no connections", number.Format(100*c.Silent))
	} else if c.Given["silent"] {
		c.notef("--silent has no effect, because %s waits for its timeout after any failure.", c.For)
	}
	c.describeOrVary(uncertainCost, "a spurious election costs its outage and a further %s", formatTime(c.ElectionCost))
	c.describeOrVary(uncertainPatience, "a stall counts as downtime if it is longer than %s", formatTime(c.ClientTimeout))
	return nil
}

// readElections reads the observed rate of elections.
func (c *conditions) readElections() (err error) {
	if c.Given["elections"] {
		c.observed, err = parseRate("elections", c.Elections)
		c.describe("elections", "%s were observed", c.Elections)
	} else if o := c.observed; o != nil {
		c.derive("elections", "%.0f leader changes in %s, by etcd's metrics", o.events, formatTime(time.Duration(o.days*float64(day))))
	}
	return err
}
