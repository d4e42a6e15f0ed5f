package tests

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	linked  = regexp.MustCompile(`\]\(([^)#\s]*)(#[^)\s]*)?\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	noCode  = regexp.MustCompile("(?s)```.*?```")
)

// pagesOf lists the pages that people write, which link to each other.
func pagesOf(t *testing.T) (pages []string) {
	t.Helper()
	for _, pattern := range []string{"*.md", "docs/*.md", "experiments/*.md", "results/*.md", "bench/*/*.md"} {
		found, _ := filepath.Glob(pattern)
		pages = append(pages, found...)
	}
	if len(pages) < 5 {
		t.Fatalf("found %q only", pages)
	}
	return pages
}

func TestLinksInPagesLeadSomewhere(t *testing.T) {
	t.Chdir(root)
	for _, page := range pagesOf(t) {
		for _, m := range linked.FindAllStringSubmatch(noCode.ReplaceAllString(string(read(t, page)), ""), -1) {
			file, part := m[1], strings.TrimPrefix(m[2], "#")
			if strings.Contains(file, "://") {
				continue
			}
			target := page
			if file != "" {
				target = filepath.Join(filepath.Dir(page), filepath.FromSlash(file))
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s, which is not there", page, file)
			} else if part != "" && !anchors(string(read(t, target)))[part] {
				t.Errorf("%s links to %s%s; there is no such heading", page, file, m[2])
			}
		}
	}
}

// anchors returns the names that headings get on the hosting platform.
func anchors(text string) map[string]bool {
	names := map[string]bool{}
	for _, m := range heading.FindAllStringSubmatch(noCode.ReplaceAllString(text, ""), -1) {
		name := strings.Map(func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case strings.ContainsRune("-_", r) || r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || r > 127:
				return r
			}
			return -1
		}, strings.ToLower(m[1]))
		names[name] = true
	}
	return names
}
