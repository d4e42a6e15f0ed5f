package hosts

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"raftzab/internal/machine/proctree"
	"raftzab/internal/results"
)

//go:embed bootstrap.sh
var bootstrap string

// sshOptions disable all prompts and forwardings, and leave no master process behind. Everything else, including host-key
// checking, is left to the user's configuration. With ControlPersist, ssh would discard the errors of a jump host.
var sshOptions = strings.Fields(`-T -e none -o BatchMode=yes -o RemoteCommand=none -o ControlMaster=no -o ControlPersist=no
	-o ClearAllForwardings=yes -o ForwardAgent=no -o ForwardX11=no -o Tunnel=no -o GSSAPIDelegateCredentials=no
	-o ConnectTimeout=8 -o ServerAliveInterval=2 -o ServerAliveCountMax=5`)

// A Problem is the reason why a host cannot be used.
type Problem struct{ What, Remedy string }

// A greeting is the first line of an agent. If a host fails earlier, it has only the Problem, and perhaps the inspection.
type greeting struct {
	Problem    *Problem
	inspection // from the line before

	Address          netip.AddrPort // of the tunnel
	Program, Scratch string         // paths on the host
	Fingerprint      string
	Machine          results.Machine
	Memory           float64 // available bytes
	NoSlowDisks      string  // why lan.WithDisks does not work
}

// A login is a running ssh.
type login struct {
	in, out, errs *os.File
	kill          func()
}

// A program is this program, as the hosts get it.
type program struct {
	bytes []byte
	sum   string
}

func readProgram() (program, error) {
	bytes, err := os.ReadFile("/proc/self/exe")
	return program{bytes, fmt.Sprintf("%x", sha256.Sum256(bytes))}, err
}

// startAgents starts an agent on each host. The login of a host with a problem is nil.
func startAgents(ctx context.Context, targets []Target, p program) ([]greeting, []*login) {
	greetings, logins := make([]greeting, len(targets)), make([]*login, len(targets))
	var starting, waiting sync.WaitGroup
	allStarted := make(chan struct{})
	for i, t := range targets {
		starting.Go(func() {
			l, g := startAgent(ctx, t, p)
			logins[i], greetings[i] = l, g
			if l != nil {
				waiting.Go(func() { l.keepAlive(allStarted) })
			}
		})
	}
	starting.Wait()
	close(allStarted)
	waiting.Wait()
	return greetings, logins
}

// keepAlive keeps an agent from giving up while slower hosts start.
func (l *login) keepAlive(until <-chan struct{}) {
	for {
		select {
		case <-until:
			return
		case <-time.After(time.Second):
			l.write([]byte("\n"))
		}
	}
}

func startAgent(ctx context.Context, t Target, p program) (*login, greeting) {
	l, err := startSSH(t)
	if err != nil {
		return nil, greeting{Problem: &Problem{err.Error(), "install OpenSSH's client on this machine"}}
	}
	defer context.AfterFunc(ctx, l.kill)()
	g := l.boot(t, p)
	if g.Problem == nil {
		return l, g
	}
	l.kill()
	for _, f := range []*os.File{l.in, l.out, l.errs} {
		f.Close()
	}
	return nil, greeting{Problem: &Problem{clean(g.Problem.What), clean(g.Problem.Remedy)}, inspection: g.inspection}
}

func startSSH(t Target) (*login, error) {
	cmd := exec.Command("ssh", slices.Concat(sshOptions, []string{"--", t.Login, "exec sh"})...)
	stdin, in, inErr := os.Pipe()
	out, stdout, outErr := os.Pipe()
	errs, stderr, errsErr := os.Pipe()
	defer stdin.Close()
	defer stdout.Close()
	defer stderr.Close()
	if err := cmp.Or(inErr, outErr, errsErr); err != nil {
		return nil, err
	}
	cmd.Stdin = stdin
	cmd.Stdout, cmd.Stderr = stdout, stderr
	if err := proctree.StartDetached(cmd); err != nil {
		return nil, errors.Join(err, in.Close(), out.Close(), errs.Close())
	}
	return &login{in, out, errs, func() { cmd.Process.Signal(syscall.SIGTERM) }}, nil
}

