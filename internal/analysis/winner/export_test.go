package winner

import "slices"

// Package scenario imports this one, so the test of all keys is in an external package.
var (
	FreeKeys      = slices.Concat(designChoices, measurementKeys)
	OwnConditions = ownConditions
	Sides         = sides
)
