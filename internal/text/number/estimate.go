package number

import (
	"fmt"
	"math"
	"strings"
)

// NoBound stands for an open end of an interval.
const NoBound = "no bound"

// Percent is the unit of a share that was multiplied by 100.
const Percent = "%"

// A Range has two ends. An end that is infinite or NaN is open.
type Range struct{ Low, High float64 }

// An Estimate is a statistic, with all that a reader needs to judge it.
type Estimate struct {
	Value    float64 // NaN if it is missing, and +Inf if it falls on a failed request
	Bounds   *Range  // replaces Value if unfinished trials can change the statistic
	Interval *Range  // the 95 % interval, or nil
	Needs    string  // the sample that would close an open end of Interval, such as "72 trials"

	N        int // trials, including the censored ones
	Censored int
	LeftOut  int // trials that are not in N

	Unit     string // empty if a heading has it
	Warnings []string

	Signed bool // positive numbers get a plus sign, as suits a difference
	Digits int  // significant digits if there is no interval; at least 3 are printed

	Resolution float64 // the fraction of the value that its measurement cannot resolve; no decimal is finer
}

// InPercent converts a share to per cent.
func (e Estimate) InPercent() Estimate {
	scaled := func(r *Range) *Range {
		if r == nil {
			return nil
		}
		return &Range{100 * r.Low, 100 * r.High}
	}
	e.Value *= 100
	e.Bounds = scaled(e.Bounds)
	e.Interval = scaled(e.Interval)
	e.Unit = Percent
	return e
}

// IsExact reports whether the value is one known number.
func (e Estimate) IsExact() bool { return e.Bounds == nil && isFinite(e.Value) }

// HasOpenEnd reports whether an exact value has an interval that lacks an end.
func (e Estimate) HasOpenEnd() bool {
	return e.IsExact() && e.Interval != nil && !isFinite(e.Interval.High-e.Interval.Low)
}

// String returns the value and its interval, as in "271 [262, 358]". It has no interval beside bounds.
func (e Estimate) String() string {
	t := e.Texts()
	if !e.IsExact() {
		return t.Value
	}
	return t.String()
}

// Short is like String, for a crowded table. It gives a narrow and even interval by its longer side, as in "271 ±4%", and rounds that up.
// A percentage keeps its brackets, because per cent of a percentage would be ambiguous.
func (e Estimate) Short() string {
	const widest = 50 // per cent of the value
	t := e.Texts()
	if !e.IsExact() || t.Brackets() == "" || e.HasOpenEnd() || e.Value == 0 {
		return e.String()
	}
	r := e.Interval
	above, below := 100*(r.High-e.Value)/math.Abs(e.Value), 100*(e.Value-r.Low)/math.Abs(e.Value)
	side := max(above, below)
	isLopsided := side > 1.5*min(above, below)+1 // the short form would suggest values far beyond the nearer end
	switch {
	case e.Unit == Percent && r.High-r.Low >= 3 && shareDecimals(e.Value, 100) == 0:
		return e.WithDecimals(0).String()
	case e.Unit == Percent || side > widest || isLopsided:
		return e.String()
	case e.Value > 0.9 && e.Value < 1: // one per cent can be all that an availability lacks
		return t.Value + " ±" + roundWith(math.Ceil, side, 1) + Percent
	case e.decimals() > decimalsFor(e.Value, usualDigits):
		t.Value = fixed(e.Value, decimalsFor(e.Value, usualDigits))
	}
	return t.Value + " ±" + fixed(math.Ceil(side), 0) + Percent
}

// Describe returns the whole estimate, as in "271 [262, 358] ms (n = 8, 12 left out; between two modes)".
func (e Estimate) Describe() string {
	trials := append([]string{fmt.Sprint("n = ", e.N)}, incomplete(e.Censored, e.LeftOut)...)
	notes := []string{strings.Join(trials, ", ")}
	if e.Needs != "" {
		notes = append(notes, "both ends need "+e.Needs)
	}
	notes = append(notes, e.Warnings...)
	return strings.TrimSpace(e.Texts().String()+" "+e.Unit) + " (" + strings.Join(notes, "; ") + ")"
}

// Trials returns a text such as "20 (3 censored)", for a column with the heading n.
func (e Estimate) Trials() string { return fmt.Sprint(e.N) + Incomplete(e.Censored, e.LeftOut) }

// Texts has the formatted numbers of an estimate. Low and High are empty if it has no interval.
type Texts struct{ Value, Low, High string }

// Brackets returns the interval. It returns "" if there is none, or if it has only the value.
func (t Texts) Brackets() string {
	if t.Low == "" || (t.Low == t.Value && t.High == t.Value) {
		return ""
	}
	return "[" + t.Low + ", " + t.High + "]"
}

func (t Texts) String() string { return strings.TrimSpace(t.Value + " " + t.Brackets()) }

