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
// the function Overall. Every main rule needs a confirmation. If there is no main rule, parts without a
// confirmation are ignored.
func (c *Claim) Confirmation() (verdict string) {
	var parts []Part
	for _, p := range decidingParts(c.Parts) {
		switch is := c.Confirmed(p); {
		case is != "" && is != results.Unconfirmable:
			p.Verdict.Verdict = is
			parts = append(parts, p)
		case p.Main:
			return is
		case is != "":
			verdict = is
		}
	}
	if len(parts) > 0 {
		verdict, _ = Overall(parts)
	}
	return verdict
}
