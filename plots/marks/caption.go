package marks

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"raftzab/bench/verdict"
	"raftzab/internal/study/analysis"
	"raftzab/internal/text/escape"
	"raftzab/plots/figure"
	"raftzab/results"
)

// A caption is a list of short sentences. The sentences state what the figure shows, the main conditions, the
// number of trials, and the share of censored trials. Further details go to notes.csv.
type caption struct{ sentences []string }

// addf adds a sentence, and starts it with a capital letter.
func (c *caption) addf(format string, args ...any) {
	s := strings.TrimSpace(fmt.Sprintf(format, args...))
	if s != "" && s[0] < utf8.RuneSelf && !strings.HasPrefix(s, "n = ") {
		s = strings.ToUpper(s[:1]) + s[1:]
	}
	c.add(s)
}

// add adds a sentence as typed. It adds a full stop if the sentence has no end.
func (c *caption) add(s string) {
	s = strings.TrimSpace(escape.Line(s))
	if s == "" {
		return
	}
	if last, _ := utf8.DecodeLastRuneInString(s); !unicode.Is(unicode.Sentence_Terminal, last) {
		s += "."
	}
	c.sentences = append(c.sentences, s)
}

func (c *caption) String() string { return strings.Join(c.sentences, " ") + "\n" }

// shareOfStale matches the column whose value depends most on the number of keys.
var shareOfStale = regexp.MustCompile(`\bstale\b`)

// addIntro adds the title and caption from the scenario, and the conditions that all cells share.
func (c *caption) addIntro(f *figure.Figure, placed []figure.Placed) {
	var cells []results.Cell
	for _, p := range placed {
		cells = append(cells, *p.Cell)
	}
	c.add(f.Title)
	c.add(f.Caption)
	if name := onlySystem(cells); !strings.Contains(f.Title+f.Caption, name) { // No legend names a single system.
		c.addf("System: %s", name)
	}
	for _, note := range placeNotes(cells) {
		c.addf("%s", note)
	}
	var where []string
	addCount := func(noun, key string) {
		if n := sharedSetting(cells, key); n == "1" {
			where = append(where, "1 "+noun)
		} else if n != "" {
			where = append(where, n+" "+noun+"s")
		}
	}
	server := "server"
	if slices.ContainsFunc(cells, func(c results.Cell) bool { return settingsOf(&c)["cluster.observers"] != "" }) {
		server = "voter"
	}
	addCount(server, "cluster.voters")
	addCount("observer", "cluster.observers")
	if delay := delayOf(cells); delay != "" {
		where = append(where, delay)
	}
	if shareOfStale.MatchString(f.Y + " " + strings.Join(f.Measures, " ")) {
		addCount("key", "workload.keys")
	}
	raft := sharedSetting(cells, "raft.election_timeout")
	if raft != "" {
		where = append(where, "election timeout "+raft)
	}
	if zab := zabTimeout(cells); zab != "" {
		if raft == "" {
			zab = "timeout " + zab
		}
		where = append(where, "Zab's "+zab)
	}
	if len(where) > 0 {
		c.addf("%s", strings.Join(where, ", "))
	}
	c.addf("%s", figure.MatchedNote(placed))
	c.addf("%s", figure.EtcdNote(placed))
	for _, note := range figure.ChangeNotes(placed) {
		c.addf("%s", note)
	}
}

// onlySystem returns the title of the system that all cells have. It returns "" if they have different systems.
func onlySystem(cells []results.Cell) string {
	if len(cells) == 0 || slices.ContainsFunc(cells, func(c results.Cell) bool { return c.System != cells[0].System }) {
		return ""
	}
	return cells[0].Title()
}

// addDrawing adds sentences about how the chart was drawn.
func (c *caption) addDrawing(p *chart) {
	if b := p.f.Band; b != nil {
		c.addf("Shaded: percentiles %g to %g of the trials", b[0], b[1])
	}
	for _, note := range p.notes {
		c.addf("%s", note)
	}
	if p.hidden != nil {
		c.addf("Values beyond the axes: %s", strings.Join(p.hidden, ", "))
	}
}

