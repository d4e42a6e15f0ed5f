package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/hosts"
	"raftzab/bench/live/lan"
	"raftzab/bench/run"
	"raftzab/experiments/exit"
)

func hostsFlag(cmd *cobra.Command, purpose string) {
	cmd.Flags().String("hosts", "", purpose+"; a `list` of names for ssh, each with an optional =ADDRESS for the servers' traffic")
}

// parseHosts returns nil without the flag.
func parseHosts(cmd *cobra.Command) ([]hosts.Target, error) {
	if !cmd.Flags().Changed("hosts") {
		return nil, nil
	}
	list, _ := cmd.Flags().GetString("hosts")
	targets, err := hosts.ParseTargets(list)
	if err != nil {
		return nil, exit.Errorf(exit.Usage, "--hosts: %w", err)
	}
	return targets, nil
}

// A hostsCheckup holds the results of doctor --hosts.
type hostsCheckup struct {
	verdict string
	facts   []lan.Fact
	fails   bool // a run on these hosts would be refused
}

// leastHosts is the size of the smallest cluster that survives the failure of its leader.
const leastHosts = 3

func checkHosts(ctx context.Context, targets []hosts.Target) (*hostsCheckup, error) {
	set, err := hosts.Connect(ctx, targets, func() {})
	if err == nil {
		defer set.Close()
	}
	switch {
	case ctx.Err() != nil:
		return nil, run.ErrInterrupted
	case err != nil:
		return nil, fmt.Errorf("--hosts: %w", err)
	}
	count := lan.Fact{Name: "hosts", State: fmt.Sprint(set.Len()), Meaning: "each server of a cluster needs its own"}
	if set.Len() < leastHosts {
		count.State += ", too few for a failover"
		count.Remedy = fmt.Sprintf("name at least %d, or as many as the scenario has servers", leastHosts)
	}
	c := &hostsCheckup{facts: slices.Concat(set.Problems(), set.Advice(), set.NetworkAdvice(), []lan.Fact{count})}
	for _, h := range set.Describe(set.Len()) {
		c.facts = append(c.facts, lan.Fact{Name: "host " + h.Name, Meaning: hosts.Meaning,
			State: fmt.Sprintf("%s, %d cores; one-way delay %.2f ms to this machine, up to %.2f ms to other hosts; "+
				"clock offset %+.3f ± %.3f ms",
				h.Address, h.Machine.Cores, h.ClientDelayMS, slices.Max(h.DelaysMS), h.ClockOffsetMS, h.ClockErrorMS)})
	}
	java := set.Java("")
	for _, f := range slices.DeleteFunc(zookeeper.Facts(), func(f lan.Fact) bool { return !hasFailed(f) }) {
		f.Name += " on this machine" // from which the hosts get their jars
		java = append(java, f)
	}
	c.facts = append(c.facts, java...)
	disks, err := set.Disks()
	for _, d := range disks {
		f := lan.Fact{Name: "fsync", State: d.Summary, Meaning: "live servers wait for it", Remedy: fsyncRemedy(d.Median)}
		if hasFailed(f) {
			f.Remedy += "\nto set it, " + hosts.HowToSet("TMPDIR")
		}
		c.facts = append(c.facts, f)
	}
	switch {
	case set.Problems() != nil:
		c.verdict, c.fails = "Real servers do not run on these hosts yet.", true
		return c, nil // a later error would only hide the problems
	case slices.ContainsFunc(java, hasFailed):
		c.verdict = fmt.Sprintf("Real servers, except ZooKeeper, run on these hosts, in clusters of up to %d.", set.Len())
	default:
		c.verdict = fmt.Sprintf("Real servers run on these hosts, in clusters of up to %d.", set.Len())
	}
	return c, cmp.Or(set.Err(), err)
}

func (c *hostsCheckup) print(out io.Writer) error {
	fmt.Fprintf(out, "%s\n\n", c.verdict)
	printRemedies(out, slices.DeleteFunc(slices.Clone(c.facts), func(f lan.Fact) bool { return !hasFailed(f) }))
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, f := range slices.DeleteFunc(c.facts, hasFailed) {
		fmt.Fprintf(w, "%s\t%s\n", f.Name, f.State)
	}
	return w.Flush()
}

// doctorHosts runs doctor --hosts.
func doctorHosts(cmd *cobra.Command, targets []hosts.Target, asJSON bool) error {
	if cmd.Flags().Changed("out") {
		return exit.Errorf(exit.Usage, "--out names a directory of this machine; servers on --hosts write to the TMPDIR of their host")
	}
	c, err := checkHosts(cmd.Context(), targets)
	switch {
	case err != nil:
		return err
	case asJSON:
		err = printJSON(cmd.OutOrStdout(), map[string]any{"checks": c.facts})
	default:
		err = c.print(cmd.OutOrStdout())
	}
	if err == nil && c.fails {
		return exit.Silent(exit.Environment)
	}
	return err
}
