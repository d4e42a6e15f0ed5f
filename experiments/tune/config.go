package tune

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/lists"
	"raftzab/internal/measured"
)

// A config holds the present settings of the user's cluster.
type config struct {
	setting
	preVote bool
	form    form
	version string // of etcd, as in "3.4"; "" if no file names it
	warning string

	minSession, maxSession time.Duration // 0 if ZooKeeper derives them from tickTime
	connectLimit           int           // connectToLearnerMasterLimit, or 0
	epochWait              int           // leader.maxTimeToWaitForEpoch in ms, or 0

	votes   []bool   // for each listed server, in the order of their numbers, whether it is a voter
	found   []string // settings that were read
	assumed []string // settings that the file lacks
	unused  []string // settings that matter, but that the simulation lacks
}

// An entry is one setting in a configuration file.
type entry struct {
	file, key, value string
	line             int
}

func (e entry) errorf(format string, args ...any) error {
	return fmt.Errorf("%s, line %d: %s: %s", e.file, e.line, e.key, fmt.Sprintf(format, args...))
}

// number returns the value of the entry, which must be a positive whole number.
func (e entry) number() (int, error) {
	n, err := strconv.Atoi(e.value)
	if err != nil || n < 1 || n > 1e8 {
		return 0, e.errorf("%q is not a whole number from 1 to 100,000,000; use the value that the server gets, without a unit", e.value)
	}
	return n, nil
}

// ignore records a setting that matters but is not used.
func (c *config) ignore(key string) {
	c.unused = lists.AppendNew(c.unused, key)
}

// expect records those of the keys that the file lacks.
func (c *config) expect(keys ...string) {
	for _, key := range keys {
		if !slices.Contains(c.found, key) {
			c.assumed = append(c.assumed, key)
		}
	}
}

// These are the limits of the present setting.
const (
	maxTimeout    = 10 * time.Minute
	maxHeartbeats = 1000 // per timeout
)

// readPresent sets c.present from the flags --config, --timeout and --heartbeat.
func (c *conditions) readPresent() error {
	p := &c.present
	*p = config{setting: c.product.defaultSetting(), preVote: c.product.name == "etcd"}
	source := "--timeout"
	switch byFlags := c.Given["timeout"] || c.Given["heartbeat"]; {
	case c.Given["config"] && byFlags:
		return errors.New("--config cannot be combined with --timeout or --heartbeat, because both give the current setting; remove one of them")
	case c.Given["config"]:
		name, err := c.readConfig()
		if err != nil {
			return err
		}
		source = name
		c.describe("config", "%s: %s", name, c.product.describe(p.setting))
		if p.assumed != nil {
			c.assume("config", "%s lacks %s: the default is assumed", name, strings.Join(p.assumed, ", "))
		}
		if p.unused != nil {
			c.warnf("Not used from %s, although it can change the result: %s.", name, strings.Join(p.unused, ", "))
		}
		if p.warning != "" {
			c.warnf("%s", p.warning)
		}
	case byFlags:
		if err := c.readPresentFlags(); err != nil {
			return err
		}
		c.describe("timeout", "present %s", c.product.describe(p.setting))
	default:
		flag := "config"
		if c.product.name == "raft" {
			flag = "timeout"
		}
		c.assume(flag, "the default is assumed: %s", c.product.describe(p.setting))
	}
	problem := ""
	switch isEtcd := c.product.name == "etcd"; {
	case isEtcd && p.timeout < 5*p.heartbeat:
		problem = "etcd does not start with fewer than five heartbeats per timeout"
	case isEtcd && p.timeout > 50*time.Second:
		problem = "etcd does not start with a timeout above 50 s"
	case p.timeout <= p.heartbeat:
		problem = "the heartbeat must be shorter than the timeout"
	case p.timeout < 10*ms || p.timeout > maxTimeout:
		problem = "tune simulates timeouts from 10 ms to 10 minutes"
	case p.timeout > maxHeartbeats*p.heartbeat:
		problem = "tune simulates at most 1,000 heartbeats per timeout"
	case float64(p.initLimit)*p.tick().Hours() > 1:
		problem = "tune simulates an initLimit of at most an hour"
	default:
		return nil
	}
	return fmt.Errorf("%s: %s: %s; check these values", source, c.product.describe(p.setting), problem)
}

func (c *conditions) readPresentFlags() error {
	p := &c.present
	if c.product.isZab() {
		if c.Given["heartbeat"] || c.Timeout <= 0 || c.Timeout%(5*ms) != 0 {
			return fmt.Errorf("for %s, use a --timeout that is a multiple of 5ms and omit --heartbeat, or pass a zoo.cfg with --config", c.For)
		}
		p.setting = zabSetting(c.Timeout/5, 5, p.initLimit)
		return nil
	}
	if c.Given["timeout"] {
		p.timeout = c.Timeout
	}
	if c.Given["heartbeat"] {
		p.heartbeat = c.Heartbeat
	} else if c.product.name == "raft" {
		p.heartbeat = (p.timeout / 2).Truncate(ms)
	}
	if p.timeout <= 0 || p.heartbeat <= 0 || p.timeout%ms != 0 || p.heartbeat%ms != 0 {
		return errors.New("--timeout and --heartbeat need whole milliseconds above 0; try --timeout 1s --heartbeat 100ms")
	}
	return nil
}

// maxConfigSize bounds the memory of the YAML parser. ReadFile accepts more, for long records of ping.
const maxConfigSize = 16 << 20

// readConfig reads the file of --config, and returns its name. The flag can also hold etcd's flags themselves.
func (c *conditions) readConfig() (name string, err error) {
	name, text := "the flags", c.Config
	if !strings.HasPrefix(c.Config, "-") {
		name = c.Config
		text, err = measured.ReadFile(name)
		if err != nil {
			return "", fmt.Errorf("--config: %w", err)
		}
	}
	if len(text) > maxConfigSize {
		return "", fmt.Errorf("--config: %s is larger than %d MiB; keep only the server's settings", name, maxConfigSize>>20)
	}
	text = measured.Clean(text)
	switch {
	case c.product.isZab():
		return name, c.present.readZooCfg(name, text)
	case c.product.name == "etcd":
		return name, c.present.readEtcd(name, text)
	}
	return "", errors.New("--config: raft has no configuration file; use --timeout and --heartbeat instead")
}

// readPreVote decides whether etcd has pre-vote, unless its configuration says so.
func (c *conditions) readPreVote() error {
	switch p := &c.present; {
	case c.product.name != "etcd" || slices.Contains(p.found, "pre-vote"):
	case p.version == "":
		c.assume("config", "pre-vote is on; that is the default from etcd 3.5, but not in 3.4")
	case len(p.version) == 3 && p.version < "3.5":
		p.preVote = false
		c.assume("config", "pre-vote is off, which is the default of your etcd %s", p.version)
	}
	return nil
}
