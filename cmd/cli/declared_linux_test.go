package cli

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/live/lan"
	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/experiments/exit"
	"raftzab/experiments/report"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
)

// runIn runs raftzab as a process in a folder. It returns the exit code and the output.
func runIn(t *testing.T, dir string, args ...string) (int, string) {
	t.Helper()
	cmd := newProcess(t, args...)
	cmd.Dir = dir
	text, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatalf("raftzab %q did not start: %v", args, err)
	}
	return cmd.ProcessState.ExitCode(), string(text)
}

// wantRun fails the test unless raftzab has the given exit code and prints the given text.
func wantRun(t *testing.T, dir string, code int, text string, args ...string) {
	t.Helper()
	if got, out := runIn(t, dir, args...); got != code || !strings.Contains(out, text) {
		t.Fatalf("raftzab %s: exit code %d, want %d and %q in\n%s", strings.Join(args, " "), got, code, text, out)
	}
}

// needProgram skips a test that runs real processes of a program.
func needProgram(t *testing.T, name string) {
	t.Helper()
	need.Program(t, name)
	t.Parallel()
}

// Each template runs as raftzab init writes it, if its program is installed.
func TestTemplatesMeasureTheirPrograms(t *testing.T) {
	need.Slow(t)
	for template, program := range map[string]string{"maelstrom": "python3", "etcd": "etcd", "consul": "consul", "zookeeper": "java"} {
		t.Run(template, func(t *testing.T) {
			dir := t.TempDir()
			wantRun(t, dir, exit.OK, "raftzab run my.toml --allow-commands", "init", "my.toml", "--from", template)
			wantRun(t, dir, exit.OK, "needs run --allow-commands", "check", "my.toml")
			if template == "zookeeper" {
				_, err := zookeeper.Find()
				need.Found(t, "zookeeper", err)
				t.Parallel()
			} else {
				needProgram(t, program)
			}
			need.Network(t, lan.Possible())
			name := "my-" + strings.Replace(template, "maelstrom", "node", 1)
			measure := func(sets ...string) *results.Data {
				args := []string{"run", "my.toml", "--allow-commands", "--systems", name, "--trials", "1"}
				for _, set := range append(sets, "warmup=400ms", "fault[0].at=500ms", "probe.interval=100ms") {
					args = append(args, "--set", set)
				}
				wantRun(t, dir, exit.OK, "unlikely to expose a violation", args...)
				return load(t, filepath.Join(dir, "results", "my")).Data
			}
			d := measure("fault[0].target=follower", "observe=1500ms", "workload.clients=3", "workload.rate=30", "workload.reads=0.5", "workload.keys=3", "workload.read_mode=local")
			if row := d.Trials.At(0); !(row.Reads > 0 && row.Stale >= 0 && row.DownMS >= 0) {
				t.Errorf("the clients were not measured: %+v", row)
			}
			d = measure()
			row := d.Trials.At(0)
			if row.Outcome != results.OK || row.Safety != results.Passed || !(row.OutageMS > 100) || row.LeaderStayed != 0 {
				t.Errorf("the clients saw no failover: %+v", row)
			}
			wantRun(t, dir, exit.OK, "a declared program is seen from outside", "explain", "results/my")
			for _, column := range []string{"elect_ms", "rounds", "split_votes", "terms", "best_leader", "messages"} {
				if x := row.Value(column).(results.Number); !math.IsNaN(float64(x)) {
					t.Errorf("%s is %v, but cannot be known", column, x)
				}
			}
			if v := d.Run.Servers; v[results.ChecksumKey(name)] == "" || (v[results.VersionKey(name)] == "") != (template == "maelstrom") {
				t.Errorf("the versions are %v", v)
			}
		})
	}
}

