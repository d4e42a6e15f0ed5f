// Package effective describes the configuration that a product really runs with. It can differ from the
// scenario, because a product may round a timeout or change its own membership.
package effective

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftzab/protocols"
)

// A Config is the configuration that one server reports. If Voters is empty, the configuration is unknown.
type Config struct {
	Voters, Observers []protocols.NodeID // protocols.None stands for a server that is not in the scenario
	Settings          map[string]string  // settings by the names that the product uses
}

// Add adds a server. The server is a voter if the argument votes is true, and an observer otherwise.
func (c *Config) Add(id protocols.NodeID, votes bool) {
	if votes {
		c.Voters = append(c.Voters, id)
	} else {
		c.Observers = append(c.Observers, id)
	}
}

// Differences lists how c differs from want. It compares only settings that both have.
func (c Config) Differences(want Config) (all []string) {
	differ := func(name, got, wanted string) {
		if got != wanted {
			all = append(all, fmt.Sprintf("%s %s instead of %s", name, got, wanted))
		}
	}
	differ("voters", list(c.Voters), list(want.Voters))
	differ("observers", list(c.Observers), list(want.Observers))
	for _, name := range slices.Sorted(maps.Keys(c.Settings)) {
		if wanted, ok := want.Settings[name]; ok {
			differ(name, c.Settings[name], wanted)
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
