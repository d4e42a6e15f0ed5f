package states

import (
	"math"
	"testing"
)

// A list comes from a file, so it can hold any text.
func FuzzItemsDoNotChangeEachOther(f *testing.F) {
	f.Add("", 0.0)
	f.Add(Complete, 4000.5)
	f.Add("votes>=3 votes_refused>=1 election:leader_stayed", -1e-9)
	f.Add("votes>=x votes: >= :\tvotes_refused>=NaN votes> complete", math.Inf(1))
	f.Fuzz(func(t *testing.T, list string, bound float64) {
		expect := func(column string, least float64, reason string) {
			t.Helper()
			x, why := Find(list, column)
			if same := x == least || (math.IsNaN(x) && math.IsNaN(least)); !same || why != reason {
				t.Fatalf("%q has %v, %q for %s; want %v, %q", list, x, why, column, least, reason)
			}
		}
		least, reason := Find(list, "votes_refused")
		Remove(&list, func(column string) bool { return column == "votes" })
		expect("votes", math.NaN(), "")
		AddBound(&list, "votes", bound)
		expect("votes", bound, Unfinished)
		AddReason(&list, FewRequests, "votes")
		expect("votes", bound, FewRequests)
		expect("votes_refused", least, reason)
	})
}
