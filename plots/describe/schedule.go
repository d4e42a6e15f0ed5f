package describe

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftzab/internal/fault"
	"raftzab/internal/lists"
	"raftzab/internal/random"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
)

// These limits keep a caption readable. The method section has none.
const (
	mostClauses = 4
	mostValues  = 4
	mostLetters = 200 // of alternative faults
)

// amounts lists the keys of sections whose values can be replaced by several, without changing the sentence around them.
var amounts = []string{"at", "for", "every", "down", "up", "spread", "delay", "loss", "duplicate", "reorder", "bandwidth",
	"fsync", "skew", "back", "drift", "groups", "clock_skew", "clock_drift", "election_timeout", "term"}

// A schedule has the faults of a cell in the order of their mean times. A trial can draw another order.
type schedule []event

// An order says how a fault relates to those before it in a schedule. Each value promises less than the one before.
type order int

const (
	afterEnd    order = iota // in every trial, it and the later faults begin after the earlier ones
	afterStart               // likewise, but the previous fault may not have been repaired yet
	eitherOrder              // it can begin before or after the previous fault
	unordered                // it follows the previous fault, but other faults can change places with them
)

var connectives = [...]string{"then ", "after that fault begins, ", "before or after that, ", "also, "}

// orderAt returns the order of the i-th fault, which must not be the first.
func (all schedule) orderAt(i int, s *settings.Settings) order {
	startsAfter := func(e, earlier event, wait settings.Duration) bool {
		if e.At.Shape == random.Samples || earlier.At.Shape == random.Samples { // stored settings lack the samples
			return false
		}
		latest, bounded := earlier.At.Most()
		if earlier.Phase != "" { // it waits for a heartbeat, and then for its phase
			wait += 2 * s.Raft.Heartbeat
		}
		return bounded && latest+wait.Time() <= e.At.Least()
	}
	overtakes := func(e event) bool {
		return slices.ContainsFunc(all[:i], func(earlier event) bool { return !startsAfter(e, earlier, 0) })
	}
	e, previous := all[i], all[i-1]
	awaitsAll := e.Ready && e.Kind != fault.Add || e.CaughtUp // so a halted server has returned
	switch {
	case !startsAfter(e, previous, 0):
		return eitherOrder
	case slices.ContainsFunc(all[i:], overtakes):
		return unordered
	case !startsAfter(e, previous, previous.For) && !(awaitsAll && previous.Kind.Has(fault.Halts)):
		return afterStart
	}
	return afterEnd
}

func scheduleOf(c *cell, sections []section) (all schedule) {
	var servers int
	if cluster := &c.settings.Cluster; cluster.Servers() == cluster.Voters {
		servers = cluster.Voters
	}
	for i := range min(len(sections), len(c.settings.Faults)) {
		all = append(all, event{FaultSpec: &c.settings.Faults[i], index: i, words: sections[i], servers: servers})
	}
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.At.Mean(), b.At.Mean()) })
	return all
}

// exactFaults lists all faults of a cell with all their keys.
func (s *Setup) exactFaults(c *cell) string {
	return cmp.Or(strings.Join(s.faultClauses(c, true), "; "), "none")
}

// faultClauses words each fault of a cell. It adds their positions in the file where these are not obvious, because sweeps and
// columns refer to them.
func (s *Setup) faultClauses(c *cell, withTimes bool) (clauses []string) {
	all := scheduleOf(c, s.withSweeps(c, "fault", c.sections("fault")))
	isSwept := slices.ContainsFunc(c.Swept, func(x results.Setting) bool { return strings.HasPrefix(x.Key, "fault[") })
	isNumbered := len(all) > 1 && isSwept || !slices.IsSortedFunc(all, func(a, b event) int { return a.index - b.index })
	for _, e := range all {
		text := e.clause().String()
		if withTimes {
			text = join(" ", e.words.take("at", "at $,"), text)
		}
		if isNumbered {
			text += fmt.Sprintf(" [fault %d]", e.index)
		}
		clauses = append(clauses, text)
	}
	return clauses
}

// A Summary words faults in one sentence for a caption.
type Summary struct {
	Text      string  // "" if there are no faults
	described []event // Text only counts the other faults, or names their kinds
}

// Describes reports whether the text says what a fault of some kind does.
func (s Summary) Describes(kind fault.Kind) bool {
	return slices.ContainsFunc(s.described, func(e event) bool { return e.Kind == kind })
}

