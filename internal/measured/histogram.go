package measured

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// A weightKind says what the numbers beside the times of a histogram are. If a table has several such
// columns, the lowest kind is used.
type weightKind int

const (
	noWeight    weightKind = iota
	frequencies            // counts that are certainly not cumulative
	counts
	shares
	cumulativeCounts
	percentiles
)

var (
	frequencyWords  = vocabulary{"frequency", "freq", "häufigkeit", "fréquence", "frecuencia", "frequência", "frequenza", "частота"}
	countWords      = vocabulary{"count", "counts", "cnt", "occurrences", "observations", "weight", "anzahl", "nombre", "effectif", "cantidad", "conteggio", "количество"}
	shareWords      = vocabulary{"share", "percent", "percentage", "pct", "probability", "fraction", "anteil", "prozent"}
	cumulativeWords = vocabulary{"cumulative", "cumulated", "cum", "cumul", "cumulé", "cdf", "ecdf", "kumuliert", "kumulativ", "kumulierte", "acumulado", "acumulada"}
	percentileWords = vocabulary{"percentile", "quantile", "perzentil", "quantil", "percentil"}
	lowerWords      = vocabulary{"from", "lower", "low", "min", "start", "von", "ge", "gt"}
	upperWords      = vocabulary{"to", "upper", "high", "max", "end", "bis", "le", "lt"}
	boundWords      = vocabulary{"le", "lt", "upper", "bound", "bis", "below", "under"}
)

func weightKindOf(header string) weightKind {
	switch {
	case unitsIn(header, false) != nil || otherWords.in(header) || vocabulary{"lost", "error", "errors", "cpu", "hop", "retry", "packet"}.in(header):
		return noWeight
	case percentileWords.in(header):
		return percentiles
	case cumulativeWords.in(header):
		return cumulativeCounts
	case frequencyWords.in(header):
		return frequencies
	case countWords.in(header), strings.EqualFold(header, "samples"):
		return counts
	case shareWords.in(header), header == "%":
		return shares
	}
	return noWeight
}

var (
	infinity    = newPattern(`(?i)^(\+?inf(inity)?|\+?∞|more)$`)
	bucketBelow = newPattern(`^(?:<=?|≤) *(.+)$`)
	bucketAbove = newPattern(`^(?:>=?|≥) *(.+)$|^(.+?) *\+$`)
	bucketRange = newPattern(`^[\[(] *(.+?) *[,;] +(.+?) *[\])]$|^[\[(]([^,]+)[,;]([^,]+)[\])]$|^(.*?[^eE]) *(?:->|-|–|\.\.| to ) *(.+)$`)
)

// splitBucket returns the bounds of a bucket such as "1-2ms", "[1, 2)", "<1" or "+Inf". A bound that s lacks
// is empty.
func splitBucket(s string) (low, high string, ok bool) {
	if len(s) > 60 || strings.Trim(s, "0123456789.,") == "" {
		return "", "", false
	}
	if m := bucketBelow.FindStringSubmatch(s); m != nil {
		return "", m[1], isNumber(m[1])
	}
	if m := bucketAbove.FindStringSubmatch(s); m != nil {
		return m[1] + m[2], "", isNumber(m[1] + m[2])
	}
	m := bucketRange.FindStringSubmatch(s)
	if m == nil {
		return "", "", infinity.MatchString(s)
	}
	low, high = strings.TrimSpace(m[1]+m[3]+m[5]), m[2]+m[4]+m[6]
	if infinity.MatchString(high) {
		return low, "", isNumber(low)
	}
	return low, high, isNumber(low) && isNumber(high)
}

// weightKind returns the kind of the column of weights.
func (s *sheet) weightKind() weightKind {
	if s.weightColumn < 0 {
		return noWeight
	}
	return cmp.Or(weightKindOf(s.header.at(s.weightColumn)), counts)
}

// weigher returns a function that returns the weight of a row.
func (s *sheet) weigher() func(row) (float64, error) {
	kind := s.weightKind()
	if kind == noWeight {
		return func(row) (float64, error) { return 1, nil }
	}
	number := func(r row) string {
		text := strings.ToLower(r.at(s.weightColumn))
		if kind == percentiles {
			text = rankOf(text)
		}
		return strings.TrimSpace(strings.TrimSuffix(text, "%"))
	}
	// Counts are whole, so 1,000 and 1.000 are a thousand, unless another row has decimals with that mark.
	var mark byte
	for _, r := range s.body {
		mark = cmp.Or(mark, decimalMark(number(r)))
	}
	return func(r row) (float64, error) {
		text, mark := number(r), mark
		if i := strings.IndexAny(text, ".,"); mark == 0 && i >= 0 {
			mark = otherMark(text[i])
			if kind == shares || kind == percentiles || strings.HasSuffix(r.at(s.weightColumn), "%") {
				mark = text[i]
			}
		}
		x, ok := parseNumber(text, cmp.Or(mark, '.'))
		if !ok && kind == percentiles {
			return 0, s.errorf(r.line, "%.60q is not a percentile; use a label such as p99, or remove the row", r.at(s.weightColumn))
		}
		if !ok || !isCount(x) {
			return 0, s.errorf(r.line, "%.60q does not say how often the time occurred; use a number of 0 or more", r.at(s.weightColumn))
		}
		return x, nil
	}
}

