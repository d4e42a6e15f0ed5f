package question

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"raftzab/analysis"
	"raftzab/analysis/estimate"
	"raftzab/internal/lists"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/plots/figure"
)

// A Scale names the numbers of an axis or of a quantity.
type Scale struct {
	Name, Unit string
	Factor     float64 // 100 for per cent
}

var nameAndUnit = regexp.MustCompile(`^(.*?)(?: \(([^()]*)\))?$`)

func scaleNamed(label string, isShare bool) Scale {
	parts := nameAndUnit.FindStringSubmatch(label)
	if isShare {
		return Scale{parts[1], number.Percent, 100}
	}
	return Scale{parts[1], parts[2], 1}
}

// KeyScale returns the scale of a swept key.
func (q *Question) KeyScale(key string) Scale {
	name, _ := figure.AxisOf(key, q.values[key])
	return scaleNamed(q.source.WithOwner(key, name), figure.IsShareKey(key))
}

// QuantityScale returns the scale of a statistic.
func (q *Question) QuantityScale(statistic string) Scale {
	return scaleNamed(analysis.Heading(statistic), estimate.IsShare(q.measure(statistic)))
}

// Label returns the name with the unit.
func (s Scale) Label() string { return strings.TrimSuffix(s.Name+" ("+s.Unit+")", " ()") }

func (s Scale) withUnit(text string) string {
	if s.Unit == number.Percent {
		return text + s.Unit
	}
	return strings.TrimSpace(text + " " + s.Unit)
}

func (s Scale) number(x float64) string { return number.Setting(rounded(s.Factor*x, 4)) }

func (s Scale) estimate(x, low, high float64, signed bool) string {
	ends := &number.Range{Low: s.Factor * low, High: s.Factor * high}
	e := number.Estimate{Value: s.Factor * x, Interval: ends, Signed: signed}
	if ends.High-ends.Low >= 4 && !e.HasOpenEnd() && !signed {
		ends.Low, ends.High = math.Floor(ends.Low), math.Ceil(ends.High)
		return e.WithDecimals(0).String()
	}
	return e.String()
}

func (s Scale) the() string {
	if strings.Contains(s.Name, "'s ") {
		return s.Name
	}
	return "the " + s.Name
}

// valueName names the value of any key at a point.
func (q *Question) valueName(p Point, key, value string) string {
	if key != systemKey {
		return q.source.LabelOf(new(figure.Figure), key, value)
	}
	cells := q.source.Data.Manifest.Cells
	c := cells[slices.IndexFunc(cells, func(c results.Cell) bool { return c.System == value })]
	c.Mode = p.Mode
	return c.Title()
}

// PlaceName names the values of a point that not all cells have, apart from its mode.
func (q *Question) PlaceName(p Point) string {
	var parts []string
	for _, s := range append([]results.Setting{{Key: systemKey, Value: p.System}, {Key: caseKey, Value: p.Case}}, p.Swept...) {
		if s.Value != "" && (len(q.values[s.Key]) > 1 || s.Key == systemKey) {
			parts = append(parts, q.valueName(p, s.Key, s.Value))
		}
	}
	return strings.Join(parts, ", ")
}

func (q *Question) nameWithMode(p Point) string {
	if p.Mode == "live" {
		return strings.TrimPrefix(q.PlaceName(p)+", live", ", ")
	}
	return q.PlaceName(p)
}

// SideNames returns short names for Below and Above, and then for Neither.
func (q *Question) SideNames(c Contest, at Point) [3]string {
	if c.Across == "" {
		return [3]string{"missed", "met", "undecided"}
	}
	return [3]string{q.valueName(at, c.Across, c.Rivals[0]), q.valueName(at, c.Across, c.Rivals[1]), "no difference shown"}
}

// Prize returns what a contest is about, such as "the lower mean failover time".
func (q *Question) Prize(c Contest) string {
	switch {
	case c.Across == "":
		return "the goal"
	case isGood(c.Statistic):
		return "the higher " + q.QuantityScale(c.Statistic).Name
	}
	return "the lower " + q.QuantityScale(c.Statistic).Name
}

// says returns the outcome of a line on one side, as a clause.
func (q *Question) says(l *Line, s Side) string {
	if l.Across == "" {
		return q.valueName(l.At, systemKey, l.At.System) + [2]string{" misses", " meets"}[s.Index()] + " the goal"
	}
	return q.SideNames(l.Contest, l.At)[s.Index()] + " has " + q.Prize(l.Contest)
}

