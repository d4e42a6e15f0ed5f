package hosts

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"raftzab/internal/testenv/need"
	"raftzab/tests/clitest"
)

func TestOurOptionsEndForwardingsAndKeepHostKeyChecks(t *testing.T) {
	config := filepath.Join(t.TempDir(), "config")
	clitest.WriteFile(t, config, "ForwardAgent yes\nForwardX11 yes\nLocalForward 1 a:1\nRemoteForward 2 a:2\n"+
		"DynamicForward 3\nTunnel yes\nStrictHostKeyChecking yes\nUserKnownHostsFile /mine\nProxyJump gate\n")
	args := slices.Concat([]string{"-G", "-F", config}, sshOptions, []string{"--", "a", "true"})
	effective := strings.Split(clitest.MustExec(t, "", need.Program(t, "ssh"), args...), "\n")
	for _, want := range []string{"forwardagent no", "forwardx11 no", "tunnel false", "batchmode yes",
		"stricthostkeychecking true", "userknownhostsfile /mine", "proxyjump gate"} {
		if !slices.Contains(effective, want) {
			t.Errorf("ssh does not run with %q", want)
		}
	}
	for _, option := range effective {
		if strings.Contains(option, "forward ") {
			t.Errorf("ssh runs with %q", option)
		}
	}
}

