// Package declared describes a server program that a scenario declares in [[system]]. It checks and fills in
// the templates, finds the program's files, and asks for its version. Package bench/live/adapter runs it.
//
// People share scenarios and results, so loading one must never run a command. Program.Launch and
// Program.Allow are the only ways to a command that can run, and Launch fails unless Allow was called.
package declared

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/protocols"
)

// The clients that a program can have.
const (
	Maelstrom = "maelstrom"
	Etcd      = "etcd"
	ZooKeeper = "zookeeper"
	Consul    = "consul"
)

// A Program is one [[system]] section. The struct tags are part of the schema of scenario files.
type Program struct {
	Name         string   `toml:"name" required:"true" example:"\"mine\"" doc:"name in systems, results and figures: lower-case letters, digits and hyphens"`
	Client       string   `toml:"client" required:"true" oneof:"maelstrom,etcd,zookeeper,consul" doc:"the protocol in which the program answers clients"`
	Command      []string `toml:"command" required:"true" example:"[\"python3\", \"node.py\"]" doc:"program and arguments of one server, as templates; no shell reads them"`
	Env          []string `toml:"env" json:",omitzero" example:"[\"NODE={{id}}\"]" doc:"further environment variables as NAME=value; the values are templates"`
	Peer         string   `toml:"peer" json:",omitzero" example:"\"n{{id}}=http://{{address}}:2380\"" doc:"template for each server in {{peers}} and {{peer_lines}}; default: its address"`
	Port         int      `toml:"port" json:",omitzero" least:"1" most:"65535" doc:"port for clients at the server's address; default: 2379 for etcd, 2181 for zookeeper, 8500 for consul"`
	Version      []string `toml:"version" json:",omitzero" example:"[\"etcd\", \"--version\"]" doc:"command that prints the program's version; default: the results have only a checksum of its files"`
	Watch        []string `toml:"watch" json:",omitzero" example:"[\"lib\"]" doc:"further files and directories of the program; a change in them outdates stored trials"`
	Folder       string   `toml:"folder" json:",omitzero" example:"\"..\"" doc:"directory at which the relative paths of the program and {{scenario_dir}} start; default: that of the scenario file"`
	LeaderLog    string   `toml:"leader_log" json:",omitzero" example:"\"Became leader\"" doc:"for maelstrom: regular expression for the line that a node writes to standard error when it becomes the leader; default: the leader is inferred from the messages"`
	Linearizable *bool    `toml:"linearizable" json:",omitzero" doc:"false: no read mode promises linearizability, so stale reads are measured and are no violation; default: true"`
	Files        []File   `toml:"file" json:",omitzero" doc:"a configuration file in the directory of each server, written before its first start"`

	dir     string // absolute path at which relative paths start; empty if the scenario comes from a manifest
	allowed bool   // the user has allowed the commands
	version string // what the command Version printed
	sum     string // cached result of checksum
}

// A File is the template of a configuration file.
type File struct {
	Name string `toml:"name" required:"true" example:"\"server.cfg\"" doc:"path within the server's directory"`
	Text string `toml:"text" required:"true" example:"\"id={{id}}\"" doc:"template of the content"`
}

// lines returns the text with the line ends of Linux, also if the scenario was saved on Windows.
func (f File) lines() string { return strings.ReplaceAll(f.Text, "\r\n", "\n") }

// SetFolder records the folder of the scenario file. The field Folder is relative to it.
func (p *Program) SetFolder(dir string) (err error) {
	p.dir, err = filepath.Abs(dir)
	p.dir = p.absolute(p.Folder)
	return err
}

// FolderFrom returns the value of Folder with which a scenario in another folder finds the program.
func (p *Program) FolderFrom(dir string) string {
	dir, _ = filepath.Abs(dir)
	if relative, err := filepath.Rel(dir, p.dir); err == nil {
		return relative
	}
	return p.dir
}

// A client holds the defaults that go with a value of Program.Client.
type client struct {
	like string // the built-in system that has the same read modes and promises
	port int
}

var clients = map[string]client{Maelstrom: {"etcd-server", 0}, Etcd: {"etcd-server", 2379}, ZooKeeper: {"zookeeper", 2181}, Consul: {"consul-server", 8500}}

// NodeSystem is the name of the system in the argument of `raftzab node`, for all declared programs.
const NodeSystem = "[[system]]"

// The adapter of each server listens on these ports.
const (
	SessionPort = 19181 // for the clients of the experiment
	MessagePort = 19182 // for Maelstrom messages from other servers
)

// ClientPort returns the port on which the program answers clients. It is 0 for a Maelstrom node.
func (p *Program) ClientPort() int {
	if p.Port != 0 {
		return p.Port
	}
	return clients[p.Client].port
}

// FactsOf describes the system of a cell, whose program is nil unless the scenario declares it.
func FactsOf(system string, p *Program) *catalog.System {
	if p != nil {
		return p.Facts()
	}
	return catalog.Of(system)
}