// sentence returns all that a line shows.
func (q *Question) sentence(l *Line) string {
	axis, names := q.KeyScale(l.Key), q.SideNames(l.Contest, l.At)
	first, last := l.Steps[0].X, l.Steps[len(l.Steps)-1].X
	extent := fmt.Sprintf("%s goes from %s to %s", axis.the(), axis.number(first), axis.withUnit(axis.number(last)))
	n := len(l.Stretches)
	hasEnds := n > 0 && l.Stretches[0].From == first && l.Stretches[n-1].To == last
	switch {
	case hasEnds && n == 1 && l.Across == "":
		return q.says(l, l.Stretches[0].Side) + " throughout, as " + extent
	case hasEnds && n == 1:
		return fmt.Sprintf("no crossing of %s and %s as %s: %s", names[0], names[1], extent, q.says(l, l.Stretches[0].Side))
	case hasEnds && n == 2 && len(l.Crossings) == 1 && !l.hasTie(0):
		return q.crossingSentence(l)
	}
	subject := q.whoHas(l.Contest, l.At)
	if l.Across == "" {
		subject = "the goal for " + q.valueName(l.At, systemKey, l.At.System)
	}
	count := strings.Replace(prose.Counted(len(l.Crossings), "crossing"), "0 crossings", "no crossing found", 1)
	return fmt.Sprintf("%s as %s; %s: %s", count, extent, subject, q.story(l))
}

func (q *Question) crossingSentence(l *Line) string {
	axis, c, left := q.KeyScale(l.Key), l.Crossings[0], l.Stretches[0].Side
	other := q.SideNames(l.Contest, l.At)[left.Index()] + " has"
	if l.Across == "" {
		other = [2]string{"it misses it", "it meets it"}[left.Index()]
	}
	if c.IsEstimate {
		return fmt.Sprintf("%s if %s is above %s; below that, %s", q.says(l, -left), axis.the(),
			axis.withUnit(axis.estimate(c.X, c.Low, c.High, false)), other)
	}
	return fmt.Sprintf("%s if %s is %s or more; at %s or less, %s", q.says(l, -left), axis.the(),
		axis.withUnit(axis.number(c.High)), axis.withUnit(axis.number(c.Low)), other)
}

// hasTie reports whether so many steps without a side follow a stretch that they are more than the interval of a crossing.
func (l *Line) hasTie(stretch int) bool {
	return l.Stretches[stretch+1].first-l.Stretches[stretch].last > max(3, len(l.Steps)/2)
}

// story lists the parts of a line, as in "Raft up to 205 [198, 212] ms, then Zab". Only a crossing lies between tested values.
func (q *Question) story(l *Line) string {
	axis, names := q.KeyScale(l.Key), q.SideNames(l.Contest, l.At)
	at := func(x float64) string { return axis.withUnit(axis.number(x)) }
	tie := func(steps []Step) string {
		return strings.Join(lists.Distinct(steps, func(s Step) string {
			if s.Why == "" {
				return names[2]
			}
			return "unknown (" + s.Why + ")"
		}), " or ")
	}
	var parts []string
	next, from := 0, "" // the first step that the parts lack, and the beginning of the next part if the last one has not given it
	for i, s := range l.Stretches {
		if s.first > next {
			parts = append(parts, tie(l.Steps[next:s.first])+" below "+at(l.Steps[s.first].X))
		}
		text, end := names[s.Side.Index()]+from, " up to "+at(l.Steps[s.last].X)
		if from != "" && s.first == s.last {
			text, end = names[s.Side.Index()], " at "+at(l.Steps[s.last].X)
		}
		next, from = s.last+1, ""
		if k := slices.IndexFunc(l.Crossings, func(c Crossing) bool { return c.Low == s.To }); k >= 0 && !l.hasTie(i) {
			next = l.Stretches[i+1].first
			if c := l.Crossings[k]; c.IsEstimate {
				end = " up to " + axis.withUnit(axis.estimate(c.X, c.Low, c.High, false))
			} else {
				from = " from " + at(c.High)
			}
		}
		if next == len(l.Steps) {
			end = ""
		}
		parts = append(parts, text+end)
	}
	if next < len(l.Steps) {
		parts = append(parts, tie(l.Steps[next:]))
	}
	if len(parts) == 1 {
		return parts[0] + " throughout"
	}
	return strings.Join(parts, ", then ")
}

