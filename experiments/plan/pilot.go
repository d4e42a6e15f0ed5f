package plan

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/analysis"
	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/results"
	"raftzab/internal/text/number"
	"raftzab/plots/question"
)

// A section is one [[plan]]. It has all values of the keys that it omits.
type section struct {
	mode, caseName string
	trials         int
	values         map[string][]string
}

// sectionAt returns the section with the swept values of a point.
func sectionAt(at question.Point, trials int) section {
	s := section{caseName: at.Case, trials: trials, values: map[string][]string{}}
	for _, x := range at.Swept {
		if x.Value != "" && x.Value != results.OmittedValue {
			s.values[x.Key] = []string{x.Value}
		}
	}
	return s
}

func (p *planner) text(sections []section) string {
	var b strings.Builder
	for _, s := range sections {
		b.WriteString("\n[[plan]]\n")
		for _, x := range [][2]string{{"mode", s.mode}, {"case", s.caseName}} {
			if x[1] != "" {
				fmt.Fprintf(&b, "%s = %q\n", x[0], x[1])
			}
		}
		if s.trials > 0 {
			fmt.Fprintf(&b, "trials = %d\n", s.trials)
		}
		for _, key := range p.ends.SweptKeys {
			var texts []string
			for _, value := range s.values[key] {
				if _, err := strconv.ParseFloat(value, 64); err != nil {
					value = strconv.Quote(value)
				}
				texts = append(texts, value)
			}
			if texts != nil {
				fmt.Fprintf(&b, "sweep.%q = [%s]\n", key, strings.Join(texts, ", "))
			}
		}
	}
	return b.String()
}

// A pilotCell has the rows of a cell of the pilot.
type pilotCell struct {
	trials int
	rows   analysis.Cell
	others run.TrialResult // the rows of the other files
}

// pilotSeed separates the pilot's random numbers from those of all runs with small seeds.
const pilotSeed = 0x70696c6f74 << 16

// pilot simulates the cells of some sections that lack trials, and returns the question of all their cells.
func (p *planner) pilot(sections []section) (*question.Question, error) {
	o := p.options
	o.Seed = new(*o.Seed ^ pilotSeed)
	s, err := scenario.Pilot(p.ends, "\n"+p.text(sections), o)
	if err != nil {
		return nil, err
	}
	q, err := p.measure(s)
	if err != nil && !errors.Is(err, run.ErrInterrupted) {
		err = fmt.Errorf("%s: the pilot, with --seed %d: %w", s.Name, s.Seed, err)
	}
	return q, err
}

func (p *planner) measure(s *scenario.Scenario) (*question.Question, error) {
	source, rows, said := scenario.Source(s), new(verdict.Data), time.Now()
	rows.AddCells(source.Data.Manifest.Cells...)
	for i := range s.Cells {
		const patience = 3 * time.Second
		if time.Since(said) > patience && p.log != nil {
			fmt.Fprintf(p.log, "%s: planning, cell %d of %s\n", s.Name, i+1, number.Count(len(s.Cells)))
			said = time.Now()
		}
		c, err := p.simulate(&s.Cells[i])
		if err != nil {
			return nil, err
		}
		rows.Share(&c.rows)
		rows.AddReads(c.others.Reads...)
		rows.AddRegions(c.others.Regions...)
		rows.AddLatencies(c.others.Latencies...)
	}
	return question.Of(source.WithRows(rows)), nil
}

func (p *planner) simulate(cell *run.Cell) (*pilotCell, error) {
	id := runner.IDOf(cell)
	if c := p.piloted[id.Key()]; c != nil && c.trials >= cell.Trials {
		return c, nil
	}
	trials := make([]*run.TrialResult, cell.Trials) // their order must not depend on the workers
	sum, err := run.Run(p.ctx, cell, run.Options{Jobs: p.jobs, Ended: func(i int, t *run.TrialResult) { trials[i] = t }})
	if err != nil {
		return nil, err
	}
	for _, b := range sum.Breaches[:min(1, len(sum.Breaches))] {
		if p.log != nil && !b.IsMeasured() {
			fmt.Fprintf(p.log, "warning: in the pilot, with --seed %d: %v\n", cell.Seed, b)
		}
	}
	c := &pilotCell{trials: cell.Trials, rows: analysis.Cell{ID: id}}
	for _, t := range slices.DeleteFunc(trials, func(t *run.TrialResult) bool { return t == nil }) {
		for i := range t.Rows {
			c.rows.Add(&t.Rows[i])
		}
		c.others.Reads = append(c.others.Reads, t.Reads...)
		c.others.Regions = append(c.others.Regions, t.Regions...)
		c.others.Latencies = append(c.others.Latencies, t.Latencies...)
	}
	p.piloted[id.Key()] = c
	return c, nil
}
