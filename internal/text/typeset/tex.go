package typeset

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
)

// isInEveryLaTeX reports whether pdfLaTeX can typeset r without packages, in each of the usual font encodings.
func isInEveryLaTeX(r rune) bool {
	const latinExtendedA = 0x17F // last character of this Unicode block
	return r <= unicode.MaxASCII || strings.ContainsRune("\u00a0±×÷°µ§†‡©£·–—‘’“”", r) ||
		r >= 'À' && r <= latinExtendedA && !strings.ContainsRune("ÐðÞþĄąĐđĘęĦħĮįĲĳĸĿŀŉŊŋŦŧŲųſ", r)
}

// quoteDefinition supplies the straight quotation mark, which LaTeX's default font encoding lacks.
const quoteDefinition = `\ProvideTextCommandDefault{\textquotedbl}{{\ttfamily\char34}}%
`

// letterDefinition defines the macro that declares a character. Its arguments are the character, its PDFSpan,
// and the width and outline with serifs and without. Two invisible dots mark the ends of the character, because
// PDF readers ignore a span without text.
const letterDefinition = `% pdfLaTeX lacks these characters, so they are drawn. XeLaTeX and LuaLaTeX use the fonts of the document.
\def\raftzabglyph#1#2#3{\leavevmode\hbox{\edef\size{\csname f@size\endcsname}\dimen0=\size pt
  \pdfliteral{q \size\space 0 0 \size\space 0 0 cm .000996 0 0 .000996 0 0 cm #3f Q}%
  \pdfliteral page{#1 3 Tr}\hbox to#2\dimen0{.\hss.}\pdfliteral page{0 Tr EMC}}}%
\def\raftzabletter#1#2#3#4#5#6{\expandafter\protected\expandafter\def\csname u8:\detokenize{#1}\endcsname{%
  \ifnum\pdfstrcmp{\csname f@family\endcsname}{\sfdefault}=0 \raftzabglyph{#2}{#5}{#6}\else\raftzabglyph{#2}{#3}{#4}\fi
  \ifnum\pdfstrcmp{#3}{1.000}=0 \allowbreak\fi}}%
`

// TeXLetters returns the LaTeX definitions that pdfLaTeX needs for the characters in tex. The definitions need no
// package and no font. They apply until the end of the current group. A line can break after a character that
// is as wide as the font size, as in Chinese.
func TeXLetters(tex string) string {
	var b strings.Builder
	if strings.Contains(tex, `\textquotedbl`) {
		b.WriteString(quoteDefinition)
	}
	lacking := map[rune]bool{}
	for _, r := range tex {
		if !isInEveryLaTeX(r) {
			lacking[r] = true
		}
	}
	if len(lacking) > 0 {
		b.WriteString(letterDefinition)
	}
	for _, r := range slices.Sorted(maps.Keys(lacking)) {
		fmt.Fprintf(&b, `\raftzabletter{%c}{%s}`, r, PDFSpan(string(r)))
		for _, g := range []*Glyph{glyphIn(serif(), r), GlyphOf(r)} {
			fmt.Fprintf(&b, "{%.3f}{%s}", g.Advance/Em, PDFPath(g.Outline))
		}
		b.WriteString("%\n")
	}
	return b.String()
}

// TeXGroup returns tex in a group, after the definitions of its characters. The result is a complete file for
// \input. It adds no space to the document.
func TeXGroup(tex string) string {
	return "\\begingroup\n" + TeXLetters(tex) + strings.TrimSpace(tex) + "%\n\\endgroup\n"
}
