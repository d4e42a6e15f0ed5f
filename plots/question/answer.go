package question

import (
	"fmt"
	"slices"
	"strings"

	"raftzab/analysis/estimate"
	"raftzab/internal/lists"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
	"raftzab/internal/text/terminal"
)

// An Answer has the texts for a terminal.
type Answer struct {
	Above, Below []Block // of the table of results
	Cells        []Point // those that a long table must keep
}

// A Block is a sentence, and the table and the notes that belong to it.
type Block struct {
	Sentence string
	Table    []terminal.Column
	Notes    []string
}

func (b *Block) addRow(texts ...string) {
	for i, text := range texts {
		b.Table[i].Texts = append(b.Table[i].Texts, text)
	}
}

// Answer returns what the results show. Unless all is set, it shortens long lists.
func (q *Question) Answer(all bool) (a Answer) {
	if q.Goal != nil {
		a.Above = append(a.Above, q.goalBlock(all))
	}
	switch len(q.Ranges) {
	case 0:
		a.addOrders(q, all)
	case 1:
		lines := q.Lines(q.Ranges[0])
		for _, text := range q.Sentences(lines) {
			a.Above = append(a.Above, Block{Sentence: text})
		}
		for _, l := range lines {
			a.Cells = append(a.Cells, q.Around(l)...)
		}
	case 2:
		for _, p := range q.Planes() {
			a.Above = append(a.Above, q.planeBlock(p))
		}
	default:
		a.Above = append(a.Above, q.rankingBlocks(all)...)
	}
	if q.Ranges == nil && q.IsRanked() {
		a.Below = q.rankingBlocks(all)
	}
	return a
}

// Sentences words each line, and says whether real servers agree.
func (q *Question) Sentences(lines []*Line) (all []string) {
	for _, l := range lines {
		at := with(l.At, systemKey, "")
		if l.Across != "" {
			at = l.At
		}
		prefix := strings.TrimPrefix(q.PlaceName(at)+": ", ": ")
		if l.At.Mode == "live" {
			all = append(all, prefix+q.agreement([]*Line{l}))
			prefix += "on them, "
		}
		all = append(all, prefix+q.sentence(l))
	}
	return all
}

// addOrders names the values of a list between which the order changes. It takes the first key along which that happens.
func (a *Answer) addOrders(q *Question, all bool) {
	const few = 4
	for _, key := range q.Axes() {
		lines := slices.DeleteFunc(q.Lines(key), func(l *Line) bool { return l.Crossings == nil })
		texts, groups := lists.GroupBy(lines, q.sentence)
		for i, text := range texts {
			if i == few && !all {
				more := prose.Counted(len(texts)-few, "more such line")
				a.Above = append(a.Above, Block{Sentence: "--verbose has " + more})
				break
			}
			var places []string
			for _, l := range groups[text] {
				places = append(places, q.nameWithMode(l.At))
			}
			if len(places) > few && !all {
				places = append(places[:few-1], fmt.Sprint("and ", len(places)-few+1, " more"))
			}
			a.Above = append(a.Above, Block{Sentence: strings.TrimPrefix(strings.Join(places, "; ")+": "+text, ": ")})
			a.Cells = append(a.Cells, q.Around(groups[text][0])...)
		}
		if lines != nil {
			return
		}
	}
}

// A Decision says whether a cell meets the goal.
type Decision struct {
	Gap
	Cell Point
}

// Decisions returns one for each cell, if there is a goal.
func (q *Question) Decisions() (all []Decision) {
	if q.Goal == nil {
		return nil
	}
	for _, c := range q.source.Data.Manifest.Cells {
		if g, ok := q.GapAt(Contest{}, idOf(&c)); ok {
			all = append(all, Decision{g, idOf(&c)})
		}
	}
	return all
}

func (q *Question) goalBlock(all bool) Block {
	const few = 24
	b := Block{Sentence: "goal: " + q.Goal.Text}
	if n := len(q.Ranges); (n == 1 || n == 2) && !all { // the lines say more
		return b
	}
	statistics := q.goalStatistics()
	for _, header := range slices.Concat([]string{"", "goal"}, statistics, []string{"trials"}) {
		b.Table = append(b.Table, terminal.Column{Header: header})
	}
	counts, decisions := map[Side]int{}, q.Decisions()
	for _, d := range decisions {
		counts[d.Side]++
		row, trials := []string{q.nameWithMode(d.Cell), d.State()}, 0 // an interrupted cell has fewer than planned
		for _, text := range statistics {
			value := "-"
			if r := q.read(text, d.Cell); r.err == nil {
				value, trials = estimate.OfValue(r.Value).String(), max(trials, r.N)
			}
			row = append(row, value)
		}
		b.addRow(append(row, number.Count(trials))...)
	}
	b.Sentence = fmt.Sprintf("the goal %s is met in %d of %s, missed in %d, and undecided in %d", q.Goal.Text,
		counts[Above], prose.Counted(len(decisions), "cell"), counts[Below], counts[Neither])
	if len(decisions) > few && !all {
		b.Table, b.Notes = nil, []string{"--verbose lists the cells"}
	}
	if slices.ContainsFunc(decisions, func(d Decision) bool { return d.Side == Neither && (d.Why == "" || d.Why == tooFew) }) {
		b.Notes = append(b.Notes, "undecided: the 95% interval contains the limit; more trials may decide it")
	}
	return b
}