// Texts formats the value and the ends for people.
func (e Estimate) Texts() (t Texts) {
	switch {
	case e.Bounds != nil:
		t.Value = Bounded(e.Bounds.Low, e.Bounds.High, usualDigits)
	case math.IsNaN(e.Value) && e.N == 0 && e.LeftOut > 0:
		t.Value = "no value"
	case math.IsInf(e.Value, 1):
		t.Value = "censored"
	case !isFinite(e.Value):
		t.Value = Unknown
	default:
		t.Value = e.format(e.Value)
	}
	if e.Interval != nil {
		t.Low = e.format(e.Interval.Low)
		t.High = e.format(e.Interval.High)
	}
	return t
}

// Fields formats the value and the ends for a CSV file, as [Field] does. Tables are printed from such files, so it adds
// digits until the fields print like the estimate itself.
func (e Estimate) Fields(digits int) Texts {
	const exactDigits = 17 // of a float64
	if e.Value > 0.99 && e.Value < 1 {
		digits = max(digits, decimalsFor(1-e.Value, usualDigits)) // The leading nines of a share do not count.
	}
	printed := e.Texts()
	for digits < exactDigits && e.rounded(digits).Texts() != printed {
		digits++
	}
	r := e.Interval
	if r == nil {
		return Texts{Value: Field(e.Value, digits)}
	}
	return Texts{Field(e.Value, digits), Field(r.Low, digits), Field(r.High, digits)}
}

// rounded returns the estimate that fields with some significant digits hold.
func (e Estimate) rounded(digits int) Estimate {
	round := func(x float64) float64 {
		if !isFinite(x) {
			return x
		}
		return Parse(Field(x, digits))
	}
	e.Value = round(e.Value)
	if r := e.Interval; r != nil {
		e.Interval = &Range{round(r.Low), round(r.High)}
	}
	return e
}

// format formats the value or an end.
func (e Estimate) format(x float64) (text string) {
	switch {
	case !isFinite(x):
		return NoBound
	case e.Interval == nil:
		text = trimmed(x, e.resolved(max(decimalsFor(x, max(e.Digits, usualDigits)), shareDecimals(x, e.whole()))))
	case e.Interval.hasWidth():
		text = fixed(x, e.decimals())
	default:
		text = trimmed(x, e.resolved(max(decimalsFor(x, usualDigits), shareDecimals(x, e.whole()))))
	}
	if e.Signed && x > 0 && strings.Trim(text, "0.") != "" {
		return "+" + text
	}
	return text
}

// decimals returns the decimals of the value and of both ends. They give the width of the interval two digits, and the
// ends at most four. More are added where the rounding would mislead.
func (e Estimate) decimals() int {
	r := *e.Interval
	if isWhole(e.Value) && isWhole(r.Low) && isWhole(r.High) {
		return 0
	}
	most := decimalsFor(max(-r.Low, r.High), 4)
	n := min(decimalsFor(r.High-r.Low, 2), most)
	if r.Low >= 0 || r.High <= 0 { // One far end must not round the value away.
		n = max(n, decimalsFor(e.Value, 2))
	}
	if r.Low >= 0 && r.High <= e.whole() {
		n = max(n, shareDecimals(e.Value, e.whole()))
	}
	for fixed(r.Low, n) == fixed(r.High, n) || (n < most && (r.seemsToReach(0, n) || r.seemsToReach(1, n))) {
		n++
	}
	return e.resolved(n)
}

// resolved limits a number of decimals to the resolution.
func (e Estimate) resolved(decimals int) int {
	if step := e.Resolution * e.Value; step > 0 {
		return min(decimals, max(0, decimalsFor(step, 1)-1))
	}
	return decimals
}

// whole returns the greatest share in the unit of the estimate.
func (e Estimate) whole() float64 {
	if e.Unit == Percent {
		return 100
	}
	return 1
}

// hasWidth reports whether the ends are finite, and differ by more than an error of the arithmetic. Simulated times are
// whole nanoseconds, so equal times can also differ in their eighth digit.
func (r Range) hasWidth() bool {
	const rounding = 1e-7
	width := r.High - r.Low
	return isFinite(width) && width > max(10*noise, rounding*max(-r.Low, r.High))
}

// seemsToReach reports whether the range excludes x, but has a rounded end that equals x.
func (r Range) seemsToReach(x float64, decimals int) bool {
	nearest := min(max(x, r.Low), r.High)
	return math.Abs(nearest-x) > noise && fixed(nearest, decimals) == fixed(x, decimals)
}

// Incomplete returns a text such as " (3 censored, 2 left out)", which follows a number. It is empty if both counts are 0.
func Incomplete(censored, leftOut int) string {
	parts := incomplete(censored, leftOut)
	if parts == nil {
		return ""
	}
	return " (" + strings.Join(parts, ", ") + ")"
}

func incomplete(censored, leftOut int) (parts []string) {
	if censored > 0 {
		parts = append(parts, fmt.Sprint(censored, " censored"))
	}
	if leftOut > 0 {
		parts = append(parts, fmt.Sprint(leftOut, " left out"))
	}
	return parts
}
