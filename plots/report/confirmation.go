package report

import "raftzab/results"

// Confirmed returns the verdict on part p in the confirmation run, which uses another seed. It returns "" if
// no confirmation run has a verdict on p.
func (c *Claim) Confirmed(p Part) string {
	for _, s := range c.By {
		if s.Name != p.Scenario || s.Confirmation == nil {
			continue
		}
		for _, v := range s.Confirmation.Verdicts {
			if v.Claim == p.Claim && v.Rule == p.Rule {
				return v.Verdict.Verdict
			}
		}
	}
	return ""
}

// Confirmation returns the overall verdict of the confirmation runs. It combines the parts in the same way as
// the function Overall. If there is no main rule, parts without a confirmation verdict are ignored.
func (c *Claim) Confirmation() (verdict string) {
	var parts []Part
	for _, p := range c.Parts {
		is := c.Confirmed(p)
		switch {
		case p.Main:
			return is
		case is == results.Unconfirmable:
			verdict = is
		case is != "":
			p.Verdict.Verdict = is
			parts = append(parts, p)
		}
	}
	if len(parts) > 0 {
		verdict, _ = Overall(parts)
	}
	return verdict
}
