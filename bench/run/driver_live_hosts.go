//go:build !js

package run

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftzab/bench/hosts"
	"raftzab/bench/internal/clientconn"
	"raftzab/bench/live/lan"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/declared"
	"raftzab/internal/machine/zkinstall"
	"raftzab/internal/results"
)

// This file says what changes for a live cell whose servers run on other hosts.

// A placedOnHosts is what UseHosts has found out for a cell.
type placedOnHosts struct {
	*hosts.Set
	described results.Hosts
	whyNot    string
	versions  map[string]string // of the programs that the hosts have installed, by Version.Of
}

// UseHosts makes a live cell run server i on host i, and gives the hosts its programs. See also WhyNotOnHosts.
func (c *Cell) UseHosts(ctx context.Context, set *hosts.Set) (err error) {
	c.Network = results.OnSwitch
	c.hosts = &placedOnHosts{Set: set, described: set.Describe(c.Settings.Cluster.Servers()), versions: map[string]string{}}
	c.hosts.whyNot = c.beyondHosts()
	system, err := SystemOf(c)
	if err != nil || c.hosts.whyNot != "" || system.Missing(c.World()) != "" {
		return err
	}
	set.KernelNotes(time.Duration(c.Settings.Network.RTOMax)) // results need them also after a host is lost
	switch {
	case system.declared != nil:
		return c.hosts.provideDeclared(ctx, system.declared)
	case system.product != nil:
		path, _ := system.product.path()
		return set.Provide(ctx, map[string]string{path: ""})
	case c.runtime() == catalog.JVM:
		return c.hosts.provideZooKeeper(ctx)
	}
	return nil
}

// Hosts returns the hosts of the cell's servers, or nil if they run on this machine.
func (c *Cell) Hosts() results.Hosts {
	if c.hosts == nil {
		return nil
	}
	return c.hosts.described
}

// WhyNotOnHosts returns why the cell must be skipped although UseHosts has succeeded, or "".
func (c *Cell) WhyNotOnHosts() string {
	if c.hosts == nil {
		return ""
	}
	return c.hosts.whyNot
}

// beyondHosts returns why the hosts cannot run the cell, or would measure it wrongly.
func (c *Cell) beyondHosts() string {
	const here = "; run it without --hosts"
	switch s := &c.Settings; {
	case s.Cluster.Servers() > c.hosts.Len():
		return fmt.Sprintf("%d servers need %[1]d hosts", s.Cluster.Servers())
	case c.Loopback:
		return `loopback = true keeps all servers on one machine; on hosts, set network.delay = "0s" instead`
	case c.System == "mixed":
		return "the log audit cannot read our Zab's log on another host" + here
	case s.CPU.Quota > 0:
		return "cpu.quota needs cgroups, which raftzab does not create on other hosts" + here
	case c.firstState().keys > 0:
		return fmt.Sprintf("preloading, which ZooKeeper also needs for over %d keys, copies no snapshot to hosts", fewZnodes) + here
	case c.delaysSyncs() && c.hosts.SlowDisksPossible() != nil:
		return c.hosts.SlowDisksPossible().Error()
	}
	return c.whyClientsAreTooFar()
}

// whyClientsAreTooFar protects the measures of staleness. A write reaches the other servers while its acknowledgement and the
// next read travel, so distant clients miss stale reads.
func (c *Cell) whyClientsAreTooFar() string {
	const toleranceMS = 1
	s := &c.Settings
	if s.Workload.Clients == 0 || s.Workload.Reads == 0 && s.Workload.Batches == 0 {
		return ""
	}
	farthest, cfg := c.hosts.farthest(), networkConfig(s)
	for site := range len(cfg.Sites) + 1 {
		stated, key := cfg.Clients, "clients.delay"
		if site > 0 {
			stated, key = cfg.Sites[site-1].Delay, "writers.delay and readers.delay"
		}
		excess := farthest.ClientDelayMS
		if stated != nil { // such a delay includes the real one
			excess -= float64(stated.Least()) / float64(time.Millisecond)
		}
		hasWorkload := site > 0 || len(cfg.Sites) < 2 // with a site for writers and one for readers, only probes are left
		if hasWorkload && excess > toleranceMS {
			return fmt.Sprintf("the clients are %.1f ms farther from %s than the scenario says, and would miss stale reads; "+
				"run raftzab next to the hosts, or state their real distance: set %s to at least %.0fms",
				excess, farthest.Name, key, farthest.ClientDelayMS)
		}
	}
	return ""
}

