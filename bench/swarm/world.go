package swarm

import (
	"math/rand/v2"
	"slices"

	"raftzab/bench"
	"raftzab/bench/check"
	"raftzab/bench/sim"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/fault"
	"raftzab/internal/kv"
	"raftzab/internal/network"
	"raftzab/internal/trace"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/zab"
)

// A driver supplies the faults and requests of a run. The method wake returns the time of its next call. That
// call comes before any other event with the same timestamp. So the times of the driver's actions are enough
// to replay them in the same order.
type driver interface {
	wake(now Time, env environment) (next Time)
	reply(now Time, r bench.Reply)
}

// An environment is the part of a world that a driver can observe and control.
type environment interface {
	fault.View
	inject(f fault.Fault)
	submit(to NodeID, r bench.Request)
	isHealed() bool
	membersAt(id NodeID) protocols.Configuration // the last configuration that a server has written
}

// A ReplicaMaker creates the replica of a server that starts.
type ReplicaMaker[M protocols.Message] = func(NodeID, protocols.Recovered, *rand.Rand) protocols.Replica[M]

// playStory simulates a run. If the argument record is not nil, the driver's faults and requests are appended
// to it.
func playStory(s *Story, d driver, record *Story, emit func(*trace.Event)) *Report {
	if r := registry.Lookup(s.System); r != nil {
		return playRegistered(r, s, d, record, emit)
	}
	members, spares := s.members(), s.nodeIDs()[s.Voters+s.Learners:]
	switch s.System {
	case "raft":
		cfg := s.Raft
		cfg.Voters, cfg.Learners, cfg.Spares = members.Voters, members.Observers, spares
		return runWorld(&world[raft.Message]{story: s, driver: d, record: record, rules: check.Raft, kindName: raft.KindName}, emit,
			func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[raft.Message] {
				cfg := cfg
				cfg.ID = id
				return raft.New(cfg, r, rng)
			})
	case "zab":
		cfg := s.Zab
		cfg.Voters, cfg.Observers, cfg.Spares = members.Voters, members.Observers, spares
		return runWorld(&world[zab.Message]{story: s, driver: d, record: record, rules: check.Zab, kindName: zab.KindName}, emit,
			func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[zab.Message] {
				cfg := cfg
				cfg.ID = id
				cfg.ConnectedCandidates = cfg.ConnectedCandidates && !slices.Contains(s.Unchanged, id)
				return zab.New(cfg, r, rng)
			})
	}
	panic("swarm: no system " + s.System)
}

// A world holds the state of one run. It is the bench.Handler and the bench.Witness of its cluster.
type world[M protocols.Message] struct {
	story    *Story
	driver   driver
	record   *Story
	rules    check.Protocol
	kindName func(kind uint8) string

	inspector Inspector[M] // nil in an ordinary run

	n       int
	cluster *sim.Cluster[M]
	checks  *check.Invariants
	history *check.History
	live    *check.Liveness // nil if the settings cannot guarantee progress
	watch   *memberWatch[M] // nil if the members do not change
	// readModes is indexed by session and Seq. It holds 1 + the mode of each read, or 0 if the request is not
	// a read.
	readModes  [clientSessions + 1][]protocols.ReadMode
	report     *Report
	leader     NodeID
	transferee NodeID // target of the last leadership transfer
	transferAt Time
	due        Time // time of the next driver action, healing or probe

	healed         bool
	probeAt        Time
	rounds         int
	accepted       []uint64          // Zab: acceptedEpoch of each server, including pending writes
	exhaustedEpoch uint64            // Zab: last epoch whose entry counter reached its limit
	probedUpTo     protocols.EntryID // highest log position in the reply to a probe
	probes         []int             // state of each node's probe: 0 not sent, 1 in flight, 2 acknowledged
	err            error
}

