package cli

import (
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"raftzab/experiments/exit"
	"raftzab/internal/results"
	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
	"raftzab/tests/hostrig"
)

const hostsScenario = `warmup = "300ms"
timeouts = "matched"
[[run]]
mode = "live"
systems = ["raft"]
trials = 1
[cluster]
voters = 3
[network]
delay = "2ms"
[raft]
election_timeout = "300ms-600ms"
[probe]
interval = "20ms"
[[fault]]
at = "400ms"
kind = "power-off"
target = "leader"
[[figure]]
name = "outage"
mark = "dots"
x = "system"
y = "median(outage_ms)"
`

// A hostsRun is a directory with the scenario s.toml, and a PATH with an ssh.
type hostsRun struct {
	t         *testing.T
	dir, path string
}

func newHostsRun(t *testing.T, path, scenario string) *hostsRun {
	r := &hostsRun{t, t.TempDir(), path}
	clitest.WriteFile(t, filepath.Join(r.dir, "s.toml"), scenario)
	return r
}

func (r *hostsRun) start(args ...string) (*exec.Cmd, *strings.Builder) {
	cmd, output := clitest.Process(r.t, args...), new(strings.Builder)
	cmd.Dir, cmd.Env = r.dir, append(cmd.Env, "PATH="+r.path)
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Start(); err != nil {
		r.t.Fatal(err)
	}
	return cmd, output
}

// expect runs a command, and checks its exit code and that its output has some texts.
func (r *hostsRun) expect(command string, code int, texts ...string) {
	r.t.Helper()
	cmd, output := r.start(strings.Fields(command)...)
	r.await(cmd, output, code, texts...)
}

func (r *hostsRun) await(cmd *exec.Cmd, output *strings.Builder, code int, texts ...string) {
	r.t.Helper()
	cmd.Wait()
	unwrapped := strings.Join(strings.Fields(output.String()), " ")
	for _, want := range append(texts, "") {
		if got := cmd.ProcessState.ExitCode(); got != code || !strings.Contains(unwrapped, want) {
			r.t.Fatalf("%q exits with %d, want %d and %q:\n%s", cmd.Args[1:], got, code, want, output)
		}
	}
}

// withoutSSH returns a PATH whose ssh fails the test.
func withoutSSH(t *testing.T) string {
	dir := t.TempDir()
	clitest.WriteFile(t, filepath.Join(dir, "ssh"), "#!/bin/sh\necho \"$@\" >>\"$0.log\"\n")
	os.Chmod(filepath.Join(dir, "ssh"), 0o700)
	t.Cleanup(func() {
		if calls, err := os.ReadFile(filepath.Join(dir, "ssh.log")); err == nil {
			t.Errorf("ssh was called: %s", calls)
		}
	})
	return dir + ":" + os.Getenv("PATH")
}

const hostsNode = `
[[system]]
name = "mine"
client = "maelstrom"
command = ["python3", "node.py", "{{election_min_ms}}", "{{election_max_ms}}", "{{heartbeat_ms}}"]
`

func TestWhatHostsCannotDoIsRefusedBeforeAnyConnection(t *testing.T) {
	t.Parallel()
	r := newHostsRun(t, withoutSSH(t), hostsScenario)
	r.expect("run s.toml --hosts a,b", exit.Environment, "too few hosts", "name 3 hosts")
	r.expect("run s.toml --hosts a,b,c --network relay", exit.Usage, "needs the packet switch")
	r.expect("run s.toml --hosts a,b,c --slurm 2", exit.Usage, "remove --hosts or --slurm")
	r.expect("run s.toml --hosts a,b,c --set run[0].mode=sim", exit.Usage, `only cells with mode = "live"`)
	r.expect("run s.toml --hosts a,b,-oProxyCommand=x", exit.Usage, "is not a name for ssh")
	r.expect("doctor --hosts a,a", exit.Usage, "listed twice")
	r.expect("run s.toml --set hosts=a", exit.Usage, "hosts")
	r = newHostsRun(t, r.path, strings.Replace(hostsScenario, `["raft"]`, `["mine"]`, 1)+hostsNode)
	r.expect("run s.toml --hosts a,b,c", exit.Usage, "--allow-commands")
	r = newHostsRun(t, r.path, strings.Replace(hostsScenario, "voters = 3", "voters = 5\nobservers = 1", 1))
	r.expect("run s.toml --hosts a,b,c,d", exit.Environment, "name 6 hosts, or add --set cluster.voters=3")
	r.expect("run s.toml --hosts a,b,c", exit.Environment, "or add --set cluster.voters=3 --set cluster.observers=0")
}

