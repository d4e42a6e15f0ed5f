package hosts

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/bench/live/lan"
	"raftzab/internal/network"
	"raftzab/internal/results"
)

// Meaning says what depends on a host, as in lan.Fact.
const Meaning = "runs one server of each cluster"

// Problems returns all that keeps a run from starting, on all machines. With problems, only the other checks of doctor
// and Close may be called.
func (s *Set) Problems() (facts []lan.Fact) {
	for _, p := range s.obstacles {
		facts = append(facts, lan.Fact{Name: "this machine", State: p.What, Meaning: "runs the clients", Remedy: p.Remedy})
	}
	for _, h := range s.all {
		for _, p := range h.problems() {
			facts = append(facts, h.fact(p))
		}
	}
	return facts
}

func (h *host) problems() []Problem {
	for _, o := range h.set.all[:h.number-1] {
		if h.Instance != "" && h.Instance == o.Instance { // which explains an equal address or a taken port
			return []Problem{{"it is the same machine as " + o.Name(), "list each machine once; each server needs its own"}}
		}
	}
	all := slices.Clone(h.Obstacles)
	if h.Problem != nil && !slices.ContainsFunc(all, func(p Problem) bool { return p.What == h.Problem.What }) {
		all = append(all, *h.Problem)
	}
	return all
}

func (h *host) fact(p Problem) lan.Fact {
	return lan.Fact{Name: "host " + h.Name(), State: p.What, Meaning: Meaning, Remedy: p.Remedy}
}

// Advice returns what keeps only some runs from working.
func (s *Set) Advice() (facts []lan.Fact) {
	for _, h := range s.all {
		if h.NoExec {
			facts = append(facts, h.fact(Problem{h.noExec() + ", so etcd, Consul and your own programs cannot start", tmpRemedy}))
		}
		if h.Free >= leastSpace && h.Free < ampleSpace {
			facts = append(facts, h.fact(Problem{h.space() + ", which a long run can fill", tmpRemedy}))
		}
	}
	return facts
}

// Len returns the number of hosts.
func (s *Set) Len() int { return len(s.all) }

// Describe returns the first hosts as results record them, without those that have problems.
func (s *Set) Describe(count int) (all results.Hosts) {
	first := slices.DeleteFunc(slices.Clone(s.all[:min(count, len(s.all))]), func(h *host) bool { return h.Problem != nil })
	for _, h := range first {
		offset, bound := h.offset()
		described := results.Host{Name: h.Name(), Address: h.greeting.Address.Addr().String(), Fingerprint: h.Fingerprint,
			Machine: h.Machine, ClientDelayMS: milliseconds(h.delays[controller]),
			ClockOffsetMS: milliseconds(time.Duration(offset)), ClockErrorMS: milliseconds(time.Duration(bound) + time.Microsecond)}
		for _, o := range first {
			described.DelaysMS = append(described.DelaysMS, milliseconds(h.delays[o.number]))
		}
		all = append(all, described)
	}
	return all
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// Java returns a fact on the Java of each host. Its state is the version, unless it has a remedy. From now on, that Java replaces
// the given command of this machine.
func (s *Set) Java(local string) (facts []lan.Fact) {
	replies, _ := s.each(func(h *host) (*reply, error) { return h.do(findJava{}) })
	for i, h := range s.usable {
		f := lan.Fact{Name: "Java on " + h.Name(), State: replies[i].Java.Version, Meaning: "needed only for ZooKeeper"}
		if f.State == "" {
			f.State = cmp.Or(replies[i].Err, "no answer")
			f.Remedy = "sudo apt install default-jre-headless, or " + HowToSet("JAVA_HOME")
		}
		h.paths.Store(local, replies[i].Java.Command)
		facts = append(facts, f)
	}
	return facts
}

// A Disk describes the fsyncs in the temporary directory of a host.
type Disk struct {
	Where, Summary string // as in "on node1"
	Median         time.Duration
}

// Disks measures the disk of each host. It leaves out those that fail.
func (s *Set) Disks() (disks []Disk, err error) {
	replies, err := s.each(func(h *host) (*reply, error) { return h.do(measureDisk{}) })
	for i, r := range replies {
		where := "on " + s.usable[i].Name()
		if r.Err == "" {
			disks = append(disks, Disk{where, r.Disk.Summary + " " + where, r.Disk.Median})
		}
	}
	return disks, err
}

// KernelNotes returns the notes of a network on all hosts, or nil if there can be none. It asks only once for each cap.
func (s *Set) KernelNotes(rtoMax time.Duration) []string {
	if notes, ok := s.notes.Load(rtoMax); ok {
		return notes.([]string)
	}
	n, err := s.NewNetwork(lan.Config{Network: network.Config{Nodes: len(s.all), RTOMax: lan.Time(rtoMax)}}, false)
	if err != nil {
		return nil
	}
	defer n.Close()
	notes := n.Observed()
	s.notes.Store(rtoMax, notes)
	return notes
}

// Memory returns the least available memory of a host, in bytes.
func (s *Set) Memory() float64 {
	return slices.MinFunc(s.usable, func(a, b *host) int { return int(a.Memory - b.Memory) }).Memory
}

// SlowDisksPossible is like lan.DisksPossible, for all hosts.
func (s *Set) SlowDisksPossible() error {
	for _, h := range s.usable {
		if h.NoSlowDisks != "" {
			return h.named(errors.New(h.NoSlowDisks))
		}
	}
	return nil
}

// A Command returns the arguments and the directory of a command, for a host with the given launch.Machine.Path.
type Command func(path func(string) string) (args []string, dir string)

// Outputs runs a short command on each host, and returns the beginnings of the outputs.
func (s *Set) Outputs(timeout time.Duration, command Command) (outputs []string, err error) {
	replies, err := s.each(func(h *host) (*reply, error) {
		args, dir := command(h.path)
		r, err := h.do(runCommand{args, dir, timeout})
		if err != nil {
			err = fmt.Errorf("%w, after printing %q", err, clean(string(r.Data)))
		}
		return r, err
	})
	for _, r := range replies {
		lines := strings.Split(string(r.Data), "\n")
		for i := range lines {
			lines[i] = clean(lines[i])
		}
		outputs = append(outputs, strings.Join(lines, "\n"))
	}
	return outputs, err
}
