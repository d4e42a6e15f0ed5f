package escape

import (
	"io"
	"strings"
	"testing"
	"unicode"
)

func TestNoDivisionOfATextPassesAControlCharacter(t *testing.T) {
	const text = "µ…\x1b[8m\r\u009b\x7f\a中"
	for i := range len(text) {
		var shown strings.Builder
		w := &Terminal{Raw: &shown}
		io.WriteString(w, text[:i])
		io.WriteString(w, text[i:])
		if got := shown.String(); strings.ContainsFunc(got, unicode.IsControl) || !strings.HasPrefix(got, `µ…\u001b[8m`) || !strings.HasSuffix(got, "中") {
			t.Errorf("divided at %d: %q", i, got)
		}
	}
}
