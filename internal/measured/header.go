package measured

import (
	"slices"
	"strings"
	"time"

	"raftzab/internal/lists"
)

// unitNames maps the lower-case names of units of time to their values.
var unitNames = func() map[string]time.Duration {
	units := map[string]time.Duration{}
	for unit, names := range map[time.Duration]string{
		time.Nanosecond:  "ns nsec nsecs nanos nanosecond nanoseconds nanosekunden nanosecondes nanosegundos нс",
		time.Microsecond: "us µs μs usec usecs µsec μsec micros microsecond microseconds mikrosekunden microsecondes microsegundos microsecondi мкс 微秒 マイクロ秒",
		time.Millisecond: "ms msec msecs millis millisec millisecond milliseconds millisekunden millisecondes milisegundos milissegundos millisecondi мс мсек 毫秒 ミリ秒",
		time.Second:      "s sec secs second seconds sek sekunden secondes segundos secondi с сек 秒",
		time.Minute:      "minutes minuten minutos",
	} {
		for name := range strings.FieldsSeq(names) {
			units[name] = unit
		}
	}
	return units
}()

var unitSymbols = map[time.Duration]string{time.Nanosecond: "ns", time.Microsecond: "µs", time.Millisecond: "ms", time.Second: "s", time.Minute: "minutes"}

// A unitSet collects the units of the times in a file.
type unitSet []time.Duration

func (s *unitSet) add(unit time.Duration) {
	if unit != 0 {
		*s = lists.AppendNew(*s, unit)
	}
}

func (s unitSet) String() string {
	return strings.Join(lists.Distinct(s, func(u time.Duration) string { return unitSymbols[u] }), " and ")
}

// takeUnit removes the name of a unit from names. It returns 0 if there is none.
func takeUnit(names []string) (others []string, unit time.Duration) {
	i := slices.IndexFunc(names, func(name string) bool { return unitNames[name] != 0 })
	if i < 0 {
		return names, 0
	}
	return slices.Delete(slices.Clone(names), i, i+1), unitNames[names[i]]
}

var (
	wordPattern = newPattern(`\pL+`)
	camelCase   = newPattern(`(\pL\pL\p{Ll}|\pL\d+)(\p{Lu})`)
)

// A vocabulary is a set of lower-case words.
type vocabulary []string

// in reports whether text contains one of the words.
func (v vocabulary) in(text string) bool {
	return slices.ContainsFunc(wordsOf(text), func(w string) bool { return slices.Contains(v, w) })
}

func wordsOf(text string) []string {
	return wordPattern.FindAllString(strings.ToLower(camelCase.ReplaceAllString(text, "${1}_$2")), -1)
}

// timeWords occur in the names of measured times.
var timeWords = vocabulary(strings.Fields(`delay delays latency latencies lat rtt rtts ping pings trip trips roundtrip time times duration elapsed pause
	pauses fsync sync le latenz verzögerung laufzeit dauer zeit latence délai durée temps latencia latência retardo tiempo tempo latenza задержка время 延迟 遅延`))

var (
	announcesUnit = newPattern(`(?i)(^|\b(in|en|em|are|is) +|[(\[_] *|[:=,] *)$`)
	afterNumber   = newPattern(`(?i)((^|[^\pL\d])\d+|\b(every|per|few|each|one|a)) *$`)
	afterFactor   = newPattern(`(?i)([(\[×]|\bin |\bof |\bx) *(10+|0[.,]0*1|1/10+) *$`)
	beforeRegion  = newPattern(`(?i)^[-_ ]?(east|west|central|north|south|gov|eu|to\b)`)
	endsPhrase    = newPattern(`^ *($|[)\].;])`)
)