// toSpans interprets the entries as single times, a histogram or percentiles. It records the format and the
// count in x.
func (s *sheet) toSpans(entries []entry, x *reading) ([]span, error) {
	if len(entries) == 0 {
		return nil, nil
	}
	kind, name := s.weightKind(), s.header.at(s.timeColumn)
	spans, points := make([]span, len(entries)), make([]point, len(entries))
	for i, e := range entries {
		spans[i], points[i] = e.span, point{e.high, e.weight, e.line}
	}
	open := slices.IndexFunc(entries, func(e entry) bool { return e.high == unbounded })
	hasRanges := slices.ContainsFunc(entries, func(e entry) bool { return e.low > 0 && e.low < e.high && e.high != unbounded })
	hasBounds := !hasRanges && (open >= 0 || boundWords.in(name) || strings.ContainsAny(name, "<≤") || strings.Contains(strings.ToLower(name), "up to") ||
		len(filter(entries, func(e entry) bool { return e.below })) > 1)
	switch {
	case open >= 0 && (kind == percentiles || entries[open].low == 0 && (kind == noWeight || hasRanges)):
		return nil, s.errorf(entries[open].line, "an infinite time needs a histogram with upper bounds; use the header le_ms,count, or remove the line")
	case kind == noWeight && strings.HasPrefix(name, "le_"):
		return nil, s.errorf(s.header.line, "%s has the bounds of a histogram, but no column has its counts; add a column count", name)
	case kind == percentiles:
		return s.fromPercentiles(points)
	case kind != noWeight:
		x.format = "histogram"
		sortByTime(points)
		cumulative, err := s.isCumulative(points, hasBounds)
		if err != nil {
			return nil, err
		}
		if cumulative {
			x.format = "cumulative histogram"
		}
		if cumulative || hasBounds {
			spans, err = s.fromBuckets(points, cumulative)
			if err != nil {
				return nil, err
			}
			break
		}
		fallthrough
	default:
		if slices.ContainsFunc(spans, func(s span) bool { return s.low < s.high }) {
			spans = s.closeBuckets(spans)
		}
	}
	total := totalWeight(spans)
	whole := !slices.ContainsFunc(spans, func(s span) bool { return s.weight != math.Trunc(s.weight) })
	if header := s.header.at(max(0, s.weightColumn)); kind == noWeight || whole && total < 1<<53 && !shareWords.in(header) && !strings.Contains(header+s.body[0].at(s.weightColumn), "%") {
		x.count = int64(total)
	}
	return spans, nil
}

// isCumulative reports whether each count includes the counts of shorter times. The points are sorted by time.
func (s *sheet) isCumulative(points []point, hasBounds bool) (bool, error) {
	name := s.header.at(s.weightColumn)
	rising := slices.IsSortedFunc(points, func(a, b point) int { return cmp.Compare(a.value, b.value) })
	declared := s.weightKind() == cumulativeCounts || cumulativeWords.in(s.header.at(s.timeColumn)) ||
		slices.ContainsFunc(s.rows, func(r row) bool { return r.line < s.header.line && saysCumulative(r.text) })
	isPrometheus := strings.HasPrefix(strings.ToLower(s.header.at(s.timeColumn)), "le") && vocabulary{"le"}.in(s.header.at(s.timeColumn)) || points[len(points)-1].time == unbounded
	const remedy = `call the column "cumulative" if each count includes the shorter times, or else "frequency"`
	switch {
	case s.weightKind() == frequencies && !declared:
		return false, nil
	case declared, isPrometheus && rising:
		return true, nil
	case isPrometheus:
		s.warn(`has upper bounds, but counts that fall, so they count as not cumulative; call the column "frequency" to confirm this`)
	case !rising || points[0].value == points[len(points)-1].value:
	case hasBounds || len(points) >= 4 && !s.named:
		return false, s.errorf(s.header.line, "the counts in %s never fall, so they can be cumulative; %s", name, remedy)
	case len(points) >= 3:
		s.warn("has counts that never fall, and they count as not cumulative; %s", remedy)
	}
	return false, nil
}

var notCumulative = newPattern(`(?i)\b(not|non|nicht)[- ]?[ck]um`)

func saysCumulative(title string) bool {
	return cumulativeWords.in(title) && !notCumulative.MatchString(title)
}

// fromPercentiles returns the spans of a table whose weights are percentiles, or quantiles from 0 to 1.
func (s *sheet) fromPercentiles(points []point) ([]span, error) {
	isNamed := map[int]bool{} // by line; a label such as max can stand among quantiles
	for _, r := range s.body {
		isNamed[r.line] = namedRanks[strings.ToLower(r.at(s.weightColumn))] != ""
	}
	inPercent := slices.ContainsFunc(points, func(p point) bool { return p.value > 1 && !isNamed[p.line] }) ||
		slices.ContainsFunc(points, func(p point) bool { return p.value > 1 }) &&
			!slices.ContainsFunc(points, func(p point) bool { return p.value >= 0.5 && p.value < 1 })
	for i, p := range points {
		if inPercent || isNamed[p.line] {
			points[i].value /= 100
		}
	}
	return s.fromQuantiles(points, 1, s.mean)
}
