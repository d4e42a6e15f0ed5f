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

// A Target selects the nodes of a fault. The nodes are chosen when the fault is injected.
type Target struct {
	Who   Who
	Node  protocols.NodeID   // the selected node, for the rule Fixed
	Nodes []protocols.NodeID // the selected nodes, for the rule Listed
}

// Who is the rule by which a Target selects nodes.
type Who uint8

const (
	Nobody   Who = iota // no target is given
	Fixed               // one named node
	Leader              // the active leader with the highest epoch
	Follower            // a random running voter other than the leader
	Best                // Zab's choice: the voter with the newest log, then the highest ID
	Random              // a random running node
	Minority            // the largest minority that includes the leader
	Majority            // a majority that consists of followers
	Observer            // a random running observer
	Listed              // several named nodes
)

var whoNames = [...]string{"", "node:", "leader", "follower", "best", "random", "minority", "majority", "observer", "nodes:"}

func (t Target) String() string {
	switch t.Who {
	case Fixed:
		return whoNames[Fixed] + strconv.Itoa(int(t.Node))
	case Listed:
		return whoNames[Listed] + strings.Trim(strings.ReplaceAll(fmt.Sprint(t.Nodes), " ", ","), "[]")
	}
	return whoNames[t.Who]
}

// Servers returns the target that consists of the given nodes.
func Servers(ids ...protocols.NodeID) Target {
	if len(ids) == 1 {
		return Target{Who: Fixed, Node: ids[0]}
	}
	return Target{Who: Listed, Nodes: ids}
}

// Named returns the nodes of a Fixed or Listed target.
func (t Target) Named() []protocols.NodeID {
	if t.Who == Fixed {
		return []protocols.NodeID{t.Node}
	}
	return t.Nodes
}

// MarshalText returns the same text as String.
func (t Target) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalJSON parses a target in a manifest. The empty string means that no target is given.
func (t *Target) UnmarshalJSON(text []byte) error {
	var s string
	if err := json.Unmarshal(text, &s); err != nil || s == "" {
		*t = Target{}
		return err
	}
	return t.UnmarshalText([]byte(s))
}

// UnmarshalText parses the output of String. It rejects an empty text, because a scenario must name a target.
func (t *Target) UnmarshalText(text []byte) error {
	s := string(text)
	if id, ok := strings.CutPrefix(s, whoNames[Fixed]); ok {
		n, err := strconv.ParseUint(id, 10, 16)
		if err != nil || n == 0 {
			return fmt.Errorf("%q: %q is not a server; write for instance \"node:3\"", s, id)
		}
		*t = Servers(protocols.NodeID(n))
		return nil
	}
	if ids, ok := strings.CutPrefix(s, whoNames[Listed]); ok {
		var all []protocols.NodeID
		for id := range strings.SplitSeq(ids, ",") {
			var one Target
			if err := one.UnmarshalText([]byte(whoNames[Fixed] + strings.TrimSpace(id))); err != nil {
				return err
			}
			all = append(all, one.Node)
		}
		*t = Servers(all...)
		return nil
	}
	if i := slices.Index(whoNames[:Listed], s); i > int(Fixed) {
		*t = Target{Who: Who(i)}
		return nil
	}
	return fmt.Errorf("%q is not a target; write leader, follower, best, random, minority, majority, observer or for instance node:3", s)
}

// A View provides the status of the nodes. A Target uses the status to select nodes.
type View interface {
	// Status returns the status of a node. It returns false if the node does not respond.
	Status(id protocols.NodeID) (protocols.Status, bool)
}

// Resolve returns the nodes that t selects among the voters 1 to n. It returns nil if no node currently
// matches.
func (t Target) Resolve(n int, v View, rng *rand.Rand) []protocols.NodeID {
	return t.Among(n, 0, v, rng)
}