// IsLeaderCrash reports whether the text says nothing except that the leader crashes.
func (s Summary) IsLeaderCrash() bool {
	crash := event{FaultSpec: &settings.FaultSpec{Kind: fault.Crash}, words: section{"target": format("target", "leader")}}
	return s.Text == crash.clause().String()
}

// Faults summarizes the faults of all cells.
func (s *Setup) Faults() Summary {
	var all, merged []schedule
	for _, c := range s.cells {
		if one := briefSchedule(c); one != nil {
			all = append(all, one)
		}
	}
	shapes, groups := lists.GroupBy(all, schedule.shape)
	for _, shape := range shapes {
		merged = append(merged, merge(groups[shape]))
	}
	summary := either(merged)
	switch isOptional := len(all) < len(s.cells); {
	case all == nil:
		return Summary{}
	case summary.Text == "":
		return overview(merged, isOptional)
	case isOptional:
		summary.Text = "in the cases with a fault, " + summary.Text
	}
	return summary
}

func briefSchedule(c *cell) schedule {
	all := scheduleOf(c, c.sections("fault")).withoutRepairs(c.settings)
	isEveryone := func(t fault.Target) bool {
		return t.Who == fault.Listed && len(t.Nodes) == c.settings.Cluster.Servers()
	}
	for i, e := range all {
		omitted := []string{"at", "measure", "phase"}
		if e.Kind != fault.Add {
			omitted = append(omitted, "ready")
		}
		if isEveryone(e.From) && (isEveryone(e.To) || e.To.Who == fault.Nobody) {
			omitted = append(omitted, "from", "to")
		}
		maps.DeleteFunc(e.words, func(key, _ string) bool { return slices.Contains(omitted, key) })
		if i == 0 {
			continue
		}
		all[i].order = all.orderAt(i, c.settings)
		// Gaps are true whatever the origin of a figure's time axis is.
		isFixed := e.At.Shape == random.Constant && all[i-1].At.Shape == random.Constant
		if isFixed && all[i].order != eitherOrder && !e.Ready && !e.CaughtUp {
			e.words["at"] = number.Duration(settings.Mean(&e.At) - settings.Mean(&all[i-1].At))
		}
	}
	return all
}

// withoutRepairs turns a repair into the duration of the faults that it ends, so that both spellings get the same words.
// That needs fixed times, and a repair that leaves nothing of its faults.
func (all schedule) withoutRepairs(s *settings.Settings) schedule {
	var folded []int
	for i, e := range all {
		k := settings.RepairOf(s, *e.FaultSpec)
		if k < 0 || e.For > 0 {
			continue
		}
		r := &s.Faults[k]
		isWhole := r.From.Who == fault.Nobody && (r.Target.Named() == nil || slices.Equal(r.Target.Named(), e.Target.Named()))
		if isWhole && !r.EmptyDisk && r.At.Shape == random.Constant && e.At.Shape == random.Constant {
			lasting := *e.FaultSpec
			lasting.For = settings.Duration(settings.Length(s, lasting))
			all[i].FaultSpec, e.words["for"] = &lasting, format("for", lasting.For.String())
			folded = append(folded, k)
		}
	}
	return slices.DeleteFunc(all, func(e event) bool { return slices.Contains(folded, e.index) })
}

// shape is equal for schedules that differ only in amounts.
func (all schedule) shape() (text string) {
	for _, e := range all {
		words := maps.Clone(e.words)
		for _, key := range amounts {
			words[key] = words.take(key, "set")
		}
		text += fmt.Sprint(words)
	}
	return text
}

// merge combines schedules of one shape into one that lists their amounts.
func merge(all []schedule) schedule {
	merged := slices.Clone(all[0])
	for i := range merged {
		words := section{}
		for key := range merged[i].words {
			words[key] = span(distinct(all, func(one schedule) string { return one[i].words[key] }))
		}
		if words["groups"] != merged[i].words["groups"] {
			words["groups"] = varyingGroups
			delete(words, "target")
		}
		merged[i].words = words
		for _, one := range all {
			if o := one[i].order; o != merged[i].order && max(o, merged[i].order) > afterStart {
				merged[i].order = unordered // the cells disagree
			}
			merged[i].order = max(merged[i].order, one[i].order)
		}
	}
	return merged
}