// unitsIn returns the units that a header or a title names. It prefers a unit that the text announces, as in
// "in ms" or "(ms)". In a title, any other unit must be at the end of a phrase.
func unitsIn(text string, title bool) unitSet {
	text = camelCase.ReplaceAllString(text, "${1}_$2")
	var announced, mentioned unitSet
	for _, at := range wordPattern.FindAllStringIndex(text, -1) {
		word := text[at[0]:at[1]]
		unit := unitNames[strings.ToLower(word)]
		if unit == 0 {
			continue
		}
		before, after := text[max(0, at[0]-40):at[0]], text[at[1]:min(len(text), at[1]+40)]
		isUS, isS := strings.EqualFold(word, "us"), len([]rune(word)) == 1
		switch {
		case isS && (strings.HasSuffix(before, "'") || strings.HasSuffix(before, "’") || strings.HasSuffix(before, ".")):
		case isS && (strings.HasSuffix(before, "/") || strings.HasSuffix(before, "(") && !strings.HasSuffix(before, " (")) && !timeWords.in(before): // MB/s, region(s)
		case isUS && (word != "us" && !strings.HasSuffix(before, "_") || beforeRegion.MatchString(after)):
		case (isUS || word == "second" || word == "с") && title && !endsPhrase.MatchString(after):
		case title && afterNumber.MatchString(before):
		case announcesUnit.MatchString(before):
			announced.add(unit)
		case !title, endsPhrase.MatchString(after) && !isUS && timeWords.in(text[max(0, at[0]-80):at[0]]):
			mentioned.add(unit)
		}
	}
	if announced == nil {
		announced = mentioned
	}
	if len(announced) > 1 { // "us" is then the country
		announced = slices.DeleteFunc(announced, func(u time.Duration) bool {
			return u == time.Microsecond && strings.Contains(strings.ToLower(text), "us")
		})
	}
	return announced
}

var (
	countryCode = newPattern(`(\pL+)[^\pL(\[]*(?:[^\pL(\[](?:us|US)|Us)(?:\PL|$)|^us[^\pL)\]]+\pL`)
	beforeUnit  = vocabulary(strings.Fields("in en p avg mean median min max value way clat bound"))
)

// mayNameCountry reports whether the only unit in a header is a "us" that can be a place, as in eu_to_us.
func mayNameCountry(header string) bool {
	m := countryCode.FindStringSubmatch(header)
	return m != nil && !timeWords.in(m[1]) && !beforeUnit.in(m[1]) && slices.Equal(unitsIn(header, false), unitSet{time.Microsecond})
}

// hasFactor reports whether text names a multiple of a unit, as in "delay (0.1 ms)".
func hasFactor(text string) bool {
	return slices.ContainsFunc(wordPattern.FindAllStringIndex(text, -1), func(at []int) bool {
		return unitNames[strings.ToLower(text[at[0]:at[1]])] != 0 && afterFactor.MatchString(text[max(0, at[0]-40):at[0]])
	})
}

// A path says whether times are for one direction or for both.
type path int

const (
	unknownPath path = iota
	oneWay
	roundTrip
)

var pathPattern = newPattern(`(\bnot (?:an? |the )?)?\b(?:(one.?way|owd|einweg\w*|aller simple|(?:rtt|round.?trip) ?/ ?2|half (?:of )?(?:an? |the )?(?:rtt|round.?trip))|round.?trips?|rtts?|aller.retour)\b`)

// pathIn returns the first path that text names and does not deny.
func pathIn(text string) path {
	text = strings.ToLower(strings.ReplaceAll(camelCase.ReplaceAllString(text, "$1 $2"), "_", " "))
	for _, m := range pathPattern.FindAllStringSubmatch(text, -1) {
		switch {
		case m[1] != "":
		case m[2] != "":
			return oneWay
		default:
			return roundTrip
		}
	}
	return unknownPath
}

// A meaning is what a header and the titles say about the numbers below them.
type meaning struct {
	unit time.Duration // 0 if unknown
	path path
}

// withTitle returns m, changed by what a title or a comment says.
func (m meaning) withTitle(text string) meaning {
	if units := unitsIn(text, true); units != nil {
		m.unit = units[0]
	}
	if p := pathIn(text); p != unknownPath {
		m.path = p
	}
	return m
}

// withHeader returns m, changed by what the header of a column says.
func (f *file) withHeader(m meaning, header cell) (meaning, error) {
	units := unitsIn(header.text, false)
	if len(units) == 1 && m.unit != 0 && m.unit != units[0] {
		f.warn("names the unit %s above line %d, and %v in that line; %[3]v is used", unitSymbols[m.unit], header.line, units)
	}
	if units != nil {
		m.unit = units[0]
	}
	if p := pathIn(header.text); p != unknownPath {
		m.path = p
	}
	switch {
	case len(units) > 1:
		return m, f.errorf(header.line, "%.60q names the units %v; keep only the unit of the numbers", header.text, units)
	case hasFactor(header.text):
		return m, f.errorf(header.line, "%.60q names a multiple of a unit; convert the numbers to ms", header.text)
	}
	return m, nil
}
