package cli

import (
	"strings"
	"testing"

	"raftzab/internal/exit"
)

func TestTheAddressOfAStoryIsAValidURL(t *testing.T) {
	got, err := labAddress("my lab.html", "split-vote")
	if err != nil || !strings.HasPrefix(got, "file:///") || !strings.HasSuffix(got, "/cmd/cli/my%20lab.html#story=split-vote") {
		t.Errorf("%q, %v", got, err)
	}
}

func TestAnUnknownStoryIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	if code, _, errs := raftzab("lab", "--story", "nope", "--out", "lab.html"); code != exit.Usage || !strings.Contains(errs, "split-vote") {
		t.Errorf("exit %d\n%s", code, errs)
	}
}