// runWorld simulates the run and returns its report. A failed assertion in a replica also counts as a
// violation.
func runWorld[M protocols.Message](w *world[M], emit func(*trace.Event), replica ReplicaMaker[M]) (report *Report) {
	s := w.story
	w.n = s.nodeCount()
	replica = w.inspect(replica)
	if s.changesMembers() {
		replica = w.watchMembers(replica)
	}
	report = &Report{System: s.System, Seed: s.Seed, Options: s.Options, Voters: s.Voters, Learners: s.Learners}
	w.report = report
	w.checks, w.history = check.NewWithMembers(s.members().Configuration(), w.rules), check.NewHistory()
	q, err := registry.QuorumsOf(s.System, s.Voters, nil)
	if err != nil {
		report.Violation = err.Error()
		return report
	}
	w.checks.SetQuorums(q.Election, q.Commit)
	w.accepted = make([]uint64, w.n+1)
	configured, known := s.asConfigured()
	if known {
		if d, ok := demandsOf(configured); ok {
			w.live = check.NewLiveness(d)
		}
	}
	if w.rules == check.Zab && configured.Zab.Sync == zab.SyncQuorum {
		w.checks.Strict = check.ModesOf(protocols.ReadSync)
		w.history.Strict = w.checks.Strict
	}
	if emit != nil {
		all := emit
		emit = func(e *trace.Event) { // drop the events after the violation
			if v := w.firstViolation(); v == nil || e.At <= v.At {
				all(e)
			}
		}
	}
	w.cluster = sim.New(sim.Config[M]{
		New: replica,
		Network: network.Config{Nodes: w.n, Channel: s.Air.Channel, RTOMin: s.Air.RTOMin, RTOMax: s.Air.RTOMax,
			Default: network.Quality{Delay: s.Air.Delay, Loss: s.Air.Loss, Duplicate: s.Air.Duplicate, Reorder: s.Air.Reorder, Bandwidth: s.Air.Bandwidth}},
		Fsync:   s.Air.Fsync,
		Images:  s.Images,
		Witness: w, Trace: emit, KindName: w.kindName, Terms: w.rules == check.Raft,
	}, s.Seed, 0)
	defer func() {
		if p := recover(); p != nil {
			report.Violation, report.At = registry.DescribePanic(s.System, p), w.cluster.Now()
			if v := w.checks.Violation(); v != nil && registry.Lookup(s.System) != nil { // the violation is the cause, even if our code panics
				report.setViolation(v)
			}
		}
		report.Commits = w.checks.Commits()
		report.Events, report.Checksum = w.cluster.Events()
	}()
	for t := Time(0); t < s.End && !(w.hasRecovered() && w.unfinished() == nil) && w.firstViolation() == nil && w.err == nil; {
		t = min(t+10*ms, s.End)
		w.cluster.Run(w, t)
		if w.watch != nil {
			w.pollMembers(t)
		}
		if w.live != nil {
			w.live.Look(t, w.cluster)
		}
	}
	switch v := w.firstViolation(); {
	case v != nil:
		report.setViolation(v)
	case w.err != nil:
		report.Violation, report.At = w.err.Error(), w.cluster.Now()
	case w.unfinished() != nil:
		report.Violation, report.At = w.unfinished().Error(), s.End
	case s.Heal != 0 && !w.hasRecovered():
		report.Violation, report.At = w.describeStall(), s.End
		report.failedCheck = Progress
	default:
		w.checkHistory()
	}
	return report
}

// firstViolation returns the first violation of safety or liveness, or nil.
func (w *world[M]) firstViolation() *check.Violation {
	if w.watch != nil && w.watch.violation != nil {
		return w.watch.violation
	}
	if v := w.checks.Violation(); v != nil || w.live == nil {
		return v
	}
	return w.live.Violation()
}

// checkHistory checks whether the clients' history is linearizable, and records the verdict.
func (w *world[M]) checkHistory() {
	verdict, broken := w.history.Check(w.checks.Ordered)
	w.report.Verdict = verdict
	if broken != nil {
		w.report.setViolation(broken)
	}
}

// Wake injects the faults and submits the requests that are due. It may be called when nothing is due,
// because the cluster also calls it at the start of each Run.
func (w *world[M]) Wake(now Time) Time {
	if now < w.due {
		return w.due
	}
	heal := w.story.Heal
	if heal != 0 && !w.healed && now >= heal {
		for _, f := range w.story.repairs() {
			w.apply(f)
		}
		w.healed, w.probes, w.probeAt = true, make([]int, w.n+1), now
	}
	w.due = w.driver.wake(now, w)
	switch {
	case w.healed:
		if now >= w.probeAt {
			w.retireRemoved()
			w.sendProbes()
			w.probeAt += pollInterval
		}
		w.due = min(w.due, w.probeAt)
	case heal != 0:
		w.due = min(w.due, heal)
	}
	return w.due
}

func (w *world[M]) isHealed() bool { return w.healed }

// Status returns the status of node id for the driver.
func (w *world[M]) Status(id NodeID) (protocols.Status, bool) { return w.cluster.Status(id) }

func (w *world[M]) inject(f fault.Fault) {
	if w.record != nil {
		w.record.Faults = append(w.record.Faults, Strike{w.cluster.Now(), f})
	}
	if f.Kind < fault.Kinds {
		w.report.Faults[f.Kind]++
	}
	switch {
	case f.Kind == fault.Reset:
		w.report.Resets++
	case f.Fail:
		w.report.Failing++
	case f.Kind == fault.Partition && overlap(f.Groups):
		w.report.Partial++
	case f.Kind == fault.Transfer && f.Nodes[0] != w.leader:
		w.transferee, w.transferAt = f.Nodes[0], w.cluster.Now()
	}
	w.apply(f)
}

