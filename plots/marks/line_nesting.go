package marks

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"

	"raftzab/plots/figure"
)

// Coinciding markers are nested: the one underneath is drawn larger. Moving it would make equal values look different.

// growthAt returns how much the radius of a marker grows under the given number of others. The steps shrink to keep a nest compact.
func growthAt(depth int) vg.Length { return 1.8 * vg.Length(math.Pow(float64(depth), 0.75)) }

// nestingDepths returns for each point of a panel how many layers of later series cover its marker.
func (l lineChart) nestingDepths(all []figure.Series, at transform, ys scale) map[*figure.Point]int {
	const covered = 1.1 // Markers that are farther apart are both recognisable.
	type layer struct {
		centre vg.Point
		depth  int
	}
	var layers []layer
	depths := map[*figure.Point]int{}
	for _, s := range slices.Backward(all) {
		above := layers
		for k, x := range s.Points {
			v := x.Values[0]
			if s.Constant || math.IsNaN(v.X) || l.isLineOnly(&s) && !isOffLine(&s, k, ys) {
				continue
			}
			shift := l.shifts[&s.Points[k]]
			own := layer{centre: at(x.X, placesOf(v)[0]).Add(vg.Point{X: shift})}
			for _, o := range above {
				d := o.centre.Sub(own.centre)
				reach := covered + growthAt(o.depth) + max(shift, -shift) // Moving a marker aside leaves most of it hidden.
				if d.Dot(d) < reach*reach {
					own.depth = max(own.depth, o.depth+1)
				}
			}
			depths[&s.Points[k]] = own.depth
			layers = append(layers, own)
		}
	}
	return depths
}
