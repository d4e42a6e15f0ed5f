//go:build !js

package run

import (
	"slices"

	"raftzab/bench/conversation"
	"raftzab/internal/results"
)

// Conversations returns the names of the system's conversations. In mode "conversation", each name is one
// case of the scenario's run.
func (s *System) Conversations() []string {
	if !slices.Contains(s.Modes, Conversation) {
		return nil
	}
	return conversation.Names(s.Name)
}

// A conversationWorker plays a scripted conversation. Cell.Case is the name of the conversation.
type conversationWorker struct{ cell *Cell }

func (w conversationWorker) runTrial(trial int) (row results.Trial, checksum uint64, violation *Violation, err error) {
	played, wrong := conversation.Play(w.cell.System, w.cell.Case)
	row = w.cell.newRow(trial)
	row.Rounds, row.SplitRounds, row.Votes = results.Number(played.Rounds), results.Number(played.SplitRounds), results.Number(played.Votes)
	row.SplitVotes, row.RefusedRounds = results.Number(played.SplitVotes), results.Number(played.SplitRounds-played.SplitVotes)
	if wrong != "" {
		row.Outcome = results.Violated
		violation = &Violation{w.cell, trial, wrong}
	}
	return row, 0, violation, nil
}

func (w conversationWorker) clientRows(*results.Trial) TrialResult { return TrialResult{} }

func (w conversationWorker) close() error { return nil }
