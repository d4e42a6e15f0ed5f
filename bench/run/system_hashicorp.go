//go:build !js

package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"raftzab/bench"
	"raftzab/bench/baseline/hashicorp"
	"raftzab/bench/baseline/hashicorpnode"
	"raftzab/bench/check"
	"raftzab/bench/internal/meter"
	"raftzab/bench/internal/panics"
	"raftzab/internal/machine/limit"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/trace"
)

// hashicorpSystem is the library hashicorp/raft, simulated or live.
var hashicorpSystem = &System{
	notes: hashicorpNotes,
	liveSupport: liveSupport{boot: bootNodes, serve: serveHashicorp, wantSettings: hashicorpWantSettings,
		liveNotes: hashicorpLiveNotes},
	ignores: hashicorpIgnores, check: checkHashicorp, complete: completeHashicorp, open: newHashicorpWorker,
	messageTypes: typesOf(hashicorp.KindName, hashicorp.ElectionKind),
}

func init() { register("hashicorp", hashicorpSystem) }

var hashicorpIgnores = map[string]string{
	"raft.heartbeat":     "the library sends a heartbeat after 1/10 to 1/5 of the minimum election timeout",
	"raft.commit_notice": "followers learn of a commit from the next AppendEntries, or after CommitTimeout",
}

func hashicorpNotes(s *settings.Settings) []string { return hashicorp.NotesOn(hashicorpConfig(s, 0)) }

func hashicorpLiveNotes(s *settings.Settings) []string {
	x := hashicorpnode.Default()
	x.Library, x.Images = hashicorpConfig(s, 0).Settings, s.Cluster.SnapshotEntries
	return hashicorpnode.NotesOn(x)
}

// checkHashicorp returns the settings that hashicorp/raft does not accept. The library draws timeouts from T
// to 2T. The value of T for candidates must be at least the value for followers. The library also limits the
// number of entries per message.
func checkHashicorp(_ Mode, s *settings.Settings) (unsupported []Unsupported) {
	r, c := s.Raft.ElectionTimeout, s.Raft.CandidateTimeout
	if r.Max != 2*r.Min {
		unsupported = append(unsupported, Unsupported{"raft.election_timeout",
			"hashicorp/raft always draws from T to 2T; try \"" +
				upToTwice(r.Min) + "\", or set another range only for hashicorp in [hashicorp]"})
	}
	if least := settings.Duration(10 * time.Millisecond); r.Min < least { // the lease can be half of it
		unsupported = append(unsupported, Unsupported{"raft.election_timeout",
			"hashicorp/raft accepts no T below 10ms; try \"" + upToTwice(least) + "\""})
	}
	if least := max(r.Min, c.Min); c != (settings.Range{}) && (c.Max != 2*c.Min || c.Min < r.Min) {
		unsupported = append(unsupported, Unsupported{"raft.candidate_timeout", "hashicorp/raft always draws from T to 2T, and no T below that of election_timeout; try \"" +
			upToTwice(least) + "\", or set another range only for hashicorp in [hashicorp]"})
	}
	const shortest = settings.Duration(5 * time.Millisecond) // limit in the library's ValidateConfig
	if lease := s.Raft.LeaderLease; lease != 0 && r.Min >= 2*shortest && (lease < shortest || lease > r.Min) {
		unsupported = append(unsupported, Unsupported{"raft.leader_lease_timeout", fmt.Sprintf(
			`hashicorp/raft needs a lease from %v up to the minimum election timeout; try "%v"`,
			shortest, min(max(lease, shortest), r.Min))})
	}
	const most = 1024 // limit in the library's ValidateConfig
	if n := s.Raft.MaxEntries; n > most {
		unsupported = append(unsupported, Unsupported{"raft.max_entries", fmt.Sprintf("%d are too many for hashicorp/raft; use at most %d, or set another value only for hashicorp in [hashicorp]", n, most)})
	}
	return unsupported
}

// hashicorpConfig returns the configuration of hashicorp/raft, with the scenario's timeouts for followers and
// candidates. All other values keep their defaults unless the scenario sets them.
func hashicorpConfig(s *settings.Settings, seed uint64) hashicorp.Config {
	x, cfg := &s.Raft, hashicorp.Default()
	t := x.ElectionTimeout.Min.Time()
	cfg.Voters, cfg.Absent = s.Cluster.Voters, s.Cluster.Absent
	cfg.HeartbeatTimeout, cfg.LeaderLease = t, cmp.Or(x.LeaderLease.Time(), t/2)
	cfg.ElectionTimeout = cmp.Or(x.CandidateTimeout.Min.Time(), t)
	if x.PreVote != nil {
		cfg.PreVote = *x.PreVote
	}
	cfg.MaxEntries = cmp.Or(x.MaxEntries, cfg.MaxEntries)
	cfg.MaxInFlight, cfg.MaxStale = cmp.Or(x.Window, cfg.MaxInFlight), x.MaxStale.Time()
	cfg.CommitTimeout = cmp.Or(x.CommitTimeout.Time(), cfg.CommitTimeout)
	cfg.SnapshotEntries, cfg.Spares = s.Cluster.SnapshotEntries, s.Cluster.Spare
	if x.Trailing != nil {
		cfg.Trailing = *x.Trailing
	}
	cfg.Network, cfg.Fsync, cfg.Seed = networkConfig(s), s.Disk.Fsync, seed
	return cfg
}

