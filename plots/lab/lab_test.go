package lab_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"raftzab/plots/lab"
)

func TestThePageIsSelfContained(t *testing.T) {
	var out bytes.Buffer
	if err := lab.Page(&out, lab.Parts{Wasm: []byte("w"), Exec: "// exec", Worlds: []byte(`{"raft": {"Text": "</script><b>bold"}}`)}); err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(out.String(), "http://www.w3.org/2000/svg", "") // an XML namespace, which is never fetched
	if m := regexp.MustCompile(`(?i)https?:|src=|@import|\burl\(`).FindString(text); m != "" {
		t.Errorf("it refers to %q", m)
	}
	if strings.Contains(text, "<b>") || strings.Count(text, "</script>") != 4 {
		t.Error("what a setting says is markup")
	}
}
