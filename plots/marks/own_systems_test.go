package marks

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"raftzab/internal/catalog"
	"raftzab/internal/results"
	"raftzab/plots/figure"
)

// drawWithOwn draws a figure of raft and zab, with one copy of zab's results for each given system.
func drawWithOwn(t *testing.T, own map[string]*results.OwnSystem) (series map[string]*figure.Series, caption string) {
	t.Helper()
	panels, _, caption := drawBuiltIn(t, "delay-sweep", 3, func(d *results.Data, _ *figure.Figure) {
		cells, trials := d.Manifest.Cells, d.Trials
		for name, description := range own {
			for _, c := range cells {
				if c.System == "zab" {
					c.System, c.Own = name, description
					d.Manifest.Cells = append(d.Manifest.Cells, c)
				}
			}
			for _, r := range trials.List() {
				if r.System == "zab" {
					r.System = name
					d.Trials.Add(&r)
				}
			}
		}
	})
	series = map[string]*figure.Series{}
	for i, s := range panels[0].Series {
		series[s.System] = &panels[0].Series[i]
	}
	return series, caption
}

func TestUnknownSystemsGetLooksOfTheirOwn(t *testing.T) {
	for _, n := range []int{1, 6, 20} {
		own := map[string]*results.OwnSystem{}
		for i := range n {
			own[fmt.Sprint("mine", i)] = nil
		}
		series, _ := drawWithOwn(t, own)
		var taken []seriesStyle
		for _, s := range catalog.All() {
			style, _ := systemStyle(s.Name)
			taken = append(taken, style)
		}
		for name := range own {
			a := styleOf(series[name], []string{"raft", name})
			if corners[a.marker.shape] == nil {
				t.Errorf("%s: the marker %q has no outline", name, a.marker.shape)
			}
			for _, b := range taken {
				marker, dashes := a.marker.shape == b.marker.shape, slices.Equal(a.line.Dashes, b.line.Dashes)
				if marker && dashes || n <= 6 && (marker || dashes || a.line.Color == b.line.Color) {
					t.Errorf("%s of %d systems: %v resembles %v", name, n, a, b)
				}
			}
			taken = append(taken, a)
		}
	}
}

func TestManifestGivesTitleLookAndProtocol(t *testing.T) {
	alone, _ := drawWithOwn(t, map[string]*results.OwnSystem{"other": nil})
	chosen := alone["other"].Look
	series, caption := drawWithOwn(t, map[string]*results.OwnSystem{
		"other":   nil,
		"zab-two": {Title: "Zab II", Protocol: "zab", Look: chosen},
		"damaged": {Look: results.Look{Dashes: []float64{0, 0}}},
	})
	if s := series["zab-two"]; s.Label != "Zab II" || !reflect.DeepEqual(s.Look, chosen) {
		t.Errorf("the label is %q and the look %v; want Zab II and %v", s.Label, s.Look, chosen)
	}
	if series["other"].Look.Marker == chosen.Marker {
		t.Error("an automatic look has the marker that another system has chosen")
	}
	if err := series["damaged"].Look.Validate(); err != nil {
		t.Error(err)
	}
	if !strings.Contains(caption, "1.5 s (Zab, Zab II)") {
		t.Errorf("the caption lacks the timeout of the Zab systems: %s", caption)
	}
}