func overlap(groups [][]NodeID) bool {
	members := slices.Sorted(slices.Values(slices.Concat(groups...)))
	return len(slices.Compact(members)) < len(slices.Concat(groups...))
}

func (w *world[M]) apply(f fault.Fault) {
	if err := w.cluster.Inject(f); err != nil {
		w.err = err
	} else if w.live != nil {
		w.live.Struck(w.cluster.Now(), &f, w.cluster)
	}
}

func (w *world[M]) submit(to NodeID, r bench.Request) {
	if w.record != nil {
		w.record.Requests = append(w.record.Requests, Ask{w.cluster.Now(), to, r})
	}
	w.send(to, r)
}

func (w *world[M]) send(to NodeID, r bench.Request) {
	now := w.cluster.Now()
	w.checks.Asked(now, to, &r)
	w.history.Asked(now, to, r)
	if r.Op == kv.Get {
		asked := &w.readModes[r.ID.Session]
		for len(*asked) <= int(r.ID.Seq) {
			*asked = append(*asked, 0)
		}
		(*asked)[r.ID.Seq] = 1 + r.Mode
	}
	if w.live != nil && r.ID.Session != operatorSession {
		w.live.Asked(now, to, &r)
	}
	w.cluster.Submit(to, r)
}

// Reply records a reply to a client, and passes it to the checks and the driver.
func (w *world[M]) Reply(now Time, r bench.Reply) {
	w.checks.Acknowledged(now, &r)
	if r.ID.Session == operatorSession {
		return
	}
	w.history.Acknowledged(now, r)
	asked := w.readModes[min(int(r.ID.Session), clientSessions)]
	isRead := int(r.ID.Session) <= clientSessions && int(r.ID.Seq) < len(asked) && asked[r.ID.Seq] > 0
	if w.live != nil && !isRead {
		w.live.Acknowledged(&r)
	}
	if int(r.ID.Session) > clientSessions {
		w.probeReply(r)
		return
	}
	if isRead && r.Outcome == bench.OK {
		w.report.Reads[asked[r.ID.Seq]-1]++
	}
	w.driver.reply(now, r)
}

// Listen returns the events that the world counts or checks.
func (w *world[M]) Listen() protocols.EventSet {
	return w.checks.Listen() | protocols.Events(protocols.Activated, protocols.LogTruncated, protocols.SyncChosen, protocols.Restored)
}

// transferWindow is the time limit for a leadership transfer. The transfer counts as completed if its target
// becomes leader within this time.
const transferWindow = second

// Observe passes an event to the checks, and counts it in the report.
func (w *world[M]) Observe(now Time, node NodeID, e protocols.Event) {
	w.checks.Observe(now, node, &e)
	switch e.Kind {
	case protocols.Activated:
		if w.leader != 0 {
			w.report.LeaderChanges++
		}
		w.leader = node
		if node == w.transferee && now-w.transferAt < transferWindow {
			w.report.Transfers++
		}
		w.transferee = 0
	case protocols.Restored:
		w.report.Restores++
	case protocols.LogTruncated:
		w.report.Truncations++
	case protocols.SyncChosen:
		w.report.Syncs[e.Phase]++
	}
}

// Booted, Wrote, Persisted, Delivered and Sent implement bench.Witness.
func (w *world[M]) Booted(now Time, node NodeID, r protocols.Recovered) {
	w.recordAccepted(node, r.Registers[0])
	if w.live != nil {
		w.live.Booted(now, node)
	}
	w.checks.Booted(now, node, r)
}

// recordAccepted records a node's first register. In Zab this is acceptedEpoch.
func (w *world[M]) recordAccepted(node NodeID, epoch uint64) {
	w.accepted[node] = epoch
	if w.live != nil && w.rules == check.Zab {
		w.live.Promised(node, epoch)
	}
}

func (w *world[M]) Wrote(now Time, node NodeID, x protocols.Write) {
	w.recordAccepted(node, x.Registers[0])
	if k := len(x.Entries); k > 0 && w.rules == check.Zab {
		if at := x.Entries[k-1].ID; at.Index == w.story.Zab.LastCounter && at.Epoch > w.exhaustedEpoch {
			w.exhaustedEpoch = at.Epoch
			w.report.Overflows++
		}
	}
	if w.watch != nil {
		w.watch.recordWritten(x.Entries)
	}
	w.checks.Wrote(now, node, x)
}

func (w *world[M]) Persisted(now Time, node NodeID, seq uint64) { w.checks.Persisted(now, node, seq) }

func (w *world[M]) Delivered(now Time, node NodeID, restore protocols.EntryID, committed []protocols.Entry) {
	if w.watch != nil {
		w.watch.countChanges(&w.report.Changes, node, restore, committed)
	}
	w.checks.Delivered(now, node, restore, committed)
}

func (w *world[M]) Sent(now Time, from, to NodeID, kind uint8, size int) {}
