package zookeeper

import (
	"bufio"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/bench/live/lan"
	"raftzab/internal/machine/launch"
	"raftzab/internal/machine/proctree"
	"raftzab/protocols"
)

// A server is one member of the ensemble. It persists across restarts.
type server struct {
	id         protocols.NodeID
	voter      bool
	address    netip.Addr
	dir        string // directory with the configuration and data
	cfg        string
	log        string  // path of the log file; a restarted server appends to it
	program    Program // program to run instead of a JVM; zero if the server is a JVM
	current    *incarnation
	poweredOff bool // the machine is off
}

// An incarnation is one run of a server's process, from start to exit. Only the ensemble's goroutine and the
// method readOutput use an incarnation.
type incarnation struct {
	server *server
	cmd    *exec.Cmd
	handle launch.Process
	exit   launch.Exit // valid once the process has been reaped
	view   view
	killed bool // the process was killed, so its further log lines are ignored
	paused bool
	exited chan struct{} // closed when the process has been reaped

	settings map[string]string // settings found in the process's log
}

// newUnstarted returns a placeholder for a server that has not been started. The placeholder looks like a
// process that has exited.
func newUnstarted(s *server) *incarnation {
	inc := &incarnation{server: s, view: newView(s.id), killed: true, exited: make(chan struct{})}
	close(inc.exited)
	return inc
}

// isRunning reports whether the process is neither killed nor paused.
func (inc *incarnation) isRunning() bool { return inc != nil && !inc.killed && !inc.paused }

// boot starts a new process for the server. The log records and the exit of the process are reported to the
// inbox.
func (s *server) boot(inst Installation, flags []string, network lan.Network, in *inbox) (*incarnation, error) {
	command, machine := s.program.Command, launch.On(network, s.id)
	if command == nil {
		flags = append(proxyFlags(lan.ProxyOf(network, s.id)), flags...)
		command = slices.Concat([]string{machine.Path(inst.Java)}, flags, []string{"-cp", inst.classPath(s.dir, machine.Path),
			"org.apache.zookeeper.server.quorum.QuorumPeerMain", machine.Path(s.cfg)})
	}
	inc := &incarnation{server: s, cmd: exec.Command(command[0], command[1:]...), view: newView(s.id), exited: make(chan struct{}), settings: map[string]string{}}
	log, err := os.OpenFile(s.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return nil, fmt.Errorf("zookeeper: server %d: its log: %w", s.id, err)
	}
	out, end, err := os.Pipe()
	if err == nil {
		inc.cmd.Dir = s.dir
		inc.cmd.Stdout, inc.cmd.Stderr = end, end
		inc.handle, err = machine.Start(launch.Command{Cmd: inc.cmd, Home: s.dir, Stamp: true})
	}
	if err != nil {
		log.Close()
		out.Close()
		return nil, fmt.Errorf("zookeeper: server %d: start %s: %w", s.id, command[0], err)
	}
	go inc.readOutput(out, log, in)
	return inc, nil
}

func (inc *incarnation) readOutput(out, log *os.File, in *inbox) {
	defer out.Close()
	// ReadString has no limit on the line length, and fails only when the process exits.
	for lines := bufio.NewReader(out); ; {
		line, err := lines.ReadString('\n')
		stamp, line := proctree.CutStamp(line)
		if f, ok := parseLine(line); ok {
			in.putStamped(stamp, inboxEvent{incarnation: inc, record: f})
		}
		// The error usually kills only one thread, and the JVM would then neither serve nor exit.
		if strings.Contains(line, "java.lang.OutOfMemoryError") {
			in.put(inboxEvent{incarnation: inc, outOfMemory: true})
		}
		log.WriteString(line) // the copy is only for debugging, so errors are ignored
		if err != nil {
			break
		}
	}
	inc.exit = inc.handle.Wait()
	log.Close()
	close(inc.exited)
	in.put(inboxEvent{incarnation: inc, exited: true})
}

// kill sends SIGKILL. The kernel closes the process's connections, so the peers notice the crash unless the
// machine is off.
func (inc *incarnation) kill() error {
	inc.killed = true
	if inc.cmd == nil { // the server was never started
		return nil
	}
	if err := inc.handle.Signal(launch.Kill); err != nil {
		return fmt.Errorf("zookeeper: kill server %d: %w", inc.server.id, err)
	}
	return nil
}

// logTail returns the last lines of the server's log, for an error message.
func (s *server) logTail() string {
	text, err := os.ReadFile(s.log)
	if err != nil {
		return "no log: " + err.Error()
	}
	lines := strings.Split(strings.TrimRight(string(text), "\n"), "\n")
	return strings.Join(lines[max(0, len(lines)-20):], "\n")
}

func folder(id int) string { return fmt.Sprintf("server%d", id) }

// newServers writes the configurations of an ensemble into dir.
func newServers(dir string, c Config, network lan.Network) (servers []*server, err error) {
	var all []netip.Addr
	for id := 1; id <= c.members(); id++ {
		all = append(all, network.Address(protocols.NodeID(id)))
	}
	for k, address := range all {
		name := folder(k + 1)
		s := &server{id: protocols.NodeID(k + 1), voter: k < c.Voters, address: address, dir: filepath.Join(dir, name), log: filepath.Join(dir, name+".log"), program: c.Programs[protocols.NodeID(k+1)]}
		if _, err := os.Stat(s.dir); err == nil {
			return nil, fmt.Errorf("zookeeper: %s is there already: an ensemble starts with empty data directories", s.dir)
		}
		s.cfg, err = c.writeFiles(s.dir, s.id, all)
		if err != nil {
			return nil, fmt.Errorf("zookeeper: configuration of server %d: %w", s.id, err)
		}
		servers = append(servers, s)
	}
	return servers, nil
}
