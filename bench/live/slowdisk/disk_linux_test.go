package slowdisk_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"raftzab/bench/live/lan"
	"raftzab/internal/fault"
	"raftzab/internal/network"
	"raftzab/internal/random"
	"raftzab/internal/testenv/need"
	"raftzab/protocols"
)

// The tests reach the disks through a network, which has the threads for them. Each server is this test binary.

const (
	ms      = time.Millisecond
	hung    = time.Hour
	patient = 10 * time.Second // a limit that a busy machine keeps
)

func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 3 && os.Args[1] == "server":
		serve(os.Args[2])
	case len(os.Args) == 3 && os.Args[1] == "parent":
		hangChild(os.Args[2])
	default:
		lan.Reexec() // if this fails there is no LAN, and one test is skipped
		os.Exit(m.Run())
	}
}

// serve writes a file for each line of its input, which says how. It reports each result in a line.
func serve(path string) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		go func(how string) { fmt.Println(write(path, how)) }(lines.Text())
	}
}

func write(path, how string) error {
	flags := os.O_CREATE | os.O_WRONLY
	if how == "O_DSYNC" {
		flags |= syscall.O_DSYNC
	}
	f, err := os.OpenFile(path, flags, 0o644)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = f.WriteString(how)
	switch how {
	case "fsync":
		return errors.Join(err, syscall.Fsync(int(f.Fd())))
	case "fdatasync":
		return errors.Join(err, syscall.Fdatasync(int(f.Fd())))
	case "invalid":
		return syscall.Fsync(-1)
	case "signals":
		runtime.LockOSThread()
		go interrupt(syscall.Gettid())
		return syscall.Fsync(int(f.Fd()))
	}
	return err
}

func interrupt(thread int) {
	for range time.Tick(20 * ms) {
		syscall.Tgkill(os.Getpid(), thread, syscall.SIGURG)
	}
}

// hangChild passes its input and output to a server with a hung disk. The server does not die with this process.
func hangChild(path string) {
	n, _ := lan.Loopback(1)
	disks, _ := lan.WithDisks(n, 1, 1)
	disks.Inject(slow(hung))
	cmd := exec.Command("/proc/self/exe", "server", path)
	cmd.Stdin, cmd.Stdout = os.Stdin, os.Stdout
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGCONT}
	disks.Start(1, cmd)
	for !disks.HasDelayed(1) {
		time.Sleep(ms)
	}
	fmt.Println("waits")
	cmd.Wait()
}

func slow(d time.Duration) fault.Fault {
	return fault.Fault{Kind: fault.Disk, Nodes: []protocols.NodeID{1}, Fsync: random.Always(protocols.Time(d))}
}

var repair = fault.Fault{Kind: fault.Disk, Nodes: []protocols.NodeID{1}, Back: true}

// A world is a network of two nodes with disks.
type world struct {
	*testing.T
	net lan.DiskNetwork
}

func onLoopback(t *testing.T) world {
	n, err := lan.Loopback(2)
	need.Network(t, err)
	return newWorld(t, n)
}

func newWorld(t *testing.T, n lan.Network) world {
	t.Parallel()
	disks, err := lan.WithDisks(n, 2, 1)
	w := world{t, disks}
	w.must(err)
	t.Cleanup(func() { w.must(disks.Close()) })
	need.Feature(t, "slow disks", lan.DisksPossible())
	return w
}

func (w world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w world) inject(f fault.Fault) { w.must(w.net.Inject(f)) }

// awaitDelay waits until a sync of node 1 has its turn.
func (w world) awaitDelay() {
	w.Helper()
	for end := time.Now().Add(patient); !w.net.HasDelayed(1); time.Sleep(ms) {
		if time.Now().After(end) {
			w.Fatal("no sync was delayed")
		}
	}
}

type server struct {
	world
	cmd     *exec.Cmd
	input   io.Writer
	results chan string
}

func (w world) start(id protocols.NodeID, role string) *server {
	cmd := exec.Command("/proc/self/exe", role, filepath.Join(w.TempDir(), "log"))
	s := &server{world: w, cmd: cmd, results: make(chan string, 16)}
	input, err := s.cmd.StdinPipe()
	w.must(err)
	output, err := s.cmd.StdoutPipe()
	w.must(err)
	s.input = input
	if id == lan.Clients {
		w.must(s.cmd.Start())
	} else {
		w.must(w.net.Start(id, s.cmd))
	}
	w.Cleanup(s.kill)
	go func() {
		for lines := bufio.NewScanner(output); lines.Scan(); {
			s.results <- lines.Text()
		}
	}()
	return s
}

