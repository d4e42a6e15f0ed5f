// Package effective describes the configuration that a product really runs with. It can differ from
// that of the scenario: a product may round a timeout, or change its own membership.
package effective

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftzab/protocols"
)

// A Config is what one server reports. Without voters it is unknown.
type Config struct {
	Voters, Observers []protocols.NodeID // protocols.None: a server that is not in the scenario
	Settings          map[string]string  // by the product's own names
}

// Add adds a member.
func (c *Config) Add(id protocols.NodeID, votes bool) {
	if votes {
		c.Voters = append(c.Voters, id)
	} else {
		c.Observers = append(c.Observers, id)
	}
}

// Differences lists how c differs from want. Settings count only if both have them.
func (c Config) Differences(want Config) (all []string) {
	differ := func(name, is, should string) {
		if is != should {
			all = append(all, fmt.Sprintf("%s %s instead of %s", name, is, should))
		}
	}
	differ("voters", list(c.Voters), list(want.Voters))
	differ("observers", list(c.Observers), list(want.Observers))
	for _, name := range slices.Sorted(maps.Keys(c.Settings)) {
		if should, ok := want.Settings[name]; ok {
			differ(name, c.Settings[name], should)
		}
	}
	return all
}

func (c Config) String() string {
	parts := []string{"voters " + list(c.Voters)}
	if len(c.Observers) > 0 {
		parts = append(parts, "observers "+list(c.Observers))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Settings)) {
		parts = append(parts, name+" "+c.Settings[name])
	}
	return strings.Join(parts, ", ")
}

func list(ids []protocols.NodeID) string { return fmt.Sprint(slices.Sorted(slices.Values(ids))) }

// EtcdTimeout returns the range of etcd's election timeout. etcd divides its setting by the heartbeat
// interval, which gives n, and draws from n to 2n - 1 intervals.
func EtcdTimeout(setting, heartbeat time.Duration) (least, most time.Duration) {
	least = setting.Truncate(heartbeat)
	return least, 2*least - heartbeat
}
