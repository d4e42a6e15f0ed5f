package analysis

// A Safety sums up the checks of live trials from outside.
type Safety struct {
	Trials     map[string]int `json:"trials"`     // number of trials for each value of the column safety
	Operations int            `json:"operations"` // number of operations that were checked
}

// SafetyOf returns the sums over the trials of the given cells. It ignores trials without these checks.
func SafetyOf(cells ...*Cell) Safety {
	s := Safety{Trials: map[string]int{}}
	for _, c := range cells {
		for _, row := range c.Rows {
			if row.Safety != "" {
				s.Trials[row.Safety]++
				s.Operations += int(row.CheckedOps)
			}
		}
	}
	return s
}
