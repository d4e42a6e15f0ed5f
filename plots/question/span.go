package question

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/settings"
	"raftzab/plots/figure"
)

// A Span has the values of a key between two ends. The first number in which the ends differ leads. The others keep their
// proportion to it, so a delay keeps its relative jitter.
type Span struct {
	From, To string
	Place    func(value string) float64 // as on the axis of a figure

	form     string // a value, with %s for each number
	from, to []amount
	lead     int
	isWhole  bool
}

// An amount is a number in a value. A time is in ms.
type amount struct {
	x      float64
	isTime bool
}

// IsWide reports whether the range between two numbers is logarithmic.
func IsWide(from, to float64) bool { return from > 0 && to >= 10*from }

var numberInValue = regexp.MustCompile(`(?:[0-9.]+(?:ns|us|µs|μs|ms|s|m|h))+|[0-9.]+(?:e[-+]?[0-9]+)?`)

var errSamePlace = errors.New("its ends must differ in their size, and not only in their spread; use other ends, or a list")

// NewSpan returns the span between two valid values of a key. An error has a remedy.
func NewSpan(key, from, to string) (*Span, error) {
	s := &Span{From: from, To: to, isWhole: isWhole(key)}
	_, s.Place = figure.AxisOf(key, []string{from, to})
	form := func(value string) string {
		return numberInValue.ReplaceAllString(strings.ReplaceAll(value, " ", ""), "%s")
	}
	switch {
	case s.Place == nil:
		return nil, fmt.Errorf("has no values between %s and %s; a range is for numbers and times, so use a list", from, to)
	case form(from) != form(to):
		return nil, fmt.Errorf("%s and %s have different forms; write both ends alike, such as %q", from, to, from)
	case s.Place(from) == s.Place(to):
		return nil, errSamePlace
	case s.Place(from) > s.Place(to):
		return nil, errors.New("falls; exchange from and to")
	}
	s.form, s.from, s.to = strings.ReplaceAll(form(from), ",", ", "), amountsIn(from), amountsIn(to)
	for s.lead < len(s.from)-1 && s.from[s.lead].x == s.to[s.lead].x {
		s.lead++
	}
	a, b := s.from[s.lead].x, s.to[s.lead].x
	moved := (s.Place(s.At(0.5, 0)) - s.Place(from)) / (s.Place(to) - s.Place(from))
	if !s.isWhole && !(math.Abs(moved-(s.leadAt(0.5)-a)/(b-a)) < 0.1) {
		return nil, errSamePlace
	}
	return s, nil
}

func isWhole(key string) bool {
	field, isKnown := settings.FieldOrProductsField(key)
	return isKnown && field.Type.Kind() == reflect.Int
}

func amountsIn(value string) (all []amount) {
	for _, text := range numberInValue.FindAllString(value, -1) {
		x, err := strconv.ParseFloat(text, 64)
		if err != nil {
			d, _ := time.ParseDuration(text) // the value is valid
			x = float64(d) / float64(time.Millisecond)
		}
		all = append(all, amount{x, err != nil})
	}
	return all
}

func (s *Span) leadAt(t float64) float64 {
	a, b := s.from[s.lead].x, s.to[s.lead].x
	if IsWide(a, b) {
		return a * math.Pow(b/a, t)
	}
	return a + t*(b-a)
}

// At returns the roundest value within slack of t, which goes from 0 to 1.
func (s *Span) At(t, slack float64) string {
	x := s.leadAt(t)
	for digits := 1; digits <= 6; digits++ {
		if r := rounded(x, digits); (r-s.leadAt(t-slack))*(r-s.leadAt(t+slack)) <= 0 {
			x = r
			break
		}
	}
	if s.isWhole {
		x = math.Round(x)
	}
	a, b := s.from[s.lead].x, s.to[s.lead].x
	share := (x - a) / (b - a)
	switch {
	case share <= 0:
		return s.From
	case share >= 1:
		return s.To
	}
	var numbers []any
	for i, from := range s.from {
		y := rounded(from.x+share*(s.to[i].x-from.x), 6)
		if i != s.lead && s.to[i].x != from.x {
			y = rounded(y, 4)
		}
		numbers = append(numbers, amount{y, from.isTime || s.to[i].isTime})
	}
	return fmt.Sprintf(s.form, numbers...)
}

// Find is the inverse of At, for a place on the axis.
func (s *Span) Find(place float64) float64 {
	low, high := 0.0, 1.0
	for range 24 {
		if t := (low + high) / 2; s.Place(s.At(t, 0)) < place {
			low = t
		} else {
			high = t
		}
	}
	return high
}

func (a amount) String() string {
	switch {
	case !a.isTime:
		return strconv.FormatFloat(a.x, 'f', -1, 64)
	case a.x >= 1000:
		return amount{x: rounded(a.x/1000, 6)}.String() + "s"
	}
	return amount{x: a.x}.String() + "ms"
}

func rounded(x float64, digits int) float64 {
	r, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', digits, 64), 64)
	return r
}
