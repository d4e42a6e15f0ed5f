package states

import (
	"math"
	"testing"
)

// A text comes from a file, so it can be anything.
func FuzzItemsDoNotChangeEachOther(f *testing.F) {
	f.Add("", 0.0)
	f.Add(Complete, 4000.5)
	f.Add("votes>=3 votes_refused>=1 election:leader_stayed", -1e-9)
	f.Add("votes>=x votes: >= :\tvotes_refused>=NaN votes> complete", math.Inf(1))
	f.Fuzz(func(t *testing.T, text string, bound float64) {
		expect := func(column string, least float64, reason string) {
			t.Helper()
			x, why := Find(text, column)
			if same := x == least || (math.IsNaN(x) && math.IsNaN(least)); !same || why != reason {
				t.Fatalf("%q has %v, %q for %s; want %v, %q", text, x, why, column, least, reason)
			}
		}
		least, reason := Find(text, "votes_refused")
		text = With(text, Item{Column: "votes", Least: bound})
		text = With(text, Item{Column: "votes", Reason: FewRequests})
		expect("votes", bound, FewRequests)
		expect("votes_refused", least, reason)
	})
}

func TestAListKeepsTheOrderOfItsItems(t *testing.T) {
	var l List
	if l.String() != Complete {
		t.Errorf("the empty list is %q", l)
	}
	l.AddBound("votes", 3)
	l.AddReason(Unfinished, "leader", "votes_refused")
	l.AddBound("elect_ms", 4000.5)
	l.Remove(func(column string) bool { return column == "votes" })
	if got, want := l.String(), "leader:unfinished votes_refused:unfinished elect_ms>=4000.5"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