// State returns "met", "missed" or "undecided", with the reason if the cell has no interval.
func (d Decision) State() string {
	return strings.TrimSuffix([]string{"missed", "undecided", "met"}[d.Side+1]+": "+d.Why, ": ")
}

// Title names a plane among the others.
func (q *Question) Title(p *Plane) string {
	title := q.PlaceName(p.At)
	if p.Across == "" {
		return "goal for " + title
	}
	if len(q.values[p.Across]) > 2 {
		names := q.SideNames(p.Contest, p.At)
		title += ", " + names[0] + " or " + names[1]
	}
	return strings.TrimPrefix(title, ", ")
}

func (q *Question) planeBlock(p *Plane) Block {
	const mostRows = 9
	rows := p.Rows
	crosses := func(t Track) bool { return t.Crossings != nil }
	if !slices.ContainsFunc(rows, crosses) && slices.ContainsFunc(p.Columns, crosses) {
		rows = p.Columns
	}
	along := rows[0].Key
	down := q.Axes()[1-slices.Index(q.Axes(), along)]
	b := Block{Sentence: strings.TrimPrefix(q.PlaceName(p.At)+": "+q.Subject(p), ": "),
		Table: []terminal.Column{{Header: q.KeyScale(down).Label()}, {Header: "by " + q.KeyScale(along).Label()}}}
	shown := min(len(rows), mostRows)
	for i := range shown {
		t := rows[i*(len(rows)-1)/(shown-1)]
		b.addRow(q.KeyScale(down).number(t.Level), q.story(t.Line))
	}
	var live []*Line
	for _, t := range p.Live {
		live = append(live, t.Line)
	}
	if live != nil {
		b.Notes = []string{q.agreement(live)}
	}
	return b
}

// rankingBlocks returns a table for each quantity and case, with a column for each system.
func (q *Question) rankingBlocks(all bool) (blocks []Block) {
	const fewNotes = 4
	for _, rankings := range q.Rankings() {
		scale := q.QuantityScale(rankings[0].Statistic)
		b := Block{Table: []terminal.Column{{Header: strings.TrimSuffix("change in "+scale.Unit, " in ")}, {Header: "from"}}}
		var leaders []string
		for _, r := range rankings {
			system, first := q.valueName(r.At, systemKey, r.At.System), r.Effects[0]
			b.Table = append(b.Table, terminal.Column{Header: system})
			leader := "no key clearly"
			if first.Side != Neither {
				leader = q.KeyName(first.Key)
			}
			if slices.ContainsFunc(r.Effects, func(e Effect) bool { return e.Why != "" && e.Why != noEffect }) {
				leader += " (but some effects are unknown)"
			}
			leaders = append(leaders, leader+" for "+system)
			for _, text := range q.remarks(r) {
				b.Notes = append(b.Notes, system+": "+text)
			}
		}
		for _, key := range KeysOf(rankings) {
			row := []string{q.KeyName(key), q.Ends(key)}
			for _, r := range rankings {
				i := slices.IndexFunc(r.Effects, func(e Effect) bool { return e.Key == key })
				rank := "    "
				if r.Effects[i].Side != Neither {
					rank = fmt.Sprint("#", i+1, "  ")
				}
				row = append(row, rank+scale.Change(r.Effects[i].Gap))
			}
			b.addRow(row...)
		}
		if len(b.Notes) > fewNotes && !all {
			b.Notes = append(b.Notes[:fewNotes-1], fmt.Sprint("--verbose has ", len(b.Notes)-fewNotes+1, " more such notes"))
		}
		text := fmt.Sprintf("what matters most for the %s: %s", scale.Name, prose.List(leaders))
		b.Sentence = strings.TrimPrefix(q.PlaceName(Point{Mode: "sim", Case: rankings[0].At.Case})+": "+text, ": ")
		blocks = append(blocks, b)
	}
	return blocks
}

// KeysOf orders the keys of some rankings by their best rank.
func KeysOf(rankings []Ranking) (keys []string) {
	for _, isClear := range []bool{true, false} {
		for i := range rankings[0].Effects {
			for _, r := range rankings {
				if (r.Effects[i].Side != Neither) == isClear {
					keys = lists.AppendNew(keys, r.Effects[i].Key)
				}
			}
		}
	}
	return keys
}
