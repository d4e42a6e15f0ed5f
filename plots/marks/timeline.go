package marks

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strconv"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"raftzab/analysis"
	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/internal/settings"
	"raftzab/plots/caption"
	"raftzab/plots/figure"
)

// drawTimeline draws one trial of each cell over time. For each server it shows which leader the server
// follows, and the outcomes of the writes at that server. It returns false if no cell has a fault.
func (b *builder) drawTimeline() (drawing, bool) {
	ch := b.chart
	var loaded, panels []timelinePanel
	d, lacking := b.source.Data, map[string][]string{}
	trials := map[*results.Cell]*analysis.Cell{}
	for i, cell := range analysis.Cells(d) {
		trials[&d.Manifest.Cells[i]] = cell
	}
	for _, c := range b.cells {
		p := timelinePanel{Mode: c.Cell.Mode, System: c.Cell.System, cell: c.Cell, title: withSign(c.Title, &c.Series)}
		p.width = time.Duration(settings.Of(c.Cell.Settings).Probe.Timeline).Seconds()
		if p.width == 0 {
			b.lacks(c, "")
			continue
		}
		if why := p.loadChosen(b.f, d, trials[c.Cell]); why != "" {
			b.lacks(c, "")
			if b.f.Trial != nil && trials[c.Cell].Rows.Len() > 0 { // The run reports the cells without trials.
				lacking[why] = append(lacking[why], c.Title)
			}
			continue
		}
		loaded = append(loaded, p)
	}
	b.missing = lackingTrials(b.f, lacking)
	if loaded == nil {
		return drawing{}, false
	}
	hasLive := slices.ContainsFunc(loaded, func(p timelinePanel) bool { return p.Mode == "live" })
	ch.remarks.OnlyLive = hasLive
	for _, p := range loaded {
		switch {
		case p.Mode == "live" || !hasLive:
		case slices.ContainsFunc(loaded, p.isSimulationOf):
			ch.notes = append(ch.notes, "not shown: simulations of the real servers above")
			continue
		default:
			p.title, ch.remarks.OnlyLive = p.title+", simulated", false
		}
		panels, ch.panels = append(panels, p), append(ch.panels, figure.Panel{Title: p.title})
	}
	for i, title := range ch.panelTitles() {
		if len(panels) == 1 {
			title = ""
		}
		ch.remarks.Trials = append(ch.remarks.Trials, caption.ShownTrial{Panel: title, Trial: panels[i].trial, Stalls: panels[i].stalls})
		if b.f.Trial != nil { // The image is often copied without its caption.
			ch.panels[i].Title += fmt.Sprintf(", trial %d", panels[i].trial)
			if name, ok := b.f.Trial.(string); ok {
				ch.panels[i].Title += " (" + name + ")"
			}
		}
	}
	return drawTimelinePanels(ch, panels), true
}

func (p *timelinePanel) isSimulationOf(o timelinePanel) bool {
	return o.Mode == "live" && o.System == p.System && o.cell.Case == p.cell.Case && slices.Equal(o.cell.Swept, p.cell.Swept)
}

// A timelinePanel shows one trial of a cell.
type timelinePanel struct {
	Mode, System string
	Names        []string         // server names, indexed by ID - 1
	Old          int              // ID of the leader just before the first fault
	Servers      []int            // server IDs from top to bottom
	Gap          int              // A gap is drawn above Servers[Gap], unless Gap is 0.
	Moments      [][]serverWindow // one row of windows for each element of Servers
	From         float64          // start of the first window, in seconds from the first fault
	Faults       []faultMark      // faults in time order
	width        float64          // length of a window, in seconds
	cell         *results.Cell
	title        string
	trial        int
	stalls       analysis.Stalls // of all trials of the cell
}

// A serverWindow is the state of one server in one time window.
type serverWindow struct {
	Leader int // ID of the server's leader, or 0 if it has none
	Leads  bool
	Fates  [outcomeKinds]int // number of writes: acknowledged, acknowledged without a quorum at first, refused, unknown, unanswered
}

