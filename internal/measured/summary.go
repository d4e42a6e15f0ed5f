package measured

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"raftzab/internal/lists"
)

// Load generators and people summarize times in many layouts. Read as measurements, the few numbers of a summary give a
// median that is far too long, so a table is read as percentiles if a column has that name, and any other summary is rejected.

const summaryRemedy = "copy the percentiles into a table with the header percentile,latency_ms and rows such as 50,2.1, " +
	"or give the individual times"

var (
	// percentileName matches p50, p(99.9), tp99, q0.5, 95th and the like, but not p1 or p23, which can be hosts.
	percentileName = newPattern(`(?i)per[cz]entil|quantil|quartil|pctl|%-?ile|fiftieth|ninet(y|ieth)|(^|[^\pL\d])(median|med|` +
		`(t?p|q|pct)[ (_-]?(0?\.5|(0?\.)?(25|50|75|90|95|98|99[\d.]*))|(25|50|75|9[\d.]+) ?(th|p|pct|% line))($|[^\pL\d])`)
	usualPercent = newPattern(`(^|[^\d.,])(50|75|90|95|99)([.,]\d+)? ?%|\d% <= \d`)
	usualRank    = newPattern(`^(0|1|5|10|25|50|66|75|80|90|95|97\.5|98|99(\.\d+)?|100)$`)
	labelNumber  = newPattern(`\d+([.,]\d+)?`)
	leadingRank  = newPattern(`^\W*?(\d[\d.]*)[^\w.].*\d`)

	meanWords      = vocabulary{"mean", "avg", "average", "mittelwert", "moyenne"}
	statisticWords = append(vocabulary(strings.Fields(`min minimum max maximum std stddev stdev sd mdev deviation variance
		fastest slowest best worst count n samples requests errors total sum`)), meanWords...)
)

// rejectSummary returns the error for a summary. Stored results keep the times with which their trials ran, and get a warning.
func (f *file) rejectSummary(line int, text string) error {
	const problem = "is a summary of percentiles or other statistics, as in line %d (%.60q), not a list of times; " + summaryRemedy
	if f.stored {
		f.warn(problem, line, text)
		return nil
	}
	return summaryError{f.errorf(0, problem, line, text)}
}

type summaryError struct{ error }

// checkSummary rejects a table in which some column says which statistic each time is.
func (s *sheet) checkSummary() error {
	if s.weightKind() == percentiles {
		return nil
	}
	if name := s.header.at(s.timeColumn); percentileName.MatchString(name) && s.weightColumn < 0 {
		s.warn("has percentiles in the column %.60q, but each counts as a single time; %s", name, summaryRemedy)
	}
	if s.header.cells == nil && beginWithPercentiles(strings.SplitN(s.stamped, "\n", 101)) { // "50,2ms" has no decimal comma
		return s.rejectSummary(s.body[0].line, s.body[0].text)
	}
	for column := range s.header.cells {
		if column != s.timeColumn && (s.hasStatisticNames(column) || s.hasRanks(column)) {
			return s.rejectSummary(s.body[0].line, s.body[0].text)
		}
	}
	return nil
}

// hasStatisticNames reports whether a column has labels such as "99th percentile" or "mean latency".
func (s *sheet) hasStatisticNames(column int) bool {
	labels := lists.Distinct(s.body[:min(len(s.body), 1000)], func(r row) string { return r.at(column) })
	ranks, others := len(filter(labels, percentileName.MatchString)), len(filter(labels, namesStatistic))
	return ranks > 0 && 2*(ranks+others) >= len(labels) || others > 1 && others == len(s.body) ||
		slices.ContainsFunc(labels, percentileWords.in)
}

// namesStatistic reports whether a label is like "mean latency". One with a digit, such as n1, names a host or a sample.
func namesStatistic(label string) bool {
	return statisticWords.in(label) && !labelNumber.MatchString(label)
}

// hasRanks reports whether the numbers in a column are percentiles, such as 50%, 90 or 0.99, rather than the weights of a
// histogram or another quantity.
func (s *sheet) hasRanks(column int) bool {
	name := s.header.at(column)
	kind := weightKindOf(name)
	if kind != noWeight && kind != shares && kind != percentiles || otherWords.in(name) || s.named ||
		s.weightColumn >= 0 && column != s.weightColumn && len(slices.Compact(s.numbers(s.weightColumn))) > 1 {
		return false
	}
	var ranks, times []float64
	sum, isPercent := 0.0, kind != noWeight
	for _, r := range s.body {
		label := r.at(column)
		numbers := labelNumber.FindAllString(label, 2)
		if numbers == nil { // such as a row with the mean
			continue
		}
		rank, _ := strconv.ParseFloat(strings.Replace(numbers[0], ",", ".", 1), 64)
		t, _, err := parseTime(r.at(s.timeColumn), time.Millisecond, '.')
		if len(numbers) > 1 || rank > 100 || err != nil {
			return false
		}
		ranks, times = append(ranks, rank), append(times, float64(t))
		sum += rank
		isPercent = isPercent || strings.Contains(label, "%")
	}
	if len(ranks) < 2 {
		return false
	}
	if ranks[0] > ranks[1] {
		slices.Reverse(ranks)
		slices.Reverse(times)
	}
	whole := 100.0
	if slices.Max(ranks) <= 1 {
		whole = 1
	}
	ordered := slices.IsSorted(ranks) && slices.IsSorted(times) && len(slices.Compact(slices.Clone(ranks))) == len(ranks)
	if (kind == shares || !isPercent) && sum < 1.05*whole { // the shares of a histogram add up to the whole
		return false
	}
	return areUsualRanks(ranks) && (ordered || slices.Contains(ranks, whole/2)) || ordered && isPercent && sum > 1.05*whole
}

