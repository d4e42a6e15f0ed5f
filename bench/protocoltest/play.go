package protocoltest

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"raftzab/internal/files/glob"
	"raftzab/protocols"
)

// A Played is the result of playing a conversation.
type Played struct {
	Text string // the conversation, with the actual output in place of the stored output

	// The counts cover all ensembles of the conversation.
	Rounds      int // election rounds that a node started
	SplitRounds int // rounds without a winner
	SplitVotes  int // rounds without a winner in which at least two candidates had votes
	Votes       int // votes cast, including changed votes
}

// Play plays a conversation. It returns an error with a line number if a command cannot be executed or the
// protocol violates the contract.
func Play[M protocols.Message](text string, p Protocol[M]) (played Played, err error) {
	c := newConversation(p)
	var b strings.Builder
	n := 0            // number of the current line
	inOutput := false // true inside a block of stored output
	openLine := 0     // line of the last command whose output is not printed yet, or 0
	for line := range strings.Lines(text) {
		n++
		words := strings.TrimSpace(line)
		switch {
		case inOutput && words != "": // skip the stored output
			continue
		case words == "", words[0] == '#':
			inOutput = false
		case words == "----":
			if openLine == 0 {
				return played, fmt.Errorf("line %d: an answer without a command", n)
			}
			inOutput, openLine = true, 0
			line += c.print.take()
			if line == "----\n" {
				line += "ok\n"
			}
		default:
			openLine = n
			if err := catchPanic(func() error { return c.runCommand(words) }); err != nil {
				return played, fmt.Errorf("line %d: %s: %w", n, words, err)
			}
		}
		b.WriteString(line)
	}
	if openLine > 0 {
		return played, fmt.Errorf("line %d: what came of it is not asked for; write ---- below", openLine)
	}
	err = catchPanic(func() error { c.finishEnsemble(); return nil })
	c.tally.Text = b.String()
	return c.tally, err
}

// Differ describes the first difference between two texts. It returns "" if they are equal.
func Differ(got, want string) string {
	g, w := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range max(len(g), len(w)) {
		switch {
		case i >= len(g):
			return fmt.Sprintf("line %d: %q does not come", i+1, w[i])
		case i >= len(w):
			return fmt.Sprintf("line %d: %q comes on top", i+1, g[i])
		case g[i] != w[i]:
			return fmt.Sprintf("line %d: %q comes in the place of %q", i+1, g[i], w[i])
		}
	}
	return ""
}

// Converse plays each conversation in a folder as a subtest, and compares the output with the stored output.
// If rewrite is set, it stores the output instead. The type parameter T stands for *testing.T.
func Converse[M protocols.Message, T interface {
	Error(...any)
	Fatal(...any)
	Run(string, func(T)) bool
}](t T, folder string, rewrite bool, p Protocol[M]) {
	files := glob.In(folder, "*.txt")
	if len(files) == 0 {
		t.Fatal("no conversation in ", folder)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			played, err := Play(string(text), p)
			if err != nil {
				t.Fatal(fmt.Errorf("%s: %w", file, err))
			}
			if rewrite {
				err = os.WriteFile(file, []byte(played.Text), 0o644)
			} else if d := Differ(played.Text, string(text)); d != "" {
				t.Error(file + ": " + d + "; all of it:\n" + played.Text)
			}
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}

// catchPanic calls f, and converts a panic into an error. The panic may be a violation or a replica's
// assertion.
func catchPanic(f func() error) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case violation:
			err = r
		default:
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	return f()
}
