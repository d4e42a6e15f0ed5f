package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftzab/bench/run"
	"raftzab/experiments/conclusion"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/terminal"
	"raftzab/plots/describe"
	"raftzab/plots/figure"
)

// An answer has the numbers of the first figure of a main scenario.
type answer struct {
	scenario *scenario.Scenario
	*conclusion.Question
}

// readAnswer returns the answer of the results in dir, or nil if they have none.
func readAnswer(s *scenario.Scenario, dir string) *answer {
	d, err := results.Load(dir)
	if err != nil {
		return nil
	}
	if q := conclusion.QuestionOf(d); q != nil {
		return &answer{s, q}
	}
	return nil
}

// answerParts selects the tables of an answer.
type answerParts int

const (
	bothModes answerParts = iota
	onlySimulated
	onlyReal
)

// print prints a few points of the figure, and how Raft and Zab differ at these points.
func (a *answer) print(out io.Writer, parts answerParts) {
	question := a.scenario.Question
	fmt.Fprintf(out, "%s\n%s\n", question, strings.Repeat("=", len(question)))
	if parts != onlyReal && a.has(run.Sim) {
		terminal.PrintIndented(out, "", "", conditionsOf(a.scenario))
		for i := range a.Panels {
			p := &a.Panels[i]
			printPanel(out, p, p.Heading(), p.RealPosition())
		}
		fmt.Fprintln(out)
	}
	if parts != onlySimulated && a.has(run.Live) {
		a.PrintReal(out)
	}
	for _, w := range a.Warnings {
		terminal.PrintWrapped(out, "note: "+w.String())
	}
}

func (a *answer) has(mode run.Mode) bool { return a.Panels[0].Positions(string(mode)) != nil }

// answerLegend explains the tables of an answer.
const answerLegend = `
Raft and Zab are our two implementations. hashicorp/raft also uses Raft, and ZooKeeper uses Zab.
Lower is better. "real" means real processes on this machine, and "-" means not measured.
Brackets give 95% confidence intervals, which need six trials; n is the number of trials.
We state a difference only if its interval excludes 0.

`

// conditionsOf describes the settings on which the answer of a main scenario depends, apart from the swept one.
func conditionsOf(s *scenario.Scenario) string {
	x := &s.Cells[0].Settings
	text := fmt.Sprintf("There are %d servers.", x.Cluster.Voters)
	if !slices.Contains(s.SweptKeys, "network.delay") {
		text += fmt.Sprintf(" The one-way delay is %s.", settings.TimeInWords(x.Network.Delay.String()))
	}
	switch w := &x.Workload; {
	case w.Clients > 0:
		return text + fmt.Sprintf(" Clients write to the leader %s times a second. Our Raft and hashicorp/raft announce a commit "+
			"with the next write or when a timer expires, whereas our Zab, ZooKeeper and etcd announce it immediately.",
			number.Format(w.Rate*(1-w.Reads)))
	case slices.Contains(s.SweptKeys, "raft.election_timeout"):
		return text + " Raft draws its timeout between the minimum and twice the minimum, and Zab's timeout is the mean of that " +
			"range. After a crash, Zab and ZooKeeper react to the closed connections without waiting for their timeout."
	}
	return text + fmt.Sprintf(" Raft's election timeout is %s. A round is one attempt to elect a leader. "+
		"A Raft server votes once per round, but a Zab server can change its vote.", describe.Timeout(x, "raft", "raft"))
}

// printPanel prints the simulated points at both ends of the axis and at a position between them, with a row for each system.
// Below the table it compares Raft and Zab.
func printPanel(out io.Writer, p *conclusion.Panel, heading string, between float64) {
	var positions []float64
	columns := []terminal.Column{{Header: "system"}}
	all := p.Positions(string(run.Sim))
	for i, x := range all {
		if i == 0 || i == len(all)-1 || x == between {
			positions = append(positions, x)
			columns = append(columns, terminal.Column{Header: number.Format(x) + " ms, simulated"})
		}
	}
	addRow := func(name string, text func(x float64) string) {
		columns[0].Texts = append(columns[0].Texts, name)
		for i, x := range positions {
			columns[1+i].Texts = append(columns[1+i].Texts, text(x))
		}
	}
	for _, series := range p.Series {
		if series.Mode == string(run.Sim) {
			addRow(figure.SystemName(series.System), func(x float64) string { return p.Format(p.Point(series.System, series.Mode, x)) })
		}
	}
	addRow("(trials)", func(x float64) string { return trialsAt(p, x) })
	fmt.Fprintf(out, "\n%s\n", heading)
	fmt.Fprintf(out, "%*s%s:\n", columns[0].Width(), "", strings.TrimSuffix(p.XAxis, " (ms)"))
	terminal.PrintColumns(out, columns)
	var findings []string
	for _, x := range positions {
		if finding := p.RaftAgainstZab(x); finding != "" {
			findings = append(findings, "at "+number.Format(x)+" ms, "+finding)
		}
	}
	if findings != nil {
		terminal.PrintHanging(out, "=> ", "Our Raft vs. our Zab, simulated: "+strings.Join(findings, "; ")+".")
	}
}

// trialsAt returns the numbers of simulated trials that the systems have at a position.
func trialsAt(p *conclusion.Panel, x float64) string {
	var counts []int
	for _, series := range p.Series {
		if point := p.Point(series.System, string(run.Sim), x); point != nil {
			counts = append(counts, point.Values[0].N)
		}
	}
	if slices.Min(counts) < slices.Max(counts) {
		return fmt.Sprint(slices.Min(counts), " to ", slices.Max(counts))
	}
	return fmt.Sprint(counts[0])
}
