package conclusion

import (
	"slices"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/prose"
)

// describeGaps says which real servers could not run, and whether the others used the relay. Each reason includes its remedy.
func describeGaps(scenarios []Scenario) (paragraphs []string) {
	var needed, optional []results.LeftOut
	var usedRelay bool
	needSwitch := map[string]bool{} // by scenario
	for _, s := range scenarios {
		usedRelay = usedRelay || slices.ContainsFunc(s.Data.Manifest.Cells, func(c results.Cell) bool { return c.Relay })
		for _, l := range s.Data.Run.LeftOut {
			switch facts := catalog.Of(l.System).Live; {
			case strings.HasPrefix(l.Reason, catalog.NotOnRelay):
				needSwitch[s.Data.Manifest.Scenario] = true
			case facts != nil && facts.Runtime == catalog.GoProgram:
				optional = append(optional, l)
			default:
				needed = append(needed, l)
			}
		}
	}
	if usedRelay {
		paragraphs = append(paragraphs, "Real servers ran over the TCP relay, which needs no privileges.")
	}
	if n := len(needSwitch); n > 0 {
		paragraphs = append(paragraphs, "Skipped in "+prose.Counted(n, "scenario")+": live cells that need the packet switch; see raftzab doctor.")
	}
	reasons, byReason := lists.GroupBy(needed, func(l results.LeftOut) string { return l.Reason })
	for _, reason := range reasons {
		titles := lists.Distinct(byReason[reason], titleOf)
		who := "real " + prose.List(titles)
		if len(titles) > 2 { // the reason is the machine, and not a product
			who = "real servers with injected delays"
		}
		paragraphs = append(paragraphs, "Not run: "+who+". "+capital(escape.Line(reason))+".")
		optional = slices.DeleteFunc(optional, func(l results.LeftOut) bool { return l.Reason == reason })
	}
	if optional != nil {
		text := "Optional servers that are missing: " + prose.List(lists.Distinct(optional, titleOf)) +
			". In a clone, make servers builds them."
		if usedRelay {
			text += " Their network faults need the packet switch."
		}
		paragraphs = append(paragraphs, text)
	}
	return paragraphs
}

func titleOf(l results.LeftOut) string { return catalog.Of(l.System).Title }
