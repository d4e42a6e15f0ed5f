package tests

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var releaseHeading = regexp.MustCompile(`(?m)^## (\d+\.\d+)\.\d+ \(`)

// releaseMention returns a pattern for the releases of the changelog, such as "version 1.3" and "before 2.0". It matches
// neither a quantity, such as "in 1.5 s", nor the three-part version of a product.
func releaseMention(t *testing.T) *regexp.Regexp {
	var versions []string
	for _, m := range releaseHeading.FindAllStringSubmatch(string(read(t, "CHANGELOG.md")), -1) {
		versions = append(versions, regexp.QuoteMeta(m[1]))
	}
	if len(versions) < 2 {
		t.Fatalf("the changelog has only the versions %q", versions)
	}
	all, earlier := "("+strings.Join(versions, "|")+")", "("+strings.Join(versions[1:], "|")+")"
	const end = `([,;:)]|\.?$|\. | \|| (or|and) (earlier|later|before)\b)`
	return regexp.MustCompile(`(?i)\braftzab v?` + earlier + `\b|\b(version|release)s? ` + earlier + `( |` + end + `)` +
		`|\b(before|since|until) ` + all + end + `|\b(results|manual|logs?) (of|from|before|since) ` + all + `( |` + end + `)`)
}

func TestOnlyTheChangelogAndTheUpgradeGuideNameEarlierVersions(t *testing.T) {
	t.Chdir(root)
	mention := releaseMention(t)
	pages := findPages(t, "*.md", "docs/*.md", "docs/*/*.md", "examples/*/*.md", "experiments/*.md", "results/*.md", "tests/*/*.md")
	for _, page := range pages {
		if slices.Contains([]string{"CHANGELOG.md", "docs/upgrade.md"}, page) {
			continue
		}
		for i, line := range strings.Split(string(read(t, page)), "\n") {
			if m := mention.FindString(line); m != "" {
				t.Errorf("%s:%d: %q refers to an earlier version; describe the current one, or move this to docs/upgrade.md", page, i+1, m)
			}
		}
	}
}

func TestMentionsOfEarlierVersionsAreDetected(t *testing.T) {
	t.Chdir(root)
	mention := releaseMention(t)
	for line, want := range map[string]bool{
		"Results from version 1.7 or earlier keep their order": true,
		"Version 1.8 could read such times":                    true,
		"Results before 2.0 can have it":                       true,
		"It is the default since 1.5.":                         true,
		"raftzab 1.4.0 wrote them":                             true,
		"the default since hashicorp/raft 1.7.":                false,
		"three bugs in version 1.8.0, two of them known":       false,
		"no leader before 1.5 s":                               false,
		"raftzab 2.0.0":                                        false,
	} {
		if got := mention.MatchString(line); got != want {
			t.Errorf("%q names an earlier version: %t, want %t", line, got, want)
		}
	}
}
