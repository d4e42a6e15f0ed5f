package figure

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/verdict"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// This file keeps a figure from averaging cells that readers would take for one setting.

// pools reports whether the figure asks for the trials of all values of a dimension together.
func (f *Figure) pools(key string) bool { return slices.Contains(f.Pool, key) }

// checkPool returns the entries of the key pool that cannot be pooled.
func (f *Figure) checkPool(s verdict.Scope) (problems []Problem) {
	for _, key := range f.Pool {
		switch {
		case f.hasOwnData():
			problems = append(problems, Problem{"pool", "the mark " + f.Mark + " draws each cell by itself; remove this key"})
		case key != "case" && !slices.Contains(sweptKeys(s), key):
			problems = append(problems, Problem{"pool", fmt.Sprintf("%q cannot be pooled; use case or a key of [sweep]", key)})
		case slices.ContainsFunc(f.dimensions(), func(d results.Setting) bool { return d.Value == key }):
			problems = append(problems, Problem{"pool", "the figure also shows each value of " + key + "; remove one of the two"})
		}
	}
	return problems
}

// decisiveKeys are the timeouts and loads. A mean over several of their values describes no cluster that anybody runs.
var decisiveKeys = strings.Fields(`raft.election_timeout raft.candidate_timeout raft.disconnect_timeout raft.heartbeat zab.tick
	raft.max_stale zab.sync_limit workload.rate workload.clients workload.reads probe.interval`)

// poolingWarnings returns a warning for each dimension across which a figure pools such values without asking for it.
// A registered system's parameters count too, because they often are its timeouts.
func (s *Source) poolingWarnings(f *Figure, l layout) (texts []string) {
	for _, pooled := range l.pooled {
		others := slices.DeleteFunc(s.dimensions(), func(key string) bool { return key == pooled })
		first := map[string]string{} // the decisive values, by those of the other dimensions
		differs := func(c *verdict.Cell) bool {
			place, values := "", s.decisiveValues(c)
			for _, key := range others {
				place += dimensionValue(c, key) + "\x00"
			}
			if _, seen := first[place]; !seen {
				first[place] = values
			}
			return first[place] != values && l.along[c.System] != pooled
		}
		if !f.pools(pooled) && slices.ContainsFunc(l.cells, differs) {
			texts = append(texts, fmt.Sprintf("pools different timeouts, parameters or loads into one value; "+
				"add %[1]q to by, choose one value with where, or confirm it with pool = [%[1]q]", pooled))
		}
	}
	return texts
}

func (s *Source) decisiveValues(c *verdict.Cell) string {
	cell := s.cells[c]
	all, text := settings.ByKey(cell.Settings), string(settings.Of(cell.Settings).Params)
	for _, key := range decisiveKeys {
		if cell.Uses(key) {
			text += "\x00" + all[key]
		}
	}
	return text
}
