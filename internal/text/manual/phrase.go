package manual

import (
	"regexp"
	"slices"
	"strings"
)

// word matches a word, or the two hyphens before a flag.
var word = regexp.MustCompile(`\B--\b|[\pL\pN]+`)

// hump matches the boundary between the words of a name such as LogMatching.
var hump = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)

// A phrase is the words of a text, in lower case.
type phrase []string

func phraseOf(text string) phrase { return word.FindAllString(strings.ToLower(text), -1) }

func (p phrase) equal(other phrase) bool { return slices.EqualFunc(p, other, sameWord) }

// index returns the position at which p has the words of part in a row, or -1.
func (p phrase) index(part phrase) int {
	for i := 0; i+len(part) <= len(p); i++ {
		if p[i : i+len(part)].equal(part) {
			return i
		}
	}
	return -1
}

// hasAll reports whether p has all the given words, in any order.
func (p phrase) hasAll(words phrase) bool {
	return !slices.ContainsFunc(words, func(w string) bool { return p.index(phrase{w}) < 0 })
}

// mayBeIn reports whether a text contains the stem of each word. It is much faster than splitting the text into words.
func (p phrase) mayBeIn(text string) bool {
	const endings = "iesy" // the letters in which isPlural lets two words differ
	text = strings.ToLower(text)
	return !slices.ContainsFunc(p, func(w string) bool { return !strings.Contains(text, strings.TrimRight(w, endings)) })
}

func sameWord(a, b string) bool { return a == b || isPlural(a, b) || isPlural(b, a) }

// isPlural reports whether a word is the regular plural of another one.
func isPlural(plural, singular string) bool {
	const shortest = 3 // "its" is not the plural of "it"
	if len(singular) < shortest {
		return false
	}
	switch last := len(singular) - 1; singular[last] {
	case 'y':
		return plural == singular+"s" || plural == singular[:last]+"ies"
	case 's', 'x', 'h':
		return plural == singular+"s" || plural == singular+"es"
	}
	return plural == singular+"s"
}
