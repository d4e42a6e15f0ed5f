package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftzab/bench/metric"
	"raftzab/bench/run"
	"raftzab/internal/scenario"
	"raftzab/plots/figure"
	"raftzab/results"
)

// printAnswer prints the answer of a main scenario: a few points of its figure, and which of Raft and Zab is
// better at these points. It prints nothing if it returns an error.
func printAnswer(out io.Writer, s *scenario.Scenario, dir string) error {
	d, err := results.Load(dir)
	if err != nil {
		return err
	}
	if d.Manifest.Interrupted {
		return run.ErrInterrupted
	}
	file, err := figure.Read(string(s.Text))
	if err != nil {
		return err
	}
	source, f := figure.NewSource(d, file), file.Figures[0]
	expressions, labels := f.Measures, f.Labels
	if f.Y != "" {
		expressions = []string{f.Y}
	}
	var tables strings.Builder
	for i, expression := range expressions {
		f.Y, f.Measures, f.Labels = expression, nil, labels[min(i, len(labels)):]
		panels, err := source.Panels(&f)
		if err != nil {
			return err
		}
		for _, p := range panels {
			if !slices.ContainsFunc(p.Series, func(x figure.Series) bool { return x.Unforwarded }) { // otherwise the writers differ
				printPanel(&tables, &p, labelledHeading(expression, p.Axis))
			}
		}
	}
	fmt.Fprintf(out, "%s\n%s\n", s.Question, strings.Repeat("=", len(s.Question)))
	printIndented(out, "", "", conditionsOf(s))
	fmt.Fprintln(out, tables.String())
	if strings.Contains(tables.String(), "!") {
		fmt.Fprintln(out, disturbedNote)
	}
	return nil
}

// answerLegend explains the tables of printAnswer.
const answerLegend = `Raft and Zab are this project's implementations. hashicorp/raft uses Raft, and ZooKeeper uses Zab.
"real" rows come from real processes on this machine. Lower numbers are better. Brackets hold 95 % intervals, which need
six trials. A protocol is called better only if the two intervals do not overlap.`

// conditionsOf describes the settings on which the answer of a main scenario depends, apart from the swept one.
func conditionsOf(s *scenario.Scenario) string {
	x := &s.Cells[0].Settings
	text := fmt.Sprintf("There are %d servers.", x.Cluster.Voters)
	if !slices.Contains(s.SweptKeys, "network.delay") {
		text += fmt.Sprintf(" The one-way delay is %s.", figure.Plain(x.Network.Delay.String()))
	}
	switch w := &x.Workload; {
	case w.Clients > 0:
		return text + fmt.Sprintf(" Clients write %d keys, each %s times a second. With fewer writes per key, fewer reads are stale.",
			w.Keys, formatNumber(w.Rate*(1-w.Reads)/float64(w.Keys)))
	case slices.Contains(s.SweptKeys, "raft.election_timeout"):
		text += " Raft draws its timeout between the minimum and twice the minimum."
	default:
		text += fmt.Sprintf(" Raft's election timeout is %s.", figure.Plain(x.Raft.ElectionTimeout.String()))
	}
	return text + " Zab's timeout is the mean of Raft's."
}

// An answerRow is a position on the horizontal axis of a figure, in one mode.
type answerRow struct {
	mode run.Mode
	x    float64
}

// printPanel prints a table with a column for each system, and below it the comparison of Raft and Zab.
func printPanel(out io.Writer, p *figure.Panel, heading string) {
	scale := 1.0
	if !p.Milliseconds { // a share
		scale, heading = 100, heading+" (%)"
	}
	rows := answerRows(p)
	names, systems := []column{{header: p.XAxis}, {header: "servers"}, {header: "trials"}}, []column{}
	for _, r := range rows {
		names[0].texts = append(names[0].texts, formatNumber(r.x))
		names[1].texts = append(names[1].texts, map[run.Mode]string{run.Sim: "simulated", run.Live: "real"}[r.mode])
		names[2].texts = append(names[2].texts, trialsIn(p, r))
	}
	for i, series := range p.Series {
		if i > 0 && p.Series[i-1].System == series.System {
			continue
		}
		c := column{header: figure.SystemName(series.System), required: true}
		for _, r := range rows {
			c.texts = append(c.texts, formatPoint(pointOf(p, series.System, r), scale))
		}
		systems = append(systems, c)
	}
	fmt.Fprintf(out, "\n%s\n", strings.TrimSuffix(strings.ToUpper(heading[:1])+heading[1:]+": "+p.Title, ": "))
	printTable(out, names, systems, false)
	if text := compareProtocols(p, rows); text != "" {
		printHanging(out, "=> ", text)
	}
}

