package terminal

import (
	"slices"
	"testing"
)

func TestWrapCountsCharactersAndKeepsWordsWhole(t *testing.T) {
	got := Wrap("> ", "  ", "São Paulo is\nunreachable now", 11)
	if want := []string{"> São Paulo", "  is", "  unreachable", "  now"}; !slices.Equal(got, want) {
		t.Errorf("lines = %q, want %q", got, want)
	}
}
