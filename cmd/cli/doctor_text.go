package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"raftzab/bench/baseline/zookeeper"
	"raftzab/bench/live/lan"
	"raftzab/internal/machine/zkinstall"
)

// print prints the verdict, the remedies, and a table of the main checks or of all checks.
func (c *checkup) print(out io.Writer, verbose bool) error {
	fmt.Fprintf(out, "%s\n\n", c.verdict())
	printRemedies(out, c.problems())
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	if verbose {
		for _, f := range c.facts() {
			fmt.Fprintf(w, "%s\t%s; %s\n", f.Name, f.State, f.Meaning)
		}
		return w.Flush()
	}
	fmt.Fprintf(w, "%s\t%s\n", c.program.Name, c.program.State)
	for _, s := range c.systems {
		fmt.Fprintf(w, "%s\t%s\n", s.Name, s.brief)
	}
	for _, f := range slices.DeleteFunc(slices.Clone(c.software), hasFailed) {
		fmt.Fprintf(w, "%s\t%s; %s\n", f.Name, f.State, f.Meaning) // scripts read the version up to the semicolon
	}
	for _, f := range slices.DeleteFunc(slices.Clone(c.machine), hasFailed) {
		fmt.Fprintf(w, "%s\t%s\n", f.Name, f.State)
	}
	fmt.Fprintln(w, "\n--verbose shows all checks and what they affect.")
	return w.Flush()
}

func hasFailed(f lan.Fact) bool { return f.Remedy != "" }

// verdict says what runs on this machine.
func (c *checkup) verdict() string {
	servers := "Real servers, including ZooKeeper,"
	if slices.ContainsFunc(c.software, hasFailed) {
		servers = "Real servers, except ZooKeeper,"
	}
	switch {
	case c.noNetwork == nil:
		return "Simulations work. " + servers + " run with delays and network faults."
	case c.hasRelay:
		return "Simulations work. " + servers + " run with delays and partitions, over the relay.\n" +
			"Only packet loss, bandwidth limits and other servers, such as etcd, need the packet switch."
	case c.hasLoopback:
		return "Simulations work. " + servers + " run only on loopback (loopback = true),\nwithout delays or network faults."
	}
	return "Simulations work. Real servers do not run here."
}

// problems returns the failed checks that the user can act on now, the most important one first. It omits a check that fails only
// because another check fails.
func (c *checkup) problems() []lan.Fact {
	network := slices.DeleteFunc(slices.Clone(c.network), func(f lan.Fact) bool {
		return !hasFailed(f) || f.Name == "user namespaces" // the check of the faulty network names them if they are needed
	})
	if c.noNetwork != nil {
		network = network[:min(1, len(network))] // the later checks repeat the cause, or matter only with that network
		if !c.hasLoopback {
			return network
		}
		if c.hasRelay && len(network) > 0 {
			network[0].Name = "packet switch (optional)"
		}
	}
	all := slices.Concat(network, c.software, c.machine)
	for _, s := range c.systems {
		if strings.Contains(s.Remedy, "raftzab-"+s.Name) { // the name of a product's server program
			all = append(all, lan.Fact{Name: s.Name, State: "not built (optional)",
				Remedy: "run make servers in a clone (and make install again); for an installed server, see raftzab init --help"})
		}
	}
	return slices.DeleteFunc(all, func(f lan.Fact) bool { return !hasFailed(f) })
}

// printRemedies prints each remedy once, below all problems that it solves.
func printRemedies(out io.Writer, problems []lan.Fact) {
	printed := map[string]bool{}
	for _, p := range problems {
		if printed[p.Remedy] {
			continue
		}
		printed[p.Remedy] = true
		for _, f := range problems {
			if f.Remedy == p.Remedy {
				fmt.Fprintf(out, "%s: %s\n", f.Name, f.State)
			}
		}
		fmt.Fprintf(out, "  to fix it: %s\n\n", strings.ReplaceAll(p.Remedy, "\n", "\n             "))
	}
}

// printZooKeeper names the ZooKeeper that live trials will use and its known data-loss bugs, or says why there is none.
func printZooKeeper(out io.Writer) {
	if found, err := zookeeper.Find(); err == nil {
		fmt.Fprintf(out, "ZooKeeper %s (Java %s) has %s\n", found.ZooKeeperVersion, found.JavaVersion, zkinstall.DescribeBugs(found.ZooKeeperVersion))
	} else {
		fmt.Fprintln(out, "ZooKeeper is skipped:", err)
	}
}
