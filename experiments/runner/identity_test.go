package runner

import (
	"os"
	"path/filepath"
	"testing"

	"raftzab/experiments/store"
	"raftzab/internal/results"
)

func TestARunOnHostsFindsItsJournalAfterOtherRuns(t *testing.T) {
	on := func(seed uint64, delayMS float64) identity {
		return identity{Program: "p", Seed: seed, Hosts: results.Hosts{{Name: "a", ClientDelayMS: delayMS}}}
	}
	dir := t.TempDir()
	first := filepath.Join(dir, store.Earlier, "1")
	writeJournal(t, first, on(1, 0.1), 1)
	writeJournal(t, dir, on(2, 0.2), 1)
	if !store.HasJournal(first, on(1, 0.3).asJournaled(dir)) || !store.HasJournal(dir, on(2, 0.3).asJournaled(dir)) {
		t.Error("a run that has measured the delay again does not find its journal")
	}
	if store.HasJournal(first, on(1, 20).asJournaled(dir)) {
		t.Error("a run continues although its host is much farther away")
	}
	other := t.TempDir()
	os.Symlink(filepath.Dir(first), filepath.Join(other, store.Earlier))
	if store.HasJournal(first, on(1, 0.3).asJournaled(other)) {
		t.Error("a link has led to a journal outside the results directory")
	}
}
