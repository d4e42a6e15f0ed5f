package conclusion

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/internal/analysis/published"
)

// A Claim is a built-in claim with its status in the results.
type Claim struct {
	ID, Status string
	HasVerdict bool // otherwise the status says what the results do show
}

// publishedBeside returns the published verdict that stands beside the status of the claim. It returns "" if that would only
// repeat the claim's own verdict.
func (c Claim) publishedBeside() string {
	if verdict := published.Verdict(c.ID); verdict != c.Status {
		return verdict
	}
	return ""
}

// describeClaims lists the claims by status, and those with a verdict first.
func describeClaims(claims []Claim) string {
	decided := slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return !c.HasVerdict })
	others := slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return c.HasVerdict })
	text := fmt.Sprintf("Claims: this run decides %d of %d (see CLAIMS.md).", len(decided), len(claims))
	for _, group := range groupBy(slices.Concat(decided, others), func(c Claim) string { return c.Status }) {
		var parts []string
		for _, alike := range groupBy(group, Claim.publishedBeside) {
			var ids []string
			for _, c := range alike {
				ids = append(ids, c.ID)
			}
			part := strings.Join(ids, ", ")
			if verdict := alike[0].publishedBeside(); verdict != "" {
				part += " (published: " + verdict + ")"
			}
			parts = append(parts, part)
		}
		text += fmt.Sprintf(" %s: %s.", capital(group[0].Status), strings.Join(parts, "; "))
	}
	return text
}

// groupBy returns the elements with equal keys, in the order of each key's first element.
func groupBy[T any](all []T, key func(T) string) (groups [][]T) {
	for _, x := range all {
		i := slices.IndexFunc(groups, func(group []T) bool { return key(group[0]) == key(x) })
		if i < 0 {
			groups = append(groups, []T{x})
		} else {
			groups[i] = append(groups[i], x)
		}
	}
	return groups
}
