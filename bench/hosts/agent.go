package hosts

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"raftzab/bench/live/clock"
	"raftzab/bench/live/lan"
	"raftzab/internal/machine/limit"
	"raftzab/internal/machine/proctree"
	"raftzab/internal/machine/zkinstall"
	"raftzab/internal/results"
)

// agentArgument begins the argument of "raftzab node" for an agent. The address of the tunnel may follow.
const agentArgument = "agent="

// IsAgent reports whether an argument of "raftzab node" is meant for Serve.
func IsAgent(argument string) bool { return strings.HasPrefix(argument, agentArgument) }

// ErrSilent is the error of an agent whose controller has fallen silent. The script expects the exit code ExitSilent for it.
var ErrSilent = errors.New("the controller has fallen silent")

const ExitSilent = 124

// A DiskMeter measures the fsyncs in a directory.
type DiskMeter func(dir string) (median time.Duration, summary string, err error)

// An agent serves the controller on one host.
type agent struct {
	ctx     context.Context
	stop    context.CancelCauseFunc
	conn    *net.UDPConn
	tunnel  atomic.Pointer[tunnel]
	replies chan reply
	disk    DiskMeter
	running sync.WaitGroup // the clusters
	servers sync.Map       // the *server of each running process, by its number
}

// Serve is the agent. It talks to the controller on standard input and output, and ends its servers before it returns.
func Serve(ctx context.Context, argument string, disk DiskMeter) error {
	debug.SetGCPercent(100) // the memory belongs to the servers
	conn, address, problem := openSocket(strings.TrimPrefix(argument, agentArgument))
	if problem != nil {
		return greet(greeting{Problem: problem})
	}
	if err := greet(describeHost(address)); err != nil {
		return err
	}
	// Each JVM would otherwise leave a directory in /tmp, whatever TMPDIR says.
	os.Setenv("JAVA_TOOL_OPTIONS", strings.TrimSpace(os.Getenv("JAVA_TOOL_OPTIONS")+" -XX:+PerfDisableSharedMem"))
	a := &agent{conn: conn, replies: make(chan reply, 32), disk: disk}
	a.ctx, a.stop = context.WithCancelCause(ctx)
	out := bufio.NewWriter(os.Stdout)
	go func() { a.stop(writeAll(a.ctx, a.replies, out, json.NewEncoder(out).Encode)) }()
	go a.readRequests()
	for a.ctx.Err() == nil {
		a.send(reply{Kind: alive}) // the answers to pings can wait behind a large request
		select {
		case <-a.ctx.Done():
		case <-time.After(time.Second):
		}
	}
	a.running.Wait()
	if errors.Is(context.Cause(a.ctx), ErrSilent) {
		return ErrSilent
	}
	return nil
}

// openSocket binds the socket of the tunnel, and obtains the privileges for the packet switch. It returns the address at which
// the other ends reach the socket.
func openSocket(address string) (*net.UDPConn, netip.AddrPort, *Problem) {
	at := cmp.Or(parseAddress(address), addressOfSSHD())
	bound, files, err := withPrivileges(func() (netip.AddrPort, []*os.File, error) {
		bound, file, err := bindFor(at, addressOfSSHD())
		return bound, []*os.File{file}, err
	})
	var conn *net.UDPConn
	if err == nil {
		conn, err = socketOf(files[0])
	}
	if err != nil {
		return nil, at, bindProblem(at, err)
	}
	return conn, bound, nil
}

func describeHost(address netip.AddrPort) greeting {
	g := greeting{Address: address, Scratch: os.TempDir(), Machine: results.NewRun().Machine, Memory: limit.AvailableMemory()}
	g.Program, _ = os.Executable()
	name, _ := os.Hostname()
	id, _ := os.ReadFile("/etc/machine-id")
	g.Fingerprint = fmt.Sprintf("%.6x", sha256.Sum256(append(id, name...)))
	if err := lan.DisksPossible(); err != nil {
		g.NoSlowDisks = err.Error()
	}
	return g
}

