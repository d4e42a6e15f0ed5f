package fault

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"raftzab/bench/random"
	"raftzab/protocols"
)

// A Target says whom a fault concerns; who that is comes out when it fires.
type Target struct {
	Who   Who
	Node  protocols.NodeID   // of Fixed
	Nodes []protocols.NodeID // of Listed
}

// A Who is a way to choose.
type Who uint8

const (
	Nobody   Who = iota // not given
	Fixed               // one named node
	Leader              // the active leader of the greatest epoch
	Follower            // a voter that runs and does not lead
	Best                // the voter that would win by data and then by number: Zab's choice
	Random              // any node that runs
	Minority            // the leader and as many followers as still are no majority
	Majority            // as many followers as make a majority
	Observer            // a node that runs and receives without a vote
	Listed              // several named nodes
)

var whos = [...]string{"", "node:", "leader", "follower", "best", "random", "minority", "majority", "observer", "nodes:"}

func (t Target) String() string {
	switch t.Who {
	case Fixed:
		return whos[Fixed] + strconv.Itoa(int(t.Node))
	case Listed:
		return whos[Listed] + strings.Trim(strings.ReplaceAll(fmt.Sprint(t.Nodes), " ", ","), "[]")
	}
	return whos[t.Who]
}

// Servers is the target of these nodes.
func Servers(ids ...protocols.NodeID) Target {
	if len(ids) == 1 {
		return Target{Who: Fixed, Node: ids[0]}
	}
	return Target{Who: Listed, Nodes: ids}
}

// Named are the nodes that the target names.
func (t Target) Named() []protocols.NodeID {
	if t.Who == Fixed {
		return []protocols.NodeID{t.Node}
	}
	return t.Nodes
}

// MarshalText is String.
func (t Target) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalJSON reads what a manifest has, where nobody is an empty text.
func (t *Target) UnmarshalJSON(text []byte) error {
	var s string
	if err := json.Unmarshal(text, &s); err != nil || s == "" {
		*t = Target{}
		return err
	}
	return t.UnmarshalText([]byte(s))
}

// UnmarshalText reads what String writes, except for nobody: a scenario names somebody.
func (t *Target) UnmarshalText(text []byte) error {
	s := string(text)
	if id, ok := strings.CutPrefix(s, whos[Fixed]); ok {
		n, err := strconv.ParseUint(id, 10, 16)
		if err != nil || n == 0 {
			return fmt.Errorf("%q: %q is not a server; write for instance \"node:3\"", s, id)
		}
		*t = Servers(protocols.NodeID(n))
		return nil
	}
	if ids, ok := strings.CutPrefix(s, whos[Listed]); ok {
		var all []protocols.NodeID
		for id := range strings.SplitSeq(ids, ",") {
			var one Target
			if err := one.UnmarshalText([]byte(whos[Fixed] + strings.TrimSpace(id))); err != nil {
				return err
			}
			all = append(all, one.Node)
		}
		*t = Servers(all...)
		return nil
	}
	if i := slices.Index(whos[:Listed], s); i > int(Fixed) {
		*t = Target{Who: Who(i)}
		return nil
	}
	return fmt.Errorf("%q is not a target; write leader, follower, best, random, minority, majority, observer or for instance node:3", s)
}

// A View is what targets are resolved from.
type View interface {
	// Status reports what a node says of itself, and whether it answers.
	Status(id protocols.NodeID) (protocols.Status, bool)
}

// Resolve returns who t is among the voters 1 to n, or nil if nobody is just now.
func (t Target) Resolve(n int, v View, rng *rand.Rand) []protocols.NodeID {
	return t.Among(n, 0, v, rng)
}

