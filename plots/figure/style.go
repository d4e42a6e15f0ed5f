package figure

import (
	"cmp"
	"fmt"
	"image/color"
	"maps"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/image/colornames"
)

// A Style holds the keys that change only the look of a figure. They can stand in a [[figure]] section, or in
// the [style] section, which applies to all figures of the scenario. The tag "marks" lists the marks that accept
// a key. A key without this tag is for all marks but the table.
type Style struct {
	Width    string   `toml:"width,omitempty" example:"\"column\"" doc:"\"column\" (3.33 in), \"page\" (7 in), or a length in mm, cm, in, pt or bp, as in LaTeX; default: a column for one or two panels, else the page"`
	Height   string   `toml:"height,omitempty" example:"\"50mm\"" doc:"a length, with legend and footer; default: what the panels need"`
	FontSize *float64 `toml:"font_size" example:"9" doc:"size of all text in points. Symbols and lines grow with it. Default: 8 for titles and axis labels, else 7"`
	XLabel   string   `toml:"x_label,omitempty" example:"\"Election timeout (ms)\"" doc:"label of the horizontal axis. A final (µs), (ms), (s) or (min), also in square brackets, sets the unit of times, and (%) shows fractions as percentages"`
	YLabel   string   `toml:"y_label,omitempty" example:"\"Failover time (ms)\"" doc:"the same for the vertical axis"`
	XMin     *float64 `toml:"x_min" example:"0" doc:"left end of the horizontal axis, in the unit of the expression: ms for times, and 0 to 1 for fractions; timeline, rate: in s. A warning and the caption count the values beyond an end. Default: fits the data"`
	XMax     *float64 `toml:"x_max" example:"1000" doc:"its right end; default: fits the data"`
	YMin     *float64 `toml:"y_min" example:"0" marks:"line,dots,bar,box,heatmap,phases,cdf,histogram,rate,visibility" doc:"lower end of the vertical axis; dots, phases: the same as x_min; heatmap: the lower end of the colours; default: fits the data"`
	YMax     *float64 `toml:"y_max" example:"1000" marks:"line,dots,bar,box,heatmap,phases,cdf,histogram,rate,visibility" doc:"its upper end; dots, phases: the same as x_max; default: fits the data"`

	Order  []string          `toml:"order,omitempty" example:"[\"zab\", \"raft\"]" marks:"all" doc:"series, rows, panels and phases that come first, in this order. A name is a system, mode, case or swept value, or its label. Commas combine names, as in \"raft, live\""`
	Rename map[string]string `toml:"rename,omitempty" example:"{ raft = \"Our Raft\" }" marks:"all" doc:"new labels of series, rows, panels and phases, by names as in order. Phases with the same label are drawn as one"`
	Colors map[string]string `toml:"colors,omitempty" example:"{ raft = \"#1f77b4\" }" marks:"line,dots,bar,box,heatmap,phases,cdf,histogram,rate,visibility" doc:"colours of series or phases, by names as in order; heatmap: low and high. A colour is \"#1f77b4\" or an SVG colour name, such as \"navy\""`

	Formulas map[string]string `toml:"formulas,omitempty" example:"{ Tf = \"T_f\" }" doc:"words in labels that PGF output replaces with LaTeX math. Other formats keep the words"`
	PerRow   *int              `toml:"panels_per_row" example:"2" marks:"line,dots,bar,box,heatmap,phases,cdf,histogram,rate,visibility,boundary,effects" doc:"number of panels per row; default: what fits the width"`

	Legend string    `toml:"legend,omitempty" oneof:"top,bottom,right,top left,top right,bottom left,bottom right,none" doc:"legend position; the corners are inside the first panel; default: top"`
	Footer *bool     `toml:"footer" marks:"all" doc:"false omits the statistic, the use of probes and the versions below the figure; the caption has them too; default: true"`
	Band   []float64 `toml:"band,omitempty" example:"[5, 95]" marks:"line,dots,box" doc:"two percentiles. line, dots: the range of the trials between them is shaded. box: the ends of the whiskers; default: [5, 95]"`
	Shade  []float64 `toml:"shade,omitempty" example:"[200, 250]" marks:"line,dots,cdf,histogram" doc:"line, dots, cdf, histogram: a range of the horizontal axis that gets a grey background"`

	Digits    wholeNumbers `toml:"digits,omitempty" example:"[1, 0]" marks:"table" doc:"table: decimal places, for all measures or for each. The CSV file keeps its digits. Default: what the values of each measure need"`
	Intervals *bool        `toml:"intervals" marks:"table,line,dots,bar" doc:"table, line, dots, bar: false omits the confidence intervals; the CSV file keeps them; default: true"`
}

// wholeNumbers is a list in which a single number needs no brackets.
type wholeNumbers []int

func (w *wholeNumbers) UnmarshalTOML(value any) error {
	var texts nameList
	err := texts.UnmarshalTOML(value)
	for i := 0; i < len(texts) && err == nil; i++ {
		var n int
		n, err = strconv.Atoi(texts[i])
		*w = append(*w, n)
	}
	return err
}

// ShowsIntervals reports whether the style leaves the confidence intervals in the figure.
func (s *Style) ShowsIntervals() bool { return s.Intervals == nil || *s.Intervals }

// These are the widths that have names, in inches.
const (
	ColumnInches = 3.33
	PageInches   = 7
)

// unitsPerInch holds the units of length. As in LaTeX, a pt is slightly shorter than a bp, the point of PDF.
var unitsPerInch = map[string]float64{"in": 1, "mm": 25.4, "cm": 2.54, "pt": 72.27, "bp": 72}

