package measured

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"unicode"

	"raftzab/internal/text/textfile"
)

// Limits of one file.
const (
	MaxSize      = 64 << 20 // bytes; a day of ping -D -i 0.5 fits, with IPv6 and the longest host name
	MaxTableSize = 16 << 20 // bytes; each cell of a table takes memory, while a line of ping or a log gives one time
	MaxLines     = 1_000_000
	MaxColumns   = 1000    // of a table
	MaxLineSize  = 100_000 // bytes in a line of a table
)

// ReadFile returns the text of a file in UTF-8. If the file does not exist, the error wraps fs.ErrNotExist.
func ReadFile(path string) (string, error) {
	data, err := readLimited(path, func(path string) (fs.File, error) { return os.Open(path) })
	if err != nil {
		return "", err
	}
	return decode(path, string(data))
}

// ReadBytes is like fs.ReadFile, but has the limit and the errors of ReadFile.
func ReadBytes(dir fs.FS, name string) ([]byte, error) { return readLimited(name, dir.Open) }

func readLimited(path string, open func(string) (fs.File, error)) (data []byte, err error) {
	in, err := open(path)
	if err == nil {
		defer in.Close()
		if info, err := in.Stat(); err == nil && info.IsDir() {
			return nil, fmt.Errorf("%s is a directory; specify a file in it", path)
		}
		data, err = io.ReadAll(io.LimitReader(in, MaxSize+1))
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%s: %w; check its name", path, fs.ErrNotExist)
	case errors.Is(err, fs.ErrPermission):
		return nil, fmt.Errorf("the file %s cannot be read (%w); check its permissions", path, err)
	case err != nil:
		return nil, fmt.Errorf("the file %s cannot be read: %w", path, err)
	case len(data) > MaxSize:
		return nil, fmt.Errorf("the file %s is larger than %d MiB; keep only a part of it, or use a histogram", path, MaxSize>>20)
	}
	return data, nil
}

// binaryFormats lists the first bytes of files that are not text.
var binaryFormats = []struct{ start, problem string }{
	{"PK\x03\x04", "is a workbook or a ZIP archive; save the table as CSV"},
	{"\xd0\xcf\x11\xe0", "is an Excel workbook; save the table as CSV"},
	{"\x1f\x8b", "is compressed; unpack it with gunzip"},
	{"%PDF-", "is a PDF document; copy the table into a CSV file"},
}

// lostMicro matches what an editor leaves of "µs" if it opens a file in the wrong encoding, or saves it as ASCII.
var lostMicro = newPattern(`(?:^|[^\pL/])([\x{FFFD}?]s)(?:ecs?)?\b`)

// decode converts text to UTF-8.
func decode(name, text string) (string, error) {
	for _, b := range binaryFormats {
		if strings.HasPrefix(text, b.start) {
			return "", fmt.Errorf("%s %s", name, b.problem)
		}
	}
	decoded, err := textfile.Decode(name, []byte(text))
	if err != nil {
		return "", err
	}
	f := file{name: name, text: string(decoded)}
	for number, line := range f.lines {
		if strings.ContainsAny(line, "\ufffd?") && lostMicro.MatchString(line) {
			return "", f.errorf(number, "the unit %q has lost a character in a change of encoding; if it means microseconds, write us",
				lostMicro.FindStringSubmatch(line)[1])
		}
	}
	return f.text, nil
}

// A file is the text that is being read, with the remarks of its reader.
type file struct {
	name            string
	text            string // the result of Clean
	stamped         string // the same lines with their timestamps
	notes, warnings []string
	censored        float64 // see Samples.Censored
	sparse          bool    // see Samples.Sparse
	stored          bool    // whether results already depend on the file
	hasColumns      bool    // whether a table must have several columns, so that "10,50,180" is no number
}

// lines iterates over the lines and their numbers, which start at 1. It removes the surrounding space.
func (f *file) lines(yield func(int, string) bool) {
	number := 0
	for line := range strings.Lines(f.text) {
		number++
		if !yield(number, strings.TrimSpace(line)) {
			return
		}
	}
}

// errorf returns an error about one line. If line is 0, the error is about the whole file, and the name of
// the file is the subject of the sentence.
func (f *file) errorf(line int, format string, args ...any) error {
	text := printable(fmt.Sprintf(format, args...))
	if line == 0 {
		return fmt.Errorf("%s %s", f.name, text)
	}
	return fmt.Errorf("%s, line %d: %s", f.name, line, text)
}

// note records how the file was read.
func (f *file) note(format string, args ...any) { addRemark(&f.notes, fmt.Sprintf(format, args...)) }

// warn records a warning. The name of the file is the subject of the sentence.
func (f *file) warn(format string, args ...any) {
	addRemark(&f.warnings, f.name+" "+fmt.Sprintf(format, args...))
}

func addRemark(remarks *[]string, text string) {
	const most = 20
	text = printable(text)
	switch {
	case slices.Contains(*remarks, text):
	case len(*remarks) < most:
		*remarks = append(*remarks, text)
	case len(*remarks) == most:
		*remarks = append(*remarks, "further remarks on this file are omitted")
	}
}

func (f *file) describe(format, unit string) Description {
	return Description{File: f.name, Format: format, Unit: unit, Notes: f.notes, Warnings: f.warnings}
}

// printable replaces control characters, so that the text of a file cannot control the terminal.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, s)
}

// A tally counts lines of one kind, and remembers the first.
type tally struct {
	n, line int
	text    string
}

func (t *tally) add(line int, text string) {
	if t.n == 0 {
		t.line, t.text = line, text
	}
	t.n++
}

func (t tally) String() string {
	if t.n == 1 {
		return fmt.Sprintf("line %d (%.60q)", t.line, t.text)
	}
	return fmt.Sprintf("%d lines such as line %d (%.60q)", t.n, t.line, t.text)
}
