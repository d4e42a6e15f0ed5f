package tomltree

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/BurntSushi/toml"
)

// The TOML library reports line numbers only for syntax errors. So the scanner in this file finds the line of
// every key. The scanner reads keys and skips values. It must find the same keys in the same order as the
// library. The function buildTree compares the keys for every file, and a fuzz test compares them too.

// MaxNesting is the maximum depth of nested arrays and inline tables. No key needs more than three levels.
// Without a limit, the TOML library would take seconds to parse a megabyte of brackets.
const MaxNesting = 32

// The maximum number of parts and of bytes in the full name of a key, which includes the enclosing tables. The
// scanner and the TOML library copy that name for each part and for each value below it. Without limits, a
// small file could fill the memory.
const (
	MaxKeyParts  = 16
	MaxKeyLength = 200
)

// MaxValueLength is the maximum length of one text or number, in bytes. The parser of expressions needs more
// than a kilobyte of stack for each opening parenthesis.
const MaxValueLength = 100_000

// A keyPosition is a key and its position in the text.
type keyPosition struct {
	key  []string // enclosing tables and name of the key, without array indexes
	path string   // full path with array indexes, such as fault[0].kind
	line int
}

// A scanner makes one pass over a text. If the text is invalid TOML, the scanner still terminates, but its
// result is arbitrary. The TOML library reports the error in that case.
type scanner struct {
	text   string
	pos    int
	line   int
	keys   []keyPosition
	lines  map[string]int // line of each path, including array elements
	order  map[string]int // position of each path in the order of appearance
	tables map[string]int // number of [[headers]] seen for each path

	// The field excess describes the limit that the text exceeds, or is empty. The scanner stops in the line
	// that exceeds the limit.
	excess string
}

// scan finds the keys of text.
func scan(text string) *scanner {
	s := &scanner{text: strings.TrimPrefix(text, "\xef\xbb\xbf"), line: 1,
		lines: map[string]int{}, order: map[string]int{}, tables: map[string]int{}}
	var header []string
	for s.skipSpace(true); s.pos < len(s.text); s.skipSpace(true) {
		line := s.line
		if s.accept('[') {
			array := s.accept('[')
			header = s.scanKey()
			if !s.checkKey(header) {
				break
			}
			path := s.resolve(header[:max(0, len(header)-1)], "")
			if len(header) > 0 {
				path = Join(path, header[len(header)-1])
			}
			if array {
				s.recordLine(path, line)
				s.tables[path]++
				path = Element(path, s.tables[path]-1)
			}
			s.addKey(header, path, line)
			s.skipLine()
			continue
		}
		s.scanPair(header, s.resolve(header, ""), 0)
		s.skipLine() // a comment, or invalid TOML
	}
	return s
}

// scanPair scans a pair "key = value", and reports whether it found one. The argument outer names the
// enclosing table.
func (s *scanner) scanPair(outer []string, path string, depth int) bool {
	line, start := s.line, s.pos
	name := s.scanKey()
	if !s.accept('=') || len(name) == 0 {
		return false
	}
	key := slices.Concat(outer, name)
	if !s.checkKey(key) {
		return false
	}
	path = Join(s.resolve(name[:len(name)-1], path), name[len(name)-1])
	s.addKey(key, path, line)
	s.skipSpace(false)
	s.skipValue(key, path, depth)
	return s.pos > start
}

// checkKey reports whether the full name of a key is within the limits. If not, it stops the scanner.
func (s *scanner) checkKey(key []string) bool {
	switch name := strings.Join(key, "."); {
	case len(key) > MaxKeyParts:
		s.stop("the key %q has more than %d parts; use a key such as network.delay", Truncate(name, 40), MaxKeyParts)
	case len(name) > MaxKeyLength:
		s.stop("the key %q is longer than %d bytes; use a key such as network.delay", Truncate(name, 40), MaxKeyLength)
	}
	return s.excess == ""
}

// stop records that the text exceeds a limit, and skips the rest of the text.
func (s *scanner) stop(format string, args ...any) {
	s.excess, s.pos = fmt.Sprintf(format, args...), len(s.text)
}

// skipValue skips a value, but records the keys of inline tables in it.
func (s *scanner) skipValue(key []string, path string, depth int) {
	if depth > MaxNesting {
		s.stop("has more than %d nested brackets; remove some", MaxNesting)
		return
	}
	valueStart := s.pos
	switch {
	case s.accept('['):
		for i := 0; ; i++ {
			for s.skipSpace(true); s.accept(','); s.skipSpace(true) {
			}
			if s.pos == len(s.text) || s.accept(']') {
				return
			}
			start := s.pos
			s.recordLine(Element(path, i), s.line)
			s.skipValue(key, Element(path, i), depth+1)
			if s.pos == start {
				s.pos++ // invalid TOML
			}
		}
	case s.accept('{'):
		for {
			for s.skipSpace(true); s.accept(','); s.skipSpace(true) {
			}
			if s.pos == len(s.text) || s.accept('}') {
				return
			}
			if start := s.pos; !s.scanPair(key, path, depth+1) && s.pos == start {
				s.pos++ // invalid TOML
			}
		}
	case strings.HasPrefix(s.text[s.pos:], `"""`), strings.HasPrefix(s.text[s.pos:], `'''`):
		s.skipMultilineString()
	case s.peek() == '"', s.peek() == '\'':
		s.skipString()
	default: // a number, a boolean or a date; a date can contain a space
		for s.pos < len(s.text) && !strings.ContainsRune(",]}#\n", rune(s.text[s.pos])) {
			s.pos++
		}
	}
	if s.pos-valueStart > MaxValueLength {
		s.stop("the value of %s is longer than %d bytes; use a shorter one", path, MaxValueLength)
	}
}

