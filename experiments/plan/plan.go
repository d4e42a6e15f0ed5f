// Package plan chooses the values of ranges, and the trials that decide a goal. A simulated pilot with its own seed finds them.
// The plan is the scenario with further [[plan]] sections. Fresh trials then answer its question, so the choice cannot bias them.
package plan

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftzab/analysis/outline"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/experiments/scenario"
	"raftzab/internal/files/owned"
	"raftzab/internal/results"
	"raftzab/internal/text/tomltree"
	"raftzab/plots/question"
)

// Folder, beside a scenario, has the plans that another process could not make again.
const Folder = "plans"

// All replaces each scenario that needs a plan. The results keep their plan, so a repeated run needs no pilot. A plan is also
// stored in the Folder if it is for shards, or if a system would give another one each time.
func All(ctx context.Context, scenarios []*scenario.Scenario, c runner.Config, hasShards bool) error {
	for i, s := range scenarios {
		if scenario.OpenParts(s) == nil {
			continue
		}
		sections, err := sectionsOf(ctx, s, c, hasShards)
		if err == nil {
			scenarios[i], err = scenario.LoadText(s.Path, append(slices.Clip(s.Text), sections...), c.Options)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func sectionsOf(ctx context.Context, s *scenario.Scenario, c runner.Config, hasShards bool) (string, error) {
	p, err := newPlanner(ctx, s, c)
	if err != nil {
		return "", err
	}
	id := p.identity()
	marker, beside, name := outline.PlanMarker+id, owned.Dir(filepath.Dir(s.Path)), path.Join(Folder, s.Name+"-"+id+".toml")
	stored := func() string {
		text, _ := beside.Read(name) // usually missing
		return sectionsIn(string(text), marker)
	}
	sections := stored()
	if d, err := results.Describe(filepath.Join(c.Out, s.Name)); err == nil {
		sections = cmp.Or(sectionsIn(d.Manifest.Text, marker), sections)
	}
	if sections == "" {
		chosen, err := p.choose()
		if err != nil {
			return "", err
		}
		sections = marker + ": chosen by a pilot; see raftzab manual questions\n" + p.text(chosen)
	}
	file, err := beside.Stat(filepath.Base(s.Path))
	isShared := hasShards || !p.isReproducible() && stored() == ""
	if !isShared || err != nil || !file.Mode().IsRegular() {
		return sections, nil
	}
	err = cmp.Or(beside.MkdirAll(Folder), beside.WriteNew(name, append(slices.Clip(s.Text), sections...)))
	if stored() == "" && c.Log != nil {
		fmt.Fprintf(c.Log, "warning: %s: cannot store the plan, so shards may differ in it: %v\n", s.Name, err)
	}
	return cmp.Or(stored(), sections), nil // another shard may have been first
}

// sectionsIn returns the plan in a stored text, or "". That text can come from other people, so it may add nothing else.
func sectionsIn(text, marker string) string {
	_, sections, _ := strings.Cut(text, marker)
	if tree, _, err := tomltree.Parse(marker + sections); err != nil || len(tree) != 1 || tree["plan"] == nil {
		return ""
	}
	return marker + sections
}

// A planner makes the plan of one scenario. It ignores the flags that select cells, so that all selections share their plan.
type planner struct {
	*scenario.Open
	ctx     context.Context
	ends    *scenario.Scenario // with only the ends of its ranges
	asked   *question.Question // likewise
	options scenario.Options
	jobs    int
	log     io.Writer
	usual   int // the trials that a cell has by default
	piloted map[string]*pilotCell
}

func newPlanner(ctx context.Context, s *scenario.Scenario, c runner.Config) (*planner, error) {
	p := &planner{Open: scenario.OpenParts(s), ctx: ctx, jobs: c.Jobs, log: c.Log, piloted: map[string]*pilotCell{},
		options: scenario.Options{Set: c.Options.Set, Seed: new(s.Seed)}}
	var err error
	p.ends, err = scenario.LoadText(s.Path, s.Text, p.options)
	if err != nil {
		return nil, err
	}
	usual, err := scenario.Pilot(s, "", p.options)
	if err != nil {
		return nil, err
	}
	p.asked = question.Of(scenario.Source(p.ends))
	if len(usual.Cells) > 0 {
		p.usual = slices.MinFunc(usual.Cells, func(a, b run.Cell) int { return a.Trials - b.Trials }).Trials
	}
	if !p.isReproducible() { // hashicorp/raft, whose trials take much longer
		p.usual /= 5
	}
	return p, nil
}

func (p *planner) isReproducible() bool {
	return !slices.ContainsFunc(p.ends.Cells, func(c run.Cell) bool {
		return c.Mode == run.Sim && results.RepeatOf(string(c.Mode), c.System) != results.Bytes
	})
}

// identity sums up all that the plan depends on. A new title or figure, or more live trials, must not cost the live values.
func (p *planner) identity() string {
	facts := []any{p.ends.Seed, p.ends.Tables, p.Trials, p.Live, p.asked.Goal, p.asked.Quantities[:min(1, len(p.asked.Quantities))]}
	for _, c := range p.ends.Cells {
		facts = append(facts, runner.IDOf(&c))
		if c.Mode == run.Sim {
			facts = append(facts, c.Settings)
		}
	}
	text, _ := json.Marshal(facts) // a manifest has the same values
	return owned.Sum(text)[:12]
}
