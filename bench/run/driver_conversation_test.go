package run

import (
	"testing"

	"raftzab/internal/results"
)

// Each conversation produces one row, which has rounds but no election time.
func TestEachConversationProducesOneRow(t *testing.T) {
	for _, name := range []string{"raft", "zab"} {
		system, err := Lookup(name)
		if err != nil {
			t.Fatal(err)
		}
		if len(system.Conversations()) == 0 {
			t.Errorf("%s has no conversations", name)
		}
		for _, conversation := range system.Conversations() {
			rows, _ := measure(t, &Cell{Scenario: "test", Mode: Conversation, System: name, Case: conversation, Trials: 1, Seed: 1}, 1)
			if len(rows) != 1 || rows[0].Outcome != results.OK || rows[0].ElectMS == rows[0].ElectMS || !(rows[0].Rounds >= 1) {
				t.Errorf("%s %s: rows = %+v, want one ok row with a round and without elect_ms", name, conversation, rows)
			}
		}
	}
	if etcd, _ := Lookup("etcd"); etcd.Conversations() != nil {
		t.Error("etcd has conversations")
	}
	w := conversationWorker{&Cell{Mode: Conversation, System: "raft", Case: "nothing"}}
	if row, _, violation, _ := w.runTrial(0); row.Outcome != results.Violated || violation == nil {
		t.Errorf("what is not there goes as written: %+v, %v", row, violation)
	}
}