func TestEachKindOfServerFailsOverOnHosts(t *testing.T) {
	need.Slow(t)
	needZooKeeper(t)
	need.Program(t, "python3")
	t.Parallel()
	rig := hostrig.New(t)
	all := strings.Replace(hostsScenario, `["raft"]`, `["raft", "zookeeper", "mine", "mixed"]`, 1)
	r := newHostsRun(t, rig.Path, all+hostsNode+"[mixed]\nours = 1\n")
	node := clitest.Read(t, filepath.Join(clitest.Root, "examples/maelstrom/node.py"))
	clitest.WriteFile(t, filepath.Join(r.dir, "node.py"), string(node))
	r.expect("run s.toml --allow-commands --hosts "+rig.Hosts, exit.OK, "Held in 3 real trials", "run it without --hosts")
	rig.AwaitClean(t)

	folder := filepath.Join(r.dir, "results", "s")
	d := clitest.Load(t, folder)
	for _, row := range d.Trials {
		// The hosts' clocks differ by seconds to hours, and no follower gives up on a silent leader within a round trip.
		isTimed := row.OutageMS > 4 && (row.System == "mine" || row.ElectMS > 4)
		if row.Outcome != results.OK || !isTimed || !(row.ClockError > 0 && row.FaultLate > 0) || math.IsNaN(float64(row.RealLoss)) {
			t.Errorf("the trial of %s is %+v", row.System, row)
		}
	}
	if notes := strings.Join(d.Run.Observed, "\n"); !strings.Contains(notes, "transactions in the logs of all servers, equal") {
		t.Errorf("the audit has not read ZooKeeper's logs:\n%s", notes)
	}
	caption := string(clitest.Read(t, filepath.Join(folder, "figures", "outage.txt")))
	for _, want := range []string{"ran on 3 hosts", "real one-way delay of", "emulated delay of 2 ms", "clock error was at most"} {
		if !strings.Contains(caption, want) {
			t.Errorf("the caption lacks %q: %s", want, caption)
		}
	}
	for name, text := range clitest.FilesIn(t, folder) {
		if strings.Contains(text, hostrig.User) || name == "manifest.json" && strings.Contains(text, "h1") {
			t.Errorf("%s has the user name, or the manifest names a host", name)
		}
	}

	r.path = withoutSSH(t)
	r.expect("explain results/s", exit.OK, "committed its first entry", "could commit", "seen from outside")
	for _, command := range []string{"plot results/s", "report results", "paper results/s", "compare results/s results/s"} {
		r.expect(command, exit.OK)
	}
	r.expect("run s.toml --systems raft", exit.OK)
	if again := clitest.Load(t, folder); again.Run.Cells[0].Origin.Hosts != nil || !math.IsNaN(float64(again.Trials[0].ClockError)) {
		t.Errorf("a run on this machine has kept the trials of the hosts: %+v", again.Run.Cells[0].Origin)
	}
}

