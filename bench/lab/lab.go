// Package lab runs simulated trials for the web page of raftzab lab. Each call of Run continues a trial up to
// a given time, and returns its events as JSON.
//
// A Setup determines a trial completely. To go back, the page runs the trial again up to an earlier time. To
// change what follows, the page adds a fault or a request to the Setup.
package lab

import (
	"encoding/json"
	"fmt"
	"math"

	"raftzab/bench/run"
	"raftzab/internal/catalog"
	"raftzab/internal/episode"
	"raftzab/internal/kv"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
	"raftzab/protocols"
)

// A Setup holds all inputs of a trial. The same Setup always gives the same trial.
type Setup struct {
	System   string            `json:"system"`
	Seed     uint64            `json:"seed"`
	Trial    int               `json:"trial"`
	Probed   bool              `json:"probed"`         // false switches the probes of the Settings off
	Settings settings.Settings `json:"settings"`       // same format as in a manifest
	Basic    bool              `json:"basic,omitzero"` // see run.Cell.Basic

	AwaitsLeader bool       `json:"awaits_leader,omitzero"` // see run.Cell.AwaitsLeader
	Chance       run.Chance `json:"chance,omitzero"`        // see run.Cell.Chance

	// ExactSeed repeats the Seed as text, because JavaScript rounds large numbers. It counts unless the page has another seed.
	ExactSeed uint64 `json:"exact_seed,omitzero,string"`

	// These fields count the actions of the page, which are the last faults and requests of the Settings. An action occurs at
	// its time even if the trial is postponed.
	AddedFaults   int `json:"added_faults,omitzero"`
	AddedRequests int `json:"added_requests,omitzero"`
}

// Of returns the Setup of one trial of a cell.
func Of(cell *run.Cell, trial int) Setup {
	return Setup{System: cell.System, Seed: cell.Seed, Trial: trial, Probed: cell.Settings.Probe.Interval > 0, Settings: cell.Settings,
		Basic: cell.Basic, AwaitsLeader: cell.AwaitsLeader && !cell.Basic, Chance: run.ChanceOf(cell), ExactSeed: cell.Seed}
}

func (s *Setup) cell() *run.Cell {
	c := &run.Cell{Scenario: "lab", Mode: run.Sim, System: s.System, Trials: s.Trial + 1, Seed: s.Seed, Settings: s.Settings,
		Basic: s.Basic, AwaitsLeader: s.AwaitsLeader, Chance: &s.Chance}
	if !s.Probed {
		c.Settings.Probe = settings.Probe{}
	}
	return c
}

// A World is a trial in progress.
type World struct {
	stepper *run.Stepper
	members int
	delay   protocols.Time
	now     protocols.Time
	poll    *poll  // nil for Raft
	events  []byte // JSON of the events in the current call of Run
	err     error
}

// maxServers is the largest number of servers that the page can show.
const maxServers = 31

// Open checks the Setup, fills in its defaults and begins the trial.
func Open(s *Setup) (*World, error) {
	if float64(s.Seed) == float64(s.ExactSeed) {
		s.Seed = s.ExactSeed
	}
	x := &s.Settings
	if x.Cluster.Voters < 1 || x.Cluster.Observers < 0 || x.Cluster.Spare < 0 || x.Cluster.Servers() > maxServers {
		return nil, fmt.Errorf("lab: %d voters and %d observers; there can be 1 to %d servers", x.Cluster.Voters, x.Cluster.Observers, maxServers)
	}
	system, err := run.Lookup(s.System)
	if err != nil {
		return nil, err
	}
	if unsupported := system.Check(run.Sim, x); len(unsupported) > 0 {
		return nil, fmt.Errorf("lab: %s: %s", unsupported[0].Key, unsupported[0].Reason)
	}
	system.Complete(x)
	cell, delay, err := s.withActionsOnTime()
	if err != nil {
		return nil, err
	}
	w := &World{members: x.Cluster.Servers(), delay: delay}
	if catalog.Of(s.System).Protocol == "zab" {
		w.poll = &poll{map[vote]episode.Ballot{}, map[protocols.NodeID]vote{}, x.Cluster.Shuffle}
	}
	w.stepper, err = run.NewStepper(cell, s.Trial, w.onEvent, w.onLog)
	return w, err
}

// DelayMS returns by how much a late leader or the drawn phase of the heartbeats postpones the clients and faults of the scenario.
func (w *World) DelayMS() float64 { return float64(toMillis(w.delay)) }