// Among is like Resolve, but for a cluster with observers. The observers are numbered after the n voters. The
// rule Random may select an observer. The rules Leader, Follower, Best, Minority and Majority select only
// voters.
func (t Target) Among(n, observers int, v View, rng *rand.Rand) []protocols.NodeID {
	if t.Who == Leader {
		return asList(Leading(n, v))
	}
	up := make([]protocols.NodeID, 0, n+observers)
	var observing []protocols.NodeID
	var leader, best protocols.NodeID
	var leading, bestStatus protocols.Status
	for id := protocols.NodeID(1); int(id) <= n; id++ {
		s, ok := v.Status(id)
		if !ok {
			continue
		}
		up = append(up, id)
		if outranks(&s, leader, leading.Epoch) {
			leader, leading = id, s
		}
		if best == 0 || !s.Last.Less(bestStatus.Last) {
			best, bestStatus = id, s
		}
	}
	running := up
	for id := protocols.NodeID(n + 1); int(id) <= n+observers; id++ {
		if s, ok := v.Status(id); ok {
			running = append(running, id)
			if s.Role == protocols.Observer {
				observing = append(observing, id)
			}
		}
	}
	switch t.Who {
	case Fixed, Listed:
		return t.Named()
	case Best:
		return asList(best)
	case Random:
		return pickOne(running, rng)
	case Observer:
		return pickOne(observing, rng)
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

// Leading returns the active leader with the highest epoch among the voters 1 to n, or None.
func Leading(n int, v View) (leader protocols.NodeID) {
	var epoch uint64
	for id := protocols.NodeID(1); int(id) <= n; id++ {
		if s, ok := v.Status(id); ok && outranks(&s, leader, epoch) {
			leader, epoch = id, s.Epoch
		}
	}
	return leader
}

// outranks reports whether s is an active leader with a higher epoch than the leader found so far.
func outranks(s *protocols.Status, found protocols.NodeID, epoch uint64) bool {
	return s.Role == protocols.Leader && s.Active && (found == protocols.None || epoch < s.Epoch)
}

func pickOne(of []protocols.NodeID, rng *rand.Rand) []protocols.NodeID {
	if len(of) == 0 {
		return nil
	}
	return asList(of[rng.IntN(len(of))])
}

func asList(id protocols.NodeID) []protocols.NodeID {
	if id == protocols.None {
		return nil
	}
	return []protocols.NodeID{id}
}

// A Plan is a scheduled fault whose targets are not yet resolved.
type Plan struct {
	At       protocols.Time // time since the start of the trial
	For      protocols.Time // duration until the fault is undone; 0 means forever
	Fault    Fault          // the fields of the fault that are known in advance
	Target   Target         // rule that selects the nodes for Fault.Nodes
	From, To Target         // rules for Fault.From and Fault.To; To defaults to all other nodes
	Both     bool           // the fault also affects the reverse direction
	Ready    bool           // the fault waits until all servers are active
}

// A Schedule turns plans into faults in order of time. A plan waits until its target matches some node. If
// Plan.Ready is set, the plan also waits until all servers are active.
type Schedule struct {
	plans     []Plan
	voters    int
	observers int
	rng       *rand.Rand
	generator random.Generator // storage for rng
	undo      []pendingUndo
	ends      []Fault // faults that end an earlier fault and are due now
	active    []activeFault
	injected  int
	next      int
	retryAt   protocols.Time // time of the next attempt, if the next plan is waiting
}

type pendingUndo struct {
	at     protocols.Time
	f      Fault
	number int // number of the fault that f ends
}

// retryInterval is the time between two attempts to resolve a waiting plan.
const retryInterval = protocols.Time(1_000_000)

// NewSchedule returns a schedule of the given plans for the voters 1 to n.
func NewSchedule(plans []Plan, n int, seed uint64, trial int) *Schedule {
	s := new(Schedule)
	s.Reset(plans, n, seed, trial)
	return s
}

// Reset is like NewSchedule, but reuses the memory of s.
func (s *Schedule) Reset(plans []Plan, n int, seed uint64, trial int) {
	*s = Schedule{plans: append(s.plans[:0], plans...), voters: n, generator: s.generator, undo: s.undo[:0], active: s.active[:0]}
	s.rng = s.generator.Start(seed, trial, random.Schedule, 1)
	slices.SortStableFunc(s.plans, func(a, b Plan) int { return int(a.At - b.At) })
}

// Observers sets the number of observers, which are numbered after the voters. It returns s.
func (s *Schedule) Observers(m int) *Schedule {
	s.observers = m
	return s
}

// Next returns the time at which the caller should next call Due, or zero if the schedule is finished.
func (s *Schedule) Next() protocols.Time {
	plan, isPlan := s.nextPlan()
	undo, isUndo := s.earliestUndo()
	switch {
	case isPlan && (!isUndo || plan < s.undo[undo].at):
		return max(plan, 1)
	case isUndo:
		return s.undo[undo].at
	}
	return 0
}

// nextPlan returns when the next plan is due, and false if no plan is left.
func (s *Schedule) nextPlan() (protocols.Time, bool) {
	if s.next == len(s.plans) {
		return 0, false
	}
	return max(s.plans[s.next].At, s.retryAt), true
}

// earliestUndo returns the index of the earliest element of s.undo, and false if there is none.
func (s *Schedule) earliestUndo() (first int, ok bool) {
	for i, u := range s.undo {
		if u.at < s.undo[first].at {
			first = i
		}
	}
	return first, len(s.undo) > 0
}

// Due returns the next fault whose time has come. Call Due repeatedly until it returns false.
func (s *Schedule) Due(now protocols.Time, v View) (Fault, bool) {
	plan, isPlan := s.nextPlan()
	for len(s.ends) == 0 {
		i, ok := s.earliestUndo()
		if !ok || s.undo[i].at > now || isPlan && s.undo[i].at > plan {
			break
		}
		s.ends = s.endFault(s.undo[i].number, s.undo[i].f)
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
	if p.Ready && !s.allActive(v) {
		s.retryAt = now + retryInterval
		return Fault{}, false
	}
	f := p.Fault
	if p.Target.Who != Nobody {
		f.Nodes = p.Target.Among(s.voters, s.observers, v, s.rng)
	}
	if p.From.Who != Nobody {
		f.From = p.From.Among(s.voters, s.observers, v, s.rng)
		f.To = s.others(f.From)
		if p.To.Who != Nobody {
			f.To = p.To.Among(s.voters, s.observers, v, s.rng)
		}
	}
	if p.Target.Who != Nobody && len(f.Nodes) == 0 || p.From.Who != Nobody && (len(f.From) == 0 || len(f.To) == 0) {
		s.retryAt = now + retryInterval
		return Fault{}, false
	}
	s.next++
	if p.Both {
		back := Plan{At: p.At, For: p.For, Fault: f}
		back.Fault.From, back.Fault.To = f.To, f.From
		s.plans = slices.Insert(s.plans, s.next, back)
		p = &s.plans[s.next-1]
	}
	number := s.recordFault(f)
	if undo, ok := f.Undo(); ok && p.For > 0 {
		s.undo = append(s.undo, pendingUndo{now + p.For, undo, number})
	}
	return f, true
}

// allActive reports whether all servers are running and active.
func (s *Schedule) allActive(v View) bool {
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

// Undo returns the fault that reverts f. It returns false if f cannot be reverted.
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
		if !f.Fail { // a failed fsync is a single event and cannot be undone
			return Fault{Kind: Disk, Nodes: f.Nodes, Back: true}, true
		}
	case Clock:
		return Fault{Kind: Clock, Nodes: f.Nodes, Back: true}, true
	}
	return Fault{}, false
}
