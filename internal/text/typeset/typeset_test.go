package typeset

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestMain hides the fonts of the machine.
func TestMain(m *testing.M) {
	os.Setenv(FontsVariable, "")
	m.Run()
}

func TestUsualCharactersNeedNoFontOfTheMachine(t *testing.T) {
	const text = "São Paulo Zürich Łódź İstanbul Hà Nội Αθήνα ἀρχή Київ Қазақ µ ≤ ≥ ≠ ≈ ± × − – — → ⇒ ∞ ∈ ✓ ★ € ‰ ½ °"
	if warnings := Warnings(text); warnings != nil {
		t.Error(warnings)
	}
}

func TestWarningsNameTheLettersAndTheRemedy(t *testing.T) {
	got := Warnings("北京 and 北, שלום")
	if len(got) != 2 || !strings.Contains(got[0], "has 北 京, so") || !strings.Contains(got[0], "apt-get install") || !strings.Contains(got[1], "ש ל ו ם") {
		t.Errorf("warnings = %q, want one with the Chinese letters and a remedy, and one with the Hebrew letters", got)
	}
	if GlyphOf('北').Outline == nil {
		t.Error("a missing character is blank")
	}
}

func TestFontFilesAreFoundWithRegularOnesFirst(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string][]byte{"A-Sans-Bold.ttf": MainFont, "B.otf": []byte("damaged"), "C-Sans.TTF": MainFont, "notes.txt": nil} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	var names []string
	for _, path := range fontFiles([]string{filepath.Join(dir, "missing"), dir}) {
		if newMachineFont(path).glyph('Ж') != nil {
			names = append(names, filepath.Base(path))
		}
	}
	if !slices.Equal(names, []string{"C-Sans.TTF", "A-Sans-Bold.ttf"}) {
		t.Errorf("font files = %q, want C-Sans.TTF and then A-Sans-Bold.ttf", names)
	}
}

func FuzzWrapKeepsTheTextWithinTheWidth(f *testing.F) {
	for _, s := range []string{"", "one two three four five six", strings.Repeat("W", 50), "a\n\nb", "北京上海北京上海北京上海北京上海", "     x"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		lines := Wrap(s, 7, 50)
		squeezed := func(lines []string) string { return strings.ReplaceAll(strings.Join(lines, ""), " ", "") }
		if squeezed(lines) != squeezed(Lines(s)) {
			t.Errorf("%q becomes %q", s, lines)
		}
		for _, line := range lines {
			if Width(strings.TrimSpace(line), 7) > 50 {
				t.Errorf("%q is too wide", line)
			}
		}
	})
}
