package manual

import (
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

// Glossary is the name of the page that explains the terms.
const Glossary = "glossary"

// Found is the result of a search.
type Found struct {
	Terms []Entry // entries of the glossary
	Hits  []Hit   // sections of other pages, the best first
}

// A Hit is a section that matches a query.
type Hit struct {
	Page, Heading string
	Text          string // the passage that matches best; a long one is shortened
	score         int
}

// Search looks for words in the glossary and in all other pages. It ignores case, punctuation and regular plurals.
// Sections that match equally well have the order of the index.
func Search(query string) (found Found) {
	words := phraseOf(query)
	if len(words) == 0 {
		return found
	}
	found.Terms = findTerms(blocksOf(Glossary), words)
	var pages []ListedPage
	for _, part := range Index() {
		pages = append(pages, part.Pages...)
	}
	hits := make([][]Hit, len(pages))
	var wg sync.WaitGroup // parsing the Markdown takes most of the time
	for i, p := range pages {
		if p.Name != Glossary || found.Terms == nil {
			wg.Go(func() { hits[i] = findSections(p.Name, p.Blocks(), words) })
		}
	}
	wg.Wait()
	found.Hits = slices.Concat(hits...)
	slices.SortStableFunc(found.Hits, func(a, b Hit) int { return b.score - a.score })
	return found
}

// findTerms returns the entries of a glossary that have the query as a term. If there are none, it returns the first
// entries with a longer term that contains the query.
func findTerms(glossary []Block, query phrase) []Entry {
	const mostLonger = 2
	var exact, longer []Entry
	for _, b := range glossary {
		if b.Kind != Table || !slices.Equal(b.Rows[0], []string{"term", "meaning"}) {
			continue
		}
		for _, row := range b.Rows[1:] {
			entry := Entry{Name: withoutPointers(row[0]), Meaning: row[1]}
			terms := strings.Split(entry.Name, ",")
			switch {
			case slices.ContainsFunc(terms, func(term string) bool { return phraseOf(term).equal(query) }):
				exact = append(exact, entry)
			case len(longer) < mostLonger && phraseOf(entry.Name).index(query) >= 0:
				longer = append(longer, entry)
			}
		}
	}
	if exact != nil {
		return exact
	}
	return longer
}

// A section is a heading with the sentences, table rows and lines of code below it.
type section struct {
	heading  string
	passages []passage
}

// A passage is the unit that must match a query.
type passage struct {
	text    string
	subject string // what the passage describes, if it is a row of a table or an item of a list
}

func sectionsOf(blocks []Block) (sections []section) {
	for _, b := range blocks {
		if b.Kind == Heading {
			sections = append(sections, section{heading: b.Text})
		} else {
			last := &sections[len(sections)-1] // each page begins with a heading
			last.passages = append(last.passages, passagesOf(b)...)
		}
	}
	return sections
}

func passagesOf(b Block) (passages []passage) {
	switch {
	case strings.HasPrefix(b.Text, "[picture: "): // a terminal cannot show it
	case b.Kind == Table:
		for _, row := range b.Rows[1:] {
			cells := slices.DeleteFunc(slices.Clone(row), func(cell string) bool { return cell == "" })
			passages = append(passages, passage{withoutPointers(strings.Join(cells, " | ")), withoutPointers(row[0])})
		}
	case b.Kind == Code:
		for line := range strings.Lines(b.Text) {
			const longestWord = 90 // a longer one is data, which cannot be wrapped
			words := strings.Fields(line)
			if len(words) > 1 && !slices.ContainsFunc(words, func(word string) bool { return len(word) > longestWord }) {
				passages = append(passages, passage{text: line})
			}
		}
	default:
		for _, sentence := range strings.SplitAfter(withoutPointers(b.Text), ". ") {
			passages = append(passages, passage{text: sentence})
		}
		if b.Kind == Item {
			passages[0].subject, _, _ = strings.Cut(b.Text, " ")
		}
	}
	return passages
}

// The scores of the ways to match. A section gets the score of its heading, that of its best passage, and a point for
// each of a few further passages with the phrase.
const (
	scattered    = 1  // the passage and its heading have all words
	inPassage    = 5  // the passage has the phrase
	mostFurther  = 4  // the limit for further passages
	inHeading    = 8  // the heading has the phrase
	isSubject    = 16 // the passage describes the phrase
	wholeHeading = 20 // the heading is the phrase
)

// findSections returns the sections of a page that match.
func findSections(page string, blocks []Block, query phrase) (hits []Hit) {
	for _, s := range sectionsOf(blocks) {
		heading := phraseOf(s.heading)
		var best string
		var bestScore, withPhrase int
		for _, p := range s.passages {
			if !query.mayBeIn(s.heading + p.text) {
				continue
			}
			score := p.score(heading, query)
			if score > bestScore {
				best, bestScore = p.text, score
			}
			if score >= inPassage {
				withPhrase++
			}
		}
		score := bestScore + headingScore(heading, query) + min(max(withPhrase-1, 0), mostFurther)
		if score > 0 {
			hits = append(hits, Hit{page, s.heading, excerpt(best, query), score})
		}
	}
	return hits
}

func headingScore(heading, query phrase) int {
	switch {
	case heading.equal(query):
		return wholeHeading
	case heading.index(query) >= 0:
		return inHeading
	}
	return 0
}

func (p passage) score(heading, query phrase) int {
	words, subject := phraseOf(p.text), phraseOf(p.subject)
	switch {
	case subject.equal(query), slices.Concat(heading, subject).equal(query): // as network.loss, in the table of [network]
		return isSubject
	case len(query) > 1 && phraseOf(hump.ReplaceAllString(p.subject, "$1 $2")).equal(query):
		return isSubject
	case words.index(query) >= 0:
		return inPassage
	case query[0] != "--" && slices.Concat(heading, words).hasAll(query):
		return scattered
	}
	return 0
}

// excerpt shortens a passage to about two lines around the query.
func excerpt(text string, query phrase) string {
	const longest = 170 // characters
	fields := strings.Fields(text)
	length := func(fields []string) int { return utf8.RuneCountInString(strings.Join(fields, " ")) }
	hasQuery := func(fields []string) bool { return phraseOf(strings.Join(fields, " ")).hasAll(query) }
	start, end := 0, len(fields)
	for end-start > 1 && length(fields[start:end]) > longest {
		const margin = 6 // words
		isNearEnd := !hasQuery(fields[start:max(start, end-margin)])
		if isNearEnd && hasQuery(fields[start+1:end]) {
			start++
		} else {
			end--
		}
	}
	text = strings.Join(fields[start:end], " ")
	if start > 0 {
		text = "... " + text
	}
	if end < len(fields) {
		text += " ..."
	}
	return text
}
