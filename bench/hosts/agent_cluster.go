package hosts

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/live/lan"
	"raftzab/internal/fault"
	"raftzab/internal/machine/launch"
	"raftzab/internal/machine/schedstat"
)

// A cluster is the agent's part of one cluster: the machine of one server, and its processes.
type cluster struct {
	ctx     context.Context
	stop    context.CancelFunc
	id      uint32
	node    lan.NodeID
	network lan.Network
	home    string // the server's directory, once it exists
	running sync.WaitGroup

	threads schedstat.Group
	load    func(clusters int) trialReply // measures since beginTrial
}

// A server is a running process.
type server struct {
	launch.Process
	cluster  *cluster
	commands *os.File // nil if the process has no pipes
	writes   backlog  // to commands, which a paused process does not read

	unconsumed atomic.Int64 // the cost of the output that the controller still has
}

func (a *agent) serveCluster(id uint32, queue <-chan request) {
	c := &cluster{id: id}
	c.ctx, c.stop = context.WithCancel(a.ctx)
	defer c.stop()
	defer closeCluster{}.do(a, c)
	for {
		select {
		case r, ok := <-queue:
			if !ok {
				return
			}
			a.serve(r, c)
		case <-c.ctx.Done():
			return
		}
	}
}

// openCluster is the first operation of a cluster. Only closeCluster may follow its failure.
type openCluster struct {
	Config       lan.Config
	ClientDelays []time.Duration
	SlowDisks    bool
}

func (op openCluster) do(a *agent, c *cluster) (_ reply, err error) {
	t := a.tunnel.Load()
	part, err := t.newPart(c.id, op.Config, op.ClientDelays)
	if err != nil {
		return reply{}, err
	}
	c.node, c.network = lan.NodeID(t.self), part
	if !op.SlowDisks {
		return reply{}, nil
	}
	disks, err := lan.WithDisks(part, op.Config.Network.Nodes, op.Config.Seed)
	if err == nil {
		c.network = disks
		c.running.Go(func() { c.reportDelays(a, disks) })
	}
	return reply{}, err
}

// reportDelays spares the controller a round trip before each fault.
func (c *cluster) reportDelays(a *agent, disks lan.DiskNetwork) {
	for ; c.ctx.Err() == nil; time.Sleep(2 * time.Millisecond) {
		if disks.HasDelayed(c.node) {
			a.send(reply{Kind: delayed, ID: uint64(c.id)})
		}
	}
}

type closeCluster struct{}

func (closeCluster) do(a *agent, c *cluster) (reply, error) {
	if c.network == nil {
		return reply{}, nil
	}
	c.stop()
	for _, s := range a.servers.Range {
		if s := s.(*server); s.cluster == c {
			s.Signal(launch.Kill)
			s.commands.Close()
		}
	}
	c.running.Wait()
	a.tunnel.Load().parts.Delete(c.id)
	err := errors.Join(c.network.Close(), os.RemoveAll(c.home))
	if c.home != "" {
		os.Remove(filepath.Dir(c.home))
	}
	c.network = nil
	return reply{}, err
}

type inject struct{ Fault fault.Fault }

func (op inject) do(_ *agent, c *cluster) (reply, error) { return reply{}, c.network.Inject(op.Fault) }

type setPower struct{ On bool }

func (op setPower) do(_ *agent, c *cluster) (reply, error) {
	if op.On {
		return reply{}, c.network.PowerOn(c.node)
	}
	return reply{}, c.network.PowerOff(c.node)
}

type setTap struct{ On bool }

func (op setTap) do(a *agent, c *cluster) (reply, error) {
	lan.Tap(c.network, func(packet []byte) {
		if op.On {
			a.send(reply{Kind: tapped, ID: uint64(c.id), Data: bytes.Clone(packet)})
		}
	})
	return reply{}, nil
}

// takeNotes returns lan.Network.Observed.
type takeNotes struct{}

func (takeNotes) do(a *agent, c *cluster) (reply, error) {
	return reply{Notes: append(c.network.Observed(), a.tunnel.Load().notes()...)}, nil
}

type beginTrial struct{ Servers int }

func (op beginTrial) do(a *agent, c *cluster) (reply, error) {
	c.load = watchEnd(c.ctx, a.tunnel.Load(), op.Servers, c.network, &c.threads)
	return reply{}, nil
}

// endTrial returns what has happened since beginTrial.
type endTrial struct{ Clusters int }

