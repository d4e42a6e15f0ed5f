package paper

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/experiments/store"
	"raftzab/internal/catalog"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/prose"
	"raftzab/plots/describe"
	"raftzab/plots/figure"
)

const generatedNote = "% Written by raftzab paper. To change this text, copy it into the directory text, and load the copy in raftzab.tex.\n"

// methodOf returns the method section. It describes the main scenarios from the settings of their runs. The
// argument total is the number of all scenarios.
func methodOf(main []*scenario, total int) string {
	var b strings.Builder
	b.WriteString(generatedNote + "\\section{Method}\n\nWe measured with raftzab, a testbed for Raft and Zab. ")
	b.WriteString("A \\emph{scenario} fixes the servers, the network, the clients and the faults. Each combination of its settings runs in many \\emph{trials}.")
	if total > len(main) {
		fmt.Fprintf(&b, " This paper shows %d of %d scenarios. The appendix has all of them.", len(main), total)
	}
	b.WriteString("\n\n")
	writeSystems(&b, main)
	fmt.Fprintf(&b, "\\paragraph{Statistics.} Intervals are 95\\%% confidence intervals. They need at least %d trials. ",
		results.LeastForInterval)
	b.WriteString("Quantiles have intervals from order statistics, proportions have modified Wilson intervals, " +
		"and means have Student's intervals with a correction for skewness. " +
		"Differences and ratios combine these intervals by our own variant of the method of variance estimates recovery (MOVER), " +
		"which adds a term for the error that paired trials have in common. " +
		"Trials that share a cluster start are treated as one correlated group. ")
	b.WriteString("A trial that reaches the time limit is \\emph{censored}: only a lower bound of its time is known. " +
		"A statistic that such trials can change is given by its bounds. Each caption states the number of trials.\n\n")
	b.WriteString("\\subsection{Settings}\n\nA setting has its default value wherever none is listed. " +
		"A range of times stands for a uniform distribution. " +
		"Rows marked Raft or Zab apply to all implementations of that protocol, unless they name some. " +
		"Faults are listed in the order of their mean times, which are counted from the start of a trial; " +
		"a number in square brackets is the position of a fault in the scenario file. " +
		"A trial with an observation time ends that long after the first fault, or after the warm-up if there is none. " +
		"Workload statistics start at the end of the warm-up, unless they are listed as measured from the fault.")
	var lists strings.Builder
	for _, s := range main {
		s.writeSettings(&lists)
	}
	for _, term := range terms {
		if regexp.MustCompile(term.pattern).MatchString(lists.String()) {
			b.WriteString(" " + term.definition)
		}
	}
	if anySettings(main, hasPartition) {
		b.WriteString(" Partition groups list server IDs; if a fault says which server 1 is, " +
			"the other numbers are the remaining voters in random order.")
	}
	if anySettings(main, hasDrift) {
		b.WriteString(" A clock with positive drift runs fast.")
	}
	return b.String() + "\n\n" + lists.String()
}

func anySettings(all []*scenario, match func(*settings.Settings) bool) bool {
	matches := func(c results.Cell) bool { return match(settings.Of(c.Settings)) }
	return slices.ContainsFunc(all, func(s *scenario) bool { return slices.ContainsFunc(s.data.Manifest.Cells, matches) })
}

func hasPartition(s *settings.Settings) bool {
	return slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.Groups != nil })
}

func hasDrift(s *settings.Settings) bool {
	return s.Raft.ClockDrift != 0 || slices.ContainsFunc(s.Faults, func(f settings.FaultSpec) bool { return f.Drift != 0 }) ||
		slices.ContainsFunc(s.Nodes, func(n settings.Node) bool { return n.ClockDrift != 0 })
}

// terms defines the values of keys that the lists of settings can contain. The patterns have only words of a scenario file.
var terms = []struct{ pattern, definition string }{
	{`{timeouts}.*given`, `\emph{Given} timeouts are used as listed, without matching them across systems.`},
	{`{timeouts}.*matched`, `With \emph{matched} timeouts, Zab's tick times syncLimit equals Raft's mean election timeout.`},
	{`{timeouts}.*defaults`, `With \emph{defaults}, each system uses the default timeouts of its product.`},
	{`{conditions}.*equal`, `\emph{Equal} conditions replace defaults that differ between the systems, ` +
		`such as timeouts and writer placement; the resulting values are listed.`},
}

