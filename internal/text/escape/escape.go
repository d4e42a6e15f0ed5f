// Package escape converts text so that a program shows it as typed. There is one function for each format that
// the standard library does not cover. HTML and SVG use the packages html and html/template.
package escape

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Line returns s as one line. It replaces line breaks and other control characters with spaces, and joins
// letters with their accents.
func Line(s string) string {
	return norm.NFC.String(strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp) || r == 0xFFFE || r == 0xFFFF { // XML forbids the last two.
			return ' '
		}
		return r
	}, s))
}

// replace converts s to one line, and replaces each character with the result of the function with. This
// function gets the character and its two neighbours, which are 0 at the ends. It returns "" to keep the
// character.
func replace(s string, with func(before, r, after rune) string) string {
	var b strings.Builder
	runes := []rune("\x00" + Line(s) + "\x00")
	for i := 1; i < len(runes)-1; i++ {
		if text := with(runes[i-1], runes[i], runes[i+1]); text != "" {
			b.WriteString(text)
		} else {
			b.WriteRune(runes[i])
		}
	}
	return b.String()
}

func isInWord(before, after rune) bool {
	return unicode.In(before, unicode.L, unicode.N) && unicode.In(after, unicode.L, unicode.N)
}

// texCommands holds the replacements of single characters. Brackets and the star are in braces, because they
// would otherwise be arguments of a preceding command such as \\.
var texCommands = map[rune]string{
	'\\': `\textbackslash{}`, '{': `\{`, '}': `\}`, '$': `\$`, '&': `\&`, '#': `\#`, '%': `\%`, '_': `\_`,
	'~': `\textasciitilde{}`, '^': `\textasciicircum{}`, '<': `\textless{}`, '>': `\textgreater{}`, '|': `\textbar{}`,
	'"': `\textquotedbl{}`, '\'': `\textquotesingle{}`, '`': `\textasciigrave{}`, '[': `{[}`, ']': `{]}`, '*': `{*}`,
}

// TeX escapes s for LaTeX. Characters outside ASCII stay unchanged. Package typeset defines those that
// pdfLaTeX lacks.
func TeX(s string) string {
	return replace(s, func(before, r, after rune) string {
		switch {
		case r == '\'' && isInWord(before, after): // an apostrophe
			return ""
		case strings.ContainsRune("-–,‘’!?", r) && strings.ContainsRune("-,‘’", after): // TeX would join the two characters.
			return string(r) + "{}"
		}
		return texCommands[r]
	})
}

var listNumber = regexp.MustCompile(`^([0-9]+)([.)]( |$))`)

// Markdown escapes s for a paragraph or a table cell in GitHub's Markdown.
func Markdown(s string) string {
	s = replace(strings.TrimSpace(Line(s)), func(before, r, after rune) string {
		switch {
		case r == '<':
			return "&lt;"
		case r == '&':
			return "&amp;"
		case strings.ContainsRune("\\`*[]|~$", r), r == '_' && !isInWord(before, after), before == 0 && strings.ContainsRune("#>+-=", r):
			return `\` + string(r)
		}
		return ""
	})
	return listNumber.ReplaceAllString(s, `$1\$2`)
}

var plainWord = regexp.MustCompile(`^[\pL\pN_@%+:,./-][\pL\pN_@%+:,./=-]*$`)

// Shell returns s as one argument for a POSIX shell. It adds quotes only if they are necessary.
func Shell(s string) string {
	if plainWord.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// ShellPath is like Shell for a path. The result never looks like a flag.
func ShellPath(path string) string {
	if strings.HasPrefix(path, "-") {
		path = "./" + path
	}
	return Shell(path)
}
