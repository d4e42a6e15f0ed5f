package scenario

import (
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis/outline"
	"raftzab/internal/text/spelling"
	"raftzab/internal/text/tomltree"
)

var (
	// reservedClaim matches the names that look like those of built-in claims. Such a name is probably a typing
	// error, and a later release may give it to a new built-in claim.
	reservedClaim = regexp.MustCompile(`^(?i:[RDE])[0-9]+$`)

	// ownClaim matches the names that a user can give to a claim.
	ownClaim = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,23}$`)
)

// checkClaims reports the invalid names in the key "claims".
func (x *expansion) checkClaims() {
	for i, name := range x.doc.Claims {
		at := x.originOf("claims", i)
		switch {
		case name == "": // the decoder has reported the value
		case slices.Contains(x.doc.Claims[:i], name):
			x.f.r.add(at, "%q is listed twice; remove one", name)
		case outline.ClaimOf(name) != nil:
		case reservedClaim.MatchString(name):
			nearest := spelling.Nearest(strings.ToUpper(name), outline.ClaimIDs())
			x.f.r.add(at, `%q is not a built-in claim; the closest match is %s. R, D or E plus a number is reserved; `+
				`give your own claim a name such as "H1"`, name, nearest)
		case !ownClaim.MatchString(name):
			x.f.r.add(at, `%q is not a valid name for a claim; use up to 24 letters, digits and hyphens, `+
				`for example "H1", and put the sentence into says`, tomltree.Truncate(name, 60))
		}
	}
}
