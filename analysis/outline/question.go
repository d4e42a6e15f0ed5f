package outline

import (
	"slices"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/text/tomltree"
)

// A Question has what a scenario asks beyond its cells.
type Question struct {
	Goal   string
	Ranges []string // the swept keys that have a range, and more than one value
}

// QuestionOf returns the question of the scenario in a manifest.
func QuestionOf(m *results.Manifest) (q Question) {
	root, err := tomltree.Read("", m.Effective())
	if err != nil || len(m.Cells) == 0 {
		return q
	}
	top := root.Value.(*tomltree.Table)
	if goal := top.Get("goal"); goal != nil {
		q.Goal = goal.Text()
	}
	if top.Get("sweep") == nil {
		return q
	}
	sweep, _ := top.Get("sweep").Value.(*tomltree.Table)
	for k, s := range m.Cells[0].Swept {
		isEnd := func(a tomltree.Assignment) bool { return RangeKey(a) == s.Key }
		values := lists.Distinct(m.Cells, func(c results.Cell) string { return c.Swept[k].Value })
		values = slices.DeleteFunc(values, func(v string) bool { return v == "" || v == results.OmittedValue })
		if len(values) > 1 && slices.ContainsFunc(tomltree.Flatten(sweep, ""), isEnd) {
			q.Ranges = append(q.Ranges, s.Key)
		}
	}
	return q
}

// RangeKey returns the key whose range has an entry of [sweep] as an end, or "". Some keys are called from or to, but have lists.
func RangeKey(a tomltree.Assignment) string {
	_, isList := a.Value.Value.([]*tomltree.Node)
	for _, end := range []string{".from", ".to"} {
		if key, isEnd := strings.CutSuffix(a.Path, end); isEnd && !isList {
			return key
		}
	}
	return ""
}

// PlanMarker begins the sections that raftzab has added to a scenario.
const PlanMarker = "\n# plan "

// WithoutPlan returns the text that the user has written.
func WithoutPlan(text string) string {
	if i := strings.LastIndex(text, PlanMarker); i >= 0 && strings.Contains(text[i:], "[[plan]]") {
		return text[:i]
	}
	return text
}