// Among returns who t is among the voters 1 to n and the observers behind them.
// Random may be an observer; what is said of leaders, followers and majorities
// concerns voters.
func (t Target) Among(n, observers int, v View, rng *rand.Rand) []protocols.NodeID {
	if t.Who == Leader {
		return some(Leading(n, v))
	}
	up := make([]protocols.NodeID, 0, n+observers)
	var watching []protocols.NodeID
	var leader, best protocols.NodeID
	var leading, great protocols.Status
	for id := protocols.NodeID(1); int(id) <= n; id++ {
		s, ok := v.Status(id)
		if !ok {
			continue
		}
		up = append(up, id)
		if outranks(&s, leader, leading.Epoch) {
			leader, leading = id, s
		}
		if best == 0 || !s.Last.Less(great.Last) {
			best, great = id, s
		}
	}
	running := up
	for id := protocols.NodeID(n + 1); int(id) <= n+observers; id++ {
		if s, ok := v.Status(id); ok {
			running = append(running, id)
			if s.Role == protocols.Observer {
				watching = append(watching, id)
			}
		}
	}
	switch t.Who {
	case Fixed, Listed:
		return t.Named()
	case Best:
		return some(best)
	case Random:
		return one(running, rng)
	case Observer:
		return one(watching, rng)
	}
	if leader == protocols.None {
		return nil
	}
	followers := slices.DeleteFunc(up, func(id protocols.NodeID) bool { return id == leader })
	rng.Shuffle(len(followers), func(i, j int) { followers[i], followers[j] = followers[j], followers[i] })
	switch t.Who {
	case Follower:
		return followers[:min(1, len(followers))]
	case Minority:
		ids := append([]protocols.NodeID{leader}, followers[:min(max(0, (n-1)/2-1), len(followers))]...)
		slices.Sort(ids)
		return ids
	case Majority:
		ids := followers[:min(n/2+1, len(followers))]
		slices.Sort(ids)
		return ids
	}
	return nil
}

// Leading returns the active leader of the greatest epoch among the voters 1 to n, or None.
func Leading(n int, v View) (leader protocols.NodeID) {
	var epoch uint64
	for id := protocols.NodeID(1); int(id) <= n; id++ {
		if s, ok := v.Status(id); ok && outranks(&s, leader, epoch) {
			leader, epoch = id, s.Epoch
		}
	}
	return leader
}

// outranks reports whether s is an active leader, and of a greater epoch than the one found so far.
func outranks(s *protocols.Status, found protocols.NodeID, epoch uint64) bool {
	return s.Role == protocols.Leader && s.Active && (found == protocols.None || epoch < s.Epoch)
}

func one(of []protocols.NodeID, rng *rand.Rand) []protocols.NodeID {
	if len(of) == 0 {
		return nil
	}
	return some(of[rng.IntN(len(of))])
}

func some(id protocols.NodeID) []protocols.NodeID {
	if id == protocols.None {
		return nil
	}
	return []protocols.NodeID{id}
}

// A Plan is one fault of a schedule, its targets still to be found.
type Plan struct {
	At       protocols.Time // from the start of the trial
	For      protocols.Time // undone after this; zero: never
	Fault    Fault          // what is known of it beforehand
	Target   Target         // fills Nodes
	From, To Target         // fill From and To; To given by nobody: all the others
	Both     bool           // the same happens from To to From
	Ready    bool           // it waits until all servers serve
}

// A Schedule carries out plans in order of time. A fault whose target is nobody
// waits until it is somebody, and one with Ready until all servers serve.
type Schedule struct {
	plans     []Plan
	voters    int
	observers int
	rng       *rand.Rand
	generator random.Generator // of rng
	undo      []timed
	ends      []Fault // due now
	standing  []standing
	struck    int
	next      int
	since     protocols.Time // when the next plan began to wait
}

type timed struct {
	at     protocols.Time
	f      Fault
	number int // of the fault that it ends
}

// patience is how long a fault that waits does so before it looks again.
const patience = protocols.Time(1_000_000)

// NewSchedule returns the schedule of plans for voters 1 to n.
func NewSchedule(plans []Plan, n int, seed uint64, trial int) *Schedule {
	s := new(Schedule)
	s.Reset(plans, n, seed, trial)
	return s
}

// Reset is NewSchedule in the memory of s.
func (s *Schedule) Reset(plans []Plan, n int, seed uint64, trial int) {
	*s = Schedule{plans: append(s.plans[:0], plans...), voters: n, generator: s.generator, undo: s.undo[:0], standing: s.standing[:0]}
	s.rng = s.generator.Start(seed, trial, random.Schedule, 1)
	slices.SortStableFunc(s.plans, func(a, b Plan) int { return int(a.At - b.At) })
}

// Observers says that there are m observers behind the voters, and returns s.
func (s *Schedule) Observers(m int) *Schedule {
	s.observers = m
	return s
}

