package outline

import (
	"strings"
	"testing"
)

func TestAScenarioExtendsResultsOfAnotherSampleButNotOfOtherSettings(t *testing.T) {
	const older = "seed = 1\ncluster.voters = 3\n[[run]]\nmode = 'live'\nsystems = ['zab']\ntrials = 20\n"
	resampled := strings.NewReplacer("seed = 1", "seed = 3", "trials = 20", "trials = 40\nboots = 10").Replace(older)
	if !Extends([]byte(resampled), []byte(older)) {
		t.Error("another seed and more trials count as other settings")
	}
	if Extends([]byte(strings.Replace(older, "voters = 3", "voters = 5", 1)), []byte(older)) {
		t.Error("five voters extend three")
	}
}

func TestOnlyTheNewerTextNeedsTheOptionalKeys(t *testing.T) {
	const older, near, far = "cluster.voters = 3\n", "clients.near = true\n", "clients.near = false\n"
	for _, c := range []struct {
		newer, older string
		want         bool
	}{{far, "", true}, {far, near, false}, {"", far, false}, {far + "clients.delay = '1ms'", "", false}} {
		if got := Extends([]byte(older+c.newer), []byte(older+c.older), "near"); got != c.want {
			t.Errorf("%q extends %q: %t", c.newer, c.older, got)
		}
	}
}

func TestTrialsAtTheTopOfAFileOnlyChooseTheSample(t *testing.T) {
	if tree := withoutSample(definitionOf([]byte("trials = 5"))); tree["trials"] != nil {
		t.Errorf("the settings still contain the number of trials: %v", tree)
	}
}
