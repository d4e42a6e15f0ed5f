package tune

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/bench/random"
	"raftzab/internal/measured"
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

	delay, fsync, pauses source

	files  map[string][]byte // copies of the user's files, by their name in the output folder
	inputs []Input
	notes  []string
}

// A source is a distribution of durations.
type source struct {
	random.Distribution
	text    string            // the distribution in the syntax of a scenario
	samples *measured.Samples // nil unless the distribution comes from a file
}

// describe records an input. It is an assumption unless the user has set the flag.
func (c *conditions) describe(flag, format string, args ...any) {
	c.inputs = append(c.inputs, Input{"--" + flag, fmt.Sprintf(format, args...), !c.Given[flag]})
}

func (c *conditions) assume(flag, format string, args ...any) {
	c.inputs = append(c.inputs, Input{"--" + flag, fmt.Sprintf(format, args...), true})
}

func (c *conditions) notef(format string, args ...any) {
	c.notes = append(c.notes, fmt.Sprintf(format, args...))
}

// readInputs checks the options and reads the files.
func readInputs(o Options) (*conditions, error) {
	i := slices.Index(Products(), o.For)
	if i < 0 {
		return nil, fmt.Errorf("--for: %q is unknown; write one of %s", o.For, strings.Join(Products(), ", "))
	}
	c := &conditions{Options: o, product: &products[i], files: map[string][]byte{}}
	if !c.Given["for"] {
		c.assume("for", "the product is %s", c.For)
	}
	for _, read := range []func() error{c.readPresent, c.readServers, c.readNetwork, c.readLoss, c.readDisk, c.readPauses, c.readCosts} {
		if err := read(); err != nil {
			return nil, err
		}
	}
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
		return fmt.Errorf("--regions names %d servers, but --servers is %d; write one region for each server, for instance eu,eu,us", len(c.Regions), c.Servers)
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
			c.notef("initial-cluster lists %d servers. It is not used, because --%s has %d.", len(votes), countFlag, count)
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
	case c.voters < 3:
		return fmt.Errorf("--%s: with fewer than 3 voters no timeout helps, because no majority remains when the leader fails; name 3 or more servers", flag)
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

// maxRoundTrip is the longest round trip for which there are several candidates.
const maxRoundTrip = time.Second

// readNetwork sets the delays from --ping, --rtt and --regions.
func (c *conditions) readNetwork() (err error) {
	trip, notTime := time.ParseDuration(c.RTT)
	switch isTable := notTime != nil; {
	case isTable && isNumber(c.RTT):
		return fmt.Errorf("--rtt: %s has no unit; write for instance %[1]sms", c.RTT)
	case isTable && c.regions == nil:
		return errors.New("--rtt: a table needs the region of each server; add for instance --regions eu,eu,us")
	case !isTable && c.regions != nil:
		return errors.New("--regions needs a table of the round trips between them; add for instance --rtt table.csv")
	case !isTable && c.Given["rtt"] && c.Given["ping"]:
		return errors.New("--ping and --rtt both give the round trip between the servers; remove one of them")
	case isTable:
		trip, _ = time.ParseDuration(Defaults().RTT)
	case trip < time.Microsecond:
		return fmt.Errorf("--rtt: %s is too short; write 1us or more", c.RTT)
	}
	if c.Given["ping"] {
		c.delay, err = c.readFile("ping", c.Ping, measured.Delay)
		if err != nil {
			return err
		}
		if n := c.delay.samples.Count; n > 0 && n < 1000 {
			c.notef("%d round trips are too few to show rare delays and losses. Measure with ping -c 10000 -i 0.01.", n)
		}
	} else {
		c.delay.Distribution = random.Distribution{Shape: random.Uniform, A: toTime(trip * 45 / 100), B: toTime(trip * 55 / 100)}
		c.delay.text = c.delay.String()
	}
	c.roundTrip = 2 * time.Duration(c.delay.Mean())
	if notTime != nil {
		if err := c.readTable(); err != nil {
			return err
		}
	} else if !c.Given["ping"] {
		flag := "ping"
		if c.Given["rtt"] {
			flag = "rtt"
		}
		c.describe(flag, "a round trip between servers takes %s, within 10 %%", formatTime(trip))
	}
	if c.roundTrip > maxRoundTrip {
		return fmt.Errorf("a round trip of %s between the servers is too long for consensus; check the unit in --ping or --rtt", formatTime(c.roundTrip))
	}
	return nil
}

// readTable reads the round trips between regions. The delay of --ping applies where the table has no value.
func (c *conditions) readTable() error {
	text, err := measured.ReadFile(c.RTT)
	if err != nil {
		return fmt.Errorf("--rtt: %w", err)
	}
	table, err := measured.ReadRoundTrips(c.RTT, text, c.regions)
	if err != nil {
		return fmt.Errorf("--rtt: %w", err)
	}
	c.table = c.copyFile("rtt", c.RTT, text)
	local, usesLocal := c.roundTrip, false
	nearest, farthest := maxRoundTrip, time.Duration(0)
	for i, a := range c.regions {
		for _, b := range c.regions[:i] {
			there, ok := table.Between(a, b)
			back, _ := table.Between(b, a)
			trip := (there + back) / 2
			if !ok {
				trip, usesLocal = local, true
			} else if a != b {
				nearest = min(nearest, trip)
			}
			farthest = max(farthest, trip)
		}
	}
	c.roundTrip = farthest
	c.describe("rtt", "%v; the longest round trip between voters is %s", table, formatTime(farthest))
	c.addFileNotes(c.RTT, table.Notes)
	switch {
	case !usesLocal && c.Given["ping"]:
		c.notef("The table has all round trips, so only the loss of --ping is used.")
	case usesLocal && !c.Given["ping"]:
		c.assume("ping", "a round trip within a region takes %s", formatTime(local))
	case usesLocal && local > nearest/2:
		return fmt.Errorf("--ping: with --regions it is the round trip within a region, but it takes %s, and %s between regions; measure within a region, or write only its loss with --loss", formatTime(local), formatTime(nearest))
	}
	return nil
}

// maxLoss is the highest share of lost packets.
const maxLoss = 0.2

func (c *conditions) readLoss() (err error) {
	number, percent := strings.CutSuffix(c.Loss, "%")
	c.loss, err = strconv.ParseFloat(strings.TrimSpace(number), 64)
	if percent {
		c.loss /= 100
	}
	if err != nil || !(c.loss >= 0 && c.loss <= maxLoss) {
		return fmt.Errorf("--loss: %q is not a share from 0 to 20 %%; write for instance 0.1%% or 0.001", c.Loss)
	}
	ping := c.delay.samples
	switch {
	case ping == nil || c.Given["loss"]:
		c.describe("loss", "%s %% of the packets are lost", FormatNumber(100*c.loss))
	case ping.Loss == 0:
		c.assume("loss", "%s %% of the packets are lost, although --ping shows no loss", FormatNumber(100*c.loss))
	case ping.OneWayLoss() > maxLoss:
		return fmt.Errorf("--ping: %s %% of the probes are lost, and no timeout helps with that; repair the network, or write the usual loss with --loss", FormatNumber(100*ping.Loss))
	default:
		c.loss = ping.OneWayLoss()
		c.describe("ping", "%s %% of the packets are lost in each direction, independently of each other", FormatNumber(100*c.loss))
	}
	return nil
}

func (c *conditions) readDisk() (err error) {
	c.fsync, err = c.readSource("fsync", c.Fsync, measured.Fsync, "an fsync takes")
	if err != nil {
		return err
	}
	if median := c.fsync.quantile(0.5); median > time.Second {
		return fmt.Errorf("--fsync: a median of %s is too slow for consensus; check the unit", formatTime(median))
	}
	if !(c.Writes > 0 && c.Writes <= 1e6) {
		return fmt.Errorf("--writes: %v is not a number of writes per second; write more than 0, and at most 1000000", c.Writes)
	}
	c.describe("writes", "%s writes per second, from clients next to the servers; computing takes no time", FormatNumber(c.Writes))
	return nil
}

func (c *conditions) readPauses() (err error) {
	c.pauses, err = c.readSource("pauses", c.Pauses, measured.Pause, "a pause of a process lasts")
	if err != nil {
		return err
	}
	if mean := time.Duration(c.pauses.Mean()); c.PauseEvery < ms || mean < 0 || mean > c.PauseEvery/2 {
		return fmt.Errorf("with pauses every %v, a server would be paused most of the time; check --pause-every, and the unit in --pauses", c.PauseEvery)
	}
	c.describe("pause-every", "each server pauses every %s, on average", formatTime(c.PauseEvery))
	return nil
}

func (c *conditions) readCosts() error {
	switch {
	case !(c.Failures > 0 && c.Failures <= 1e5):
		return fmt.Errorf("--failures: %v is not a number of failures per year; write more than 0, and at most 100000", c.Failures)
	case !(c.Silent >= 0 && c.Silent <= 1):
		return fmt.Errorf("--silent: %v is not a share; write a number from 0 to 1", c.Silent)
	case c.ElectionCost < 0 || c.ElectionCost > time.Hour:
		return fmt.Errorf("--election-cost: write a time from 0s to 1h, not %v", c.ElectionCost)
	case c.ClientTimeout < ms || c.ClientTimeout > time.Hour:
		return fmt.Errorf("--client-timeout: write a time from 1ms to 1h, not %v", c.ClientTimeout)
	}
	c.describe("failures", "the leader fails %s times a year", FormatNumber(c.Failures))
	if c.product.isZab() {
		c.describe("silent", "%s %% of these failures are silent; the others close the connections", FormatNumber(100*c.Silent))
	} else if c.Given["silent"] {
		c.notef("--silent has no effect, because %s waits for its timeout after any failure.", c.For)
	}
	c.describe("election-cost", "an unnecessary election costs its outage and %s, for lost requests", formatTime(c.ElectionCost))
	c.describe("client-timeout", "waiting for a stalled leader is downtime if it lasts more than %s", formatTime(c.ClientTimeout))
	return nil
}

// readSource reads the value of a flag that is a time, a distribution or a file.
func (c *conditions) readSource(flag, value string, purpose measured.Purpose, subject string) (s source, err error) {
	err = s.UnmarshalText([]byte(value))
	switch name, _, isCall := strings.Cut(value, "("); {
	case err == nil:
		s.text = s.String()
		if s.Shape == random.Constant {
			c.describe(flag, "%s %s", subject, formatTime(time.Duration(s.A)))
		} else {
			c.describe(flag, "%s %s (median); 1 in 1,000 is above %s", subject, formatTime(s.quantile(0.5)), formatTime(s.quantile(0.999)))
		}
		return s, nil
	case isNumber(value):
		return s, fmt.Errorf("--%s: %s has no unit; write for instance %[2]sms", flag, value)
	case isCall && name != "samples" && strings.HasSuffix(value, ")"):
		return s, fmt.Errorf("--%s: %w", flag, err)
	}
	s, err = c.readFile(flag, value, purpose)
	if err == nil {
		longest, _ := s.Most()
		c.assume(flag, "1 in %d is longer than the longest in the file, %s", s.count()+1, formatTime(time.Duration(longest)))
	}
	return s, err
}

// readFile reads the measurements that a flag names, as FILE or as samples(FILE, NAME).
func (c *conditions) readFile(flag, value string, purpose measured.Purpose) (s source, err error) {
	ref, ok, err := measured.ParseReference(value)
	if err != nil {
		return s, fmt.Errorf("--%s: %w", flag, err)
	}
	if !ok {
		ref = measured.Reference{File: value}
	}
	text, err := measured.ReadFile(ref.File)
	if err != nil {
		return s, fmt.Errorf("--%s: %w", flag, err)
	}
	s.samples, err = measured.Read(ref, text, purpose)
	if err != nil {
		return s, fmt.Errorf("--%s: %w", flag, err)
	}
	c.describe(flag, "%v", s.samples)
	c.addFileNotes(ref.File, s.samples.Notes)
	ref.File = c.copyFile(flag, ref.File, text)
	s.Distribution, s.text = s.samples.Distribution, ref.String()
	return s, nil
}

// copyFile adds a file of the user to the output folder, and returns its name there.
func (c *conditions) copyFile(flag, path, text string) string {
	name := "inputs/" + flag + "/" + filepath.Base(path)
	c.files[name] = []byte(text)
	return name
}

func (c *conditions) addFileNotes(file string, notes []string) {
	for _, note := range notes {
		c.notef("%s: %s.", file, strings.TrimSuffix(note, "."))
	}
}

func isNumber(s string) bool {
	_, err := strconv.ParseFloat(s, 64)
	return err == nil
}
