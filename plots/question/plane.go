package question

import (
	"cmp"
	"slices"

	"raftzab/plots/figure"
)

// A Plane has the simulated lines of one contest along two keys.
type Plane struct {
	Contest
	At            Point
	Rows, Columns []Track // along the first key, and along the second one
	Live          []Track // rows of real servers
}

// A Track is a line with its place on the other axis.
type Track struct {
	*Line
	Level float64
}

// A Spot is a place in a plane.
type Spot struct{ X, Y float64 }

// Planes returns nil unless there are two Axes.
func (q *Question) Planes() (all []*Plane) {
	axes := q.Axes()
	if len(axes) != 2 {
		return nil
	}
	for k, key := range axes {
		other := axes[1-k]
		_, place := figure.AxisOf(other, q.values[other])
		for _, l := range q.Lines(key) {
			at := with(l.At, other, "")
			at.Mode = "sim"
			i := slices.IndexFunc(all, func(p *Plane) bool { return p.Contest == l.Contest && p.At.Key() == at.Key() })
			if i < 0 {
				i, all = len(all), append(all, &Plane{Contest: l.Contest, At: at})
			}
			switch p, t := all[i], (Track{l, place(l.At.Value(other))}); {
			case l.At.Value(other) == "":
			case l.At.Mode == "live" && k == 0:
				p.Live = append(p.Live, t)
			case l.At.Mode == "live":
			case k == 0:
				p.Rows = append(p.Rows, t)
			default:
				p.Columns = append(p.Columns, t)
			}
		}
	}
	for _, p := range all {
		for _, tracks := range [][]Track{p.Rows, p.Columns} {
			slices.SortFunc(tracks, func(a, b Track) int { return cmp.Compare(a.Level, b.Level) })
		}
	}
	return slices.DeleteFunc(all, func(p *Plane) bool { return len(p.Rows) < 2 || len(p.Columns) < 2 })
}

// Checks returns the places at which real servers contradict the simulation, leave it undecided, and confirm it.
func (p *Plane) Checks() (spots [3][]Spot) {
	for _, t := range p.Live {
		for _, s := range t.Steps {
			predicted := Neither
			if i := slices.IndexFunc(p.Rows, func(row Track) bool { return row.Level == t.Level }); i >= 0 {
				predicted = p.Rows[i].SideAt(s.X)
			}
			spots[1+predicted*s.Side] = append(spots[1+predicted*s.Side], Spot{s.X, t.Level})
		}
	}
	return spots
}

// An Area is a polygon in which one side is ahead.
type Area struct {
	Side    Side
	Corners []Spot
}

// Outline returns the areas that have a side, and the pieces of the boundary between them. As in marching squares, it joins
// what the four edges of each square show.
func (p *Plane) Outline() (areas []Area, boundary [][]Spot) {
	looseEnds := map[[2]int]Spot{} // by square: the boundary leaves it through a part of an edge that has no side
	for r := 1; r < len(p.Rows); r++ {
		for c := 1; c < len(p.Columns); c++ {
			bottom, top, left, right := p.Rows[r-1], p.Rows[r], p.Columns[c-1], p.Columns[c]
			var s square
			s.walk(bottom, left.Level, right.Level, false)
			s.walk(right, bottom.Level, top.Level, true)
			s.walk(top, right.Level, left.Level, false)
			s.walk(left, top.Level, bottom.Level, true)
			if last := len(s.areas) - 1; last > 0 && s.areas[last].Side == s.areas[0].Side {
				s.areas[0].Corners = append(s.areas[last].Corners, s.areas[0].Corners...)
				s.areas = s.areas[:last]
			}
			areas = append(areas, s.areas...)
			if len(s.crossings) == 1 {
				looseEnds[[2]int{r, c}] = s.crossings[0]
				if other, isLoose := looseEnds[[2]int{r, c - 1}]; isLoose {
					s.crossings = append(s.crossings, other)
				} else if other, isLoose := looseEnds[[2]int{r - 1, c}]; isLoose {
					s.crossings = append(s.crossings, other)
				}
			}
			if len(s.crossings) == 2 {
				boundary = append(boundary, s.crossings)
			}
		}
	}
	return areas, boundary
}

// A square collects what lies on the way around it.
type square struct {
	areas     []Area
	crossings []Spot
}

func (s *square) walk(t Track, from, to float64, isUpright bool) {
	spot := func(x float64) Spot {
		if isUpright {
			return Spot{t.Level, x}
		}
		return Spot{x, t.Level}
	}
	low, high := min(from, to), max(from, to)
	stretches := slices.Clone(t.Stretches)
	if from > to {
		slices.Reverse(stretches)
	}
	for _, x := range stretches {
		if x.To < low || x.From > high {
			continue
		}
		if len(s.areas) == 0 || s.areas[len(s.areas)-1].Side != x.Side {
			s.areas = append(s.areas, Area{Side: x.Side})
		}
		a := &s.areas[len(s.areas)-1]
		a.Corners = append(a.Corners, spot(min(max(from, x.From), x.To)), spot(min(max(to, x.From), x.To)))
	}
	for _, c := range t.Crossings {
		if low <= c.X && c.X < high {
			s.crossings = append(s.crossings, spot(c.X))
		}
	}
}
