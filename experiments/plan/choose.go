package plan

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"raftzab/bench/run"
	"raftzab/experiments/scenario"
	"raftzab/internal/lists"
	"raftzab/plots/question"
)

// An effort says how closely a plan looks. It depends on the number of ranges.
type effort struct {
	values    int     // of each range, before any are added near a crossing
	precision float64 // the wanted margin of a crossing, as a fraction of its value
	limit     int     // of a cell's trials, in multiples of the usual number
}

var efforts = []effort{{limit: 100}, {9, 0.022, 20}, {7, 0.05, 4}}

// samples is the number of places from which each key is moved to its ends, for a ranking.
const samples = 16

func (p *planner) choose() ([]section, error) {
	switch len(p.Ranges) {
	case 0:
		return p.forGoal()
	case 1, 2:
		return p.forCrossings()
	}
	return p.forRanking(), nil
}

// fraction returns a part of the usual number of trials, but enough for an interval.
func (p *planner) fraction(parts int) int { return max(p.usual/parts, p.asked.LeastTrials(), 10) }

// limit returns the most trials that a cell can get.
func (p *planner) limit() int {
	least := p.asked.LeastTrials()
	return max(efforts[len(p.Ranges)].limit*max(p.usual, least/5), least)
}

// within rounds a number of trials up to 1, 1.5, 2, 3, 5 or 7 times a power of ten, between two bounds.
func within(n float64, least, most int) int {
	for power := 10.0; power < float64(most); power *= 10 {
		for _, step := range []float64{1, 1.5, 2, 3, 5, 7} {
			if step*power >= n {
				return max(least, min(int(step*power), most))
			}
		}
	}
	return max(least, most)
}

// enough returns the trials with which a gap will very likely have a side, even if the pilot has overestimated it.
func enough(g question.Gap) float64 {
	const margins = 2
	switch distance := math.Abs(g.Value) - g.Margin()/2; {
	case g.Why != "", g.Margin() == 0: // further trials would not help
		return 0
	case distance > 0 && !math.IsInf(distance, 0):
		return float64(g.Trials) * math.Pow(margins*g.Margin()/distance, 2)
	case g.Side != question.Neither:
		return float64(g.Trials)
	}
	return math.Inf(1)
}

// forGoal gives each cell the trials that decide its goal. A cell near its limit gets a second, larger pilot.
func (p *planner) forGoal() ([]section, error) {
	least := p.fraction(1)
	chosen := []section{{trials: least}}
	for _, most := range []int{p.limit() / 10, p.limit()} {
		q, err := p.pilot(chosen)
		if err != nil {
			return nil, err
		}
		chosen = chosen[:1]
		for _, d := range q.Decisions() {
			if n := within(max(enough(d.Gap), float64(d.Trials)), least, most); n > least {
				chosen = append(chosen, sectionAt(d.Cell, n))
			}
		}
	}
	return chosen, nil
}

// forRanking needs no pilot. The other keys stay as they are while one moves, so a key without any effect shows none.
func (p *planner) forRanking() (chosen []section) {
	random := rand.New(rand.NewPCG(p.ends.Seed, pilotSeed))
	var strata [][]int // a Latin hypercube; that of gonum would add a module to each program that imports raftzab
	for range p.Ranges {
		strata = append(strata, random.Perm(samples))
	}
	for i := range samples {
		for _, moved := range p.Ranges {
			s := section{trials: p.stated(within(float64(p.fraction(5)), 0, math.MaxInt32)), values: map[string][]string{}}
			for k, r := range p.Ranges {
				s.values[r.Key] = []string{r.At((float64(strata[k][i])+0.5)/samples, 0.5/samples)}
			}
			s.values[moved.Key] = lists.Unique([]string{moved.From, s.values[moved.Key][0], moved.To})
			chosen = append(chosen, s)
		}
	}
	return chosen
}

// stated returns the number of trials for a section, which is 0 if the scenario has its own.
func (p *planner) stated(trials int) int {
	if p.Trials > 0 {
		return 0
	}
	return trials
}