// areUsualRanks reports whether all numbers are commonly reported percentiles or quantiles, and one of them is in the tail.
func areUsualRanks(ranks []float64) bool {
	if len(ranks) < 2 {
		return false
	}
	factor, hasTail := 1.0, false
	if slices.Max(ranks) <= 1 {
		factor = 100
	}
	for _, rank := range ranks {
		rank = Significant(factor*rank, 9)
		if !usualRank.MatchString(strconv.FormatFloat(rank, 'f', -1, 64)) {
			return false
		}
		hasTail = hasTail || rank >= 90 && rank < 100
	}
	return hasTail
}

// beginWithPercentiles reports whether lines are like "50: 2ms" or "[p50] 2ms".
func beginWithPercentiles(lines []string) bool {
	var ranks []float64
	for _, line := range lines[:min(len(lines), 100)] {
		if label := timestamp.FindString(line); percentileName.MatchString(label) || usualPercent.MatchString(label) {
			return true
		}
		if m := leadingRank.FindStringSubmatch(line); m != nil {
			rank, _ := strconv.ParseFloat(m[1], 64)
			ranks = append(ranks, rank)
		}
	}
	upper := filter(ranks, func(rank float64) bool { return rank >= 50 && rank < 100 || rank >= 0.5 && rank < 1 })
	return areUsualRanks(ranks) && len(upper) > 1
}

// summaryLine returns the first line that names a percentile, or 0. It explains why a file is no table of times, so it also
// returns 0 if most lines are plain rows below a plain header: their error has another cause.
func (f *file) summaryLine() (line int, text string) {
	var named tally
	lines, plain, ranked := 0, 0, beginWithPercentiles(strings.SplitN(f.stamped, "\n", 101))
	for i, s := range strings.Split(f.stamped, "\n") {
		s = strings.TrimSpace(s)
		if s == "" || isComment(s) {
			continue
		}
		lines++
		if lines > 1000 {
			break
		}
		switch words := len(wordPattern.FindAllString(s, 3)); {
		case percentileName.MatchString(s), usualPercent.MatchString(s), ranked && leadingRank.MatchString(s),
			statisticWords.in(s) && strings.Contains(s, "50, 9"): // of vegeta
			named.add(i+1, s)
		case words < 3 && named.n == 0 && !statisticWords.in(s):
			plain++
		}
	}
	if 3*plain > 2*lines {
		return 0, ""
	}
	return named.line, named.text
}

// percentileLabel has the number in a label such as p50, p(99.9) or "95th percentile".
var percentileLabel = newPattern(
	`^(?:median \(?)?(?:t?p|q)?[ (]*([\d.,]+)[ )]*(?:%|st|nd|rd|th)?[ -]*(?:percentile|%?ile|pctl?)?\)?$`)

// rankOf returns the number of a percentile's label, or else the label.
func rankOf(label string) string {
	label = strings.TrimSuffix(strings.TrimSuffix(label, ":"), " latency")
	if m := percentileLabel.FindStringSubmatch(label); m != nil {
		if label[0] == 'p' && strings.HasPrefix(m[1], "999") { // p999 is common for 99.9
			return "99." + m[1][2:]
		}
		return m[1]
	}
	if rank, ok := namedRanks[label]; ok {
		return rank
	}
	return label
}

var namedRanks = map[string]string{"min": "0", "minimum": "0", "med": "50", "median": "50", "max": "100", "maximum": "100"}

// removeStatistics removes rows such as mean, stddev and count from a table of percentiles, and returns the row of the mean.
func (s *sheet) removeStatistics() (mean row) {
	var unused tally
	s.body = slices.DeleteFunc(s.body, func(r row) bool {
		label := rankOf(strings.ToLower(r.at(s.weightColumn)))
		switch {
		case meanWords.in(label) && mean.cells == nil:
			mean = r
		case label != "" && !labelNumber.MatchString(label) && !percentileName.MatchString(label):
			unused.add(r.line, r.text)
		default:
			return false
		}
		return true
	})
	if unused.n > 0 {
		s.note("rows without a percentile are not used: %v", unused)
	}
	return mean
}
