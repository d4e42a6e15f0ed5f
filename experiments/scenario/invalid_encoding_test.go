package scenario

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWrongEncodingIsReported(t *testing.T) {
	for text, remedy := range map[string]string{
		"title = \"Fr\xfchling\"\n": "save it as UTF-8 text",
		"title =\u00a0\"a\"\n":      "save it as UTF-8 text",
		"title = \"a\"\rseed = 1\r": "Unix or Windows line ends",
		"```toml\nseed = 1\n```\n":  "remove the backticks",
	} {
		path := filepath.Join(t.TempDir(), "x.toml")
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		if _, err := Load([]string{path}, Options{}); err == nil || !strings.Contains(err.Error(), remedy) {
			t.Errorf("%q: error = %v, want the advice %q", text, err, remedy)
		}
	}
}
