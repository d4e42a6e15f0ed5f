package tests

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/live/lan"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

// tutorialStep matches a part of a scenario with the name of its file, or a command with its output.
var tutorialStep = regexp.MustCompile("(?s)`([a-z]+\\.toml)`:\n\n```toml\n(.*?)```|```console\n\\$ raftzab (.*?)\n(.*?)```")

func TestTheTutorialShowsWhatItsCommandsPrint(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	followPage(t, "docs/tutorial.md", 10)
}

func TestTheREADMEShowsWhatItsCommandsPrint(t *testing.T) {
	t.Parallel()
	followPage(t, "README.md", 3)
}

// followPage saves the scenarios of a page, and runs its commands. Simulated output must be as the page shows it. Of the live
// output, only the names at the start of a line must agree.
func followPage(t *testing.T, page string, leastSteps int) {
	steps := tutorialStep.FindAllStringSubmatch(string(read(t, filepath.Join(clitest.Root, page))), -1)
	if len(steps) < leastSteps {
		t.Fatalf("%s has %d steps, want at least %d", page, len(steps), leastSteps)
	}
	dir := t.TempDir()
	scenarios := map[string]string{}
	for _, step := range steps {
		file, part, command, shown := step[1], step[2], step[3], step[4]
		if file != "" {
			scenarios[file] += part
			clitest.WriteFile(t, filepath.Join(dir, file), scenarios[file])
			continue
		}
		args := strings.Fields(command)
		isLive := args[0] == "run" && strings.Contains(scenarios[args[1]], `"live"`)
		if isLive {
			need.Network(t, lan.Possible())
			_, err := zookeeper.Find()
			need.Found(t, "zookeeper", err)
			args = append(args, "--trials", "1")
		}
		process := clitest.Process(t, args...)
		process.Dir = dir
		printed, err := process.CombinedOutput()
		if err != nil {
			t.Fatalf("raftzab %s failed: %v\n%s", command, err, printed)
		}
		if missing := firstMissingLine(shown, string(printed), isLive); missing != "" {
			t.Errorf("%s shows %q, but raftzab %s prints:\n%s", page, missing, command, printed)
		}
	}
}

// firstMissingLine returns the first line of an excerpt that the output lacks, or "". Three dots stand for omitted lines.
func firstMissingLine(excerpt, output string, onlyNames bool) string {
	content := func(line string) string {
		words := strings.Fields(line)
		if onlyNames {
			words = slices.DeleteFunc(words[:min(2, len(words))], func(word string) bool { return unicode.IsDigit(rune(word[0])) })
		}
		return strings.Join(words, " ")
	}
	rest := strings.Split(output, "\n")
	for line := range strings.Lines(strings.ReplaceAll(excerpt, "...\n", "")) {
		i := slices.IndexFunc(rest, func(printed string) bool { return content(printed) == content(line) })
		if i < 0 {
			return line
		}
		rest = rest[i+1:]
	}
	return ""
}
