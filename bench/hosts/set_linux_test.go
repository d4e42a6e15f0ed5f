package hosts

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/bench/live/lan"
	"raftzab/internal/fault"
	"raftzab/internal/machine/launch"
	"raftzab/internal/network"
	"raftzab/internal/random"
	"raftzab/tests/clitest"
	"raftzab/tests/hostrig"
)

func TestMain(m *testing.M) {
	clitest.Main(m, func() {
		Serve(context.Background(), os.Args[2], nil)
		os.Exit(0)
	})
}

func TestThreeHosts(t *testing.T) {
	rig := hostrig.New(t)
	t.Setenv("PATH", rig.Path)
	targets, _ := ParseTargets(rig.Hosts)
	s, err := Connect(t.Context(), targets, func() {})
	if err != nil {
		t.Fatal(err)
	}
	if problems := s.Problems(); problems != nil {
		t.Fatalf("cannot connect: %v", problems)
	}
	defer rig.AwaitClean(t)
	defer s.Close()

	t.Run("the true clock offsets are within the bounds", func(t *testing.T) {
		for i, h := range s.Describe(3) {
			if miss := h.ClockOffsetMS - milliseconds(hostrig.Offsets[i]); math.Abs(miss) > h.ClockErrorMS+0.001 {
				t.Errorf("the offset of %s is wrong by %g ms, with a bound of %g ms", h.Name, miss, h.ClockErrorMS)
			}
		}
	})

	t.Run("keys travel only over ssh", func(t *testing.T) {
		public, _ := json.Marshal(s.Describe(3))
		for _, dir := range append(rig.Processes(""), "/proc/self") {
			for _, name := range []string{"cmdline", "environ"} {
				text, _ := os.ReadFile(filepath.Join(dir, name))
				public = append(public, text...)
			}
		}
		keys := sentKeys(t, rig)
		if len(keys) != 9 {
			t.Fatalf("the agents have got %d keys for sending, want 9", len(keys))
		}
		for _, key := range keys {
			list, _ := json.Marshal(key)
			encoded := base64.StdEncoding.EncodeToString(key[:30])
			for _, form := range []string{string(key[:]), string(list), fmt.Sprintf("%x", key), encoded} {
				if bytes.Contains(public, []byte(form)) {
					t.Errorf("a key appears in arguments, an environment or the results, as %q", form)
				}
			}
		}
	})

	t.Run("a host opens one UDP port, at its address", func(t *testing.T) {
		sockets := clitest.MustExec(t, "", "ss", "--listening", "--tcp", "--udp", "--numeric", "--extended", "--no-header")
		for _, h := range s.all {
			var own []string
			for line := range strings.Lines(sockets) {
				if holdsSocket(rig.Processes(h.Name()), line) {
					own = append(own, strings.Fields(line)[0]+" "+strings.Fields(line)[4])
				}
			}
			if len(own) != 1 || own[0] != "udp "+h.greeting.Address.String() || h.greeting.Address.Addr() != h.Target.Address.Addr() {
				t.Errorf("%s listens on %q, want only UDP at %v", h.Name(), own, h.Target.Address.Addr())
			}
		}
	})

	t.Run("a server sees none of its host's interfaces", func(t *testing.T) {
		n, err := s.NewNetwork(lan.Config{Network: network.Config{Nodes: 3}}, false)
		if err != nil {
			t.Fatal(err)
		}
		defer n.Close()
		out, end, _ := os.Pipe()
		cmd := &exec.Cmd{Args: []string{"readlink", "/proc/self/ns/net"}, Stdout: end}
		if _, err := n.Machine(1).Start(launch.Command{Cmd: cmd, Home: t.TempDir()}); err != nil {
			t.Fatal(err)
		}
		own, _ := io.ReadAll(out)
		hosts, _ := os.Readlink("/proc/self/ns/net") // the rig's hosts share it
		if !bytes.HasPrefix(own, []byte("net:")) || bytes.Contains(own, []byte(hosts)) {
			t.Errorf("the server has the network namespace %q, and its host %q", own, hosts)
		}
	})

	t.Run("a damaged file in the cache is replaced before it runs", func(t *testing.T) {
		script := filepath.Join(t.TempDir(), "say")
		clitest.WriteFile(t, script, "#!/bin/sh\necho intact\n")
		sum, _ := copyFile(io.Discard, script)
		cached := filepath.Join(rig.Dir, "h2/home", hostrig.User, ".cache/raftzab/hosts", sum)
		clitest.WriteFile(t, cached, "#!/bin/sh\necho damaged\n")
		if err := s.Provide(t.Context(), map[string]string{script: ""}); err != nil {
			t.Fatal(err)
		}
		outputs, err := s.Outputs(time.Minute, func(path func(string) string) ([]string, string) {
			return []string{path(script)}, path("/")
		})
		if fmt.Sprint(outputs) != "[intact intact intact]" || !bytes.Equal(clitest.Read(t, cached), clitest.Read(t, script)) {
			t.Errorf("the hosts print %q (%v), and the cache has %q", outputs, err, clitest.Read(t, cached))
		}
	})

	t.Run("Java can open a path that is not ASCII", func(t *testing.T) {
		jar := filepath.Join(t.TempDir(), "müller.jar")
		clitest.WriteFile(t, jar, "jar ")
		err := s.Provide(t.Context(), map[string]string{jar: ""})
		outputs, _ := s.Outputs(time.Minute, func(path func(string) string) ([]string, string) {
			return []string{"sh", "-c", `cat "$0"; locale charmap`, path(jar)}, path("/")
		})
		if there := s.all[0].path(jar); err != nil || strings.Contains(there, "ü") || outputs[0] != "jar UTF-8" {
			t.Errorf("the jar is at %s (%v), and its content and the hosts' encoding are %q", there, err, outputs)
		}
	})

	t.Run("a host's own program replaces ours, and has its own checksum", func(t *testing.T) {
		ours := filepath.Join(t.TempDir(), "true")
		clitest.WriteFile(t, ours, "#!/bin/sh\n")
		files := map[string]string{ours: "true"}
		err := s.Provide(t.Context(), files)
		theirs, _ := copyFile(io.Discard, s.all[0].path(ours))
		if got := s.Substitutes(files); err != nil || len(got) != 3 || got[0] != theirs {
			t.Errorf("the substitutes are %q (%v), want three times %q", got, err, theirs)
		}
	})

	t.Run("a planned fault takes effect at its time, and Await waits for it", func(t *testing.T) {
		measured := random.NewMeasured("samples(x)", []lan.Time{1e6, 2e6}, nil)
		n, err := s.NewNetwork(lan.Config{Network: network.Config{Nodes: 3, Default: network.Quality{Delay: measured}}}, false)
		if err != nil {
			t.Fatal(err)
		}
		defer n.Close()
		out, end, _ := os.Pipe()
		p, err := n.Machine(2).Start(launch.Command{Cmd: &exec.Cmd{Args: []string{"sleep", "600"}, Stdout: end}, Home: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		stop := n.Watch()
		now := func() lan.Time { return lan.Time(clock.Monotonic()) }
		at := n.Plan(now(), now)
		err = errors.Join(n.Inject(fault.Fault{Kind: fault.Heal}), p.Signal(launch.Kill), n.Await())
		done := clock.Monotonic()
		_, timing := stop(1)
		isEarly := done < int64(at)+int64(timing.Missed-timing.ClockError)
		if err != nil || isEarly || timing.FaultLate < time.Millisecond-timing.ClockError {
			t.Errorf("Await returns %v at %d for a fault at %d, with %+v", err, done, at, timing)
		}
		n.Plan(at, now) // as for the end of a fault of no duration
		n.Await()
		if n.timing.Waited <= 0 || timing.Waited != 0 {
			t.Errorf("the first fault has waited for %v, and the one right behind it for %v", timing.Waited, n.timing.Waited)
		}
		io.Copy(io.Discard, out)
		if exit := p.Wait(); exit.Text != "signal: killed, on host h2" {
			t.Errorf("the process ends with %+v", exit)
		}
	})
}

// sentKeys decodes what the rig's ssh has read.
func sentKeys(t *testing.T, rig *hostrig.Rig) (keys [][32]byte) {
	var begin bytes.Buffer
	gob.NewEncoder(&begin).Encode(request{})
	inputs, _ := filepath.Glob(filepath.Join(rig.Dir, "input-*"))
	for _, name := range inputs {
		input := clitest.Read(t, name)
		requests := gob.NewDecoder(bytes.NewReader(input[bytes.LastIndex(input, begin.Bytes()[:24]):]))
		for r := (request{}); requests.Decode(&r) == nil; r = (request{}) {
			op, _ := r.Op.(join)
			for _, route := range op.Routes {
				keys = append(keys, route.Seal)
			}
		}
	}
	return keys
}

// holdsSocket reports whether one of some processes has the socket in a line of ss.
func holdsSocket(processes []string, line string) bool {
	for _, dir := range processes {
		fds, _ := filepath.Glob(dir + "/fd/*")
		for _, fd := range fds {
			target, _ := os.Readlink(fd)
			inode, isSocket := strings.CutPrefix(strings.TrimSuffix(target, "]"), "socket:[")
			if isSocket && strings.Contains(line, " ino:"+inode+" ") {
				return true
			}
		}
	}
	return false
}
