package random

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/text/spelling"
	"raftzab/protocols"
)

// A Shape is a family of distributions.
type Shape uint8

const (
	Constant    Shape = iota // always A
	Uniform                  // uniform on [A, B)
	Normal                   // mean A, standard deviation B; negative values become 0
	Lognormal                // median A, shape parameter Sigma
	Exponential              // mean A
	Pareto                   // minimum A, tail index Sigma
	Samples                  // the durations in the field Measured
)

var shapes = [...]struct {
	name, arguments string
}{
	{"constant", "4ms"}, {"uniform", "4ms, 6ms"}, {"normal", "5ms, 1ms"},
	{"lognormal", "1ms, 0.3"}, {"exponential", "5ms"}, {"pareto", "4ms, 2.5"}, {"samples", "delays.csv"},
}

// A Distribution is a distribution of durations. The zero value is constant 0.
type Distribution struct {
	Shape Shape
	A, B  protocols.Time
	Sigma float64

	Measured *Measured // used if Shape is Samples; see NewMeasured
}

// Always returns the constant distribution with the value t.
func Always(t protocols.Time) Distribution { return Distribution{A: t} }

// Draw returns a random duration, which is never negative. A constant distribution does not use r.
func (d *Distribution) Draw(r *rand.Rand) protocols.Time {
	switch d.Shape {
	case Constant:
		return d.A
	case Uniform:
		if d.B <= d.A {
			return d.A
		}
		return d.A + protocols.Time(r.Int64N(int64(d.B-d.A)))
	case Normal:
		return clamp(float64(d.A) + float64(float64(d.B)*r.NormFloat64())) // the conversion prevents a fused multiply-add
	case Lognormal:
		return clamp(float64(d.A) * exp(d.Sigma*r.NormFloat64()))
	case Exponential:
		return clamp(float64(d.A) * r.ExpFloat64())
	case Pareto:
		return clamp(float64(d.A) * exp(r.ExpFloat64()/d.Sigma))
	case Samples:
		return d.Measured.draw(r)
	}
	panic(fmt.Sprintf("random: shape %d", d.Shape))
}

// clamp limits a value to the range from zero to one hour, which bounds heavy tails.
func clamp(x float64) protocols.Time {
	return protocols.Time(min(max(x, 0), float64(time.Hour)))
}

// Mean returns the mean. For a Pareto distribution with a tail index of at most 1, the mean is infinite and
// Mean returns math.MaxInt64.
func (d Distribution) Mean() protocols.Time {
	switch d.Shape {
	case Uniform:
		return (d.A + d.B) / 2
	case Normal: // negative values become 0, so this is the mean of max(0, x)
		if d.B == 0 {
			return d.A
		}
		a, b := float64(d.A), float64(d.B)
		return protocols.Time(math.Round(a*math.Erfc(-a/b/math.Sqrt2)/2 + b*math.Exp(-a*a/b/b/2)/math.Sqrt(2*math.Pi)))
	case Lognormal:
		return protocols.Time(float64(d.A) * math.Exp(d.Sigma*d.Sigma/2))
	case Pareto:
		if d.Sigma <= 1 {
			return math.MaxInt64
		}
		return protocols.Time(float64(d.A) * d.Sigma / (d.Sigma - 1))
	case Samples:
		return d.Measured.mean()
	}
	return d.A
}

// Least returns the smallest value that can be drawn.
func (d Distribution) Least() protocols.Time {
	switch d.Shape {
	case Constant, Uniform, Pareto:
		return d.A
	case Samples:
		return d.Measured.times[0]
	}
	return 0
}

// Most returns the largest value that can be drawn. It returns false if the distribution is unbounded.
func (d Distribution) Most() (protocols.Time, bool) {
	switch d.Shape {
	case Constant:
		return d.A, true
	case Uniform:
		return d.B, true
	case Samples:
		return d.Measured.times[len(d.Measured.times)-1], true
	}
	return 0, false
}