// oneNode is a scenario with one server, which is a shell script. The command for the version leaves a trace.
const oneNode = `title = "One node"
question = "Does it run?"
seed = 1
warmup = "100ms"
observe = "200ms"
[[run]]
mode = "live"
systems = ["mine"]
trials = 2
loopback = true
[[run]]
mode = "sim"
systems = ["raft"]
trials = 2
[cluster]
voters = 1
[workload]
clients = 1
rate = 50
[[system]]
name = "mine"
client = "maelstrom"
command = ["sh", "node.sh", "{{scenario_dir}}"]
version = ["sh", "-c", "touch started; echo 1.2.3"]
`

// answerInit is the beginning of a node in the shell. It answers init, and defines how to answer a request.
const answerInit = `touch "$1/started"
reply() { client=${line#*'"src":"'}; id=${line#*'"msg_id":'}; echo "{\"dest\":\"${client%%\"*}\",\"body\":{\"in_reply_to\":${id%%[,\}]*},$1}}"; }
read -r line; reply '"type":"init_ok"'
`

// shellStore is a node that keeps each key in a file.
const shellStore = answerInit + `while read -r line; do
	key=${line#*'"key":'}; key=${key%%,*}; value=${line#*'"value":'}
	case $line in
	*'"write"'*) echo "${value%%,*}" >"$key"; reply '"type":"write_ok"' ;;
	*) value=null; read -r value <"$key"; reply "\"type\":\"read_ok\",\"value\":$value" ;;
	esac
done
`

func writeOneNode(t *testing.T, script string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	writeFile(t, filepath.Join(dir, "one.toml"), oneNode)
	writeFile(t, filepath.Join(dir, "node.sh"), script)
	return dir
}

func wantNotStarted(t *testing.T, dir string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(dir, "started")); err == nil {
		t.Fatal("a command of the scenario has run")
	}
}

