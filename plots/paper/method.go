package paper

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/catalog"
	"raftzab/internal/study/store"
	"raftzab/plots/figure"
	"raftzab/plots/report"
	"raftzab/results"
)

const generatedNote = "% Written by raftzab paper. To change this text, copy it into the folder text, and load the copy in raftzab.tex.\n"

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
	fmt.Fprintf(&b, "\\paragraph{Statistics.} Intervals are 95\\,\\%% confidence intervals. They need at least %d trials. ", results.LeastForInterval)
	b.WriteString("Quantiles have intervals from order statistics, shares have modified Wilson intervals, " +
		"and means have Student's intervals with a correction for skewness. " +
		"Differences and ratios combine these intervals by the method of variance estimates recovery. " +
		"Trials that share a start of the servers count as one cluster. ")
	b.WriteString("A trial that reaches the time limit is \\emph{censored}: only a lower bound of its time is known. " +
		"A statistic that such trials can change is given by its bounds. Each caption states the number of trials.\n\n")
	b.WriteString("\\subsection{Settings}\n\n")
	for _, s := range main {
		s.writeSettings(&b)
	}
	return b.String()
}

// writeSystems writes a paragraph on the simulated systems and one on the real ones.
func writeSystems(b *strings.Builder, main []*scenario) {
	titles := map[string][]string{} // by mode
	var machines []string
	var measured []figure.Measured
	for _, s := range main {
		for _, c := range s.data.Manifest.Cells {
			titles[c.Mode] = appendNew(titles[c.Mode], titleOf(&c))
		}
		for _, c := range s.data.Run.Cells {
			if m := s.data.OriginOf(&c).Machine; c.Mode == "live" {
				machines = appendNew(machines, fmt.Sprintf("%s, %d cores, %s/%s, kernel %s", m.CPU, m.Cores, m.OS, m.Arch, m.Kernel))
			}
		}
		measured = append(measured, figure.MeasuredIn(s.data, nil)...)
	}
	if sim := titles["sim"]; sim != nil {
		fmt.Fprintf(b, "\\paragraph{Simulation.} We ran %s in virtual time, with models of the network, the disks and the processors. ", prose(andList(sim)))
		b.WriteString("A seed determines the random numbers of these models.\n\n")
	}
	if live := titles["live"]; live != nil {
		fmt.Fprintf(b, "\\paragraph{Real processes.} We ran %s as real processes.", prose(andList(live)))
		if machines != nil {
			fmt.Fprintf(b, " All servers and clients of a trial shared one machine (%s).", prose(strings.Join(machines, "; or ")))
		}
		if who := figure.OnRelay(measured); who != "" {
			fmt.Fprintf(b, " For %s, a user-space TCP relay injected the delays and network faults, and emulated "+
				"TCP's congestion window and retransmission timers.", prose(who))
		}
		if versions := figure.Products(measured); versions != nil {
			fmt.Fprintf(b, " We measured %s.", prose(andList(versions)))
		}
		b.WriteString("\n\n")
	}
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
	fmt.Fprintf(b, "\\paragraph{%s}(Section~\\ref{sec:%s}.) %s", prose(s.title), s.key, prose(s.trialsText()))
	if n := s.data.Run.Deferred; n > 0 {
		fmt.Fprintf(b, " Of the live trials, %d did not fit into the time budget.", n)
	} else if m.Interrupted {
		b.WriteString(" The run was interrupted, so some of these trials are missing.")
	}
	var notRun []string
	for _, l := range s.data.Run.LeftOut {
		who := l.System
		if slices.ContainsFunc(s.data.Run.Cells, func(c results.CellRun) bool { return c.Mode == l.Mode && c.System == l.System }) {
			who = "some settings of " + who
		}
		notRun = appendNew(notRun, " "+prose(fmt.Sprintf("Not run: %s (%s).", who, l.Mode)))
	}
	b.WriteString(strings.Join(notRun, ""))
	conditions := (&report.Scenario{Data: s.data}).Conditions()
	conditions = append(conditions, s.sweeps(fmt.Sprint(conditions))...)
	conditions = append(conditions, report.Condition{What: "seed and commit", Is: fmt.Sprintf("%d; %.12s", m.Seed, m.Commit)})
	b.WriteString("\n\n{\\footnotesize\\raggedright\\leftskip=1.15in\\smallskip\n")
	for _, c := range conditions {
		b.WriteString(settingLine(c.What, prose(c.Is)))
	}
	b.WriteString(settingLine("command", `\texttt{`+prose(store.Command(s.data))+"}") + "}\n\n")
}

// settingLine returns a line of the list of settings. Unlike a table, the list can continue in the next column.
func settingLine(name, tex string) string {
	return `\noindent\llap{\makebox[1.15in][l]{\emph{` + prose(name) + `}}}` + tex + "\\par\n"
}

// trialsText states the systems and the numbers of trials of each mode.
func (s *scenario) trialsText() string {
	var sentences []string
	for _, mode := range [][2]string{{"sim", "Simulated"}, {"live", "Real"}, {"conversation", "Scripted"}} {
		var titles []string
		var trials []int
		for _, c := range s.data.Manifest.Cells {
			if c.Mode == mode[0] {
				titles, trials = appendNew(titles, titleOf(&c)), append(trials, c.Trials)
			}
		}
		if titles == nil {
			continue
		}
		count := strconv.Itoa(slices.Min(trials))
		if most := slices.Max(trials); most > slices.Min(trials) {
			count += " to " + strconv.Itoa(most)
		}
		sentences = append(sentences, fmt.Sprintf("%s: %s, with n = %s for each combination.", mode[1], andList(titles), count))
	}
	if shard := s.data.Manifest.Shard; shard != "" {
		sentences = append(sentences, "Only part "+shard+" of these trials ran.")
	}
	return strings.Join(sentences, " ")
}

// sweeps returns the cases and the swept keys. It omits the values of a key if they are durations
// that the given text has.
func (s *scenario) sweeps(shown string) (all []report.Condition) {
	var cases, keys []string
	for _, c := range s.data.Manifest.Cells {
		cases = appendNew(cases, c.Case)
		for _, x := range c.Swept {
			keys = appendNew(keys, x.Key)
		}
	}
	if len(cases) > 1 {
		all = append(all, report.Condition{What: "cases", Is: shortList(cases, 8)})
	}
	for _, key := range keys {
		var values []string
		for _, c := range s.data.Manifest.Cells {
			if i := slices.IndexFunc(c.Swept, func(x results.Setting) bool { return x.Key == key && x.Value != "" }); i >= 0 {
				values = appendNew(values, c.Swept[i].Value)
			}
		}
		if slices.ContainsFunc(values, func(v string) bool { return !strings.HasSuffix(v, "s") || !strings.Contains(shown, v) }) {
			key += " = " + shortList(values, 8)
		}
		all = append(all, report.Condition{What: "varied", Is: key})
	}
	return all
}
