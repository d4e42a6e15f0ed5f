package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftzab/analysis/outline"
	"raftzab/analysis/published"
	"raftzab/experiments/exit"
)

func TestEachClaimIsListedWithItsVerdictAndACommandOutsideAClone(t *testing.T) {
	t.Chdir(t.TempDir())
	entries := strings.Split(mustRun(t, "claims"), "\n\n")
	for _, c := range outline.Claims {
		i := slices.IndexFunc(entries, func(entry string) bool { return strings.HasPrefix(entry, c.ID+" ") })
		if i < 0 {
			t.Fatalf("%s is not listed", c.ID)
		}
		expectParts(t, c.ID, oneLine(entries[i]), c.Says, "Verdict: "+published.Verdict(c.ID)+".", "raftzab run ")
	}
	entry := mustRun(t, "claims", "R7")
	expectParts(t, "R7", entry, "Limit: ", "raftzab run failed-write ", "raftzab run partition ")
	for _, command := range regexp.MustCompile(`raftzab run .*`).FindAllString(entry, -1) {
		checkCommandLine(t, "raftzab claims", command, "")
	}
}

func TestWordsSelectClaims(t *testing.T) {
	for words, want := range map[string]string{"r1": "R1", "E6 R10": "R10 E6", "Split RANDOM": "R11 E6", "undecided": "D4"} {
		var document struct{ Claims []struct{ Claim string } }
		runJSON(t, &document, append([]string{"claims"}, strings.Fields(words)...)...)
		var got []string
		for _, c := range document.Claims {
			got = append(got, c.Claim)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("claims %s lists %v, want %s", words, got, want)
		}
	}
	wantRun(t, t.TempDir(), exit.Usage, `no claim matches "paxos"`, "claims", "paxos")
}