// load fills the panel from the timeline rows of its trial. It reports whether a fault occurs after the first
// window.
func (p *timelinePanel) load(d *results.Data) bool {
	byServer := map[int][]results.Moment{}
	for _, m := range d.Timeline {
		if p.shows(m) {
			byServer[m.Server] = append(byServer[m.Server], m)
		}
	}
	first := slices.IndexFunc(byServer[1], func(m results.Moment) bool { return m.Faults != "" })
	if first < 1 {
		return false
	}
	p.Old = int(byServer[1][first-1].Leader)
	side := sideOf(byServer[1][first].Faults, p.Old)
	names := figure.Regions(d)
	for id := range len(byServer) {
		p.Servers, p.Names = append(p.Servers, id+1), append(p.Names, strconv.Itoa(id+1))
		if names != nil {
			p.Names[id] = names[id]
		}
	}
	place := func(id int) int {
		switch {
		case id == p.Old:
			return 0
		case slices.Contains(side, id):
			return 1
		}
		return 2
	}
	slices.SortStableFunc(p.Servers, func(a, b int) int { return place(a) - place(b) })
	if len(side) < len(p.Servers) && isSeparate(byServer[1][first].Faults, side) {
		p.Gap = len(side)
	}
	const before = 0.3 // seconds shown before the first fault
	from := max(0, first-int(before/p.width+0.5))
	zero := float64(byServer[1][first].At) / 1000
	p.From = float64(byServer[1][from].At)/1000 - zero
	voters := settings.Of(p.cell.Settings).Cluster.Voters
	for _, id := range p.Servers {
		var row []serverWindow
		partition, hadQuorum := "", true
		for _, m := range byServer[id][from:] {
			x := serverWindow{Leads: m.Role == "leader", Fates: [5]int{m.Acknowledged, 0, m.Refused, m.Unknown, m.Unanswered}}
			if !math.IsNaN(float64(m.Leader)) {
				x.Leader = int(m.Leader)
			}
			partition = partitionAfter(partition, m.Faults)
			leader := x.Leader
			if x.Leads { // The column leader is empty at the start of a leadership.
				leader = id
			}
			hasQuorum := leader != 0 && reachesQuorum(partition, id, leader, voters)
			if !hasQuorum && !hadQuorum {
				x.Fates[0], x.Fates[1] = 0, m.Acknowledged
			}
			hadQuorum = hasQuorum
			row = append(row, x)
			if id == 1 && m.Faults != "" {
				p.Faults = append(p.Faults, faultMark{At: float64(m.At)/1000 - zero, Label: eventLabel(m.Faults)})
			}
		}
		p.Moments = append(p.Moments, row)
	}
	return true
}

// drawTimelinePanels draws the panels with a shared time axis and legend.
func drawTimelinePanels(ch *chart, panels []timelinePanel) drawing {
	low, rows := 0.0, 0
	var ends []float64
	for _, p := range panels {
		ends = append(ends, p.From+float64(len(p.Moments[0]))*p.width)
		low, rows = min(low, p.From), max(rows, len(p.Servers))
	}
	high, note := slices.Min(ends), "the axis ends with the shortest trial"
	if ch.f.Trial != nil { // A shorter axis could cut off the very stall for which a trial was chosen.
		high, note = slices.Max(ends), "the strips end where their trial ended"
	}
	var times []float64
	var outcomes [outcomeKinds]int
	for i := range panels {
		p := &panels[i]
		onAxis := int((high-p.From)/p.width + 0.5) // windows
		for k, row := range p.Moments {
			p.Moments[k] = row[:min(len(row), onAxis)]
			if 10*min(len(row), onAxis) < 9*max(len(row), onAxis) {
				ch.notes = append(ch.notes, note)
			}
			for w, m := range p.Moments[k] {
				times = append(times, p.From+(float64(w)+0.5)*p.width)
				for j, n := range m.Fates {
					outcomes[j] += n
				}
			}
		}
	}
	limits, _ := ch.f.Limits()
	ch.reportHidden(limits, times)
	xs := ch.timeScale(low, high)
	legend := ch.timelineLegend(outcomes)
	var faults [][]faultMark
	var namesWidth vg.Length
	for _, p := range panels {
		faults = append(faults, p.Faults)
		for _, name := range p.Names {
			namesWidth = max(namesWidth, rowStyle.Width(oldLeaderPrefix+name))
		}
	}
	width := ch.panelWidth(legend)
	prefix, labels := ch.chooseLabels(faults, xs, width-min(namesWidth, labelShare*width)-panelGap, faultLetter)
	g := ch.grid(legend, cmp.Or(ch.f.XLabel, "time from the first fault (s)"), ch.f.YLabel, vg.Length(rows)*15+axisHeight+6)
	ch.notes = append(faultNotes(prefix, labels, g.width), ch.notes...)
	label := func(p *timelinePanel, id int) string {
		name := p.Names[id-1]
		if id == p.Old {
			name = oldLeaderPrefix + name
		}
		return wrapped(rowStyle, name, labelShare*g.tileWidth())
	}
	var extra vg.Length // additional height of the label with the most lines
	for i := range panels {
		for _, id := range panels[i].Servers {
			extra = max(extra, extraHeight(rowStyle, label(&panels[i], id)))
		}
	}
	return ch.toDrawing(&g, vg.Length(rows)*10+vg.Length(rows+1)*extra+axisHeight+6, func(i int) *plot.Plot {
		p := newPanel()
		xs.applyTo(&p.X, g.tileWidth()-50)
		p.Y.Min, p.Y.Max = -float64(rows)-gapHeight, 0.55
		var names []plot.Tick
		for k, id := range panels[i].Servers {
			names = append(names, plot.Tick{Value: -panels[i].rowOffset(k) - 0.5, Label: label(&panels[i], id)})
		}
		p.Y.Tick.Marker, p.Y.Tick.Length, p.Y.LineStyle.Width = plot.ConstantTicks(names), 0, 0
		p.Add(&panels[i], plotterFunc(func(c draw.Canvas, pl *plot.Plot) {
			x, _ := pl.Transforms(&c)
			markFaults(c, x, faults[i])
		}))
		return p
	})
}