func TestHostsAreCleanAfterAnAccidentAndTheRunResumes(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	rig := hostrig.New(t)
	r := newHostsRun(t, rig.Path, hostsScenario)
	command := "run s.toml --trials 1000 --hosts " + rig.Hosts
	finished := func() int {
		_, cells := results.ReadJournal(filepath.Join(r.dir, "results", "s"))
		if cells[0] == nil {
			return 0
		}
		return len(cells[0].Kept)
	}
	var stopped []int
	silenceH2 := func(*exec.Cmd) {
		for _, dir := range rig.Processes("h2") {
			if name, _ := os.ReadFile(dir + "/comm"); string(name) == "sshd\n" {
				pid, _ := strconv.Atoi(filepath.Base(dir))
				stopped = append(stopped, pid)
				syscall.Kill(pid, syscall.SIGSTOP)
			}
		}
	}
	for i, accident := range []struct {
		happen func(*exec.Cmd)
		code   int
		says   string
	}{
		{func(cmd *exec.Cmd) { cmd.Process.Kill() }, -1, ""},
		{func(cmd *exec.Cmd) { cmd.Process.Signal(os.Interrupt) }, exit.Interrupted, "to continue"},
		{silenceH2, exit.Environment, "host h2: "},
	} {
		before := finished()
		cmd, output := r.start(strings.Fields(command)...)
		for begun := time.Now(); finished() == before && time.Since(begun) < processTimeout; {
			time.Sleep(50 * time.Millisecond)
		}
		accident.happen(cmd)
		r.await(cmd, output, accident.code, accident.says)
		for _, pid := range stopped {
			syscall.Kill(pid, syscall.SIGCONT) // so that it can exit
		}
		rig.AwaitClean(t)
		if finished() <= before || i > 0 && !strings.Contains(output.String(), "continuing an interrupted run") {
			t.Fatalf("the journal had %d attempts, and now has %d:\n%s", before, finished(), output)
		}
	}
}

func TestShardsOfOtherHostsDoNotMerge(t *testing.T) {
	need.Slow(t)
	t.Parallel()
	rig := hostrig.New(t)
	r := newHostsRun(t, rig.Path, hostsScenario)
	const shard = "run s.toml --trials 2 --shard %d/2 --out %s %s"
	r.expect(fmt.Sprintf(shard, 1, "a", "--hosts "+rig.Hosts), exit.OK)
	r.expect(fmt.Sprintf(shard, 2, "b", "--hosts "+rig.Hosts), exit.OK)
	r.expect(fmt.Sprintf(shard, 2, "c", ""), exit.OK)
	r.expect("merge a/s c/s", exit.Usage, "different hosts")
	r.expect("merge a/s b/s", exit.OK)
	if rows := clitest.Load(t, filepath.Join(r.dir, "results", "s")).Trials; len(rows) != 2 || !(rows[1].ClockError > 0) {
		t.Errorf("the merged trials are %+v", rows)
	}
}

func TestDoctorAndRunGiveARemedyForEachHost(t *testing.T) {
	t.Parallel()
	rig := hostrig.New(t)
	r := newHostsRun(t, rig.Path, hostsScenario)
	hosts := strings.Split(rig.Hosts, ",")
	r.expect("doctor --hosts "+hosts[0], exit.OK, "too few for a failover", "host h1 127.201.", "Java on h1")

	edit := func(name, old, new string) {
		path := filepath.Join(rig.Dir, name)
		clitest.WriteFile(t, path, strings.Replace(string(clitest.Read(t, path)), old, new, 1))
	}
	edit("known_hosts", "h2,", "alias,")
	edit("config", "Host h1", "Host h1 alias")
	edit("h1/boot", "cd /;", "mount -t tmpfs -o noexec,size=1m none /tmp; rm /dev/net/tun; cd /;")
	_, address, _ := strings.Cut(hosts[2], "=")
	taken, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(address)})
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	broken := fmt.Sprintf("%s:%d,%s", rig.Hosts, taken.LocalAddr().(*net.UDPAddr).Port, strings.Replace(hosts[0], "h1", "alias", 1))
	remedies := []string{"host h2: ssh: Host key verification failed", "accept its host key once",
		"host h3: another program", "give another port", "host h1: there is no /dev/net/tun",
		"host h1: /tmp has only 1 MB free", "export TMPDIR=", "host alias: it is the same machine as h1"}
	r.expect("doctor --hosts "+broken, exit.Environment,
		append(remedies, "do not run on these hosts", "host h1 127.201.", "host h1: /tmp is mounted with noexec")...)
	r.expect("run s.toml --hosts "+broken, exit.Environment, append(remedies, "no trial has run")...)
	rig.AwaitClean(t)
}
