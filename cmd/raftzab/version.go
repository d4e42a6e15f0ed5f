package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	texts "raftzab"
)

// packaging/build.sh sets these; other builds leave them empty.
var (
	stampedCommit  string
	stampedChanges string // "yes" if the checkout had changes that no commit contains
	stampedCode    string // see program
)

// A source says what a program was built from.
type source struct {
	commit  string
	changed bool // the checkout had changes that no commit contains
}

// built finds out what this program was built from. go install notes the commit itself. go run does
// not, so the checkout is asked in which the program is, or else the one in which it runs.
var built = sync.OnceValue(func() source {
	if stampedCommit != "" {
		return source{stampedCommit, stampedChanges != ""}
	}
	s := recordedSource()
	if s.commit != "" {
		return s
	}
	path, _ := os.Executable() // if unknown, the current folder is asked twice
	for _, dir := range []string{filepath.Dir(path), "."} {
		if exec.Command("git", "-C", dir, "cat-file", "-e", "HEAD:cmd/raftzab/main.go").Run() != nil {
			continue // no checkout, or one of another project
		}
		if head, err := exec.Command("git", "-C", dir, "rev-parse", "HEAD").Output(); err == nil {
			changes, err := exec.Command("git", "-C", dir, "status", "--porcelain", "--untracked-files=no", "--", ":/", ":(top,exclude)results/reference").Output() // runs write there
			s.commit, s.changed = strings.TrimSpace(string(head)), err != nil || len(changes) > 0
			return s
		}
	}
	s.commit = "unknown"
	return s
})

// recordedSource returns what the go command has recorded in this program. It is empty after go run.
func recordedSource() (s source) {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			switch setting.Key {
			case "vcs.revision":
				s.commit = setting.Value
			case "vcs.modified":
				s.changed = setting.Value == "true"
			}
		}
	}
	return s
}

func (s source) String() string {
	if s.changed {
		return s.commit + ", with changes that are not committed"
	}
	return s.commit
}

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print version, commit, Go version and platform",
		Long: `Print the version, the commit that the program was built from, the Go version and the platform. Results name
the same commit in manifest.json.

  raftzab version`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "raftzab v%s\ncommit %v\n%s %s/%s\n", texts.Version, built(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
			return err
		},
	}
}