// either words alternative schedules, or returns no text if they do not fit into a sentence.
func either(all []schedule) Summary {
	if len(distinct(all, func(one schedule) string { return one.summary().Text })) == 1 {
		return all[0].summary()
	}
	var clauses []clause
	for _, one := range all {
		if len(one) > 1 {
			return Summary{}
		}
		delete(one[0].words, "order") // the labels of the cases tell such variants apart
		delete(one[0].words, "handover")
		clauses = append(clauses, one[0].clause())
	}
	subjects, bySubject := lists.GroupBy(clauses, func(c clause) string { return c.subject })
	predicates, byPredicate := lists.GroupBy(subjects, func(subject string) string {
		endings, byEnding := lists.GroupBy(bySubject[subject], func(c clause) string { return c.ending })
		return strings.Join(distinct(endings, func(ending string) string {
			return join(" ", Alternatives(distinct(byEnding[ending], func(c clause) string { return c.predicate })), ending)
		}), ", or ")
	})
	text := strings.Join(distinct(predicates, func(p string) string { return Alternatives(byPredicate[p]) + " " + p }), ", or ")
	if len(text) > mostLetters {
		return Summary{}
	}
	return Summary{text, slices.Concat(all...)}
}

// overview words a fault that all schedules share, and names the kinds of the others.
func overview(all []schedule, isOptional bool) (s Summary) {
	others := slices.Concat(all...)
	for _, e := range all[0] {
		isSame := func(o event) bool { return o.clause() == e.clause() }
		if !isOptional && !slices.ContainsFunc(all, func(one schedule) bool { return !slices.ContainsFunc(one, isSame) }) {
			s = Summary{e.clause().String(), []event{e}}
			others = slices.DeleteFunc(others, isSame)
			break
		}
	}
	nouns := list(distinct(others, func(e event) string { return e.Kind.Words().Noun }), "and")
	switch {
	case s.Text == "":
		s.Text = "the injected faults (" + nouns + ") vary by case"
	case nouns == "":
		s.Text += " one or more times"
	default:
		s.Text += "; the other faults (" + nouns + ") vary by case"
	}
	return s
}

// summary words a schedule from briefSchedule.
func (all schedule) summary() Summary {
	var parts []string
	var described []event
	var saidLater bool // in the previous part
	for len(all) > 0 {
		if len(parts) >= mostClauses && len(all) > 1 {
			verb := "follow"
			if all[0].order > afterStart {
				verb = "occur"
			}
			parts = append(parts, fmt.Sprintf("%d more faults %s", len(all), verb))
			break
		}
		text, n := all.series()
		saysLater := all[0].Kind.Has(fault.Stops) && all[0].words["for"] != "" // of the restart
		switch gap := all[0].words["at"]; {
		case parts == nil:
		case gap == "":
			text = connectives[all[0].order] + text
		case gap == noTime:
			text = "at the same time, " + text
		case saidLater: // else the gap would seem to count from the restart
			text = gap + " after that failure, " + text
		case described[len(described)-1].For > 0: // or from its end
			text = gap + " after that fault begins, " + text
		default:
			text = gap + " later, " + text
			saysLater = true
		}
		parts = append(parts, text)
		saidLater = saysLater
		described, all = append(described, all[:n]...), all[n:]
	}
	return Summary{strings.Join(parts, "; "), described}
}

// series words the first n faults together, if they differ in at most one amount.
func (all schedule) series() (text string, n int) {
	with := func(e event, key, value string) clause {
		e.words = maps.Clone(e.words)
		e.words[key] = value
		return e.clause()
	}
	text, n = all[0].clause().String(), 1
	for n < len(all) && all[n].clause() == all[0].clause() {
		n++
	}
	count := cmp.Or(map[int]string{2: "twice"}[n], fmt.Sprint(n, " times"))
	for _, key := range []string{"delay", "loss", "bandwidth", "fsync"} {
		var values []string
		for i, e := range all {
			if e.words[key] == "" || with(e, key, "x") != with(all[0], key, "x") || i > 0 && e.order == eitherOrder {
				break
			}
			values = append(values, e.words[key])
		}
		if len(values) > n {
			text, n, count = with(all[0], key, list(values, "and then")).String(), len(values), ""
		}
	}
	if n == 1 {
		return text, n
	}
	switch gaps := lists.Distinct(all[1:n], func(e event) string { return e.words["at"] }); {
	case len(gaps) > 1 || gaps[0] == "":
	case gaps[0] == noTime:
		count = join(" ", count, "at once")
	case count == "":
		count = "one step every " + gaps[0]
	default:
		count += ", " + gaps[0] + " apart"
	}
	if count != "" {
		text += " (" + count + ")"
	}
	return text, n
}