// Facts returns what the table of systems would say about the program. The program is not in that table,
// because it belongs to one scenario.
func (p *Program) Facts() *catalog.System {
	like := catalog.Of(clients[p.Client].like)
	facts := &catalog.System{Name: p.Name, Title: p.Name, Protocol: like.Protocol, Forwards: true, Lacks: catalog.DeclaredLacks,
		Live:     &catalog.Live{Reads: like.Live.Reads, Faults: catalog.Of("mixed").Live.Faults, Runtime: like.Live.Runtime},
		Defaults: like.Defaults, Heartbeat: like.Heartbeat, StaleReadIndex: like.StaleReadIndex, SparseVersions: like.SparseVersions}
	if p.Client == Maelstrom { // the protocol has one kind of read, which serves for every mode
		facts.Live.Reads = []protocols.ReadMode{protocols.ReadLocal, protocols.ReadLeader, protocols.ReadIndex, protocols.ReadLease, protocols.ReadSync}
		facts.Defaults, facts.Heartbeat, facts.NoVersions = catalog.Timeouts{}, catalog.HeartbeatSet, true
	}
	return facts
}

// A Problem is a mistake in a declaration.
type Problem struct {
	Key     string // path within the section, such as file[0].text
	Line    int    // for a template: the number of line breaks before the mistake
	Text    string // says what to write instead
	Warning bool   // the program can still run
}

// maxName is the length of the longest name. A name is part of file names and legends.
const maxName = 40

var (
	validName     = regexp.MustCompile(`^[a-z][a-z0-9]*(-[a-z0-9]+)*$`)
	validVariable = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*=`)
)

// Check returns the mistakes in the declaration. It reads no file.
func (p *Program) Check() (all []Problem) {
	failIf := func(bad bool, key, format string, args ...any) {
		if bad {
			all = append(all, Problem{Key: key, Text: fmt.Sprintf(format, args...)})
		}
	}
	failIf(!validName.MatchString(p.Name) || len(p.Name) > maxName, "name", "%q is not a valid name for a system; use at most %d lower-case letters, digits and hyphens", p.Name, maxName)
	failIf(slices.ContainsFunc(catalog.All(), func(s *catalog.System) bool { return s.Name == p.Name }), "name", "%q is already a system of this program; use another name, for example \"my-%s\"", p.Name, p.Name)
	failIf(len(p.Command) == 0, "command", `is empty; try command = ["python3", "node.py"]`)
	failIf(len(p.Command) > 0 && strings.Contains(p.Command[0], " ") && !strings.Contains(strings.Fields(p.Command[0])[0], "/"), "command[0]",
		`has a space, but no shell reads the command; list each argument separately, for example ["python3", "node.py"]`)
	failIf(p.Version != nil && len(p.Version) == 0, "version", `is empty; try version = ["etcd", "--version"], or remove it`)
	for i, variable := range p.Env {
		failIf(!validVariable.MatchString(variable), fmt.Sprintf("env[%d]", i), "%q is not of the form NAME=value; try \"NODE={{id}}\"", variable)
	}
	failIf(p.Port != 0 && p.Client == Maelstrom, "port", "a Maelstrom node has no port; remove it")
	failIf(p.Port == SessionPort || p.Port == MessagePort, "port", "raftzab uses the port %d on each server; use another one", p.Port)
	failIf(p.LeaderLog != "" && p.Client != Maelstrom, "leader_log", "a server of %s tells whether it leads; remove it", p.Client)
	_, err := regexp.Compile(p.LeaderLog)
	failIf(err != nil, "leader_log", "is not a regular expression (%v); try \"Became leader\"", err)
	for i, f := range p.Files {
		key, name := fmt.Sprintf("file[%d].name", i), filepath.Clean(f.Name)
		inside := filepath.IsLocal(f.Name) && name != "." && !strings.Contains(f.Name, "{{") && !strings.HasSuffix(f.Name, "/")
		failIf(!inside, key, "%q is not a file within the server's directory; use a relative path without .. and placeholders, for example \"server.cfg\"", f.Name)
		failIf(inside && slices.ContainsFunc(p.Files[:i], func(o File) bool { return overlap(filepath.Clean(o.Name), name) }), key, "%q collides with an earlier file; use another name", f.Name)
	}
	for _, t := range p.templates() {
		all = append(all, p.checkTemplate(t)...)
	}
	if p.Peer != "" && !p.Uses("peers") && !p.Uses("peer_lines") {
		all = append(all, Problem{Key: "peer", Text: "has no effect: no template has {{peers}} or {{peer_lines}}", Warning: true})
	}
	return all
}

// overlap reports whether two clean paths are equal, or one of them is a folder of the other.
func overlap(a, b string) bool {
	a, b = a+string(filepath.Separator), b+string(filepath.Separator)
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// Show returns everything that the program would run, one item per line. Control characters are escaped, so no
// text can hide a part of itself on a terminal.
func (p *Program) Show() (lines []string) {
	add := func(key string, words ...string) {
		if len(words) > 0 {
			lines = append(lines, fmt.Sprintf("%-8s%s", key, strings.Trim(fmt.Sprintf("%q", words), "[]")))
		}
	}
	add("command", p.Command...)
	add("version", p.Version...)
	add("env", p.Env...)
	if p.Folder != "" {
		add("folder", p.Folder)
	}
	if p.Peer != "" {
		add("peer", p.Peer)
	}
	for _, f := range p.Files {
		add("file", f.Name)
		for line := range strings.Lines(f.lines()) {
			quoted := strconv.Quote(strings.TrimSuffix(line, "\n"))
			lines = append(lines, "  | "+strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`))
		}
	}
	return lines
}