func TestOnlyTheFlagStartsACommand(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	dir := writeOneNode(t, shellStore)
	wantRun(t, dir, exit.Usage, `command "sh" "node.sh" "{{scenario_dir}}"`, "run", "one.toml")
	wantRun(t, dir, exit.Usage, `env     "A=\x1b[2K"`, "run", "one.toml", "--force", "--keep-live", "--set", `system[0].env=["A=\u001b[2K"]`)
	wantRun(t, dir, exit.OK, `version "sh" "-c" "touch started; echo 1.2.3"`, "check", "one.toml")
	wantRun(t, dir, exit.OK, `"touch started; echo 1.2.3"`, "check", "one.toml", "--json")
	wantRun(t, dir, exit.Usage, "", "replay", "one.toml", "--system", "mine")
	wantRun(t, dir, exit.OK, "", "run", "one.toml", "--systems", "raft", "--keep-live")
	path := filepath.Join(dir, "one.toml")
	if _, err := experiments.Run(t.Context(), path, experiments.RunOptions{Out: t.TempDir()}); exit.Code(err) != exit.Usage {
		t.Errorf("experiments.Run: %v", err)
	}
	all, err := experiments.Load([]string{path}, experiments.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := run.Run(t.Context(), &all[0].Cells[0], run.Options{}); err == nil || !strings.Contains(err.Error(), "--allow-commands") {
		t.Errorf("run.Run: %v", err)
	}
	wantNotStarted(t, dir)
}

func TestStoredTrialsNeedNoProgramAndNoticeItsChange(t *testing.T) {
	need.Slow(t)
	needProgram(t, "sh")
	dir := writeOneNode(t, shellStore)
	writeFile(t, filepath.Join(dir, "one.toml"), "claims = [\"R1\"]\n"+oneNode+"[[verdict]]\nclaim = \"R1\"\nsays = \"Raft writes.\"\nnumber = \"fraction of trials with writes\"\nn = 2\nholds = \"share(raft.writes > 0) == 1\"\n")
	allowed := []string{"run", "one.toml", "--allow-commands"}
	wantRun(t, dir, exit.OK, "", append(allowed, "--shard", "1/2", "--out", "a")...)
	wantRun(t, dir, exit.OK, "", append(allowed, "--shard", "2/2", "--out", "b")...)
	wantRun(t, dir, exit.OK, "", "merge", "a/one", "b/one", "--out", "results")
	wantRun(t, dir, exit.OK, "already has the results", allowed...)
	script := append(allowed, "--slurm", "2", "--print-script")
	wantRun(t, dir, exit.OK, "already has its results", script...)
	writeFile(t, filepath.Join(dir, "node.sh"), shellStore+"# changed\n")
	wantRun(t, dir, exit.OK, "--array=1-2", script...)
	wantRun(t, dir, exit.OK, "the program of mine or its files have changed", append(allowed, "--keep-live")...)
	if a, b := load(t, filepath.Join(dir, "a", "one")), load(t, filepath.Join(dir, "results", "one")); a.Run.Servers["files of mine"] == b.Run.Servers["files of mine"] {
		t.Errorf("the trials of the earlier program were kept: %v", b.Run.Servers)
	}
	for _, name := range []string{"node.sh", "started"} {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	wantRun(t, dir, exit.OK, "its trials are kept, but they are outdated", "run", "one.toml", "--systems", "raft", "--keep-live")
	for _, command := range []string{"plot results", "report results", "verify results", "data results", "confirm results/one", "compare results/one a/one", "merge a/one b/one --out merged"} {
		wantRun(t, dir, exit.OK, "", strings.Fields(command)...)
	}
	if page, err := report.Unpacked(read(t, filepath.Join(dir, "results", "report.html"))); !strings.Contains(string(page), "mine 1.2.3") {
		t.Errorf("the report does not name the version (%v)", err)
	}
	wantNotStarted(t, dir)
}

func TestABrokenProgramGetsAMessageWithItsLog(t *testing.T) {
	need.Slow(t)
	needProgram(t, "sh")
	const log = "echo last words >&2\n"
	for script, want := range map[string]string{
		"exit 7":                    "the program has exited (exit status 7)",
		"sleep 60 &":                "must keep running, in the foreground",
		"echo hello; exec sleep 60": `the node has written "hello", but it is not a JSON object`,
		answerInit + `echo '{"dest":"lin-kv","body":{}}'; exec sleep 60`:                         "it is for a service of Maelstrom",
		answerInit + `read -r line; reply '"type":"echo_ok"'; exec sleep 60`:                     "must have the type write_ok or error",
		answerInit + `read -r line; reply '"type":"error","code":10,"text":"no"'; exec sleep 60`: "must support read and write",
	} {
		code, out := runIn(t, writeOneNode(t, log+script), "run", "one.toml", "--allow-commands", "--mode", "live")
		if code != exit.Environment || !strings.Contains(out, want) || strings.Count(out, "its log ends\nlast words") != 1 {
			t.Errorf("%s: exit code %d, want %q and the log in\n%s", script, code, want, out)
		}
	}
	wantRun(t, writeOneNode(t, ""), exit.Environment, `for the file beside the scenario write "./node.sh"`, "run", "one.toml", "--allow-commands", "--set", `system[0].command=["node.sh"]`)
}

// The program starts a daemon, which leaves its process group and loses its parent. The daemon must pause with
// the program, and must end with the run, even if the run is killed during the pause.
func TestNoChildOfAProgramSurvives(t *testing.T) {
	need.Slow(t)
	needProgram(t, "setsid")
	for _, killed := range []bool{false, true} {
		dir := writeOneNode(t, `(setsid sleep 60 & echo $! >>"$1/daemons")`+"\n"+shellStore)
		pause := "[[fault]]\nkind = \"pause\"\ntarget = \"node:1\"\nat = \"200ms\"\n"
		writeFile(t, filepath.Join(dir, "one.toml"), oneNode+map[bool]string{true: pause}[killed])
		cmd := newProcess(t, "run", filepath.Join(dir, "one.toml"), "--allow-commands", "--mode", "live", "--trials", "1", "--out", dir)
		daemons := func() (pids []int) {
			text, _ := os.ReadFile(filepath.Join(dir, "daemons"))
			for _, field := range strings.Fields(string(text)) {
				pid, _ := strconv.Atoi(field)
				pids = append(pids, pid)
			}
			return pids
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		if killed {
			waitUntil(t, "the daemon is paused", func() bool {
				pids := daemons()
				stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", append([]int{0}, pids...)[len(pids)]))
				return strings.Contains(string(stat), "(sleep) T")
			})
			cmd.Process.Kill()
		}
		if err := cmd.Wait(); err != nil && !killed || len(daemons()) == 0 {
			t.Fatalf("%v, with the daemons %v", err, daemons())
		}
		for _, pid := range daemons() {
			if !killed && !hasExited(pid) {
				t.Errorf("process %d has survived the run", pid)
			}
			waitUntil(t, "the daemon has exited", func() bool { return hasExited(pid) })
		}
	}
}

func waitUntil(t *testing.T, what string, is func() bool) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !is(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited in vain until %s", what)
		}
	}
}

// The program kills its supervisor, and has a child in its process group.
func TestNoChildSurvivesItsSupervisor(t *testing.T) {
	need.Slow(t)
	needProgram(t, "sh")
	dir := writeOneNode(t, `sleep 60 & echo $! >"$1/child"; kill -9 $PPID; wait`)
	wantRun(t, dir, exit.Environment, "ended on its own", "run", "one.toml", "--allow-commands", "--mode", "live")
	pid, err := strconv.Atoi(strings.TrimSpace(string(read(t, filepath.Join(dir, "child")))))
	if err != nil {
		t.Fatal(err)
	}
	waitUntil(t, "the child has exited", func() bool { return hasExited(pid) })
}

// The node forgets its keys at a restart, or answers every read with the first value of the key.
func TestTheSafetyOfAProgramIsChecked(t *testing.T) {
	need.Slow(t)
	needProgram(t, "sh")
	args := []string{"run", "one.toml", "--allow-commands", "--mode", "live", "--trials", "1"}
	dir := writeOneNode(t, "rm -f [0-9]*\n"+shellStore)
	writeFile(t, filepath.Join(dir, "one.toml"), oneNode+"[probe]\ninterval = \"20ms\"\n[[fault]]\nkind = \"crash\"\ntarget = \"node:1\"\nat = \"400ms\"\nfor = \"50ms\"\n")
	wantRun(t, dir, exit.Violated, "a write is lost", append(args, "--set", "observe=1s")...)
	wantRun(t, dir, exit.OK, "Acknowledged writes were lost in", append(args, "--set", "observe=1s", "--set", `columns=["writes_lost"]`)...)

	const staleRead = `*) value=null; if [ -e "$key.read" ]; then read -r value <"$key"; rm "$key.read"; else : >"$key.read"; fi;`
	dir = writeOneNode(t, strings.Replace(shellStore, `*) value=null; read -r value <"$key";`, staleRead, 1))
	wantRun(t, dir, exit.Violated, "", append(args, "--set", "observe=1s", "--set", "workload.reads=0.5", "--set", "workload.keys=1")...)
}

// Nodes that send no messages have no leader.
func TestAFaultOfTheLeaderNeedsALeader(t *testing.T) {
	need.Slow(t)
	needProgram(t, "sh")
	dir := writeOneNode(t, shellStore)
	writeFile(t, filepath.Join(dir, "one.toml"), oneNode+"[[fault]]\nkind = \"crash\"\ntarget = \"leader\"\nat = \"200ms\"\n")
	wantRun(t, dir, exit.Environment, "the target of fault[0] depends on the leader, but no node stands out", "run", "one.toml", "--allow-commands", "--mode", "live", "--set", "cluster.voters=2")
}