// Next returns when the schedule wants to be called; zero: it is done.
func (s *Schedule) Next() protocols.Time {
	plan, isPlan := s.plan()
	undo, isUndo := s.earliest()
	switch {
	case isPlan && (!isUndo || plan < s.undo[undo].at):
		return max(plan, 1)
	case isUndo:
		return s.undo[undo].at
	}
	return 0
}

// plan returns when the next plan is due.
func (s *Schedule) plan() (protocols.Time, bool) {
	if s.next == len(s.plans) {
		return 0, false
	}
	return max(s.plans[s.next].At, s.since), true
}

// earliest returns which fault is to be undone first.
func (s *Schedule) earliest() (first int, ok bool) {
	for i, u := range s.undo {
		if u.at < s.undo[first].at {
			first = i
		}
	}
	return first, len(s.undo) > 0
}

// Due returns the next fault that is due, if there is one; call it until there
// is none.
func (s *Schedule) Due(now protocols.Time, v View) (Fault, bool) {
	plan, isPlan := s.plan()
	for len(s.ends) == 0 {
		i, ok := s.earliest()
		if !ok || s.undo[i].at > now || isPlan && s.undo[i].at > plan {
			break
		}
		s.ends = s.end(s.undo[i].number, s.undo[i].f)
		s.undo = slices.Delete(s.undo, i, i+1)
	}
	if len(s.ends) > 0 {
		f := s.ends[0]
		s.ends = s.ends[1:]
		return f, true
	}
	if !isPlan || plan > now {
		return Fault{}, false
	}
	p := &s.plans[s.next]
	if p.Ready && !s.ready(v) {
		s.since = now + patience
		return Fault{}, false
	}
	f := p.Fault
	if p.Target.Who != Nobody {
		f.Nodes = p.Target.Among(s.voters, s.observers, v, s.rng)
	}
	if p.From.Who != Nobody {
		f.From = p.From.Among(s.voters, s.observers, v, s.rng)
		if f.To = s.others(f.From); p.To.Who != Nobody {
			f.To = p.To.Among(s.voters, s.observers, v, s.rng)
		}
	}
	if p.Target.Who != Nobody && len(f.Nodes) == 0 || p.From.Who != Nobody && (len(f.From) == 0 || len(f.To) == 0) {
		s.since = now + patience
		return Fault{}, false
	}
	s.next++
	if p.Both {
		back := Plan{At: p.At, For: p.For, Fault: f}
		back.Fault.From, back.Fault.To = f.To, f.From
		s.plans = slices.Insert(s.plans, s.next, back)
		p = &s.plans[s.next-1]
	}
	number := s.strike(f)
	if undo, ok := f.Undo(); ok && p.For > 0 {
		s.undo = append(s.undo, timed{now + p.For, undo, number})
	}
	return f, true
}

// ready reports whether all servers serve.
func (s *Schedule) ready(v View) bool {
	for id := protocols.NodeID(1); int(id) <= s.voters+s.observers; id++ {
		if status, up := v.Status(id); !up || !status.Active {
			return false
		}
	}
	return true
}

func (s *Schedule) others(of []protocols.NodeID) (ids []protocols.NodeID) {
	for id := protocols.NodeID(1); int(id) <= s.voters+s.observers; id++ {
		if !slices.Contains(of, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Undo returns the fault that takes f back, where there is one.
func (f Fault) Undo() (Fault, bool) {
	switch f.Kind {
	case Crash, PowerOff:
		return Fault{Kind: Restart, Nodes: f.Nodes, Empty: f.Empty}, true
	case Pause:
		return Fault{Kind: Resume, Nodes: f.Nodes}, true
	case Partition, Isolate:
		return Fault{Kind: Heal}, true
	case Cut:
		return Fault{Kind: Heal, From: f.From, To: f.To}, true
	case Link:
		return Fault{Kind: Link, From: f.From, To: f.To, Back: true}, true
	case Disk:
		if !f.Fail { // which is over when it has happened
			return Fault{Kind: Disk, Nodes: f.Nodes, Back: true}, true
		}
	case Clock:
		return Fault{Kind: Clock, Nodes: f.Nodes, Back: true}, true
	}
	return Fault{}, false
}
