package conclusion

import (
	"slices"

	"raftzab/internal/system/catalog"
	"raftzab/internal/text/escape"
	"raftzab/results"
)

// describeGaps says which real servers could not run, and how to get more trials. Each reason includes its remedy.
func describeGaps(scenarios []Scenario) (paragraphs []string) {
	var needed, optional []results.LeftOut
	var isQuick, hasDeferred bool
	for _, s := range scenarios {
		isQuick = isQuick || slices.Contains(s.Data.Manifest.Flags, "--tier quick")
		hasDeferred = hasDeferred || s.Data.Run.Deferred > 0
		for _, l := range s.Data.Run.LeftOut {
			if facts := catalog.Of(l.System).Live; facts != nil && facts.Runtime == catalog.GoProgram {
				optional = append(optional, l)
			} else {
				needed = append(needed, l)
			}
		}
	}
	for _, group := range groupBy(needed, func(l results.LeftOut) string { return l.Reason }) {
		who := "real " + list(titlesOf(group))
		if len(titlesOf(group)) > 2 { // the reason is the machine, and not a product
			who = "real servers with injected delays"
		}
		paragraphs = append(paragraphs, "Not run: "+who+". "+capital(escape.Line(group[0].Reason))+".")
		optional = slices.DeleteFunc(optional, func(l results.LeftOut) bool { return l.Reason == group[0].Reason })
	}
	if optional != nil {
		paragraphs = append(paragraphs, "Optional servers that are missing: "+list(titlesOf(optional))+". In a clone, make servers builds them.")
	}
	switch {
	case hasDeferred:
		paragraphs = append(paragraphs, "For more live trials, run the same command again. TIER=full or --tier full runs all, for hours.")
	case isQuick:
		paragraphs = append(paragraphs, "These are the trials of the quick tier. TIER=full or --tier full runs all, for hours.")
	}
	return paragraphs
}

func titlesOf(left []results.LeftOut) (titles []string) {
	for _, same := range groupBy(left, func(l results.LeftOut) string { return l.System }) {
		titles = append(titles, catalog.Of(same[0].System).Title)
	}
	return titles
}
