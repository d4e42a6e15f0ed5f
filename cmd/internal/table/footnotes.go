package table

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"raftzab/internal/text/terminal"
)

// A note states one fact, and what some cells show of it.
type note struct {
	text    string
	details []string
	cells   map[string][]string // by detail
}

func (n *note) add(detail, cell string) {
	if n.cells == nil {
		n.cells = map[string][]string{}
	}
	if detail == "" || slices.Contains(n.cells[detail], cell) {
		return
	}
	if n.cells[detail] == nil {
		n.details = append(n.details, detail)
	}
	n.cells[detail] = append(n.cells[detail], cell)
}

// lines returns the note with as many details as fit into some lines, and at least one.
func (n *note) lines(prefix string, most int) (lines []string) {
	text := n.text
	if len(n.details) == 0 {
		return terminal.Wrap(prefix, "  ", text, terminal.Width)
	}
	for k, detail := range n.details {
		separator := "; "
		if k == 0 {
			separator = ": "
		}
		text += separator + detail
		switch cells := n.cells[detail]; {
		case cells[0] == "":
		case len(cells) > 2:
			text += fmt.Sprintf(" (%s and %d others)", cells[0], len(cells)-1)
		default:
			text += " (" + strings.Join(cells, "; ") + ")"
		}
		rest := ""
		if left := len(n.details) - k - 1; left > 0 {
			rest = fmt.Sprintf("; %d more in --verbose", left)
		}
		if wrapped := terminal.Wrap(prefix, "  ", text+rest, terminal.Width); k == 0 || len(wrapped) <= most {
			lines = wrapped
		} else if len(wrapped) > most+1 { // the last detail can still fit, because nothing follows it
			break
		}
	}
	return lines
}

// footnotes are numbered in the order of their first use.
type footnotes []*note

// mark adds a detail to the footnote with a text, and returns its mark.
func (all *footnotes) mark(text, detail, cell string) string {
	i := slices.IndexFunc(*all, func(n *note) bool { return n.text == text })
	if i < 0 {
		i = len(*all)
		*all = append(*all, &note{text: text})
	}
	(*all)[i].add(detail, cell)
	return superscript(i + 1)
}

// withMarks appends marks to a text. After a digit, they would read as an exponent.
func withMarks(text string, marks ...string) string {
	if last, _ := utf8.DecodeLastRuneInString(text); unicode.IsDigit(last) {
		text += " "
	}
	return strings.TrimSpace(text + strings.Join(slices.SortedFunc(slices.Values(marks), byNumber), " "))
}

const superscripts = "⁰¹²³⁴⁵⁶⁷⁸⁹"

func byNumber(a, b string) int {
	return strings.Index(superscripts, a) - strings.Index(superscripts, b)
}

func superscript(n int) string {
	return strings.Map(func(digit rune) rune { return []rune(superscripts)[digit-'0'] }, strconv.Itoa(n))
}