// answerRows chooses the middle live point of a panel. It adds the simulated points at the same position and at
// both ends of the axis.
func answerRows(p *figure.Panel) (rows []answerRow) {
	positions := map[run.Mode][]float64{}
	for _, series := range p.Series {
		for _, point := range series.Points {
			positions[run.Mode(series.Mode)] = append(positions[run.Mode(series.Mode)], point.X)
		}
	}
	sim, live := positions[run.Sim], positions[run.Live]
	slices.Sort(sim)
	slices.Sort(live)
	sim, live = slices.Compact(sim), slices.Compact(live)
	for i, x := range sim {
		if i == 0 || i == len(sim)-1 || len(live) > 0 && x == live[len(live)/2] {
			rows = append(rows, answerRow{run.Sim, x})
		}
	}
	if len(live) > 0 {
		rows = append(rows, answerRow{run.Live, live[len(live)/2]})
	}
	return rows
}

// pointOf returns the point of a system in a row, or nil.
func pointOf(p *figure.Panel, system string, r answerRow) *figure.Point {
	for _, series := range p.Series {
		for i, point := range series.Points {
			if series.System == system && series.Mode == string(r.mode) && point.X == r.x {
				return &series.Points[i]
			}
		}
	}
	return nil
}

// trialsIn returns the least number of trials that a system has in a row. It appends "+" if others have more.
func trialsIn(p *figure.Panel, r answerRow) string {
	var counts []int
	for _, series := range p.Series {
		if point := pointOf(p, series.System, r); point != nil {
			counts = append(counts, point.Values[0].N)
		}
	}
	if slices.Min(counts) < slices.Max(counts) {
		return fmt.Sprint(slices.Min(counts), "+")
	}
	return fmt.Sprint(counts[0])
}

func formatPoint(point *figure.Point, scale float64) string {
	if point == nil {
		return ""
	}
	v := point.Values[0]
	if v.Interval != nil {
		v.Interval = &metric.Interval{Low: scale * v.Interval.Low, High: scale * v.Interval.High}
	}
	text := formatEstimate(scale*v.X, v.Interval)
	if v.Censored > 0 {
		text += fmt.Sprintf(" (%d censored)", v.Censored)
	}
	if point.Disturbed > 0 {
		text += "!"
	}
	return text
}

// compareProtocols says in which simulated rows Raft or Zab has the lower number. It returns "" if no such row has
// intervals for both.
func compareProtocols(p *figure.Panel, rows []answerRow) string {
	var findings []string
	positions := map[string][]string{} // by finding
	for _, r := range rows {
		raft, zab := pointOf(p, "raft", r), pointOf(p, "zab", r)
		if r.mode != run.Sim || raft == nil || zab == nil || raft.Values[0].Interval == nil || zab.Values[0].Interval == nil {
			continue
		}
		finding := "neither is clearly better"
		switch raft, zab := raft.Values[0].Interval, zab.Values[0].Interval; {
		case raft.High < zab.Low:
			finding = "Raft is better than Zab"
		case zab.High < raft.Low:
			finding = "Zab is better than Raft"
		}
		if positions[finding] == nil {
			findings = append(findings, finding)
		}
		positions[finding] = append(positions[finding], formatNumber(r.x))
	}
	if findings == nil {
		return ""
	}
	for i, finding := range findings {
		list := strings.Join(positions[finding], " and ")
		findings[i] += " at " + strings.Replace(list, " and", ",", len(positions[finding])-2) + " ms"
	}
	return "In the simulation, " + strings.Join(findings, "; ") + "."
}