// forCrossings begins with a coarse grid, and closes in on the crossings of its lines.
func (p *planner) forCrossings() ([]section, error) {
	e, grid := efforts[len(p.Ranges)], section{trials: p.fraction(10), values: map[string][]string{}}
	for _, r := range p.Ranges {
		for i := range e.values {
			step := 1 / float64(e.values-1)
			grid.values[r.Key] = lists.AppendNew(grid.values[r.Key], r.At(float64(i)*step, min(1, float64(i*(e.values-1-i)))*step/4))
		}
	}
	sections := []section{grid}
	var lines []line
	for _, parts := range []int{10, 5, 2, 0} {
		q, err := p.pilot(sections)
		if err != nil {
			return nil, err
		}
		lines = p.linesOf(q, grid)
		for i := 0; i < len(lines) && parts > 0; i++ {
			sections = append(sections, lines[i].closer(e.precision, p.fraction(parts*len(p.Ranges)))...)
		}
	}
	grid.trials = p.stated(p.fraction(5 * len(p.Ranges)))
	chosen := []section{grid}
	for _, l := range lines {
		chosen = append(chosen, p.measuring(l, grid)...)
	}
	return append(chosen, p.checking(lines)...), nil
}

// A line is one of the coarse grid, in the pilot.
type line struct {
	*question.Line
	scenario.Range
}

func (p *planner) linesOf(q *question.Question, grid section) (all []line) {
	for _, r := range p.Ranges {
		if !slices.Contains(q.Ranges, r.Key) { // it has no effect on any system
			continue
		}
		for _, l := range q.Lines(r.Key) {
			isOffGrid := func(o scenario.Range) bool {
				value := l.At.Value(o.Key)
				return value != "" && !slices.Contains(grid.values[o.Key], value)
			}
			if !slices.ContainsFunc(p.Ranges, isOffGrid) {
				all = append(all, line{l, r})
			}
		}
	}
	return all
}

func (l line) section(trials int, values ...string) section {
	s := sectionAt(l.Line.At, trials)
	s.values[l.Range.Key] = lists.Unique(values)
	return s
}

// unit returns the length of which a crossing's precision is a fraction: its value, unless that is near 0 or the range is narrow.
func (l line) unit(x float64) float64 {
	from, to := l.Place(l.From), l.Place(l.To)
	if from == 0 {
		x = max(x, to/10)
	}
	return min(x, to-from)
}

// beside returns round values on both sides of x, at some distances in units.
func (l line) beside(x float64, distances ...float64) (values []string) {
	center := l.Find(x)
	for _, d := range distances {
		for _, place := range []float64{x - l.unit(x)*d/(1+d), x + l.unit(x)*d} {
			t := l.Find(place)
			if place >= l.Place(l.To) || place <= l.Place(l.From) {
				values = append(values, l.Span.At(math.Round(t), 0))
			} else {
				values = append(values, l.Span.At(t, math.Abs(t-center)/4))
			}
		}
	}
	slices.SortFunc(values, func(a, b string) int { return cmp.Compare(l.Place(a), l.Place(b)) })
	return values
}

// nearest returns the two steps around a crossing.
func nearest(c question.Crossing) (a, b question.Step) {
	i := max(1, slices.IndexFunc(c.Steps, func(s question.Step) bool { return s.X >= c.X }))
	return c.Steps[i-1], c.Steps[i]
}

// noise returns the margin that a crossing would have with some trials, in units.
func (l line) noise(c question.Crossing, trials int) float64 {
	a, b := nearest(c)
	first, last := c.Steps[0], c.Steps[len(c.Steps)-1]
	margin := (a.Margin()*math.Sqrt(float64(a.Trials)) + b.Margin()*math.Sqrt(float64(b.Trials))) / 2 / math.Sqrt(float64(trials))
	if x := margin * (last.X - first.X) / math.Abs(last.Value-first.Value) / l.unit(c.X); x < math.Inf(1) {
		return x
	}
	return 0 // unfinished trials hide the slope
}