// These are the styles of the bars. The outcome colours differ in lightness, so unknown outcomes
// stand out in greyscale too.
var (
	oldLeaderFill = color.RGBA{0x4A, 0x7F, 0xB8, 0xFF}
	newLeaderFill = color.RGBA{0xA6, 0xD8, 0xF5, 0xFF}
	leaderOutline = draw.LineStyle{Color: black, Width: 0.9}
	outcomeColors = [...]color.Color{catalog.BluishGreen, catalog.ReddishPurple, lightGrey, catalog.Orange, black}
)

const outcomeKinds = 5

const oldLeaderPrefix = "old leader "

// gapHeight is the space between the two sides of a partition, in rows.
const gapHeight = 0.5

// rowOffset returns the distance of row k from the top. The unit is the height of a row.
func (p *timelinePanel) rowOffset(k int) float64 {
	if p.Gap > 0 && k >= p.Gap {
		return float64(k) + gapHeight
	}
	return float64(k)
}

// Plot draws the rows.
func (p *timelinePanel) Plot(c draw.Canvas, pl *plot.Plot) {
	x, y := pl.Transforms(&c)
	box := func(from, to, top, bottom float64) vg.Path {
		r := vg.Rectangle{Min: nearestInside(c, vg.Point{X: x(from), Y: y(bottom)}), Max: nearestInside(c, vg.Point{X: x(to), Y: y(top)})}
		if r.Min.X == r.Max.X { // The box is beyond an end of the axis.
			return nil
		}
		return r.Path()
	}
	for k, row := range p.Moments {
		top := -p.rowOffset(k)
		at := func(w int) float64 { return p.From + float64(w)*p.width }
		for from := 0; from < len(row); {
			to := from // Find the consecutive windows that have the same state.
			for to < len(row) && row[to].Leader == row[from].Leader && row[to].Leads == row[from].Leads {
				to++
			}
			path := box(at(from), at(to), top-0.08, top-0.46)
			if m := row[from]; m.Leader != 0 && path != nil {
				c.SetColor(newLeaderFill)
				if m.Leader == p.Old {
					c.SetColor(oldLeaderFill)
				}
				c.Fill(path)
			}
			if row[from].Leads && path != nil {
				c.SetLineStyle(leaderOutline)
				c.Stroke(path)
			}
			from = to
		}
		for from, to := 0, 0; from < len(row); from = to {
			shares := row[from].shares()
			for to < len(row) && row[to].shares() == shares { // Joined windows have no seams.
				to++
			}
			bottom := top - 0.88
			for i, share := range shares {
				if path := box(at(from), at(to), bottom+0.36*share, bottom); share > 0 && path != nil {
					c.SetColor(outcomeColors[i])
					c.Fill(path)
				}
				bottom += 0.36 * share
			}
		}
	}
}

// shares returns the share of each outcome among the writes of the window.
func (w serverWindow) shares() (shares [outcomeKinds]float64) {
	all := 0
	for _, n := range w.Fates {
		all += n
	}
	for i, n := range w.Fates {
		shares[i] = float64(n) / float64(max(all, 1))
	}
	return shares
}
