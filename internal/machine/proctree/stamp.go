package proctree

import (
	"fmt"
	"strconv"
	"strings"
)

// A supervisor puts a time before each line of its program's output. The time stands between two separators.
const stampSeparator = "\x1f"

// AppendStamp appends the time with which a line begins.
func AppendStamp(b []byte, nanoseconds int64) []byte {
	return fmt.Append(b, stampSeparator, nanoseconds, stampSeparator)
}

// CutStamp returns the time of a line, and its text. The time is 0 if the line has none.
func CutStamp(line string) (nanoseconds int64, text string) {
	before, rest, _ := strings.Cut(line, stampSeparator) // a killed program can leave half a line
	number, after, _ := strings.Cut(rest, stampSeparator)
	nanoseconds, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return 0, line
	}
	return nanoseconds, before + after
}
