package explain

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/narrative"
	"raftzab/analysis/verdict"
	"raftzab/bench/run"
	"raftzab/experiments/runner"
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/registry"
	"raftzab/internal/episode"
	"raftzab/internal/machine/disturbance"
	"raftzab/internal/results"
	"raftzab/internal/text/escape"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/protocols"
)

// An Explanation is the story of a trial, and how it compares with the others of its cell. docs/reference/formats.md has its JSON.
type Explanation struct {
	System   string            `json:"system"`
	Mode     string            `json:"mode"`
	Case     string            `json:"case"`
	Swept    []results.Setting `json:"swept"`
	Quantity episode.Quantity  `json:"quantity"`
	Heading  string            `json:"heading"`
	Told
	Median  *Told           `json:"median"`       // without events
	Excess  narrative.Cause `json:"excess_cause"` // what adds the most beyond the median
	Sharing string          `json:"sharing"`
	Notes   []string        `json:"notes"` // a violation or a disturbance
	Unseen  string          `json:"unseen"`
	Diagram string          `json:"diagram"` // a command
}

// Told is the story of one trial.
type Told struct {
	Trial int     `json:"trial"`
	MS    float64 `json:"ms"`
	narrative.Story
}

// ErrNoStory says that a trial has nothing to explain, or that its events were not stored.
var ErrNoStory = errors.New("has no story")

// Explain tells the story of a trial in at most 20 lines.
func (t *Trial) Explain() (*Explanation, error) {
	x := &Explanation{System: t.Cell.System, Mode: string(t.Cell.Mode), Case: t.Cell.Case,
		Swept: append([]results.Setting{}, t.Cell.Swept...), Quantity: t.Quantity}
	if t.Row == nil || t.Quantity == "" || !(t.lengthOf(t.Row) > 0) {
		return nil, fmt.Errorf("%s %w: %s", t.name(), ErrNoStory, t.whyNothing())
	}
	e, story, err := t.tell(t.Row)
	if err != nil {
		return nil, err
	}
	x.Heading, x.Notes, x.Unseen = t.heading(e), t.notes(), t.unseen(e)
	x.Told = Told{t.Row.Trial, t.lengthOf(t.Row), *story}
	if row := t.median(); row.Trial != t.Row.Trial {
		x.Median = &Told{Trial: row.Trial, MS: t.lengthOf(row)}
		if _, median, err := t.tell(row); err == nil { // its length alone is still of use
			x.Median.Times, x.Excess = median.Times, story.Excess(median.Times)
		}
	}
	x.Sharing = narrative.Sharing(t.Quantity, t.Row, t.rows.Begun(), x.Excess, x.Times[0].Cause)
	if t.CanReplay() && t.dir != "" {
		x.Diagram = fmt.Sprintf("%s replay %s %s --trial %d --trace html --out trial.html",
			registry.Command(), escape.ShellPath(t.dir), flagsOf(t.Cell), t.Row.Trial)
		if t.Quantity != episode.Election { // by default, a diagram shows only the election
			x.Diagram += fmt.Sprintf(" --from %dms --to %dms", max(0, e.From/1e6-20), e.To/1e6+20)
		}
	}
	for (len(x.Steps) > mostLines || len(x.Lines()) > mostLines) && x.Shorten() {
	}
	return x, nil
}

// tell returns the episode of a row, and its whole story.
func (t *Trial) tell(row *results.Trial) (e *episode.Episode, story *narrative.Story, err error) {
	if t.CanReplay() {
		var replayed results.Trial
		replayed, e, err = run.ReplayEpisode(t.Cell, row.Trial, t.Quantity)
		if err == nil {
			err = t.CheckReplay(row, &replayed)
		}
	} else if stored := t.storedOf(row.Trial); stored != nil {
		e, err = episode.Parse(stored.Events)
	}
	switch {
	case err != nil:
		return nil, nil, fmt.Errorf("%s: %w", t.name(), err)
	case e == nil || e.Length() <= 0:
		return nil, nil, fmt.Errorf("%s %w: %s", t.name(), ErrNoStory, t.whyNoEvents(row))
	}
	return e, narrative.Tell(e, narrative.Trial{System: t.Cell.System, Settings: &t.Cell.Settings, IsReplayed: t.CanReplay(),
		IsViolated: row.Outcome == results.Violated}), nil
}

func (t *Trial) storedOf(trial int) *results.Episode {
	id := t.rows.ID
	i := slices.IndexFunc(t.data.Episodes, func(e results.Episode) bool {
		isOfCell := e.System == id.System && e.Mode == id.Mode && e.Case == id.Case && slices.Equal(e.Swept, id.Swept)
		return isOfCell && e.Trial == trial && e.Quantity == string(t.Quantity)
	})
	if i < 0 {
		return nil
	}
	return &t.data.Episodes[i]
}

var nouns = map[episode.Quantity]string{episode.Election: "election", episode.Stall: "write stall", episode.StaleRead: "stale read"}

var needs = map[episode.Quantity]string{episode.Election: "that needs a fault which deposes the leader",
	episode.Stall:     "that needs a fault, and probes or a workload that writes",
	episode.StaleRead: "that needs workload.reads, and a server that lags"}