var lengthText = regexp.MustCompile(`^([0-9]*\.?[0-9]+) ?([a-z]+)$`)

// inches converts a length such as "84mm" to inches. It returns 0 if the text is not a length.
func inches(text string) float64 {
	m := lengthText.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text)))
	if m == nil || unitsPerInch[m[2]] == 0 {
		return 0
	}
	x, _ := strconv.ParseFloat(m[1], 64)
	return x / unitsPerInch[m[2]]
}

// Size returns the width and the height in inches. A length that is not set is 0.
func (s *Style) Size() (width, height float64) {
	named := map[string]float64{"column": ColumnInches, "page": PageInches}
	return cmp.Or(named[s.Width], inches(s.Width)), inches(s.Height)
}

// Limits holds the ends of an axis. An end that is not set is nil.
type Limits struct {
	Axis     string // "x" or "y", as in the keys that set the ends
	Min, Max *float64
}

// Limits returns the ends of the horizontal and of the vertical axis. A figure with rows has only a horizontal
// axis with numbers, so the keys of both axes apply to that axis.
func (f *Figure) Limits() (horizontal, vertical Limits) {
	if f.Mark != Dots && f.Mark != Phases {
		return Limits{"x", f.XMin, f.XMax}, Limits{"y", f.YMin, f.YMax}
	}
	horizontal = Limits{"x", cmp.Or(f.XMin, f.YMin), cmp.Or(f.XMax, f.YMax)}
	if f.XMin == nil && f.XMax == nil {
		horizontal.Axis = "y"
	}
	return horizontal, Limits{}
}

// LogScaleRatio selects the default scale of an axis. The axis is logarithmic if the largest value is at
// least LogScaleRatio times the smallest value.
const LogScaleRatio = 30

// Scales returns the scales of the horizontal and of the vertical axis: "linear", "log", or "" if the data
// decide. Dots and distributions have their numbers on the horizontal axis, so both keys apply to that axis.
func (f *Figure) Scales() (horizontal, vertical string) {
	switch f.Mark {
	case Dots:
		return cmp.Or(f.YScale, f.XScale), ""
	case CDF:
		if f.Tail {
			return f.XScale, "log"
		}
		return cmp.Or(f.XScale, f.YScale), "linear"
	case Rate:
		if f.ShowsMeasuresOverTime() {
			return "linear", f.YScale
		}
	case Bar:
		return "", cmp.Or(f.YScale, "linear")
	case Line, Visibility, Box, Heatmap, Histogram:
		if f.measuresX() {
			return cmp.Or(f.XScale, "linear"), f.YScale
		}
		return f.XScale, f.YScale
	}
	return "linear", "linear"
}

var hexColor = regexp.MustCompile(`^#([0-9a-f]{3}){1,2}$`)

// parseColor converts a colour such as "#1f77b4", "#f80" or "navy". It returns nil if the text is not a colour.
func parseColor(text string) *color.RGBA {
	text = strings.ToLower(strings.TrimSpace(text))
	if c, ok := colornames.Map[strings.ReplaceAll(text, " ", "")]; ok {
		return &c
	}
	if !hexColor.MatchString(text) {
		return nil
	}
	if len(text) == len("#rgb") {
		text = fmt.Sprintf("#%[1]c%[1]c%[2]c%[2]c%[3]c%[3]c", text[1], text[2], text[3])
	}
	n, _ := strconv.ParseUint(text[1:], 16, 32)
	return &color.RGBA{uint8(n >> 16), uint8(n >> 8), uint8(n), 0xFF}
}

// A styleKey is a key that is set in a Style.
type styleKey struct {
	name, marks string
	index       int // index of the field
}

// keys returns the keys that are set.
func (s *Style) keys() (set []styleKey) {
	for field, value := range reflect.ValueOf(s).Elem().Fields() {
		if !value.IsZero() {
			name, _, _ := strings.Cut(field.Tag.Get("toml"), ",")
			set = append(set, styleKey{name, field.Tag.Get("marks"), field.Index[0]})
		}
	}
	return set
}

// Styled returns a copy of f that also has the keys of the [style] section. A key of the figure takes precedence.
// Keys that do not fit the figure are left out.
func (s *Source) Styled(f *Figure) *Figure {
	styled := *f
	own, shared := reflect.ValueOf(&styled.Style).Elem(), reflect.ValueOf(s.file.Style)
	for _, key := range s.file.Style.keys() {
		if field := own.Field(key.index); field.IsZero() {
			field.Set(shared.Field(key.index))
			if s.misfit(&styled, key) != "" {
				field.SetZero()
			}
		}
	}
	if f.Rename != nil {
		styled.Rename = s.merged(f, s.file.Style.Rename, f.Rename)
	}
	if f.Colors != nil {
		styled.Colors = s.merged(f, s.file.Style.Colors, f.Colors)
	}
	if f.Formulas != nil && s.file.Style.Formulas != nil {
		styled.Formulas = maps.Clone(s.file.Style.Formulas)
		maps.Copy(styled.Formulas, f.Formulas)
	}
	return &styled
}

// merged returns the entries of both tables. An entry of the figure's own table replaces the shared entries for
// the same value, even if they spell its name differently.
func (s *Source) merged(f *Figure, shared, own map[string]string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, shared)
	for _, t := range s.namesOf(f).terms() {
		if t.in(own) != "" {
			for _, name := range t.spellings() {
				delete(all, name)
			}
		}
	}
	maps.Copy(all, own)
	return all
}
