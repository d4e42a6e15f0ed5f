package caption

import (
	"regexp"
	"slices"
	"strings"

	"raftzab/internal/text/prose"
)

// This file states what only the finished drawing shows: scales are chosen by the data, and marks can overlap.

// An Axis is one axis of a drawn panel.
type Axis struct {
	Direction string // "horizontal" or "vertical"
	Panel     string // such as "(a)"
	Layer     string // its label, if the panels of a stack have different ones
	Log       bool
}

const (
	movedMarkers = "overlapping markers are moved sideways"
	paleRims     = "a pale rim marks a line that lies under another"
)

func (c *draft) addDrawing() {
	r := c.Remarks
	c.addScales()
	c.addIf(r.MovedMarkers, movedMarkers)
	c.addIf(r.Rims, paleRims)
	c.addIf(r.PublishedBeyond != nil, "Not drawn: "+prose.Counted(len(r.PublishedBeyond), "published value")+" beyond the axes")
	c.addIf(r.PublishedOfOthers > 0, "Not drawn: "+prose.Counted(r.PublishedOfOthers, "published value")+" of other series")
}

// drawingInShort returns the lines of the footer that explain marks which no legend has.
func (c *draft) drawingInShort() (lines []string) {
	if c.Remarks.MovedMarkers {
		lines = append(lines, movedMarkers)
	}
	if c.Remarks.Rims {
		lines = append(lines, paleRims)
	}
	return lines
}

var mentionsLogarithm = regexp.MustCompile(`(?i)logarithmic|\blog[ -](scale|axis|axes|log)`)

// addScales names the logarithmic axes. If there are none, it contradicts a typed caption that expects one.
func (c *draft) addScales() {
	all := c.Remarks.Axes
	isLinear := func(a Axis) bool { return !a.Log }
	switch logs := slices.DeleteFunc(slices.Clone(all), isLinear); {
	case len(logs) == 0:
		c.addIf(all != nil && mentionsLogarithm.MatchString(c.Figure.Caption), "With these data, all axes are linear")
	case len(logs) == len(all) && slices.ContainsFunc(all, func(a Axis) bool { return a.Direction != all[0].Direction }):
		c.add("Both axes are logarithmic")
	default:
		c.addLogarithmic("horizontal")
		c.addLogarithmic("vertical")
	}
}

func (c *draft) addLogarithmic(direction string) {
	var names labels
	isPartly := false
	for _, a := range c.Remarks.Axes {
		switch {
		case a.Direction != direction:
		case !a.Log:
			isPartly = true
		case a.Layer != "":
			names.add("“" + a.Layer + "”")
		default:
			names.add(a.Panel)
		}
	}
	which := ""
	if isPartly {
		which = " of " + prose.List(names)
	}
	c.addIf(names != nil, strings.Join([]string{"The", direction, "axis" + which, "is logarithmic"}, " "))
}
