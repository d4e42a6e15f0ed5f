package cli

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftzab/internal/text/terminal"
)

// wantSmallTerminal checks that each line of a text fits into 80 columns.
func wantSmallTerminal(t *testing.T, what, text string) {
	t.Helper()
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\t", "        "), "\n") {
		if width := terminal.Widest([]string{line}); width > 80 {
			t.Errorf("%s has a line of %d columns:\n%s", what, width, line)
		}
	}
}

func TestEachHelpBeginsWithExamplesAndFitsASmallTerminal(t *testing.T) {
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		path := c.CommandPath()
		help := mustRun(t, append(strings.Fields(path)[1:], "--help")...)
		wantSmallTerminal(t, path+" --help", help)
		if !strings.HasPrefix(help, c.Short+"\n\nExamples:\n  raftzab ") {
			t.Errorf("%s --help does not begin with its summary and examples:\n%s", path, help)
		}
		if !strings.Contains(c.Example, path) && !c.Hidden && !strings.HasPrefix(path, "raftzab completion") {
			t.Errorf("%s has no example of itself; write one into its field Example", path)
		}
		c.Flags().VisitAll(func(f *pflag.Flag) { expectParts(t, path+" --help", help, " --"+f.Name+" ") })
		for _, sub := range c.Commands() {
			walk(sub)
		}
	}
	root := rootCommand()
	root.InitDefaultCompletionCmd()
	walk(root)
}

// A screen collects output, and claims to be a terminal.
type screen struct{ strings.Builder }

func (*screen) Stat() (fs.FileInfo, error) {
	return fstest.MapFS{"tty": {Mode: fs.ModeCharDevice}}.Stat("tty")
}

func inTerminal(t *testing.T, args ...string) string {
	t.Helper()
	var out screen
	code := execute(t.Context(), args, &out, &out)
	if code != 0 {
		t.Fatalf("%q has the exit code %d:\n%s", args, code, &out)
	}
	return out.String()
}

func TestListsAreCompleteInAPipe(t *testing.T) {
	t.Chdir(t.TempDir())
	expectParts(t, "list", mustRun(t, "list"), inTerminal(t, "list", "--all"))
	expectParts(t, "--help", mustRun(t, "--help"), "\n  verify ", "\n  merge ")
}

func TestTheHelpShowsTenCommandsAndTheWayToAll(t *testing.T) {
	help := inTerminal(t, "--help")
	if n := len(regexp.MustCompile(`(?m)^  raftzab [a-z]`).FindAllString(help, -1)); n != 10 {
		t.Errorf("the help shows %d commands, want 10:\n%s", n, help)
	}
	expectParts(t, "--help", help, "raftzab help --all")
	all := mustRun(t, "help", "--all")
	wantSmallTerminal(t, "help --all", all)
	root := rootCommand()
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		if listed := strings.Contains(all, "\n  "+c.Name()+" "); listed == c.Hidden {
			t.Errorf("%s: hidden is %t, and listed is %t:\n%s", c.Name(), c.Hidden, listed, all)
		}
	}
}

func TestListShowsTenScenariosAndTheWayToAll(t *testing.T) {
	t.Chdir(t.TempDir())
	list := inTerminal(t, "list")
	wantSmallTerminal(t, "list", list)
	if n := len(regexp.MustCompile(`(?m)^[a-z]\S*  `).FindAllString(list, -1)); n != 10 {
		t.Errorf("the list shows %d scenarios, want 10:\n%s", n, list)
	}
	expectParts(t, "list", list, "raftzab list --all", "zookeeper")
}
