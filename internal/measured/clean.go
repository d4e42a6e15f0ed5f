package measured

import (
	"slices"
	"strings"
)

// This file has the first step of reading. It removes what terminals, mails and collectors of logs add to the output
// of a program. Each line keeps its number.

var (
	plainText = strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n", "\ufeff", "", "\u200b", "", "\x00", "", "\x1a", "",
		"\u00a0", " ", "\u202f", " ", "\u2009", " ", "\u3000", " ",
		"０", "0", "１", "1", "２", "2", "３", "3", "４", "4", "５", "5", "６", "6", "７", "7", "８", "8", "９", "9", "．", ".")
	terminalCode = newPattern("\x1b(\\[[0-9;:?]*[A-Za-z]|\\(B|\\][^\a\x1b\n]*(\a|\x1b\\\\))")
	codeFence    = newPattern("^```\\w* *$")

	// These prefixes are removed only if nearly all lines have them. In a single line, "> 100" is a bucket.
	mailQuote  = newPattern(`^ ?> ?`)
	lineNumber = newPattern(`^(?: {5}\d| {4}\d\d| {3}\d{3}| {2}\d{4})\t|^\d+:([^\d]|$)`) // of cat -n and grep -n
	sourceName = newPattern(`^[\w@-]*\pL[\w.@-]*( +\||: )|^[\w./-]*[./]\pL[\w-]*:`)      // of docker compose, pdsh and grep -H

	// timestamp also matches what kubectl, journalctl and container runtimes print beside the time.
	timestamp = newPattern(`^(\[[^\]",]*(,\d+)?\]( |$))*(((\pL{3} )?\pL{3} +\d+ |\d+[-./]\d+[-./]\d+[T ,_]+)?` +
		`\d+:\d\d:\d\d([.,]\d+)?(Z|[-+][\d:]+)?( [AP]M)?( \pL+ \d{4})?( std(out|err) [FP]| \S+ \S+\[\d+\]:| *[-:|])?(\s|$))?`)
)

// Clean returns a text as its program wrote it, as far as that can be told. Lines end with LF.
func Clean(text string) string { return withoutTimestamps(new(file).undecorated(text)) }

// undecorated is like Clean, but keeps the timestamps. In a table or a log they are data.
func (f *file) undecorated(text string) string {
	lines := strings.Split(terminalCode.ReplaceAllString(plainText.Replace(text), ""), "\n")
	for range 4 { // prefixes can be nested
		if !removeQuotes(lines) && (f.beginsWithData(lines) || !removeSourceName(lines) && !removeLineNumbers(lines)) {
			break
		}
	}
	for i, line := range lines {
		if codeFence.MatchString(line) {
			lines[i] = ""
		}
	}
	return strings.Join(lines, "\n")
}

// beginsWithData reports whether the lines begin with addresses or percentiles, which can pass for a line number, a timestamp or
// the index of pandas. Stored results keep the reading with which their trials ran.
func (f *file) beginsWithData(lines []string) bool {
	return slices.ContainsFunc(lines[:min(len(lines), 10)], beginsWithAddress) || !f.stored && beginWithPercentiles(lines)
}

func isBlank(line string) bool { return strings.TrimSpace(line) == "" }

// allLines reports whether there are several lines that are not blank, and each of them has a property.
func allLines(lines []string, has func(string) bool) bool {
	return !slices.ContainsFunc(lines, func(s string) bool { return !isBlank(s) && !has(s) }) && len(filter(lines, has)) > 1
}

func replaceInEach(lines []string, prefix pattern, with string) {
	for i, line := range lines {
		lines[i] = prefix.ReplaceAllString(line, with)
	}
}

// removeQuotes removes one level of quotation marks. A mail can have its own text around the quotation. A table with
// lower bounds differs from that: each of its marks precedes a number, and its header has no mark.
func removeQuotes(lines []string) bool {
	quoted := filter(lines, mailQuote.MatchString)
	words := filter(quoted, func(s string) bool { return strings.IndexAny(strings.TrimLeft(s, ">= "), "0123456789") != 0 })
	if !allLines(lines, mailQuote.MatchString) && (words == nil || 2*len(quoted) <= len(lines)-len(filter(lines, isBlank))) {
		return false
	}
	replaceInEach(lines, mailQuote, "")
	return true
}

// removeSourceName removes the name of a container, a host or a file, if all lines begin with the same one.
func removeSourceName(lines []string) bool {
	firstLine := lines[max(0, slices.IndexFunc(lines, func(s string) bool { return !isBlank(s) }))]
	name := strings.TrimSpace(sourceName.FindString(firstLine))
	if name == "" || !allLines(lines, func(s string) bool { return strings.HasPrefix(s, name) }) {
		return false
	}
	for i, line := range lines {
		lines[i] = strings.TrimPrefix(line, name)
		if strings.HasPrefix(firstLine, name+" ") {
			lines[i] = strings.TrimPrefix(lines[i], " ")
		}
	}
	return true
}

func removeLineNumbers(lines []string) bool {
	if !allLines(lines, lineNumber.MatchString) {
		return false
	}
	replaceInEach(lines, lineNumber, "$1")
	return true
}

func hasTimestamp(line string) bool {
	return (strings.HasPrefix(line, "[") || strings.Count(line, ":") > 1) && timestamp.FindString(line) != ""
}

func withoutTimestamps(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if hasTimestamp(line) {
			lines[i] = line[len(timestamp.FindString(line)):]
		}
	}
	return strings.Join(lines, "\n")
}

// clean returns the file with the given name and content, ready for a parser.
func clean(name, content string, stored bool) (*file, error) {
	content, err := decode(name, content)
	if err != nil {
		return nil, err
	}
	f := &file{name: name, stored: stored}
	if max(strings.Count(content, "\n"), strings.Count(content, "\r")-strings.Count(content, "\r\r\n")) > MaxLines {
		return nil, f.errorf(0, "has more than %d lines; keep only a part of it, or use a histogram", MaxLines)
	}
	f.stamped = f.undecorated(content)
	f.text = withoutTimestamps(f.stamped)
	if isBlank(f.stamped) {
		return nil, f.errorf(0, "is empty; put one time on each line")
	}
	return f, nil
}
