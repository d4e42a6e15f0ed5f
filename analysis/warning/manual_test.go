package warning

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite docs/reference/warnings.md, and the corrections in docs/upgrade.md")

func TestThePageIsUpToDate(t *testing.T) {
	const path = "../../docs/reference/warnings.md"
	if *update {
		if err := os.WriteFile(path, []byte(Page()), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	if text, err := os.ReadFile(path); string(text) != Page() {
		t.Errorf("%s is outdated (%v); run make golden", path, err)
	}
}

func TestEachWarningIsComplete(t *testing.T) {
	for i, k := range list {
		if slices.IndexFunc(list, func(o *kind) bool { return o.name == k.name }) != i {
			t.Errorf("the name %s occurs twice", k.name)
		}
		if k.when == "" && !strings.HasPrefix(k.name, "corrected-") {
			t.Errorf("the warning %s has no meaning for the manual", k.name)
		}
		if k.name == "" || k.remedy == "" || (k.parts == nil) != (k.join == nil) {
			t.Errorf("warning %d, %q, lacks its name, remedy or function join", i, k.name)
		}
	}
	for i, k := range conditions {
		if (k.sentence == nil) == (k.counted == nil) || (k.count == nil) != (k.counted == nil) ||
			k.columns == nil || (k.class == nil) == (k.statistic == "") {
			t.Errorf("condition %d, %q, lacks its sentence, columns or class", i, k.name)
		}
		for _, column := range k.columns {
			if !allColumns.has(column) {
				t.Errorf("condition %d, %q, names %s, which is no column", i, k.name, column)
			}
		}
	}
}

func TestTheListStaysShort(t *testing.T) {
	if n := len(list) - len(corrections); n > 35 {
		t.Errorf("there are %d warnings, want at most 35; prefer a better default", n)
	}
}

func TestTheUpgradeGuideExplainsEachCorrection(t *testing.T) {
	const path = "../../docs/upgrade.md"
	const marker = "<!-- corrections: make golden writes the rest of this page from analysis/warning. -->\n"
	text, err := os.ReadFile(path)
	guide, listed, found := strings.Cut(string(text), marker)
	if !found {
		t.Fatalf("%s lacks the line %s(error: %v)", path, marker, err)
	}
	if *update {
		if err := os.WriteFile(path, []byte(guide+marker+CorrectionsList()), 0o666); err != nil {
			t.Fatal(err)
		}
	} else if listed != CorrectionsList() {
		t.Errorf("%s is outdated; run make golden", path)
	}
}