// addLeftOut adds a sentence for each system of the figure that could not run on the machine.
func (c *caption) addLeftOut(d *results.Data, cells []figure.Placed) {
	for _, l := range d.Run.LeftOut {
		if i := slices.IndexFunc(cells, func(p figure.Placed) bool { return p.Cell.System == l.System && p.Cell.Mode == l.Mode }); i >= 0 {
			c.addf("Not run here: real processes of %s", cells[i].Cell.Title())
		}
	}
}

// delayOf describes the one-way delay. It returns "" if the cells have different delays.
func delayOf(cells []results.Cell) (delay string) {
	for i := range cells {
		is := ""
		switch all := figure.Delays(&cells[i]); len(all) {
		case 0:
		case 1:
			is = "one-way delay " + figure.Plain(all[0])
		case 2:
			is = "one-way delay " + figure.Plain(all[0]) + " or " + figure.Plain(all[1])
		default:
			is = "delays that differ between links"
		}
		if i > 0 && is != delay {
			return ""
		}
		delay = is
	}
	return delay
}

// zabTimeout returns how long Zab's servers wait for a silent leader. It returns "" if the cells have
// different timeouts.
func zabTimeout(cells []results.Cell) (timeout string) {
	for i := range cells {
		if cells[i].Uses("zab.tick") {
			is := figure.ZabTimeout(cells[i].Settings)
			if is == "" || timeout != "" && timeout != is {
				return ""
			}
			timeout = is
		}
	}
	return timeout
}

var statistic = regexp.MustCompile(`^(median|mean|share|max|min)\(`)

var statistics = map[string]string{
	"median": "medians", "mean": "means", "share": "shares", "max": "maxima", "min": "minima",
}

// A trialCount holds, for each mode, the smallest and the largest number of trials in a point or sample.
type trialCount map[string][2]int

func (t trialCount) add(mode string, n int) {
	was, ok := t[mode]
	if !ok {
		was = [2]int{n, n}
	}
	t[mode] = [2]int{min(was[0], n), max(was[1], n)}
}

func (t trialCount) String() string {
	text := func(mode string) string {
		if n := t[mode]; n[0] < n[1] {
			return formatCount(n[0]) + " to " + formatCount(n[1])
		}
		return formatCount(t[mode][1])
	}
	if len(t) == 2 && t["sim"] != t["live"] {
		return text("sim") + " simulated, " + text("live") + " real"
	}
	if _, live := t["live"]; live {
		return text("live")
	}
	if _, sim := t["sim"]; sim {
		return text("sim") + " simulated"
	}
	return text("conversation")
}

// A tally counts the trials behind the values of a chart.
type tally struct {
	words          string // the plotted statistics, such as "medians"
	trials         trialCount
	series         int
	censored       float64  // the highest share of censored trials
	censoredSeries []string // labels

	unfinished, withoutFault int // the most trials that a value leaves out; see verdict.Value

	// These say whether any value has an interval, has too few trials for one, is infinite, or shows single trials.
	intervals, tooFew, arrows, singles bool
}

