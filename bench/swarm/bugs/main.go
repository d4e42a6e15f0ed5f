// Command bugs tests whether the swarm finds the planted bugs. It plants one bug at a time, and runs the
// unmodified swarm from several starting seeds. It prints which check caught the bug, and after how many
// seeds. It exits with status 1 if a search misses a bug.
//
// With -shrink it also reduces the first failing run of each bug to a story file. With -replay it replays a
// story file in a program that has the bug.
//
//	go run ./bench/swarm/bugs [-hunts 5] [-only PATTERN] [-shrink DIR]
//	go run ./bench/swarm/bugs -only NAME -replay FILE
//
// Each bug has a file in this folder. The file says what the bug does, which rule it breaks, and which flag the swarm
// needs.
//
// A full run takes 15 to 30 minutes on two cores.
//
// # Limits
//
//   - The swarm misses two further Zab bugs: a prospective leader that does not check whether a follower has a newer log, and one
//     that counts a follower towards its quorum although that follower had already accepted the proposed epoch.
//   - The bugs, the expected checks and the limits on runs were chosen with knowledge of the results. So "all found" is
//     partly a result of these choices.
//   - Some checks, such as CommitOwnTerm, state the very rule that a bug breaks. Without such a check, a search can
//     need thousands of runs.
//   - raft-commits-earlier-term and zab-votes-delivered-zxid each remove a second safeguard. Without that removal, the
//     swarm found no violation of safety.
//   - No check judges a read after a sync with sync = "zookeeper", because that sync promises nothing while two servers
//     lead.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"raftzab/bench/swarm"
)

func main() {
	flags := flag.NewFlagSet("bugs", flag.ExitOnError)
	hunts := flags.Int("hunts", 5, "hunts of each bug, from seeds of their own")
	only := flags.String("only", "", "hunt only bugs whose names match this regular expression")
	inside := flags.String("inside", "", "used by the command itself: hunt in this binary, from seed -from on, for the bug of this name")
	from := flags.Uint64("from", 1, "with -inside: the first seed")
	shrink := flags.String("shrink", "", "reduce the first catch of each bug to a counterexample, in this directory")
	replay := flags.String("replay", "", "show this counterexample in a program that has the bug of -only")
	flags.Parse(os.Args[1:])
	if *inside != "" {
		json.NewEncoder(os.Stdout).Encode(searchBug(*inside, *from, *shrink))
		return
	}
	pattern, err := regexp.Compile("^(?:" + *only + ")")
	switch {
	case err != nil:
	case *replay != "":
		err = replayStory(pattern, *replay)
	default:
		err = searchAll(os.Stdout, pattern, *hunts, *shrink)
	}
	var exit *exec.ExitError
	if *replay != "" && errors.As(err, &exit) { // the child process has already printed the reason
		os.Exit(exit.ExitCode())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// A searchResult is the outcome of one search for a bug.
type searchResult struct {
	Seeds  int    // number of seeds tried, including the seed that caught the bug
	By     string // check that caught the bug; empty if none did
	Others int    // number of seeds that failed a check not listed in Bug.Caught
	Shrunk string // summary of the shrinking, if -shrink is set
}

// searchAll searches for each bug that matches pattern, in a program built with that bug.
func searchAll(w io.Writer, pattern *regexp.Regexp, hunts int, stories string) error {
	root, dir, err := prepareDirs()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	fmt.Fprintln(w, "| bug | caught by | seeds, median | most | rule that it breaks |\n|---|---|---|---|---|")
	escaped := 0
	for _, b := range swarm.Bugs() {
		if !pattern.MatchString(b.Name) {
			continue
		}
		if test := b.Test(); test != "" {
			caught, err := testFails(&b, root, dir)
			if err != nil {
				return err
			}
			if !caught {
				test += " passes with it"
				escaped++
			}
			fmt.Fprintf(w, "| %s | %s |  |  | %s |\n", b.Name, test, b.Source)
			continue
		}
		program, err := buildWithBug(&b, root, dir, "./bench/swarm/bugs")
		if err != nil {
			return err
		}
		var caught []searchResult
		for i := range hunts {
			args := []string{"-inside", b.Name, "-from", fmt.Sprint(1 + i*1_000_000)}
			if i == 0 && stories != "" {
				args = append(args, "-shrink", stories)
			}
			var p searchResult
			out, err := exec.Command(program, args...).Output()
			if err == nil {
				err = json.Unmarshal(out, &p)
			}
			if err != nil {
				return fmt.Errorf("bug %s: hunt %d: %w", b.Name, i+1, err)
			}
			if p.Others > 0 {
				fmt.Fprintf(os.Stderr, "%s: %d seeds broke in another way\n", b.Name, p.Others)
			}
			if p.Shrunk != "" {
				fmt.Fprintf(os.Stderr, "%s: %s\n", b.Name, p.Shrunk)
			}
			caught = append(caught, p)
		}
		if !printRow(w, &b, caught) {
			escaped++
		}
	}
	if escaped > 0 {
		return fmt.Errorf("%d bugs got away", escaped)
	}
	return nil
}

// prepareDirs returns the root of the repository and a new temporary build directory.
func prepareDirs() (root, dir string, err error) {
	out, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return "", "", fmt.Errorf("looking for go.mod: %w", err)
	}
	dir, err = os.MkdirTemp("", "bugs")
	return filepath.Dir(strings.TrimSpace(string(out))), dir, err
}

// buildWithBug builds the command pkg with the bug planted, and returns the path of the program.
func buildWithBug(b *swarm.Bug, root, dir, pkg string) (program string, err error) {
	overlay, err := b.Overlay(dir, root)
	if err != nil {
		return "", err
	}
	program = filepath.Join(dir, b.Name)
	build := exec.Command("go", "build", "-overlay", overlay, "-o", program, pkg)
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("bug %s does not compile: %w\n%s", b.Name, err, out)
	}
	return program, nil
}