// boot runs the script, and follows what it says.
func (l *login) boot(t Target, p program) (g greeting) {
	var found inspection
	defer func() { g.inspection = found }()
	problem := func(remedy, format string, args ...any) greeting {
		return greeting{Problem: &Problem{fmt.Sprintf(format, args...), remedy}}
	}
	argument := agentArgument
	if t.Address.IsValid() {
		argument += t.Address.String()
	}
	l.write(fmt.Appendf(nil, "%s\nmain %s %d '%s' '%s'; exit\n", bootstrap, p.sum, len(p.bytes), architecture(), argument))
	remedy := fmt.Sprintf("make 'ssh %s true' work without a prompt: "+
		"check the name and the user, accept its host key once, and use a key, also for a jump host", t.Login)
	lines := bufio.NewScanner(io.LimitReader(l.out, maxLine))
	patience := 2 * silence
	for l.out.SetReadDeadline(time.Now().Add(patience)) == nil && lines.Scan() {
		_, said, _ := strings.Cut(lines.Text(), "raftzab: ") // the start-up files of a shell may print something
		switch word, detail, _ := strings.Cut(said, " "); word {
		case "begin": // from now on, ssh notices a lost host, and a busy file server may take long
			patience, remedy = 2*time.Minute, "check that its connection and its home directory work, or "+cacheRemedy
		case "send":
			l.write(p.bytes)
		case "architecture":
			return problem("use hosts with "+architecture()+", or run raftzab on a machine like the hosts",
				"it runs %s, and this raftzab is for %s", detail, architecture())
		case "cache":
			return problem(cacheRemedy, "raftzab cannot be copied to %s: %s", detail,
				cmp.Or(l.lastErrors(), "it belongs to another user, or the copy is damaged"))
		case "noexec":
			return problem(cacheRemedy, "%s is mounted with noexec", detail)
		case "scratch":
			return problem(tmpRemedy, "no directory can be created in %s: %s", detail, l.lastErrors())
		case "start":
			remedy = "use a raftzab that was built with CGO_ENABLED=0"
		case "found":
			found = parseInspection(detail)
		case "ready":
			return parseGreeting(detail, t)
		}
	}
	return problem(remedy, "ssh: %s", cmp.Or(strings.TrimPrefix(l.lastErrors(), "ssh: "), "no answer"))
}

func parseGreeting(text string, t Target) (g greeting) {
	err := json.Unmarshal([]byte(text), &g)
	isAsked := !t.Address.IsValid() || g.Address.Addr() == t.Address.Addr()
	if err != nil || g.Problem == nil && (!isUnicast(g.Address) || !isAsked) {
		return greeting{Problem: &Problem{"its agent has sent an invalid greeting", "check the start-up files of its shell"}}
	}
	m := &g.Machine
	for _, s := range []*string{&g.Program, &g.Scratch, &g.Fingerprint, &g.NoSlowDisks, &m.CPU, &m.OS, &m.Arch, &m.Kernel} {
		*s = clean(*s)
	}
	return g
}

// write gives up if ssh takes no more. The next read then finds the cause.
func (l *login) write(b []byte) {
	defer l.in.SetWriteDeadline(time.Time{})
	for part := range slices.Chunk(b, 64<<10) {
		l.in.SetWriteDeadline(time.Now().Add(silence))
		if _, err := l.in.Write(part); err != nil {
			return
		}
	}
}

// lastErrors returns the last lines that ssh or the host has written to standard error. A login banner may precede them, and two
// lines without a cause follow the error of a jump host.
func (l *login) lastErrors() string {
	l.errs.SetReadDeadline(time.Now().Add(200 * time.Millisecond))
	text, _ := io.ReadAll(io.LimitReader(l.errs, maxLine))
	lines := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	lines = lines[max(0, len(lines)-4):]
	for i, line := range lines {
		lines[i] = fmt.Sprintf("%.200s", strings.TrimSuffix(line, "."))
	}
	return clean(strings.Join(lines, "; "))
}
