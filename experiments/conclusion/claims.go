package conclusion

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/published"
)

// A Standing says how a run bears on the reference verdict of a claim.
type Standing string

const (
	Confirmed    Standing = "confirmed"
	Consistent   Standing = "consistent so far"
	Contradicted Standing = "contradicted"
	Untested     Standing = "not tested"
)

// Standings lists all standings, in the order of every output.
var Standings = []Standing{Confirmed, Consistent, Contradicted, Untested}

// A Claim is a built-in claim with its outcome in a run.
type Claim struct {
	ID, Says string
	Status   string // the run's verdict, or what the run shows short of one
	Standing Standing
}

func having(standing Standing, claims []Claim) []Claim {
	return slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return c.Standing != standing })
}

// describeClaims counts the claims by standing, and spells out the contradicted ones.
func describeClaims(claims []Claim) Fact {
	var counts []string
	for _, standing := range Standings {
		if n := len(having(standing, claims)); n > 0 || standing == Contradicted {
			counts = append(counts, fmt.Sprint(n, " ", standing))
		}
	}
	f := Fact{Label: "Claims", Text: strings.Join(counts, ", ") + "."}
	for _, c := range having(Contradicted, claims) {
		statement, _, isCut := strings.Cut(c.Says, ". ")
		if isCut {
			statement += " ..."
		}
		f.Text += fmt.Sprintf(" This run CONTRADICTS %s, %q (here: %s; reference: %s).",
			c.ID, statement, c.Status, published.Verdict(c.ID))
		f.IsAlarm = true
	}
	return f
}

// ListClaims lists the IDs of the claims by standing.
func ListClaims(claims []Claim) string {
	var sentences []string
	for _, standing := range Standings {
		var ids []string
		for _, c := range having(standing, claims) {
			ids = append(ids, c.ID)
		}
		if ids != nil {
			sentences = append(sentences, fmt.Sprintf("%s: %s.", capital(string(standing)), strings.Join(ids, ", ")))
		}
	}
	return strings.Join(sentences, " ")
}