// putInPath replaces a program by a script.
func putInPath(t *testing.T, name, script string) {
	dir := t.TempDir()
	clitest.WriteFile(t, filepath.Join(dir, name), "#!/bin/sh\n"+script+"\n")
	os.Chmod(filepath.Join(dir, name), 0o700)
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

// bootHere runs the script with a shell of this machine instead of ssh.
func bootHere(t *testing.T, home string, p program) greeting {
	putInPath(t, "ssh", "exec sh")
	t.Setenv("HOME", home)
	t.Setenv("XDG_CACHE_HOME", "")
	l, err := startSSH(Target{Login: "a"})
	if err != nil {
		t.Fatal(err)
	}
	g := l.boot(Target{Login: "a"}, p)
	io.Copy(io.Discard, l.out) // until the script has cleaned up
	return g
}

// greetingProgram returns an agent whose fingerprint is a text, as the shell expands it.
func greetingProgram(name string) program {
	text := fmt.Appendf(nil, `#!/bin/sh
echo 'raftzab: ready {"Address":"127.0.0.1:1","Fingerprint":"'"%s"'"}'`, name)
	return program{text, fmt.Sprintf("%x", sha256.Sum256(text))}
}

func TestOnlyAVerifiedProgramRunsFromAPrivateCache(t *testing.T) {
	home, ours, other := filepath.Join(t.TempDir(), "my home"), greetingProgram("ours"), greetingProgram("evil")
	cache := filepath.Join(home, ".cache", "raftzab", "hosts")
	os.MkdirAll(cache, 0o777)
	os.WriteFile(filepath.Join(cache, ours.sum), other.bytes, 0o700)

	g := bootHere(t, home, program{other.bytes, ours.sum})
	if g.Problem == nil || !strings.Contains(g.Problem.What, "cannot be copied") {
		t.Errorf("with a damaged copy in the cache and in transit, the result is %+v", g)
	}
	if g := bootHere(t, home, ours); g.Fingerprint != "ours" {
		t.Errorf("with a damaged copy in the cache, the result is %+v (%+v)", g, g.Problem)
	}
	if g := bootHere(t, home, program{nil, ours.sum}); g.Fingerprint != "ours" {
		t.Errorf("the cache is not used: %+v", g.Problem)
	}
	entries, _ := os.ReadDir(cache)
	if info, _ := os.Stat(cache); info.Mode().Perm() != 0o700 || len(entries) != 1 {
		t.Errorf("the cache has the mode %v and the files %v", info.Mode(), entries)
	}
}

// On NFS, a program dies when another host removes the last name of its file.
func TestHostsThatShareACacheKeepEachOthersProgram(t *testing.T) {
	home := t.TempDir()
	p := greetingProgram(`$(stat -c %h "$0")`)
	cached := filepath.Join(home, ".cache", "raftzab", "hosts", p.sum)
	clitest.WriteFile(t, filepath.Join(home, "program"), string(p.bytes))
	// Another host fills the cache while this one receives the program.
	dd, _ := exec.LookPath("dd")
	putInPath(t, "dd", fmt.Sprintf(`ln "$HOME/program" '%s'; exec %s "$@"`, cached, dd))
	first, _ := os.Stat(filepath.Join(home, "program"))
	isKept := func() bool {
		now, err := os.Stat(cached)
		return err == nil && os.SameFile(first, now)
	}
	if g := bootHere(t, home, p); g.Problem != nil || !isKept() {
		t.Fatalf("the other host's file is kept: %v; the problem is %+v", isKept(), g.Problem)
	}
	if err := publish(filepath.Join(home, "program"), filepath.Dir(cached), p.sum); err != nil || !isKept() {
		t.Fatalf("an agent has replaced the intact file: %v", err)
	}

	os.Remove(filepath.Join(home, "program"))
	unused, inUse := filepath.Join(filepath.Dir(cached), "unused"), filepath.Join(filepath.Dir(cached), "part-running")
	clitest.WriteFile(t, unused, "")
	clitest.WriteFile(t, inUse, "")
	os.Link(inUse, inUse+"-name")
	for _, old := range []string{cached, unused, inUse} {
		os.Chtimes(old, time.Time{}, time.Now().AddDate(0, 0, -40))
	}
	if g := bootHere(t, home, program{nil, p.sum}); g.Fingerprint != "2" || !isKept() {
		t.Errorf("the running program has %q names, want one of its own beside that in the cache (%+v)", g.Fingerprint, g.Problem)
	}
	_, unusedErr := os.Stat(unused)
	if _, err := os.Stat(inUse); err != nil || unusedErr == nil {
		t.Errorf("after 40 days, a file in use gives %v, and an unused one %v", err, unusedErr)
	}
}

func TestTheRemediesForDirectoriesWork(t *testing.T) {
	home, p := t.TempDir(), greetingProgram(`${TMPDIR%/*} ${0%/raftzab/hosts/*} $JAVA_HOME`)
	t.Setenv("TMPDIR", filepath.Join(home, "missing"))
	clitest.WriteFile(t, filepath.Join(home, ".cache"), "no directory")
	profile := "echo welcome; read answer\nexport JAVA_HOME=/opt/java\n"
	for range 2 {
		g := bootHere(t, home, p)
		line := regexp.MustCompile(`add '(.*)DIRECTORY' to ~/.profile`).FindStringSubmatch(fmt.Sprint(g.Problem))
		if line == nil {
			t.Fatalf("with the profile %q, the problem is %+v", profile, g.Problem)
		}
		profile += line[1] + "$HOME\n"
		clitest.WriteFile(t, filepath.Join(home, ".profile"), profile)
	}
	if g := bootHere(t, home, p); g.Fingerprint != home+" "+home+" /opt/java" {
		t.Errorf("with the profile %q, the agent has %q (%+v)", profile, g.Fingerprint, g.Problem)
	}
}

func TestTheErrorOfAJumpHostIsShown(t *testing.T) {
	dir := t.TempDir()
	clitest.WriteFile(t, filepath.Join(dir, "config"), "ControlPath "+dir+"/s\nControlPersist 1\n"+
		"ProxyCommand sh -c 'seq 300 >&2; echo me@gate: Permission denied. >&2'\n")
	putInPath(t, "ssh", fmt.Sprintf(`exec %s -F %s/config "$@"`, need.Program(t, "ssh"), dir))
	_, g := startAgent(t.Context(), Target{Login: "a"}, program{})
	if !strings.Contains(fmt.Sprint(g.Problem), "me@gate: Permission denied") {
		t.Errorf("the problem is %+v", g.Problem)
	}
}

func TestAnInspectionIsCleanedAndBounded(t *testing.T) {
	var sent inspection
	sent.Obstacles = make([]Problem, 99)
	eachText(reflect.ValueOf(&sent).Elem(), func(text reflect.Value) { text.SetString("\x1b\n" + strings.Repeat("x", 9999)) })
	line, _ := json.Marshal(sent)
	found := parseInspection(string(line))
	eachText(reflect.ValueOf(&found).Elem(), func(text reflect.Value) {
		if strings.ContainsFunc(text.String(), unicode.IsControl) || text.Len() > 600 || len(found.Obstacles) > 10 {
			t.Fatalf("%d obstacles arrive, and the text %.20q with %d bytes", len(found.Obstacles), text, text.Len())
		}
	})
}

func TestAnotherArchitectureIsNamed(t *testing.T) {
	if exec.Command("setarch", "linux32", "true").Run() != nil || !strings.Contains(architecture(), "64") {
		need.Feature(t, "a 32-bit personality", exec.ErrNotFound)
	}
	putInPath(t, "sh", "exec setarch linux32 /bin/sh")
	g := bootHere(t, t.TempDir(), greetingProgram("ours"))
	if g.Problem == nil || !strings.Contains(g.Problem.Remedy, "use hosts with "+architecture()) {
		t.Errorf("a 32-bit host gives %+v", g.Problem)
	}
}