// agreement compares the sides that real servers have with the simulated ones.
func (q *Question) agreement(live []*Line) string {
	var against []string
	confirmed, predicted, agreeing, tested := map[Side]bool{}, map[Side]bool{}, 0, 0
	for _, l := range live {
		for _, s := range l.Steps {
			p := with(l.At, l.Key, s.Setting)
			p.Mode = "sim"
			g, _ := q.GapAt(l.Contest, p)
			if g.Side == Neither {
				continue
			}
			predicted[g.Side], tested = true, tested+1
			if s.Side == g.Side {
				confirmed[g.Side], agreeing = true, agreeing+1
			} else if s.Side != Neither {
				against = append(against, q.PlaceName(Point{Mode: "live", Swept: p.Swept}))
			}
		}
	}
	count := fmt.Sprintf("%d of %d values", agreeing, tested)
	switch {
	case tested == 0:
		return "real servers cannot be compared with the simulation, which has no outcome at their values"
	case against != nil:
		return "real servers contradict the simulation at " + strings.Join(against, "; ")
	case len(confirmed) < len(predicted):
		return "real servers confirm only " + count + ", and contradict none; give them more trials"
	}
	return "real servers agree with the simulation: they confirm " + count + ", and contradict none"
}

// Change words an effect with its interval.
func (s Scale) Change(g Gap) string {
	if g.Why != "" {
		return g.Why
	}
	return s.estimate(g.Value, g.Low, g.High, true)
}

// KeyName names a key in a ranking.
func (q *Question) KeyName(key string) string {
	return q.source.WithOwner(key, settings.WordsOf(key).Name)
}

// Ends words the values between which a key changes.
func (q *Question) Ends(key string) string {
	return between(key, q.values[key][0], q.values[key][len(q.values[key])-1])
}

func between(key, first, last string) string {
	words := func(value string) string {
		if value == Inner {
			return Inner
		}
		return settings.WordsOf(key).Value(value)
	}
	from, to := words(first), words(last)
	if from == to {
		return from
	}
	if _, unit, _ := strings.Cut(to, " "); !strings.Contains(unit, " ") { // one unit is enough
		from = strings.TrimSuffix(from, " "+unit)
	}
	return from + " to " + to
}

// remarks returns what a ranking says beyond its numbers.
func (q *Question) remarks(r Ranking) (all []string) {
	scale := q.QuantityScale(r.Statistic)
	change := func(g Gap) string {
		return number.Estimate{Value: rounded(scale.Factor*g.Value, 3), Signed: true}.String()
	}
	for _, e := range r.Effects {
		if e.Turns() {
			all = append(all, fmt.Sprintf("the effect of %s turns round, so it is given from %s",
				q.KeyName(e.Key), between(e.Key, e.From, e.To)))
		}
		if d := e.Depends; d != nil && !math.IsNaN(d.Low.Value+d.High.Value) {
			all = append(all, fmt.Sprintf("the effect of %s depends on %s: %s at %s, but %s at %s", q.KeyName(e.Key), q.KeyName(d.Key),
				change(d.Low), between(d.Key, d.ends[0], d.ends[1]), change(d.High), between(d.Key, d.ends[2], d.ends[3])))
		}
	}
	return all
}

// Subject says what a plane shows.
func (q *Question) Subject(p *Plane) string {
	if p.Across == "" {
		return "where " + q.Goal.Text + " is met"
	}
	return q.whoHas(p.Contest, p.At)
}

func (q *Question) whoHas(c Contest, at Point) string {
	names := q.SideNames(c, at)
	return fmt.Sprintf("who has %s, %s or %s", q.Prize(c), names[0], names[1])
}

// Sizes says how many simulated cells and trials there are.
func (q *Question) Sizes() string {
	var trials []int
	for _, c := range q.source.Data.Manifest.Cells {
		if c.Mode == "sim" {
			trials = append(trials, c.Trials)
		}
	}
	if trials == nil {
		return ""
	}
	counts := lists.Unique([]string{number.Count(slices.Min(trials)), number.Count(slices.Max(trials))})
	return fmt.Sprintf("%s with %s trials each", prose.Counted(len(trials), "simulated cell"), strings.Join(counts, " to "))
}