func (op endTrial) do(_ *agent, c *cluster) (reply, error) {
	return reply{Trial: c.load(op.Clusters)}, nil
}

// startProcess starts a server. A reply of the kind exited follows, also if the start fails.
type startProcess struct {
	Process           uint64
	Args              []string
	Home              string
	Files             map[string][]byte // what Home has before the first start
	Pipes, Supervisor bool
}

func (op startProcess) do(a *agent, c *cluster) (_ reply, err error) {
	defer func() {
		if err != nil {
			a.send(reply{Kind: exited, ID: op.Process, Exit: launch.Exit{Code: -1, Text: err.Error()}})
		}
	}()
	c.home = op.Home
	err = os.MkdirAll(op.Home, 0o700)
	for name, data := range op.Files {
		path := filepath.Join(op.Home, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600))
	}
	pipe := func() (r, w *os.File) {
		r, w, failure := os.Pipe()
		err = errors.Join(err, failure)
		return r, w
	}
	cmd, s := exec.Command(op.Args[0], op.Args[1:]...), &server{cluster: c}
	out, outEnd := pipe()
	cmd.Dir, cmd.Stdout = op.Home, outEnd
	cmd.Stderr = outEnd
	sources := map[replyKind]*os.File{output: out}
	if op.Pipes {
		cmd.ExtraFiles = make([]*os.File, 2)
		cmd.ExtraFiles[0], s.commands = pipe()
		sources[events], cmd.ExtraFiles[1] = pipe()
	}
	if err != nil {
		return reply{}, err
	}
	s.Process, err = launch.On(c.network, c.node).Start(launch.Command{Cmd: cmd, Supervisor: op.Supervisor})
	if err != nil {
		return reply{}, err
	}
	c.threads.Add(cmd.Process.Pid)
	a.servers.Store(op.Process, s)
	c.running.Go(func() { c.forward(a, op.Process, s, sources) })
	return reply{}, nil
}

// forward passes on all that a process writes, and then its exit.
func (c *cluster) forward(a *agent, id uint64, s *server, sources map[replyKind]*os.File) {
	var copying sync.WaitGroup
	for kind, pipe := range sources {
		copying.Go(func() {
			defer pipe.Close()
			io.Copy(writerFunc(func(b []byte) {
				if s.awaitWindow(costOf(b)) {
					a.send(reply{Kind: kind, ID: id, Data: bytes.Clone(b)})
				}
			}), pipe)
		})
	}
	copying.Wait()
	a.servers.Delete(id)
	exit := s.Wait()
	s.commands.Close()
	a.send(reply{Kind: exited, ID: id, Exit: exit})
}

// awaitWindow takes a part of the outputWindow. It fails if the cluster ends while the window is full.
func (s *server) awaitWindow(cost int) bool {
	for ; s.unconsumed.Load() >= outputWindow; time.Sleep(time.Millisecond) {
		if s.cluster.ctx.Err() != nil {
			return false
		}
	}
	s.unconsumed.Add(int64(cost))
	return true
}

// consumed returns a part of the outputWindow.
type consumed struct {
	Process uint64
	Cost    int64
}

func (op consumed) do(a *agent, _ *cluster) (reply, error) {
	if s, ok := a.servers.Load(op.Process); ok {
		s.(*server).unconsumed.Add(-op.Cost)
	}
	return reply{}, nil
}

// A writerFunc is a writer that cannot fail.
type writerFunc func([]byte)

func (f writerFunc) Write(b []byte) (int, error) {
	f(b)
	return len(b), nil
}

type signalProcess struct {
	Process uint64
	Signal  launch.Signal
}

func (op signalProcess) do(a *agent, _ *cluster) (reply, error) {
	if s, ok := a.servers.Load(op.Process); ok {
		return reply{}, s.(*server).Signal(op.Signal)
	}
	return reply{}, nil
}

// writeToProcess writes to the pipe of a process. Without data, it closes the pipe.
type writeToProcess struct {
	Process uint64
	Data    []byte
}

func (op writeToProcess) do(a *agent, _ *cluster) (reply, error) {
	found, _ := a.servers.Load(op.Process)
	switch s, ok := found.(*server); {
	case ok && op.Data == nil:
		s.writes.add(func() { s.commands.Close() })
	case ok:
		s.writes.add(func() { s.commands.Write(op.Data) }) // it fails only if the process has exited, which forward reports
	}
	return reply{}, nil
}
