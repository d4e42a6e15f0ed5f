package run

import (
	"testing"

	"raftzab/bench/internal/meter"
	"raftzab/internal/fault"
	"raftzab/internal/results"
	"raftzab/internal/trace"
)

// The marks in a trace match the trial's row, and tracing does not change the trial.
func TestARecordedTraceMatchesTheTrial(t *testing.T) {
	for _, system := range []string{"raft", "zab", "etcd"} {
		cell := failoverCell(system, fault.Crash, 5)
		for trial := range 5 {
			emitted := 0
			row, checksum, violation, err := Replay(cell, trial, func(e *trace.Event) { emitted++ })
			if err != nil || violation != nil {
				t.Fatalf("replay of trial %d: error %v, violation %v, want neither", trial, err, violation)
			}
			_, untraced, _, _ := Replay(cell, trial, nil)
			x, violation, err := Record(cell, trial)
			if err != nil || violation != nil {
				t.Fatalf("recording of trial %d: error %v, violation %v, want neither", trial, err, violation)
			}
			if checksum != untraced || emitted < 100 {
				t.Errorf("%s, trial %d: checksum %x when it is told, in %d events, and else %x", system, trial, checksum, emitted, untraced)
			}
			want := []results.Number{row.DetectMS, row.VoteMS, row.ActivateMS}
			if len(x.Marks) != 4 {
				t.Fatalf("%s, trial %d: marks %v", system, trial, x.Marks)
			}
			for i, phase := range []string{"detect", "vote", "activate"} {
				if m := x.Marks[i+1]; m.Name != phase || meter.Milliseconds(m.At-x.Marks[i].At) != want[i] {
					t.Errorf("%s, trial %d: marks %v; the row has %s %v ms", system, trial, x.Marks, phase, want[i])
				}
			}
			if last := x.Marks[3].At; x.To < last+Time(300_000_000) {
				t.Errorf("%s, trial %d: the leader is active at %d, and the trace ends at %d", system, trial, last, x.To)
			}
		}
	}
}
