// Package terminal lays out paragraphs and tables in lines of a fixed width. It gets finished texts, and knows nothing
// about their meaning.
package terminal

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// Width is the maximum number of characters in a line.
const Width = 100

// PrintWrapped prints a text, wrapped at Width.
func PrintWrapped(out io.Writer, text string) { PrintIndented(out, "", "  ", text) }

// PrintHanging prints a label and a text. Further lines of the text begin below its first word.
func PrintHanging(out io.Writer, label, text string) {
	PrintIndented(out, label, strings.Repeat(" ", utf8.RuneCountInString(label)), text)
}

// PrintIndented prints a text, wrapped at Width. The first line begins with line, and the others with indent.
func PrintIndented(out io.Writer, line, indent, text string) {
	fmt.Fprintln(out, strings.Join(Wrap(line, indent, text, Width), "\n"))
}

// Wrap breaks a text between words into lines of the given width. The first line begins with line, and the others
// with indent.
func Wrap(line, indent, text string, width int) (lines []string) {
	for i, word := range strings.Fields(text) {
		switch {
		case i == 0:
			line += word
		case utf8.RuneCountInString(line+" "+word) > width:
			lines, line = append(lines, line), indent+word
		default:
			line += " " + word
		}
	}
	return append(lines, strings.TrimRight(line, " "))
}

// Widest returns the number of characters in the longest text.
func Widest(texts []string) (size int) {
	for _, text := range texts {
		size = max(size, utf8.RuneCountInString(text))
	}
	return size
}