// testFails reports whether the bug's test fails when the bug is planted.
func testFails(b *swarm.Bug, root, dir string) (bool, error) {
	overlay, err := b.Overlay(dir, root)
	if err != nil {
		return false, err
	}
	test := exec.Command("go", "test", "-overlay", overlay, "-run", "^"+b.Test()+"$", "./"+b.Protocol)
	test.Dir = root
	out, err := test.CombinedOutput()
	caught := strings.Contains(string(out), "--- FAIL: "+b.Test())
	if err != nil && !caught {
		return false, fmt.Errorf("bug %s: %w\n%s", b.Name, err, out)
	}
	return caught, nil
}

// replayStory replays a story in a program with the bug that matches pattern. Exactly one bug must match.
func replayStory(pattern *regexp.Regexp, story string) error {
	bugs := slices.DeleteFunc(swarm.Bugs(), func(b swarm.Bug) bool { return !pattern.MatchString(b.Name) })
	if len(bugs) != 1 {
		return fmt.Errorf("-only names %d bugs; with -replay it must be one", len(bugs))
	}
	root, dir, err := prepareDirs()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	program, err := buildWithBug(&bugs[0], root, dir, "./cmd/raftzab")
	if err != nil {
		return err
	}
	replay := exec.Command(program, "replay", story)
	replay.Stdout, replay.Stderr = os.Stdout, os.Stderr
	return replay.Run()
}

// printRow prints the table row of a bug, and reports whether every search caught the bug.
func printRow(w io.Writer, b *swarm.Bug, hunts []searchResult) bool {
	var seeds []int
	count := map[string]int{}
	for _, p := range hunts {
		if p.By != "" {
			seeds = append(seeds, p.Seeds)
			count[p.By]++
		}
	}
	slices.Sort(seeds)
	var by []string
	for _, name := range b.Caught {
		if count[name] > 0 {
			by = append(by, fmt.Sprintf("%s (%d)", name, count[name]))
		}
	}
	if len(seeds) < len(hunts) {
		fmt.Fprintf(w, "| %s | %s, and it got away %d times |  | over %d | %s |\n", b.Name, strings.Join(by, ", "), len(hunts)-len(seeds), b.Within, b.Source)
		return false
	}
	if len(seeds) > 0 {
		fmt.Fprintf(w, "| %s | %s | %d | %d | %s |\n", b.Name, strings.Join(by, ", "), seeds[len(seeds)/2], seeds[len(seeds)-1], b.Source)
	}
	return true
}

// searchBug runs the swarm on consecutive seeds until an expected check catches the named bug. It gives up
// after Bug.Within seeds.
func searchBug(name string, from uint64, stories string) (p searchResult) {
	bugs := swarm.Bugs()
	i := slices.IndexFunc(bugs, func(b swarm.Bug) bool { return b.Name == name })
	if i < 0 {
		panic("no bug " + name)
	}
	b := &bugs[i]
	found := make([]string, 4*runtime.GOMAXPROCS(0)) // results of one parallel batch, examined in seed order
	for p.Seeds < b.Within {
		found = found[:min(len(found), b.Within-p.Seeds)]
		var wait sync.WaitGroup
		for k := range found {
			seed := from + uint64(p.Seeds+k)
			wait.Go(func() { found[k] = swarm.CaughtBy(b.Options.Run(b.Protocol, seed, nil)) })
		}
		wait.Wait()
		for _, by := range found {
			p.Seeds++
			if slices.Contains(b.Caught, by) {
				p.By = by
				if stories != "" {
					p.Shrunk = shrinkToFile(b, from+uint64(p.Seeds-1), stories)
				}
				return p
			}
			if by != "" {
				p.Others++
			}
		}
	}
	return p
}

// shrinkToFile reduces the run of a seed to a short story, and writes the story to the given directory. It
// returns a summary or an error message.
func shrinkToFile(b *swarm.Bug, seed uint64, stories string) string {
	file := filepath.Join(stories, b.Name+".toml")
	story, _ := b.Options.Record(b.Protocol, seed)
	x := swarm.Shrink(story, swarm.DefaultWork, nil)
	if err := os.MkdirAll(stories, 0o755); err != nil {
		return err.Error()
	}
	comment := x.Comment(seed, "go run ./bench/swarm/bugs -only "+b.Name+" -replay "+filepath.Base(file))
	if err := os.WriteFile(file, x.Story.Encode("With the bug "+b.Name+": "+b.Breaks+".\n\n"+comment), 0o644); err != nil {
		return err.Error()
	}
	return x.String()
}
