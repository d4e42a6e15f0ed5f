package table

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftzab/experiments/runner"
	"raftzab/internal/column"
	"raftzab/internal/column/states"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
)

func hasNames(name string) bool { return results.ColumnOf(name).HasNames() }

// namer returns the words for a trial's value in a column of texts or IDs.
func namer(name string, s *settings.Settings) func(*results.Trial) string {
	return func(t *results.Trial) string {
		switch {
		case name == "cause":
			return fmt.Sprintf("fault[%v]", t.Cause)
		case name != "leader":
			return fmt.Sprint(t.Value(name))
		case t.Leader > 0 && int(t.Leader) <= len(s.Cluster.Regions):
			return s.Cluster.Regions[int(t.Leader)-1]
		}
		return fmt.Sprint("server ", t.Leader)
	}
}

// frequencies lists the most frequent values of a column, as in "server 4 in 80%, server 3 in 20%".
func (s *summary) frequencies(c runner.Cell, name string, nameOf func(*results.Trial) string) string {
	counts, n := map[string]float64{}, 0.0
	for t := range c.Begun().All() {
		switch reason := t.State(name).Reason; reason {
		case "":
			counts[nameOf(t)]++
			n++
		case states.Unfinished:
			counts[reason]++
			n++
		}
	}
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b)) })
	var parts []string
	for _, name := range names {
		parts = append(parts, name+" in "+number.Share(counts[name]/n))
	}
	if len(parts) > 2 && !s.Verbose {
		parts = []string{parts[0], fmt.Sprintf("%d others in %s", len(parts)-1, number.Share(1-counts[names[0]]/n))}
	}
	return strings.Join(parts, ", ")
}

var replyWords = strings.NewReplacer("value=0", "no value", "value=", "value ", results.Refused, "rejected",
	results.Unknown, "uncertain", results.Unanswered, "no reply", results.Unsent, "no leader")

// replies returns a quantity for each [[request]]. Cells share it if they have the same request at the same position.
func (s *summary) replies() (all []*quantity) {
	for cell, c := range s.Cells {
		for k, r := range c.Spec.Settings.Requests {
			x := measure{expression: fmt.Sprintf("%s[%d]", column.Replies, k), heading: "reply to " + describeRequest(r)}
			i := slices.IndexFunc(all, func(q *quantity) bool { return q.expression == x.expression && q.heading == x.heading })
			if i < 0 {
				i, all = len(all), append(all, &quantity{measure: x, readings: make([]reading, len(s.Cells))})
			}
			all[i].readings[cell].words = s.frequencies(c, column.Replies, func(t *results.Trial) string {
				return replyWords.Replace(strings.Fields(t.Replies)[k])
			})
		}
	}
	return all
}

func describeRequest(r settings.Request) string {
	text := r.Read + " read"
	if r.Write > 0 {
		text = fmt.Sprint("write of ", r.Write)
	}
	if r.Key > 1 {
		text += fmt.Sprintf(" (key %d)", r.Key)
	}
	return fmt.Sprintf("%s at %v (%v)", text, r.At, r.To)
}
