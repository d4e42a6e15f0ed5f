package expression

import (
	"slices"
	"testing"
)

func TestOnlyNecessaryBracketsArePrinted(t *testing.T) {
	for text, want := range map[string]string{
		"mean(a/(b+a))": "mean(a / (b + a))", "((a)-(b-c))": "a - (b - c)", "(a-b)-c": "a - b - c", "a+(b+c)": "a + b + c",
		"(a+b)*c": "(a + b) * c", "a/(b*c)": "a / (b * c)", "(a>1||b>-1)&&(c=='x')": `(a > 1 || b > -1) && c == "x"`,
	} {
		if got := Parse(text).String(); got != want {
			t.Errorf("%s prints as %s, want %s", text, got, want)
		}
	}
}

func TestTextsAndSweptKeysAreNoColumns(t *testing.T) {
	got := Parse(`mean(where(zab.by_role.stale, role == "leader", workload.reads > 0))`).Columns()
	if want := []string{"stale", "role"}; !slices.Equal(got, want) {
		t.Errorf("columns = %q, want %q", got, want)
	}
}

func TestOnlyAMeasureThatRisesWithOneColumnHasADirection(t *testing.T) {
	for text, want := range map[string]int{
		"median(throughput_ops_s)": 1, "mean(up)": 1, "quantile(write_latency_ms, 0.99)": -1, "share(rounds>1)": -1,
		"24 * mean(leader_changes)": -1, "mean(elect_ms) / 1000": -1, "mean(where(elect_ms, rounds == 1))": -1,
		"share(leader_changes == 0)": 0, "mean(best_leader)": 0, "mean(level)": 0, "mean(elect_ms - vote_ms)": 0,
		"1 - mean(up)": 0, "mean(votes) / mean(rounds)": 0, "-1 * mean(up)": 0, "1 / mean(up)": 0, "n(up)": 0,
	} {
		if got := Parse(text).Direction(); got != want {
			t.Errorf("%s has the direction %d, want %d", text, got, want)
		}
	}
}