func (t *Trial) whyNothing() string {
	if t.Row != nil && t.longest() > 0 {
		return fmt.Sprintf("trial %d had no %s; --trial worst chooses one that had", t.Row.Trial, nouns[t.Quantity])
	}
	if t.rows.IsLeftOut() {
		return "all trials are left out, because " + verdict.WhyAbsent(t.rows.Rows.At(0).LeftOut())
	}
	if t.Quantity == "" {
		return "no fault deposed a leader or stalled a write, and no read was stale"
	}
	return "no trial measured any " + nouns[t.Quantity] + "; " + needs[t.Quantity]
}

func (t *Trial) whyNoEvents(row *results.Trial) string {
	var kept []string
	for _, r := range t.ranked {
		if t.storedOf(r.Trial) != nil {
			kept = append(kept, strconv.Itoa(r.Trial))
		}
	}
	switch {
	case t.CanReplay():
		return fmt.Sprintf("the election of trial %d came before its main fault, and has no story; choose another with --trial", row.Trial)
	case kept == nil:
		return "its trials cannot be replayed, and these results have none of their events; to store them, run the scenario again with --force"
	}
	return fmt.Sprintf("its trials cannot be replayed, and the results have no events of trial %d; they have those of %s",
		row.Trial, prose.List(kept))
}

// name names the system and its cell.
func (t *Trial) name() string {
	name := catalog.TitleIn(t.Cell.System, string(t.Cell.Mode))
	if t.Cell.Mode == run.Live {
		name = "live " + name
	}
	if t.Cell.Case != "" {
		name += ", " + t.Cell.Case
	}
	for _, s := range t.Cell.Swept {
		if s.Value != "" {
			name += ", " + s.Key + "=" + s.Value
		}
	}
	if t.cells > 1 {
		name += fmt.Sprintf(" (the worst of %d settings)", t.cells)
	}
	return name
}

func (t *Trial) heading(e *episode.Episode) string {
	rank := slices.IndexFunc(t.ranked, func(x results.Known) bool { return x.Trial == t.Row.Trial })
	all := number.Count(len(t.ranked))
	place := fmt.Sprintf("number %d of %s from the worst", rank+1, all)
	switch rank {
	case 0:
		place = "the worst of " + all
	case (len(t.ranked) - 1) / 2:
		place = "the median of " + all
	}
	result := map[episode.Quantity]string{episode.Election: "a new leader after %s ms", episode.Stall: "writes stalled for %s ms",
		episode.StaleRead: "a read was stale by %s ms"}[t.Quantity]
	switch {
	case e.IsOpen && t.Quantity == episode.Election:
		result = "no new leader in %s ms"
	case e.IsOpen:
		result += " or more"
	case t.Quantity == episode.Election && t.Row.Rounds > 1:
		result += fmt.Sprintf(" and %.0f rounds", t.Row.Rounds)
	}
	return fmt.Sprintf("%s, trial %d, %s: %s", t.name(), t.Row.Trial, place, fmt.Sprintf(result, number.Format(t.lengthOf(t.Row))))
}

// notes returns what a reader must know of the trial besides its episode.
func (t *Trial) notes() []string {
	notes := []string{}
	if t.Row.Outcome == results.Violated {
		notes = append(notes, "this trial violated an invariant: "+t.violation())
	}
	if why := disturbance.NewRule(&t.Cell.Settings).Reason(t.Row); why != "" && t.Cell.Mode == run.Live {
		notes = append(notes, "this trial was disturbed, which may inflate its times: "+why)
	}
	return notes
}

// violation returns the first line of what the trial has violated.
func (t *Trial) violation() string {
	what := "raftzab run has reported it"
	for _, c := range t.data.Run.Cells {
		for _, b := range c.Violations {
			if b.Trial == t.Row.Trial && (analysis.ID{Mode: c.Mode, Case: c.Case, System: c.System, Swept: c.Swept}).Key() == t.rows.Key() {
				what = b.What
			}
		}
	}
	if t.CanReplay() { // results keep only the first few
		if _, _, v, _ := run.Replay(t.Cell, t.Row.Trial, nil); v != nil {
			what = v.What
		}
	}
	what, _, _ = strings.Cut(what, "\n")
	return what
}

// unseen says what the story of a real server cannot have.
func (t *Trial) unseen(e *episode.Episode) string {
	has := func(kind protocols.EventKind) bool {
		return slices.ContainsFunc(e.Events, func(x episode.Event) bool { return x.Kind == kind })
	}
	switch {
	case t.CanReplay():
		return ""
	case t.Cell.Settings.Declared != nil:
		return "not seen: all but the faults and the new leader, because a declared program is seen from outside"
	case has(protocols.RoundBegan) && !has(protocols.VoteCast):
		return "not seen: votes, messages, lost packets and fsyncs, which this system does not report"
	}
	return "not seen: messages, lost packets and fsyncs, which this system does not report"
}

// Simulate runs the first trials of a cell, and explains the worst one.
func Simulate(ctx context.Context, cell run.Cell, q episode.Quantity, trials int) (*Explanation, error) {
	cell.Trials = min(cell.Trials, trials)
	t, err := measure(ctx, &cell)
	if err == nil {
		err = slowestCell([]*Trial{t}, q).pick(Worst)
	}
	if err != nil {
		return nil, err
	}
	return t.Explain()
}

func measure(ctx context.Context, cell *run.Cell) (*Trial, error) {
	t := &Trial{Cell: cell, data: &results.Data{}, rows: &analysis.Cell{ID: runner.IDOf(cell)}}
	_, err := run.Run(ctx, cell, run.Options{Ended: func(_ int, r *run.TrialResult) {
		for i := range r.Rows {
			t.rows.Add(&r.Rows[i])
		}
	}})
	return t, err
}
