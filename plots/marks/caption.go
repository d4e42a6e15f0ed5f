package marks

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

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
	c.addLoad(f, cells)
	c.addClients(f, cells)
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
	if b := p.f.Band; b != nil && p.f.Mark != figure.Box {
		c.addf("Shaded: percentiles %g to %g of the trials", b[0], b[1])
	}
	for _, note := range p.notes {
		c.addf("%s", note)
	}
	if p.hidden != nil {
		c.addf("Values beyond the axes: %s", strings.Join(p.hidden, ", "))
	}
}

// addLeftOut adds a sentence for an incomplete run, and for each system of the figure that could not run on the machine.
func (c *caption) addLeftOut(d *results.Data, cells []figure.Placed) {
	switch {
	case d.Manifest.Interrupted && d.Run.Deferred == 0:
		c.addf("The run was interrupted, so values can be missing")
	case d.Run.Deferred > 0 && hasLiveCell(cells):
		c.addf("The run had a time budget, so trials of real processes can be missing")
	}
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
