package conclusion

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"raftzab/internal/scenario/headline"
	"raftzab/internal/text/terminal"
	"raftzab/results"
)

// screenOf prints the conclusion from the first live trials of the reference. The function change may edit each trial.
func screenOf(t *testing.T, trials int, change func(*results.Trial)) string {
	t.Helper()
	var scenarios []Scenario
	for _, name := range headline.Scenarios {
		d := fromReference(t, name, trials)
		for i := range d.Trials {
			change(&d.Trials[i])
		}
		d.Run.LeftOut = []results.LeftOut{{System: "etcd-server", Reason: "no etcd"}, {System: "consul-server", Reason: "no Consul"}}
		scenarios = append(scenarios, Scenario{d, QuestionOf(d), SafetyOf(d)})
	}
	claims := []Claim{{"R1", results.Holds, true}, {"D2", "holds in the simulator", false}, {"R5", results.Holds, true}}
	var out strings.Builder
	Of(scenarios, claims).Print(&out)
	isTooWide := func(line string) bool { return utf8.RuneCountInString(line) > terminal.Width }
	if slices.ContainsFunc(strings.Split(out.String(), "\n"), isTooWide) {
		t.Errorf("a line is too wide:\n%s", &out)
	}
	return out.String()
}

func wantParts(t *testing.T, screen string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(screen), " "), part) {
			t.Errorf("the screen lacks %q:\n%s", part, screen)
		}
	}
}

func TestThePublishedTrialsGiveThePublishedAnswers(t *testing.T) {
	wantParts(t, screenOf(t, 100, func(*results.Trial) {}),
		"Zab recovers from a crash sooner than Raft (ms; timeout 400-800 ms).",
		"Raft recovers from a silent failure sooner than Zab",
		"Zab needs a second round less often than Raft (%; one-way delay 40 ms).",
		"Followers are stale for less time in Zab than in Raft",
		"agrees with the published results in 16 points",
		"Optional servers that are missing: etcd and Consul.",
		"decides 2 of 3", "Holds: R1 (published: holds with a limit); R5. Holds in the simulator: D2 (published: holds).")
}

func TestTheAnswerAndTheAgreementFollowTheTrials(t *testing.T) {
	slowed := func(system string, factor results.Number) func(*results.Trial) {
		return func(row *results.Trial) {
			if row.System == system && row.Case == "crash" {
				row.OutageMS *= factor
			}
		}
	}
	wantParts(t, screenOf(t, 100, slowed("zookeeper", 1.2)), "agrees with the published results in 16 points")
	wantParts(t, screenOf(t, 100, slowed("zab", 3)),
		"Raft recovers from a crash sooner than Zab", "DIFFERS from the published results in 1 of 16 points", "after a crash of Zab (325)")
}

func TestFewTrialsNameNoWinnerAndAreNotCompared(t *testing.T) {
	screen := screenOf(t, 5, func(*results.Trial) {})
	wantParts(t, screen, "show no difference between Raft and Zab", "too few trials for a comparison")
	if strings.Contains(screen, "sooner") || strings.Contains(screen, "agrees") {
		t.Errorf("five trials give a finding:\n%s", screen)
	}
}

func TestEachViolationIsNamed(t *testing.T) {
	scenario := func(name string, n Safety) Scenario {
		return Scenario{Data: &results.Data{Manifest: results.Manifest{Scenario: name}}, Safety: n}
	}
	d := fromReference(t, "stale-reads", 2)
	d.Run.Cells[0].Violations = []results.Breach{{What: "the logs differ"}} // no row has this violation
	text := describeSafety([]Scenario{scenario("a", Safety{violated: 2}), scenario("b", Safety{lost: 1}), scenario("c", SafetyOf(d))})
	wantParts(t, text, "SAFETY WAS VIOLATED in 2 trials of a and 1 trial of c.", "write in 1 trial of b")
}