func (s *server) kill() {
	s.cmd.Process.Kill()
	s.cmd.Wait()
}

func (s *server) begin(ways ...string) {
	for _, how := range ways {
		fmt.Fprintln(s.input, how)
	}
}

func (s *server) expect(want string) {
	s.Helper()
	select {
	case got := <-s.results:
		if got != want {
			s.Fatalf("the result is %q, want %q", got, want)
		}
	case <-time.After(patient):
		s.Fatalf("no result, want %q", want)
	}
}

const success = "<nil>"

func (s *server) expectWaiting() {
	s.Helper()
	select {
	case got := <-s.results:
		s.Fatalf("the result is %q, but the sync should wait", got)
	case <-time.After(200 * ms):
	}
}

func TestSyncsWaitOneAfterTheOther(t *testing.T) {
	w := onLoopback(t)
	s := w.start(1, "server")
	w.inject(slow(100 * ms))
	begin := time.Now()
	s.begin("fsync", "fdatasync", "fsync")
	for i := range time.Duration(3) {
		s.expect(success)
		if took, least := time.Since(begin), (i+1)*100*ms; took < least {
			t.Errorf("a sync ended after %v, want at least %v", took, least)
		}
	}
	s.begin("invalid")
	s.expect(syscall.EBADF.Error())
}

func TestOnlySyncsOfTheSlowDiskAreDelayed(t *testing.T) {
	w := onLoopback(t)
	s, other := w.start(1, "server"), w.start(2, "server")
	s.begin("fsync")
	s.expect(success)
	w.inject(slow(hung))
	s.begin("O_DSYNC")
	s.expect(success)
	other.begin("fsync")
	other.expect(success)
	if w.net.HasDelayed(1) || w.net.HasDelayed(2) {
		t.Error("a sync counts as delayed")
	}
}

func TestARepairReleasesAllSyncs(t *testing.T) {
	w := onLoopback(t)
	s := w.start(1, "server")
	w.inject(slow(hung))
	s.begin("fsync", "fdatasync")
	w.awaitDelay()
	s.expectWaiting()
	w.inject(repair)
	w.inject(slow(hung)) // a fault at the same instant does not hold them
	s.expect(success)
	s.expect(success)
}

func TestAChangeCanOnlyShortenTheSyncInProgress(t *testing.T) {
	w := onLoopback(t)
	s := w.start(1, "server")
	w.inject(slow(hung))
	s.begin("fsync")
	w.awaitDelay()
	changed := time.Now()
	w.inject(slow(300 * ms))
	w.inject(slow(hung))
	s.expect(success)
	if took := time.Since(changed); took < 300*ms {
		t.Errorf("the sync ended %v after the change, want the new 300ms", took)
	}
}

func TestSignalsDoNotRestartTheDelay(t *testing.T) {
	w := onLoopback(t)
	s := w.start(1, "server")
	w.inject(slow(300 * ms))
	s.begin("signals")
	s.expect(success)
}

func TestARestartedServerKeepsTheSlowDiskButNotItsQueue(t *testing.T) {
	for name, powersOff := range map[string]bool{"crash": false, "power-off": true} {
		t.Run(name, func(t *testing.T) {
			var w world
			if powersOff {
				need.Network(t, lan.Possible())
				n, err := lan.New(lan.Config{Network: network.Config{Nodes: 2}})
				need.Network(t, err)
				w = newWorld(t, n)
			} else {
				w = onLoopback(t)
			}
			s := w.start(1, "server")
			w.inject(slow(hung))
			s.begin("fsync", "fsync")
			w.awaitDelay()
			s.kill()
			if powersOff {
				w.must(errors.Join(w.net.PowerOff(1), w.net.PowerOn(1)))
			}
			s = w.start(1, "server")
			s.begin("fsync")
			w.awaitDelay() // behind a call of the killed process, its turn would not come
			s.expectWaiting()
			w.inject(repair)
			s.expect(success)
		})
	}
}

func TestKillingTheParentEndsTheWait(t *testing.T) {
	parent := onLoopback(t).start(lan.Clients, "parent")
	parent.begin("fsync")
	parent.expect("waits")
	parent.cmd.Process.Kill()
	parent.expect(syscall.ENOSYS.Error())
}
