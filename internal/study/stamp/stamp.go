// Package stamp identifies the code of the running program, for results and for raftzab version.
package stamp

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"

	"raftzab/internal/catalog/registry"
	"raftzab/results"
)

// packaging/build.sh sets these variables. Other builds leave them empty.
var (
	commit    string
	changes   string // "yes" if the checkout had uncommitted changes
	sourceSum string // output of internal/tools/sourcesum
)

// A Checkout is the state of raftzab's repository from which this program was built.
type Checkout struct {
	Commit  string
	Changed bool // there were uncommitted changes
}

func (c Checkout) String() string {
	if c.Changed {
		return c.Commit + ", with changes that are not committed"
	}
	return c.Commit
}

// Source returns the checkout from which this program was built. If the build has not recorded it, Source
// asks Git. The commit is "unknown" if that fails too.
var Source = sync.OnceValue(func() Checkout {
	if commit != "" {
		return Checkout{commit, changes != ""}
	}
	if c := recordedCheckout(); c.Commit != "" {
		return c
	}
	for _, dir := range likelyCheckouts() {
		if _, err := Git(dir, "cat-file", "-e", "HEAD:cmd/raftzab/main.go"); err != nil {
			continue // not a checkout of raftzab
		}
		if head, err := Git(dir, "rev-parse", "HEAD"); err == nil {
			// Runs change the reference results, so these do not count.
			status, err := Git(dir, "status", "--porcelain", "--untracked-files=no", "--ignore-submodules", "--", ":/", ":(top,exclude)results/reference")
			return Checkout{strings.TrimSpace(string(head)), err != nil || len(status) > 0}
		}
	}
	return Checkout{Commit: "unknown"}
})

// likelyCheckouts returns the folders that may be inside raftzab's checkout. The most likely folder comes
// first.
func likelyCheckouts() (dirs []string) {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == module && m.Replace != nil { // another program imports raftzab
				dirs = append(dirs, m.Replace.Path)
			}
		}
	}
	path, _ := os.Executable() // after an error, the current folder is listed twice, which is harmless
	return append(dirs, filepath.Dir(path), ".")
}

const module = "raftzab"

// recordedCheckout returns the checkout that the go command has recorded in the executable. The result is
// empty after "go run". It is also empty in a program that imports raftzab, because the recorded commit then
// belongs to another repository.
func recordedCheckout() (c Checkout) {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Path != module {
		return c
	}
	for _, setting := range info.Settings {
		switch setting.Key {
		case "vcs.revision":
			c.Commit = setting.Value
		case "vcs.modified":
			c.Changed = setting.Value == "true"
		}
	}
	return c
}

// Program returns a text that changes when the code of this program changes. The text is the checksum of the
// source code, if the build has recorded one. Otherwise it is the commit or the SHA-256 of the executable.
// These two also change after edits that do not affect results. The text is empty if the executable cannot be
// read. A program with registered systems has code that only the SHA-256 covers.
func Program() string {
	switch c := recordedCheckout(); {
	case len(registry.All()) > 0:
	case sourceSum != "":
		return sourceSum
	case c.Commit != "" && !c.Changed:
		return "commit " + c.Commit
	}
	return executableSum()
}

var executableSum = sync.OnceValue(func() string {
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	sum, err := results.SumOf(path)
	if err != nil {
		return ""
	}
	return sum
})