// A step is the JSON result of Run.
type step struct {
	Now    millis          `json:"now_ms"`
	Events json.RawMessage `json:"events"`

	// Timers holds the time of each server's next timer, or 0 if the server has no timer.
	Timers []millis `json:"timers"`

	Checksum string `json:"checksum"`
	Violated string `json:"violated,omitempty"` // description of a violated invariant
}

type millis float64

func toMillis(t protocols.Time) millis { return millis(float64(t) / 1e6) }

// Run continues the trial up to untilMS and returns the new events and the current state as JSON. If events
// is false, the list of events is empty.
func (w *World) Run(untilMS float64, events bool) ([]byte, error) {
	until := protocols.Time(math.Round(untilMS * 1e6))
	if until < w.now {
		return nil, fmt.Errorf("lab: the trial is at %v ms; to go back to %v ms, open it again", toMillis(w.now), untilMS)
	}
	w.events = append(w.events[:0], '[')
	violated, err := w.stepper.Run(until)
	if err == nil {
		err = w.err
	}
	if err != nil {
		return nil, err
	}
	w.now = until
	if !events {
		w.events = w.events[:1]
	}
	s := step{Now: toMillis(until), Events: append(w.events, ']'), Checksum: fmt.Sprintf("%016x", w.stepper.Checksum()), Violated: violated}
	for id := range w.members {
		s.Timers = append(s.Timers, toMillis(w.stepper.Alarm(protocols.NodeID(id+1))))
	}
	return json.Marshal(&s)
}

// add appends the JSON text of an event to w.events. If err is not nil, add stores the error in w.err
// instead.
func (w *World) add(text []byte, err error) {
	if err != nil {
		w.err = err
		return
	}
	if len(w.events) > 1 {
		w.events = append(w.events, ',')
	}
	w.events = append(w.events, text...)
}

// A delivery records when a message arrived or was lost.
type delivery struct {
	Order   int        `json:"order"`
	At      millis     `json:"at_ms"`
	Kind    trace.Kind `json:"kind"`
	Message uint32     `json:"message"`
	Text    string     `json:"text,omitempty"` // reason for the loss
}

func (w *World) onEvent(e *trace.Event) {
	switch e.Kind {
	case trace.Received:
		w.add(json.Marshal(delivery{e.Order, toMillis(e.At), e.Kind, e.Message, ""}))
	case trace.Lost:
		w.add(json.Marshal(delivery{e.Order, toMillis(e.At), e.Kind, e.Message, e.Text}))
	case trace.Message:
		w.addWith(e, "message", e.Message)
	default:
		if w.poll != nil && e.Type == protocols.VoteCast.String() {
			w.addWith(e, "reason", w.poll.reasonFor(e, w.stepper.Status(e.Node)))
		} else {
			w.add(e.MarshalJSON())
		}
	}
}

// addWith adds an event with a field that only the page needs.
func (w *World) addWith(e *trace.Event, name string, value any) {
	text, err := e.MarshalJSON()
	if err == nil {
		field, _ := json.Marshal(value) // it has only numbers and texts
		text = fmt.Appendf(text[:len(text)-1], ",%q:%s}", name, field)
	}
	w.add(text, err)
}

// A logChange is a change to a server's log. The log is cut after the entry with the ID After, and then
// Entries are appended.
type logChange struct {
	Kind    string           `json:"kind"` // always "log"
	Node    protocols.NodeID `json:"node"`
	After   string           `json:"after"`
	Entries []entry          `json:"entries"`
}

type entry struct {
	ID      string `json:"id"`
	Client  uint32 `json:"client,omitempty"` // 0 for an entry that is not a client's write
	Request uint32 `json:"request,omitempty"`
	Key     uint32 `json:"key,omitempty"`
	Value   uint64 `json:"value,omitempty"`

	Voters []protocols.NodeID `json:"voters,omitempty"` // of a change of the members
}

func (w *World) onLog(node protocols.NodeID, after protocols.EntryID, entries []protocols.Entry) {
	x := logChange{Kind: "log", Node: node, After: after.String(), Entries: []entry{}}
	for _, e := range entries {
		c := &e.Command
		to := entry{ID: e.ID.String()}
		if c.Op == kv.Put {
			to.Client, to.Request, to.Key, to.Value = c.ID.Session, c.ID.Seq, c.Key, c.Value
		}
		if change, ok := c.Change(); ok {
			to.Voters = change.To.Members().Voters
		}
		x.Entries = append(x.Entries, to)
	}
	w.add(json.Marshal(&x))
}