// tallyOf counts the trials of a chart. The flag says whether its values leave out the censored ones.
func tallyOf(p *chart, withoutCensored bool) *tally {
	t := &tally{trials: trialCount{}}
	add := func(s *figure.Series, n, censored int) {
		t.trials.add(s.Mode, n)
		if censored > 0 && !slices.Contains(t.censoredSeries, s.Label) {
			t.censoredSeries = append(t.censoredSeries, s.Label)
		}
		if withoutCensored {
			n += censored
		}
		t.censored = max(t.censored, float64(censored)/float64(max(n, 1)))
	}
	p.forEachSeries(func(s *figure.Series) {
		t.series++
		if s.Sample != nil {
			add(s, len(s.Sample), s.Sample.Censored())
		}
		for _, x := range s.Points {
			if v := x.Values[len(x.Values)-1]; v.N > 0 {
				if math.IsInf(v.X, 1) {
					t.arrows, v.Censored = true, 0
				}
				add(s, v.N, v.Censored)
				t.unfinished, t.withoutFault = max(t.unfinished, v.Unfinished), max(t.withoutFault, v.WithoutFault)
				t.singles, t.intervals, t.tooFew = t.singles || x.Trials != nil, t.intervals || v.Interval != nil, t.tooFew || v.N < results.LeastForInterval
			}
		}
	})
	var kinds []string
	for _, text := range append(slices.Clip(p.f.Measures), p.f.Y) {
		if m := statistic.FindStringSubmatch(text); m != nil && !slices.Contains(kinds, statistics[m[1]]) {
			kinds = append(kinds, statistics[m[1]])
		}
	}
	t.words = strings.Join(kinds, " and ")
	return t
}

func (t *tally) plain() string { return strings.TrimPrefix(t.words+", n = "+t.trials.String(), ", ") }

func (t *tally) withIntervals() string {
	switch {
	case !t.intervals:
		return t.plain()
	case t.tooFew:
		return fmt.Sprintf("%s, n = %s; with 95 %% intervals from %d trials on", t.words, t.trials, results.LeastForInterval)
	}
	return fmt.Sprintf("%s with 95 %% intervals, n = %s", t.words, t.trials)
}

// A wording has what a mark says of its statistics, of live beside simulated values, of arrows, and of censored trials.
type wording struct{ statistics, bothModes, arrows, censored string }

var latencyColumn = regexp.MustCompile(`\b(commit|read)_p\d+_ms\b`)

// addStatistics adds the sentences of a wording that apply.
func (c *caption) addStatistics(p *chart, t *tally, w wording) {
	addIf := func(is bool, text string) {
		if is {
			c.addf("%s", text)
		}
	}
	_, live := t.trials["live"]
	_, sim := t.trials["sim"]
	addIf(len(t.trials) > 0, w.statistics)
	addIf(t.singles, "Small dots: single trials")
	addIf(live && sim, w.bothModes)
	addIf(live && !sim && !strings.Contains(strings.ToLower(p.f.Title), "real"), "Real processes")
	addIf(t.arrows, w.arrows)
	which := "Some trials"
	if t.censored >= 0.005 {
		which = fmt.Sprintf("Up to %.0f %% of trials", 100*t.censored)
	}
	if n := len(t.censoredSeries); n <= 2 && n < t.series {
		which += " of " + strings.Join(t.censoredSeries, " and ")
	}
	why := "reached the time limit"
	if latencyColumn.MatchString(p.f.Y + " " + strings.Join(p.f.Measures, " ")) {
		why += " or had too many failed requests"
	}
	addIf(t.censored > 0, which+" "+why+w.censored)
	addIf(t.unfinished > 0, fmt.Sprintf("Trials that %s are left out, up to %s per value", why, formatCount(t.unfinished)))
	addIf(t.withoutFault > 0, fmt.Sprintf("Trials whose fault found no target are left out, up to %s per value", formatCount(t.withoutFault)))
	c.addModes(p)
}

// addModes names the series that have a median between two modes, in the caption and in a warning.
func (c *caption) addModes(p *chart) {
	var labels []string
	p.forEachSeries(func(s *figure.Series) {
		label := cmp.Or(s.Label, figure.SystemName(s.System))
		for _, x := range s.Points {
			if slices.ContainsFunc(x.Values, func(v verdict.Value) bool { return v.Warning != "" }) && !slices.Contains(labels, label) {
				labels = append(labels, label)
			}
		}
	})
	if labels != nil {
		text := fmt.Sprintf("a median of %s lies %s. %s", strings.Join(labels, " and of "), analysis.BetweenModes, analysis.ModesAdvice)
		c.addf("%s", text)
		p.warnf("%s Write mean(...) instead of median(...)", text)
	}
}
