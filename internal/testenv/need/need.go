// Package need decides what happens to a test if this machine lacks something. The test is skipped, and make test
// names what is missing. With CI=true the test fails instead, so a green CI has run the test.
// The package also marks the slow tests.
package need

import (
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"raftzab/internal/lists"
)

// RunVariable names an environment variable that has a new value in each run of make test.
const RunVariable = "RAFTZAB_TEST_RUN"

const network = "the packet switch"

// InCI reports whether a missing program fails a test.
func InCI() bool { return os.Getenv("CI") == "true" }

// NoCache keeps make test from taking the package's result from the cache of go test. A test needs this if its
// result depends on files that only another process reads.
func NoCache() { _ = os.Getenv(RunVariable) }

// Program returns the path of a program of programs.txt, or ends the test.
func Program(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	Found(t, name, err)
	return path
}

// Chromium returns the path of the browser, or ends the test.
func Chromium(t testing.TB) string {
	t.Helper()
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	Found(t, "chromium", exec.ErrNotFound)
	return ""
}

// Found ends the test if the search for a program of programs.txt has returned an error.
func Found(t testing.TB, name string, err error) {
	t.Helper()
	if _, listed := programs[name]; !listed {
		t.Fatalf("CI does not install %s; add it to internal/testenv/need/programs.txt", name)
	}
	end(t, name, err, InCI())
}

// UseBuiltServers makes the tests find the programs of make servers, unless RAFTZAB_SERVERS names another folder.
// TestMain calls it with the root of the repository.
func UseBuiltServers(root string) {
	const variable = "RAFTZAB_SERVERS"
	bin, err := filepath.Abs(filepath.Join(root, "bin"))
	if err == nil && os.Getenv(variable) == "" {
		os.Setenv(variable, bin)
	}
}

// Network ends the test if the check of the network for live runs has returned an error.
func Network(t testing.TB, err error) {
	t.Helper()
	end(t, network, err, InCI())
}

// Feature skips the test if the check of a feature of the machine has returned an error. It also skips in CI,
// because no installation can add a feature to the kernel or give the user a right.
func Feature(t testing.TB, name string, err error) {
	t.Helper()
	end(t, name, err, false)
}

// Linux skips the test on other operating systems, which have neither live runs nor /proc.
func Linux(t testing.TB) {
	t.Helper()
	if runtime.GOOS != "linux" {
		Feature(t, "Linux", fmt.Errorf("this is %s", runtime.GOOS))
	}
}

func end(t testing.TB, name string, err error, required bool) {
	t.Helper()
	if err == nil {
		return
	}
	NoCache() // the program may be installed before the next run
	message := fmt.Sprintf("needs [%s]: %v. Remedy: %s", name, err, Remedy(name))
	if required {
		t.Fatalf("with CI=true, this test must run, but it %s", message)
	}
	t.Skip(message)
}

var skipMessage = regexp.MustCompile(`needs \[(.+?)\]: `)

// Missing returns what a skipped test has needed, or "" if the test's output gives another reason.
func Missing(output string) string {
	if m := skipMessage.FindStringSubmatch(output); m != nil {
		return m[1]
	}
	return ""
}

// Remedy says in one line how to get the programs and features with the given names.
func Remedy(names ...string) string {
	packages := map[string][]string{} // by command
	var commands []string
	for _, name := range names {
		p := programs[name]
		command := commandOf[p.source]
		commands = lists.AppendNew(commands, command)
		for _, pkg := range p.packages {
			packages[command] = lists.AppendNew(packages[command], pkg)
		}
	}
	for i, command := range commands {
		commands[i] = strings.Join(append([]string{command}, packages[command]...), " ")
	}
	return strings.Join(commands, "; ")
}

// commandOf gives the command for each source of programs.txt. A feature has no source.
var commandOf = map[string]string{
	"apt":    "on Debian, apt-get install",
	"unpack": "on Debian, apt-get install",
	"conda":  "micromamba install -c conda-forge",
	"make":   "make",
	"":       "use a machine that has the feature, see raftzab doctor",
}

type program struct {
	source   string
	packages []string
}

//go:embed programs.txt
var list string

var programs = parse(list)

func parse(list string) map[string]program {
	programs := map[string]program{}
	for line := range strings.Lines(list) {
		if fields := strings.Fields(line); len(fields) > 2 && fields[0] != "#" {
			programs[fields[0]] = program{source: fields[1], packages: fields[2:]}
		}
	}
	return programs
}
