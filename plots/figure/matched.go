package figure

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"raftzab/analysis/verdict"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
)

// With timeouts = "matched", a sweep over Raft's election timeout also sets the timeout of Zab. Figures must not
// present Raft's range as the timeout of Zab.

const timeoutKey = "raft.election_timeout"

// matchedLabel returns the label of a Zab cell that belongs to one value of Raft's timeout.
func (s *Source) matchedLabel(value string, cell json.RawMessage) string {
	if own := settings.ZabTimeout(&settings.Of(cell).Zab); own != 0 {
		return fmt.Sprintf(s.Words().Timeout, s.Words().Duration(own.String()))
	}
	return fmt.Sprintf(s.Words().MatchedTo, s.valueName(timeoutKey, value))
}

// isMatchedKey reports whether key is Raft's timeout, and a system with another protocol runs for each of its values.
func (s *Source) isMatchedKey(key string) bool {
	return key == timeoutKey && slices.ContainsFunc(s.scope.Cells, func(c verdict.Cell) bool {
		return dimensionValue(&c, key) != "" && !s.cellOf(c.System, c.Mode).Uses(key)
	})
}

// MatchedNote returns the caption note about systems whose timeout follows from a sweep over the other protocol's. It returns ""
// if the figure has no such system, or only one of its timeouts, which the caption then states.
func MatchedNote(cells []Placed) string {
	var titles []string
	var timeouts []time.Duration
	for _, p := range cells {
		if settings.Of(p.Cell.Settings).Timeouts != "matched" || !p.Cell.Uses("zab.tick") {
			continue
		}
		titles = lists.AppendNew(titles, p.Cell.Title())
		timeouts = lists.AppendNew(timeouts, settings.ZabTimeout(&settings.Of(p.Cell.Settings).Zab))
	}
	if len(timeouts) < 2 {
		return followerNote(cells)
	}
	return "The timeout of " + prose.List(titles) + " is the mean of Raft's range"
}

// followerNote is the MatchedNote of a sweep over Zab's timeout.
func followerNote(cells []Placed) string {
	var titles, timeouts []string
	isZabs := func(x results.Setting) bool {
		return (x.Key == "zab.tick" || x.Key == "zab.sync_limit") && x.Value != ""
	}
	for _, p := range cells {
		if p.Cell.Uses(timeoutKey) && slices.ContainsFunc(p.Cell.Swept, isZabs) {
			titles = lists.AppendNew(titles, p.Cell.Title())
			timeouts = lists.AppendNew(timeouts, settings.Of(p.Cell.Settings).Raft.ElectionTimeout.String())
		}
	}
	if len(timeouts) < 2 {
		return ""
	}
	return "The mean election timeout of " + prose.List(titles) + " is matched to Zab's timeout"
}