// String returns d in the syntax of scenario files.
func (d Distribution) String() string {
	a, b := time.Duration(d.A).String(), time.Duration(d.B).String()
	sigma := strconv.FormatFloat(d.Sigma, 'g', -1, 64)
	switch d.Shape {
	case Uniform, Normal:
		return fmt.Sprintf("%s(%s, %s)", shapes[d.Shape].name, a, b)
	case Lognormal, Pareto:
		return fmt.Sprintf("%s(%s, %s)", shapes[d.Shape].name, a, sigma)
	case Samples:
		return d.Measured.text
	}
	return fmt.Sprintf("%s(%s)", shapes[d.Shape].name, a)
}

// MarshalText returns the same text as String.
func (d Distribution) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText parses the output of String, or a plain duration. It rejects the shape Samples, because
// samples have to be read from a file. Each error message suggests a correct form.
func (d *Distribution) UnmarshalText(text []byte) error {
	s := strings.TrimSpace(string(text))
	name, rest, call := strings.Cut(s, "(")
	if !call {
		t, err := time.ParseDuration(s)
		if err != nil {
			return fmt.Errorf("%q is not a distribution; %s", s, spelling.TryTimes(s, `"5ms" or "uniform(4ms, 6ms)"`, writeDistribution))
		}
		if t < 0 {
			return fmt.Errorf("%q is negative; use a duration of 0 or more", s)
		}
		*d = Always(protocols.Time(t))
		return nil
	}
	shape := -1
	var names []string
	for i := range shapes {
		names = append(names, shapes[i].name)
		if shapes[i].name == strings.TrimSpace(name) {
			shape = i
		}
	}
	if shape < 0 {
		return fmt.Errorf("%q is not a distribution; there are %s", strings.TrimSpace(name), strings.Join(names, ", "))
	}
	usage := func() string { // slow, and valid texts do not need it
		return spelling.TryTimes(rest, strconv.Quote(shapes[shape].name+"("+shapes[shape].arguments+")"), Shape(shape).write)
	}
	if Shape(shape) == Samples {
		return fmt.Errorf("%q names a file, which only a scenario can do; use a distribution such as \"uniform(4ms, 6ms)\"", s)
	}
	inner, closed := strings.CutSuffix(rest, ")")
	args := strings.Split(inner, ",")
	if want := strings.Count(shapes[shape].arguments, ",") + 1; !closed || len(args) != want {
		return fmt.Errorf("%q needs %d argument(s) in brackets; %s", s, want, usage())
	}
	r := Distribution{Shape: Shape(shape)}
	for i, arg := range args {
		arg = strings.TrimSpace(arg)
		if i == 1 && (r.Shape == Lognormal || r.Shape == Pareto) {
			x, err := strconv.ParseFloat(arg, 64)
			if err != nil || math.IsNaN(x) || math.IsInf(x, 0) || x < 0 || r.Shape == Pareto && x == 0 {
				return fmt.Errorf("%q: %q is not a positive number; %s", s, arg, usage())
			}
			r.Sigma = x
			continue
		}
		t, err := time.ParseDuration(arg)
		if err != nil || t < 0 {
			return fmt.Errorf("%q: %q is not a duration of 0 or more; %s", s, arg, usage())
		}
		if i == 0 {
			r.A = protocols.Time(t)
		} else {
			r.B = protocols.Time(t)
		}
	}
	if r.Shape == Uniform && r.B < r.A {
		return fmt.Errorf("%q has its bounds in the wrong order; use \"uniform(%v, %v)\"", s, time.Duration(r.B), time.Duration(r.A))
	}
	*d = r
	return nil
}

// writeDistribution takes two times for a range. If the second is the shorter one, it is a jitter, as in "5ms ± 1ms".
func writeDistribution(times []time.Duration) string {
	switch {
	case len(times) == 1:
		return times[0].String()
	case times[1] < times[0]:
		return Uniform.write([]time.Duration{times[0] - times[1], times[0] + times[1]})
	}
	return Uniform.write(times)
}

// write returns the shape with some times. The example provides the further arguments.
func (s Shape) write(times []time.Duration) string {
	arguments := strings.Split(shapes[s].arguments, ", ")
	if s == Uniform && len(times) == 1 {
		times = append(times, 2*times[0])
	}
	for i := range min(len(arguments), len(times)) {
		if i == 0 || s != Lognormal && s != Pareto {
			arguments[i] = times[i].String()
		}
	}
	return shapes[s].name + "(" + strings.Join(arguments, ", ") + ")"
}
