package systems_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftzab/cmd/cli"
	"raftzab/internal/results"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/systems"
	"raftzab/zab"
)

// asCommandEnv is an environment variable that makes the test binary act as a user's program.
const asCommandEnv = "RAFTZAB_TEST_AS_COMMAND"

func TestMain(m *testing.M) {
	lossy := primaryBackup
	lossy.Name, lossy.Params.Async, lossy.Parse = "lossy", true, nil
	for _, s := range []systems.System{
		primaryBackup, lossy, declaring, eager,
		systems.Raft[any]{Name: "same-raft"},
		systems.Zab[struct{}]{Name: "same-zab"},
		systems.Raft[fixedParams]{Name: "fixed", Params: fixedParams{Wait: 200 * time.Millisecond, Servers: []protocols.NodeID{2}, MaxUses: 1000}, Configure: configureFixed},
		systems.Raft[bug]{Name: "buggy", Params: bug{"votes"}, Wrap: func(r *raft.Replica, s systems.Server, b bug) protocols.Replica[raft.Message] {
			return &buggy{r, s.ID, b.Kind}
		}},
		systems.Zab[any]{Name: "hasty", Configure: func(c *zab.Config, _ any) { c.MaxNotificationInterval = 1 }},
		systems.Replica[raft.Message, any]{Name: "unnamed", Reads: []protocols.ReadMode{protocols.ReadIndex}, Observers: true, Snapshots: true,
			New: func(s systems.Server, _ any) protocols.Replica[raft.Message] { return raft.New(s.Raft, s.Disk, s.Rand) }},
	} {
		systems.Register(s)
	}
	for _, s := range encodingSystems {
		systems.Register(s)
	}
	if os.Getenv(asCommandEnv) != "" || len(os.Args) > 1 && os.Args[1] == "node" {
		cli.Main()
	}
	os.Exit(m.Run())
}

type fixedParams struct {
	Wait    time.Duration
	Servers []protocols.NodeID
	MaxUses int `least:"1"`
}

// configureFixed gives the timeout Wait to the Servers, and a very long one to all others. The policy has
// state: it stops after MaxUses calls.
func configureFixed(c *raft.Config, p fixedParams) {
	uses := 0
	c.TimeoutPolicy = func(t raft.Timer) protocols.Time {
		uses++
		for _, id := range p.Servers {
			if id == t.ID && uses <= p.MaxUses {
				return protocols.Time(p.Wait)
			}
		}
		return protocols.Time(time.Hour)
	}
}

type bug struct {
	Kind string `oneof:"votes,panic,address,spin,event"`
}

// A buggy is Raft with a mistake in its wrapper.
type buggy struct {
	*raft.Replica
	id   protocols.NodeID
	kind string
}

func (b *buggy) Receive(now protocols.Time, from protocols.NodeID, m raft.Message, out *raft.Output) {
	if b.kind == "votes" && m.Type == raft.RequestVote {
		m.LastLog.Epoch = m.Term // each candidate seems to be up to date
	}
	b.Replica.Receive(now, from, m, out)
	switch b.kind {
	case "panic":
		_ = m.Entries[0]
	case "address":
		out.Send(9, m)
	case "spin":
		out.Send(b.id, raft.Message{Type: raft.PreVoteResponse})
	case "event":
		out.Emit(protocols.Event{Kind: protocols.VoteCast, Peer: 99, Epoch: 99})
	}
}

// command runs the user's program in a folder. It requires the given exit code, and returns all output.
func command(t *testing.T, dir string, code int, line string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return commandOf(t, self, dir, code, line)
}

// commandOf is like command, but runs the given executable.
func commandOf(t *testing.T, program, dir string, code int, line string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, strings.Fields(line)...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), asCommandEnv+"=1")
	out, _ := cmd.CombinedOutput()
	if got := cmd.ProcessState.ExitCode(); got != code {
		t.Fatalf("%s: the exit code is %d, want %d:\n%s", line, got, code, out)
	}
	return string(out)
}

func wantTexts(t *testing.T, out string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Errorf("%q is missing in\n%s", text, out[max(0, len(out)-2000):])
		}
	}
}

// newFolder returns a folder with the scenario s.toml. The argument keys precedes the sections.
func newFolder(t *testing.T, keys, sections string) string {
	t.Helper()
	dir := t.TempDir()
	column := "elect_ms"
	if strings.Contains(keys, "observe") {
		column = "commit_p50_ms"
	}
	figure := "[[figure]]\nname = \"t\"\ntitle = \"T\"\nmark = \"table\"\nmeasures = [\"n(" + column + ")\"]\n" // quicker than the default figures
	text := "title = \"T\"\nquestion = \"Q?\"\nseed = 3\ntimeouts = \"matched\"\n" + keys + "\n" + sections + "\n" + figure
	if err := os.WriteFile(filepath.Join(dir, "s.toml"), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return dir
}

// load returns the results of s.toml, and its trials by system.
func load(t *testing.T, dir string) (*results.Data, map[string][]results.Trial) {
	t.Helper()
	d, err := results.Load(filepath.Join(dir, "results", "s"))
	if err != nil {
		t.Fatal(err)
	}
	trials := map[string][]results.Trial{}
	for _, row := range d.Trials.List() {
		trials[row.System] = append(trials[row.System], row)
	}
	return d, trials
}