// farthest returns the host with the longest delay to the clients.
func (p *placedOnHosts) farthest() results.Host {
	return slices.MaxFunc(p.described, func(a, b results.Host) int { return cmp.Compare(a.ClientDelayMS, b.ClientDelayMS) })
}

// dialTimeout returns the timeout of a client's attempt to connect, which must allow for the real round trip.
func (c *Cell) dialTimeout() time.Duration {
	timeout := clientconn.DialTimeout(new(networkConfig(&c.Settings)))
	if c.hosts != nil {
		timeout += 2 * time.Duration(c.hosts.farthest().ClientDelayMS*float64(time.Millisecond))
	}
	return timeout
}

func (p *placedOnHosts) provideZooKeeper(ctx context.Context) error {
	inst, _ := findZooKeeper()
	var versions []string
	for _, java := range p.Java(inst.Java)[:len(p.described)] {
		if java.Remedy != "" {
			p.whyNot = fmt.Sprintf("%s: %s; %s", java.Name, java.State, java.Remedy)
			return nil
		}
		versions = append(versions, java.State)
	}
	p.setVersion("java", versions)
	jars := map[string]string{}
	for _, jar := range zkinstall.WithDependencies(inst.ClassPath) {
		jars[jar] = ""
	}
	return p.Provide(ctx, jars)
}

func (p *placedOnHosts) provideDeclared(ctx context.Context, program *declared.Program) error {
	files, err := program.Copies()
	err = cmp.Or(err, p.Provide(ctx, files))
	if others := p.Substitutes(files); others != nil {
		_, checksum := program.Versions()
		p.versions[results.ChecksumKey(program.Name)] = fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, checksum, others)))
	}
	if err != nil || program.Version == nil {
		return err
	}
	outputs, err := p.Outputs(declared.VersionTimeout, program.VersionCommand)
	if err != nil {
		return fmt.Errorf("the command for its version failed: %w", err)
	}
	for i := range outputs {
		outputs[i] = declared.VersionIn(outputs[i])
	}
	p.setVersion(results.VersionKey(program.Name), outputs[:len(p.described)])
	return nil
}

// setVersion lists all versions if the hosts differ.
func (p *placedOnHosts) setVersion(of string, versions []string) {
	slices.Sort(versions)
	p.versions[of] = strings.Join(slices.Compact(versions), " and ")
}

// openOnHosts creates the network of the worker's cell, with its disks.
func (w *liveWorker) openOnHosts(seed uint64) (_ lan.Network, err error) {
	if why := w.cell.hosts.whyNot; why != "" {
		return nil, errors.New(why)
	}
	w.remote, err = w.cell.hosts.NewNetwork(lan.Config{Network: networkConfig(&w.cell.Settings), Seed: seed}, w.cell.delaysSyncs())
	if err != nil {
		return nil, err
	}
	if w.cell.delaysSyncs() {
		w.handler.schedule.State.HasDelayed = w.remote.HasDelayed
	}
	w.handler.planner = w.remote
	return w.remote, nil
}

// watchHosts is like watchMachine. It takes the worst value of any host.
func (w *liveWorker) watchHosts(clusters func() int) (stop func() machineLoad) {
	stopWatching := w.remote.Watch()
	return func() machineLoad {
		count := clusters()
		report, timing := stopWatching(count)
		load := report.Load
		return machineLoad{pressure: load.Pressure, coreWait: load.CoreWait, late: load.Late, clusters: count,
			timing: &timing, hosts: report}
	}
}

// reportHosts fills the columns of a trial on hosts. What is off by more than a millisecond counts like late packets.
func (m *machineLoad) reportHosts(row *results.Trial) {
	ms := func(d time.Duration) results.Number { return results.Number(float64(d) / float64(time.Millisecond)) }
	t := m.timing
	row.ClockError, row.RealLoss = ms(t.ClockError+t.Missed), results.Number(m.hosts.Loss)
	row.SilenceMS, row.HostProblem = ms(m.hosts.Silence), m.hosts.Problem
	if t.FaultLate > 0 {
		row.FaultLate = ms(t.FaultLate)
	}
	if off := ms(max(t.Missed, t.Waited)); off > 1 && !(row.LateMS > off) {
		row.LateMS = off
	}
}
