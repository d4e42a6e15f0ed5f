package adapter

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/bench/live/guest"
	"raftzab/bench/live/wire"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/machine/proctree"
	"raftzab/protocols"
)

// A Node holds the settings for one start of one server.
type Node struct {
	declared.Command
	ID        protocols.NodeID
	Life      uint64       // 1 at the first start
	Addresses []netip.Addr // of all servers, in the order of their numbers
	Dir       string
	Start     int64 // start of the run, on CLOCK_MONOTONIC

	Client    string
	Port      int
	LeaderLog string
	Keys      uint32        // the clients use the keys below this number
	Patience  time.Duration // a request without an answer has an unknown outcome after this time
}

// A server is a running program with its adapter.
type server struct {
	Node
	voice  *guest.Voice
	clock  clock.Clock
	failed chan error // receives the first reason to stop
}

// at returns an address on the machine of a server.
func (s *server) at(id protocols.NodeID, port int) netip.AddrPort {
	return netip.AddrPortFrom(s.Addresses[id-1], uint16(port))
}

// fail stops the server. The experiment reports the text with the end of the program's log.
func (s *server) fail(format string, args ...any) {
	select {
	case s.failed <- fmt.Errorf(format, args...):
	default:
	}
}

// report tells the experiment whether the server has a leader, and whether it leads. The argument since is the
// time at which it became the leader, or 0. The time serves as the epoch, because it orders the leaders of all
// machines.
func (s *server) report(active bool, since protocols.Time) {
	status := protocols.Status{Role: protocols.Follower, Active: active}
	if since != 0 {
		status.Role, status.Leader, status.Epoch = protocols.Leader, s.ID, uint64(since)
	}
	s.voice.Tell(func() (protocols.Status, bool) {
		s.voice.Emit(protocols.Event{Kind: protocols.RoleChanged, Role: status.Role})
		return status, true
	})
}

// Serve runs one server until the experiment closes the pipe of commands, or until the program fails. When it
// returns, all processes of the program have exited.
func Serve(n Node, commands, events *os.File) error {
	s := &server{Node: n, voice: guest.NewVoice(n.Start), clock: clock.At(n.Start), failed: make(chan error, 1)}
	s.voice.Listen(protocols.Events(protocols.RoleChanged))
	err := s.run(commands, events)
	if err == nil || errors.Is(err, guest.ErrParent) {
		return nil
	}
	s.voice.Say(wire.TypeFailed, serverName(s.Client, s.ID)+": "+err.Error())
	return s.voice.Flush(events)
}

// logDelay is how long the output of a program that has exited may take to reach the log.
const logDelay = 200 * time.Millisecond

func (s *server) run(commands, events *os.File) (err error) {
	// The kernel sends SIGHUP to a paused process group whose parent has ended.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGHUP, syscall.SIGTERM, os.Interrupt)
	defer stop()
	log := &logWriter{file: os.Stderr, clock: s.clock}
	cmd := exec.Command(s.Args[0], s.Args[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = s.Dir, log, log, logDelay
	cmd.Env = append(cmd.Environ(), s.Env...)
	life := &guest.Life{Commands: commands, Happenings: events, Look: func() {}, Transfer: func(protocols.NodeID) {}, Ended: s.failed}
	var begin guest.Begin
	if s.Client == declared.Maelstrom {
		begin, err = s.connectMaelstrom(cmd, log)
	} else {
		begin, err = s.connectProduct(life)
	}
	if err != nil {
		return err
	}
	life.Clients, err = guest.Listen(s.at(s.ID, declared.SessionPort), begin)
	if err != nil {
		return err
	}
	exited, end, err := proctree.Supervise(cmd, commands, events)
	if err != nil {
		return fmt.Errorf("the program does not start: %w", err)
	}
	defer end()
	go func() {
		if err := <-exited; err != nil && !errors.Is(err, exec.ErrWaitDelay) {
			s.fail("the program has exited (%w)", err)
		}
		s.fail("the program has exited without an error; a server must keep running, in the foreground")
	}()
	err = s.voice.Live(ctx, life)
	if err != nil && !errors.Is(err, guest.ErrParent) {
		time.Sleep(logDelay)
	}
	return err
}

// checkPortIsFree returns an error if another server listens on the program's port. On the loopback
// interface, the clients would otherwise write to that server.
func (s *server) checkPortIsFree() error {
	l, err := net.Listen("tcp", s.at(s.ID, s.Port).String())
	if err != nil {
		return fmt.Errorf("the port for clients is not free; stop the other server, or set another port in [[system]]: %w", err)
	}
	return l.Close()
}

// A log file that has grown to maxLog bytes is reduced to its last keptLog bytes.
const (
	maxLog  = 1 << 20
	keptLog = 256 << 10
)

// A logWriter writes the program's output to the node's log, with the time of each line. It keeps only its end.
type logWriter struct {
	file   *os.File // opened for appending
	clock  clock.Clock
	inLine bool // the last line is not complete
	size   int
	tail   []byte
	also   io.Writer // receives a copy; can be nil
}

func (w *logWriter) Write(b []byte) (int, error) {
	if w.also != nil {
		w.also.Write(b)
	}
	var text []byte
	for line := range bytes.Lines(b) {
		if !w.inLine {
			text = proctree.AppendStamp(text, int64(w.clock.Now()))
		}
		text, w.inLine = append(text, line...), !bytes.HasSuffix(line, []byte("\n"))
	}
	w.tail = append(w.tail, text...)
	w.tail = w.tail[max(0, len(w.tail)-keptLog):]
	w.size += len(text)
	if w.size > maxLog && w.file.Truncate(0) == nil {
		text, w.size = w.tail, len(w.tail)
	}
	w.file.Write(text) // the program must not fail because of its log
	return len(b), nil
}
