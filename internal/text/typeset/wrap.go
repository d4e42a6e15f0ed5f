package typeset

import (
	"strings"

	"github.com/rivo/uniseg"
	"gonum.org/v1/plot/vg"

	"raftzab/internal/text/escape"
)

// Lines splits text at its line breaks, and converts each line with escape.Line.
func Lines(text string) []string {
	lines := strings.Split(strings.TrimRight(strings.ReplaceAll(text, "\r\n", "\n"), "\n"), "\n")
	for i := range lines {
		lines[i] = escape.Line(lines[i])
	}
	return lines
}

// Wrap breaks text into lines of at most the given width. It follows the Unicode rules for line breaks. A word
// that is wider than a line is broken between two characters.
func Wrap(text string, size, width vg.Length) (lines []string) {
	fits := func(s string) bool { return Width(strings.TrimRight(s, " "), size) <= width }
	for _, rest := range Lines(text) {
		line := ""
		add := func(part string) {
			if strings.TrimSpace(line) != "" && !fits(line+part) {
				lines, line = append(lines, strings.TrimRight(line, " ")), ""
			}
			line += part
		}
		for state := -1; rest != ""; {
			var word string
			word, rest, _, state = uniseg.FirstLineSegmentInString(rest, state)
			if fits(word) {
				add(word)
				continue
			}
			for characters := uniseg.NewGraphemes(word); characters.Next(); {
				add(characters.Str())
			}
		}
		lines = append(lines, strings.TrimRight(line, " "))
	}
	return lines
}