func completeHashicorp(x *settings.Settings) {
	cfg := hashicorpConfig(x, 0)
	x.Raft.PreVote, x.Raft.CheckQuorum, x.Raft.MaxEntries = new(cfg.PreVote), new(true), cfg.MaxEntries
	if cfg.SnapshotEntries > 0 {
		x.Raft.Trailing = new(cfg.Trailing)
	}
}

func hashicorpWantSettings(s *settings.Settings) map[string]string {
	cfg := hashicorpConfig(s, 0)
	return map[string]string{"HeartbeatTimeout": settings.Duration(cfg.HeartbeatTimeout).String(), "ElectionTimeout": settings.Duration(cfg.ElectionTimeout).String()}
}

func serveHashicorp(p *Process) error {
	x := hashicorpnode.Default()
	cfg := hashicorpConfig(&p.Scenario, 0)
	x.Library, x.Trailing, x.Spares = cfg.Settings, cfg.Trailing, spareIDs(&p.Scenario)
	x.ID, x.Peers, x.Clients, x.Dir, x.Start, x.Images = p.ID, p.Peers, p.Clients, p.Dir, p.Start, p.Images
	x.Proxy = p.Proxy
	return hashicorpnode.Serve(context.Background(), hashicorpnode.Config{Settings: x, Log: os.Stderr,
		Commands: os.NewFile(commandsFD, "commands"), Happenings: os.NewFile(eventsFD, "happenings")})
}

// newHashicorpWorker returns a worker for simulated hashicorp/raft. Each trial runs in its own synctest
// bubble, in virtual time. The checks see what the state machines apply and what clients get.
func newHashicorpWorker(ctx context.Context, cell *Cell, _ func(*trace.Event)) (worker, error) {
	w := &hashicorpWorker{guard: guard{ctx: ctx, cell: cell}, cfg: hashicorpConfig(&cell.Settings, cell.Seed)}
	checks := check.New(cell.Settings.Cluster.Voters, check.Other)
	w.cfg.Witness = checks
	w.handler.checks = checks
	countsWrites := countsWriteTraffic(&cell.Settings)
	w.handler.configure(cell, meter.System{Protocol: "raft", IsElectionMessage: hashicorp.ElectionKind, ShowsWriteMessages: countsWrites})
	w.cfg.Sent = func(_ Time, from, to NodeID, kind uint8, size int) {
		w.handler.meters.OnSent(from, to, kind, size)
		// The library's goroutines hide what has caused a message, so its content decides.
		if countsWrites && (kind == hashicorp.AppendEntriesData || kind == hashicorp.AppendEntriesDataResponse) {
			w.handler.meters.Load.OnWriteMessage(kind, size)
		}
	}
	w.cfg.Check = func(now Time, steps uint64) error { return w.guard.check(now, steps*limit.EventsPerLibraryStep) }
	return w, w.cfg.Validate()
}

type hashicorpWorker struct {
	guard   guard
	handler trialHandler
	cfg     hashicorp.Config
}

func (w *hashicorpWorker) close() error { return nil }

func (w *hashicorpWorker) runTrial(trial int) (row results.Trial, checksum uint64, violation *Violation, err error) {
	h := &w.handler
	w.cfg.Trial = trial
	w.guard.reset(&h.base)
	err = hashicorp.Trial(w.cfg, func(sys bench.System) (err error) {
		defer panics.Recover(&err)
		h.resetSequences()
		h.prepare(sys, trial, 0)
		return h.run(w.guard.ctx)
	})
	if errors.Is(err, panics.ErrHarness) {
		if h.checks.Violation() == nil {
			return row, 0, nil, err
		}
		err = nil
	}
	row, violation = h.resultRow().Encode(), h.newReadViolation(trial)
	if errors.Is(err, hashicorp.ErrPanic) {
		violation, err = &Violation{h.cell, trial, err.Error()}, nil
	}
	if v := h.checks.Violation(); v != nil { // a later panic is only a consequence
		violation = &Violation{h.cell, trial, v.Error()}
	}
	if violation != nil {
		row.Outcome = results.Violated
	}
	return row, 0, violation, err
}

func (w *hashicorpWorker) clientRows(row *results.Trial) TrialResult {
	return w.handler.clientRows(row)
}

// upToTwice returns the range from t to 2t, as a scenario has it. The products draw their timeouts only from such ranges.
func upToTwice(t settings.Duration) string { return settings.Range{Min: t, Max: 2 * t}.String() }