// writeSystems writes a paragraph on the simulated systems and one on the real ones.
func writeSystems(b *strings.Builder, main []*scenario) {
	titles := map[string][]string{} // by mode
	var machines, onHosts, unseeded []string
	var measured []figure.Measured
	for _, s := range main {
		for _, c := range s.data.Manifest.Cells {
			titles[c.Mode] = lists.AppendNew(titles[c.Mode], titleOf(&c))
			if results.RepeatOf(c.Mode, c.System) == results.Distribution {
				unseeded = lists.AppendNew(unseeded, titleOf(&c))
			}
		}
		for _, c := range s.data.Run.Cells {
			if origin := s.data.OriginOf(&c); c.Mode == "live" && origin.Hosts == nil {
				machines = lists.AppendNew(machines, describeMachine(origin.Machine))
			}
		}
		if where := analysis.HostsOf(s.data, nil); where != nil {
			var kinds []string
			for _, m := range where.Machines {
				kinds = lists.AppendNew(kinds, describeMachine(m))
			}
			onHosts = append(onHosts, fmt.Sprintf("In %s, %s. Each host ran one server (%s), "+
				"and their packets passed through a user-space tunnel.",
				s.data.Manifest.Scenario, where.Sentence("the emulated delay"), strings.Join(kinds, "; or ")))
		}
		measured = append(measured, figure.MeasuredIn(s.data, nil)...)
	}
	if sim := titles["sim"]; sim != nil {
		fmt.Fprintf(b, "\\paragraph{Simulation.} We ran %s in virtual time, with models of the network, the disks and the processors. ", asTeX(prose.List(sim)))
		if unseeded == nil {
			b.WriteString("The simulation is deterministic for a given seed.\n\n")
		} else {
			fmt.Fprintf(b, "A seed drives these models, but trials of %s also depend on the Go scheduler, "+
				"so only their distribution is reproducible.\n\n", asTeX(prose.List(unseeded)))
		}
	}
	if live := titles["live"]; live != nil {
		fmt.Fprintf(b, "\\paragraph{Real processes.} We ran %s as real processes.", asTeX(prose.List(live)))
		all := " All"
		for _, sentences := range onHosts {
			b.WriteString(" " + asTeX(sentences))
			all = " Otherwise, all"
		}
		if machines != nil {
			fmt.Fprintf(b, "%s servers and clients of a trial shared one machine (%s).", all, asTeX(strings.Join(machines, "; or ")))
		}
		if who := figure.OnRelay(measured); who != "" {
			fmt.Fprintf(b, " For %s, a user-space TCP relay injected the delays and network faults, and emulated "+
				"TCP's congestion window and retransmission timers.", asTeX(who))
		}
		if versions := figure.Products(measured); versions != nil {
			fmt.Fprintf(b, " We measured %s.", asTeX(prose.List(versions)))
		}
		b.WriteString("\n\n")
	}
}

func describeMachine(m results.Machine) string {
	return fmt.Sprintf("%s, %d cores, %s/%s, kernel %s", m.CPU, m.Cores, m.OS, m.Arch, m.Kernel)
}

func titleOf(c *results.Cell) string {
	if catalog.IsModel(c.System, c.Mode) {
		return catalog.TitleIn(c.System, c.Mode)
	}
	return c.Title()
}

// writeSettings writes a paragraph with the trials, the settings and the command of a scenario.
func (s *scenario) writeSettings(b *strings.Builder) {
	m := &s.data.Manifest
	fmt.Fprintf(b, "\\paragraph{%s}(Section~\\ref{sec:%s}.)", asTeX(s.title), s.key)
	if m.Shard != "" {
		b.WriteString(" Only one shard of the trials ran.")
	}
	if n := s.data.Run.Missing(); n > 0 {
		fmt.Fprintf(b, " Of the live trials, %d did not fit into the time budget.", n)
	} else if analysis.WasStopped(s.data) {
		b.WriteString(" The run was interrupted, so some trials are missing.")
	}
	var notRun []string
	for _, l := range s.data.Run.LeftOut {
		who := l.System
		if slices.ContainsFunc(s.data.Run.Cells, func(c results.CellRun) bool { return c.Mode == l.Mode && c.System == l.System }) {
			who = "some settings of " + who
		}
		notRun = lists.AppendNew(notRun, " "+asTeX(fmt.Sprintf("Not run: %s (%s).", who, l.Mode)))
	}
	b.WriteString(strings.Join(notRun, ""))
	b.WriteString("\n\n{\\footnotesize\\raggedright\\leftskip=1.15in\\smallskip\n")
	rows := describe.Of(m, m.Cells).Rows()
	for i, row := range rows {
		if i > 0 && row.What == rows[i-1].What {
			row.What = ""
			b.WriteString(`\vskip2pt`)
		}
		b.WriteString(settingLine(row.What, asTeX(row.Is)))
	}
	b.WriteString(settingLine("seed and commit", asTeX(fmt.Sprintf("%d; %.12s", m.Seed, m.Commit))))
	b.WriteString(settingLine("command", `\texttt{`+asTeX(store.Command(s.data))+"}") + "}\n\n")
}

// settingLine returns a line of the list of settings. Unlike a table, the list can continue in the next column. A label
// that is wider than its column pushes the text to the right.
func settingLine(name, tex string) string {
	return `\noindent\hskip-1.15in\sbox0{\emph{` + asTeX(name) + `}\enspace}\ifdim\wd0<1.15in\wd0=1.15in\fi\box0{}` + tex + "\\par\n"
}
