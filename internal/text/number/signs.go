package number

import (
	"cmp"
	"strings"
)

// These warnings have their own signs.
const (
	Disturbed, DisturbedSign = "disturbed", "!"
	BetweenModes, ModesSign  = "between-modes", "‡"

	NotRecovered, NotRecoveredSign = "not-recovered", "†"
)

// DisturbedNote explains the sign that follows a number from disturbed trials.
const DisturbedNote = DisturbedSign + ": other work or a fault of the testbed disturbed trials, so times can be too long"

// Signs returns the signs that follow a number with the named warnings. All other warnings share an asterisk.
func Signs(warnings ...string) (signs string) {
	own := map[string]string{Disturbed: DisturbedSign, BetweenModes: ModesSign, NotRecovered: NotRecoveredSign}
	for _, name := range warnings {
		if sign := cmp.Or(own[name], "*"); !strings.Contains(signs, sign) {
			signs += sign
		}
	}
	return signs
}