func greet(g greeting) error {
	text, err := json.Marshal(g)
	if err == nil {
		_, err = fmt.Printf("raftzab: ready %s\n", text)
	}
	return err
}

// send blocks while the controller is slow, and so slows a server that writes too much.
func (a *agent) send(r reply) {
	r.At = cmp.Or(r.At, clock.Monotonic())
	select {
	case a.replies <- r:
	case <-a.ctx.Done():
	}
}

func (a *agent) readRequests() {
	defer a.stop(nil)
	in := bufio.NewReader(watchedReader{os.Stdin, time.AfterFunc(silence, func() { a.stop(ErrSilent) })})
	in.ReadString(beginRequests)
	queues := map[uint32]chan request{}
	for requests := gob.NewDecoder(in); ; {
		var r request
		if requests.Decode(&r) != nil {
			return
		}
		if r.Cluster == 0 {
			go a.serve(r, nil)
			continue
		}
		if queues[r.Cluster] == nil {
			queue := make(chan request, 256)
			queues[r.Cluster] = queue
			a.running.Go(func() { a.serveCluster(r.Cluster, queue) })
		}
		queues[r.Cluster] <- r
		if _, isLast := r.Op.(closeCluster); isLast {
			close(queues[r.Cluster])
			delete(queues, r.Cluster)
		}
	}
}

func (a *agent) serve(r request, c *cluster) {
	sleepUntil(r.Due)
	began := clock.Monotonic()
	result, err := r.Op.do(a, c)
	result.ID, result.At = r.ID, began
	if err != nil {
		result.Err, result.Unsupported = err.Error(), errors.Is(err, errors.ErrUnsupported)
	}
	a.send(result)
}

// ping measures how long ssh takes.
type ping struct{}

func (ping) do(*agent, *cluster) (reply, error) { return reply{}, nil }

// leave ends the agent. The end of its input would not do, because the controller's parent process can hold the pipe open.
type leave struct{}

func (leave) do(a *agent, _ *cluster) (reply, error) {
	a.stop(nil)
	return reply{}, nil
}

// join starts the tunnel.
type join struct {
	Self   int
	Routes []route
}

func (op join) do(a *agent, _ *cluster) (reply, error) {
	a.tunnel.Store(newTunnel(a.ctx, op.Self, op.Routes, func(int) *net.UDPConn { return a.conn }))
	return reply{}, nil
}

// measureDelays returns the result of tunnel.measureDelays, and begins to watch the peers.
type measureDelays struct{}

func (measureDelays) do(a *agent, _ *cluster) (reply, error) {
	t := a.tunnel.Load()
	delays := t.measureDelays(a.ctx)
	go func() {
		missing := t.watch(a.ctx, silence+time.Second) // the controller shall be the first to notice a lost host
		if missing >= 0 {
			a.send(reply{Kind: silent, ID: uint64(missing)})
		}
	}()
	return reply{Delays: delays}, nil
}

// measureDisk returns the results of the DiskMeter.
type measureDisk struct{}

func (measureDisk) do(a *agent, _ *cluster) (reply, error) {
	median, summary, err := a.disk(os.TempDir())
	return reply{Disk: diskReply{median, summary}}, err
}

// findJava returns the Java that would run ZooKeeper.
type findJava struct{}

func (findJava) do(*agent, *cluster) (reply, error) {
	java, err := zkinstall.Default().Java()
	return reply{Java: javaReply{java.Command, java.Version}}, err
}

// runCommand returns the beginning of a short command's output in Data.
type runCommand struct {
	Args    []string
	Dir     string
	Timeout time.Duration
}

func (op runCommand) do(a *agent, _ *cluster) (reply, error) {
	ctx, cancel := context.WithTimeout(a.ctx, op.Timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, op.Args[0], op.Args[1:]...)
	cmd.Dir = op.Dir
	os.MkdirAll(op.Dir, 0o700) // the start reports a failure
	out, err := proctree.Head(cmd)
	return reply{Data: []byte(out)}, err
}