// closer returns the pilot's next values, which divide the distance between the tested ones around each crossing.
func (l line) closer(precision float64, trials int) (next []section) {
	for _, c := range l.Crossings {
		a, b := nearest(c)
		next = append(next, l.section(trials, l.beside(c.X, max(precision, (b.X-a.X)/l.unit(c.X)/6, l.noise(c, trials)))...))
	}
	return next
}

// measuring returns the sections with which fresh trials find the crossings of a line, and the sides of its coarse values.
func (p *planner) measuring(l line, grid section) (all []section) {
	precision, least, most := efforts[len(p.Ranges)].precision, p.fraction(5*len(p.Ranges)), p.fraction(len(p.Ranges))
	if l.Across == "" {
		most = p.limit()
	}
	isNear := map[string]bool{}
	for _, c := range l.Crossings {
		n := cmp.Or(p.Trials, within(math.Pow(l.noise(c, 1)/precision, 2), least, p.limit()))
		a, b := nearest(c)
		near := 1.6 * max(precision, l.noise(c, n))
		values := l.beside(c.X, near, max(3*near, 1.5*l.noise(c, max(a.Trials, b.Trials))))
		low, high := l.Place(values[0]), l.Place(values[len(values)-1])
		if !c.IsEstimate { // a jump, or whole numbers
			values = append(values, a.Setting, b.Setting)
		}
		for _, value := range grid.values[l.Range.Key] { // with fewer trials, these would interrupt a stretch
			if x := l.Place(value); low <= x && x <= high {
				values, isNear[value] = append(values, value), true
			}
		}
		all = append(all, l.section(p.stated(n), values...))
	}
	for _, s := range l.Steps {
		n := within(enough(s.Gap), least, most)
		if slices.Contains(grid.values[l.Range.Key], s.Setting) && !isNear[s.Setting] && n > least && p.Trials == 0 {
			all = append(all, l.section(n, s.Setting))
		}
	}
	return all
}

// checking returns the live values, and simulated cells beside them. They lie far enough from a crossing for a few trials to
// show a side. A map gets three such rows.
func (p *planner) checking(lines []line) (all []section) {
	if !p.Live || !scenario.HasMode(p.ends, run.Live) {
		return nil
	}
	lines = slices.DeleteFunc(slices.Clone(lines), func(l line) bool { return l.Range.Key != p.Ranges[0].Key || !p.runsLive(l) })
	distances := []float64{0.4, 1}[:3-len(p.Ranges)]
	places, groups := lists.GroupBy(lines, func(l line) string {
		s := sectionAt(l.Line.At, 0)
		for _, r := range p.Ranges {
			delete(s.values, r.Key)
		}
		return p.text([]section{s})
	})
	for _, place := range places {
		rows := groups[place]
		if crossing := slices.DeleteFunc(slices.Clone(rows), func(l line) bool { return l.Crossings == nil }); len(crossing) > 0 {
			rows = crossing
		}
		if len(p.Ranges) == 2 {
			rows = lists.Unique([]line{rows[0], rows[len(rows)/2], rows[len(rows)-1]})
		}
		for _, l := range rows {
			var values []string
			for _, c := range l.Crossings {
				values = append(values, l.beside(c.X, distances...)...)
			}
			if values == nil {
				values = []string{l.From, l.To}
			}
			simulated, live := l.section(p.stated(p.fraction(1)), values...), l.section(0, values...)
			live.mode = string(run.Live)
			all = append(all, simulated, live)
		}
	}
	return all
}

// runsLive reports whether real servers run all systems of a line.
func (p *planner) runsLive(l line) bool {
	systems := []string{l.Line.At.System}
	if l.Line.At.System == "" {
		systems = l.Rivals[:]
	}
	return !slices.ContainsFunc(systems, func(system string) bool {
		return !slices.ContainsFunc(p.ends.Cells, func(c run.Cell) bool { return c.Mode == run.Live && c.System == system })
	})
}