// originOfLine returns the origin of the first key on a line. If the line has no key, the origin has only the
// file and the line.
func (s *scanner) originOfLine(file string, line int) Origin {
	for _, k := range s.keys {
		if k.line == line {
			return Origin{file, line, k.path}
		}
	}
	return Origin{file, line, ""}
}

// scanKey scans a dotted key and returns its parts.
func (s *scanner) scanKey() (parts []string) {
	for {
		s.skipSpace(false)
		switch c := s.peek(); {
		case c == '"' || c == '\'':
			parts = append(parts, unquote(s.skipString()))
		default:
			start := s.pos
			for isBareKeyChar(s.peek()) {
				s.pos++
			}
			if start == s.pos {
				return parts
			}
			parts = append(parts, s.text[start:s.pos])
		}
		s.skipSpace(false)
		if !s.accept('.') {
			return parts
		}
	}
}

// skipString skips a single-line string and returns it with its quotes.
func (s *scanner) skipString() string {
	start, quote := s.pos, s.text[s.pos]
	for s.pos++; s.pos < len(s.text) && s.text[s.pos] != quote && s.text[s.pos] != '\n'; s.pos++ {
		if s.text[s.pos] == '\\' && quote == '"' && s.pos+1 < len(s.text) && s.text[s.pos+1] != '\n' {
			s.pos++
		}
	}
	s.accept(quote)
	return s.text[start:s.pos]
}

// skipMultilineString skips a multi-line string. Its content can end with up to two quotes.
func (s *scanner) skipMultilineString() {
	quote := s.text[s.pos]
	end := strings.Repeat(string(quote), 3)
	for s.pos += 3; s.pos < len(s.text); s.pos++ {
		if strings.HasPrefix(s.text[s.pos:], end) {
			s.pos += 3
			for range 2 {
				s.accept(quote)
			}
			return
		}
		if s.text[s.pos] == '\\' && quote == '"' && s.pos+1 < len(s.text) {
			s.pos++
		}
		if s.text[s.pos] == '\n' {
			s.line++
		}
	}
}

// skipSpace skips white space. If the argument lines is true, it also skips comments and line breaks.
func (s *scanner) skipSpace(lines bool) {
	for ; s.pos < len(s.text); s.pos++ {
		switch c := s.text[s.pos]; {
		case c == ' ' || c == '\t' || c == '\r':
		case lines && c == '\n':
			s.line++
		case lines && c == '#':
			for s.pos+1 < len(s.text) && s.text[s.pos+1] != '\n' {
				s.pos++
			}
		default:
			return
		}
	}
}

// skipLine skips to the end of the line.
func (s *scanner) skipLine() {
	for s.pos < len(s.text) && s.text[s.pos] != '\n' {
		s.pos++
	}
}

func (s *scanner) peek() byte {
	if s.pos < len(s.text) {
		return s.text[s.pos]
	}
	return 0
}

func (s *scanner) accept(c byte) bool {
	if s.peek() != c || s.pos == len(s.text) {
		return false
	}
	s.pos++
	return true
}

func (s *scanner) addKey(key []string, path string, line int) {
	s.keys = append(s.keys, keyPosition{key, path, line})
	s.recordLine(path, line)
}

// recordLine records the line on which a path first appears.
func (s *scanner) recordLine(path string, line int) {
	if _, ok := s.lines[path]; !ok {
		s.lines[path], s.order[path] = line, len(s.order)
	}
}

// resolve appends names to a path. The name of an array of tables refers to the array's last element.
func (s *scanner) resolve(names []string, path string) string {
	for _, name := range names {
		path = Join(path, name)
		if n := s.tables[path]; n > 0 {
			path = Element(path, n-1)
		}
		s.recordLine(path, s.line)
	}
	return path
}

// Join appends a name to a path. It quotes the name if TOML requires that.
func Join(path, name string) string {
	for i := range len(name) {
		if !isBareKeyChar(name[i]) {
			name = strconv.Quote(name)
			break
		}
	}
	if name == "" {
		name = `""`
	}
	if path == "" {
		return name
	}
	return path + "." + name
}

// Element appends a list index to a path.
func Element(path string, i int) string { return path + "[" + strconv.Itoa(i) + "]" }

func isBareKeyChar(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '_' || c == '-'
}

// unquote returns the name in a quoted key. The TOML library decodes escape sequences.
func unquote(s string) string {
	if !strings.Contains(s, `\`) || s[0] == '\'' {
		return strings.Trim(s, s[:1])
	}
	var v struct{ K string }
	if _, err := toml.Decode("K = "+s, &v); err != nil {
		return s
	}
	return v.K
}
