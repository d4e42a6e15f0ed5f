//go:build !js

package run

import (
	"cmp"
	"context"
	"slices"

	"raftzab/bench/internal/pool"
	"raftzab/bench/live/lan"
	"raftzab/bench/live/stock"
	"raftzab/internal/catalog"
	"raftzab/internal/settings"
)

// This file has the parts of System that a browser cannot run. The browser's version is in systems_js.go.

// liveSupport describes how a system runs as real processes.
type liveSupport struct {
	whyMissing func() string // returns why the system's programs are unavailable, or ""
	boot       func(ctx context.Context, s *System, cell *Cell, at pool.Placement) (worker, error)
	serve      func(p *Process) error // runs one node in this process; nil if the nodes are external
	product    *product               // program that the nodes run; nil means this program

	programVersions   func() []Version                           // returns the versions of the external programs; can be nil
	isElectionMessage func(kind uint8) bool                      // recognizes election messages; nil if the nodes report no messages
	wantSettings      func(*settings.Settings) map[string]string // returns what the servers must report; nil for raft and zab
	liveNotes         func(*settings.Settings) []string          // replaces the system's notes in live cells; can be nil

	// The function prepare returns an error if the trials of a cell would be wrong. It can be nil.
	prepare func(context.Context, *Cell) error

	// Only a system with catalog.System.Library has these functions.
	openLibrary func(*liveWorker, stock.Config) (stock.Clients, error)
	writeState  func(ctx context.Context, file string, state firstState) error
}

// Missing returns why the system cannot run on this machine, or "" if it can.
func (s *System) Missing(w World) string {
	if w.Mode != Live {
		return ""
	}
	if s.whyMissing != nil {
		if why := s.whyMissing(); why != "" {
			return why
		}
	}
	if w.Quota {
		if err := lan.Limitable(); err != nil {
			return err.Error()
		}
	}
	if w.SlowDisk {
		if err := lan.DisksPossible(); err != nil {
			return err.Error()
		}
	}
	return s.whyNetworkMissing(w)
}

// openWorker returns a new worker for the trials of a cell that is not live.
func (s *System) openWorker(ctx context.Context, cell *Cell) (worker, error) {
	if cell.Mode == Conversation {
		return conversationWorker{cell}, nil
	}
	return s.open(ctx, cell, nil)
}

// lightNodeNote says how this program's nodes differ from the servers of products.
const lightNodeNote = "the servers keep no values in memory, and collect garbage less often than etcd and Consul (GOGC=400 " +
	"instead of 100)"

// forwardsWrites is the note for products whose clients need not find the leader.
const forwardsWrites = "every server accepts writes, and followers forward them to the leader"

// NotesOf returns the system's notes for a cell. The list ends with the cell's settings that have no effect.
func (s *System) NotesOf(c *Cell) []string {
	if c.StoredNotes != nil {
		return c.StoredNotes
	}
	notes := s.NotesOn(&c.Settings)
	if c.Mode == Live && s.liveNotes != nil {
		notes = s.liveNotes(&c.Settings)
	}
	if live := catalog.Of(s.Name).Live; c.Mode == Live && live != nil && live.Runtime == catalog.OwnProgram && c.Settings.Workload.Clients > 0 {
		notes = append(slices.Clip(notes), lightNodeNote)
	}
	return slices.Concat(notes, c.Ignored)
}

// Installed returns the versions of the external programs that a live system would start on this machine. It
// returns nil if the system needs no external program, or if the programs are not installed.
func Installed(system string) []Version {
	return InstalledFor(&Cell{System: system})
}

// InstalledFor is like Installed, but also knows a system that the cell's scenario declares.
func InstalledFor(c *Cell) []Version {
	s, err := SystemOf(c)
	if err != nil || s.programVersions == nil {
		return nil
	}
	versions := s.programVersions()
	for i := 0; i < len(versions) && c.hosts != nil; i++ {
		versions[i].Is = cmp.Or(c.hosts.versions[versions[i].Of], versions[i].Is)
	}
	return versions
}
