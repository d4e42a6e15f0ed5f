package measured

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

var (
	mtrHeader = newPattern(`(?im)^\s*host\b.*\sLoss% `)
	mtrHop    = newPattern("^\\d+\\.(?:[|`]--)? +(?:AS\\S+ +)?(\\S+)")
)

// readMtr reads the reports of mtr. Only the last hop of a report is the other server. It has the same numbers as the
// summary of ping.
func readMtr(f *file, names []string, _ Purpose) (reading, error) {
	type report struct {
		columns []string
		lastHop cell
	}
	var reports []report
	for number, line := range f.lines {
		if i := strings.Index(line, "Loss%"); i >= 0 {
			reports = append(reports, report{strings.Fields(line[i:]), cell{line: number}})
		} else if reports != nil && mtrHop.MatchString(line) {
			reports[len(reports)-1].lastHop = cell{line, number}
		}
	}
	p := newPingParser(f, "mtr")
	for _, r := range reports {
		if err := p.addHop(r.columns, r.lastHop); err != nil {
			return reading{}, err
		}
	}
	f.note("only the last hop is used")
	return p.reading(names)
}

// addHop adds a line of mtr as a run of ping.
func (p *pingParser) addHop(columns []string, hop cell) error {
	fields := strings.Fields(strings.NewReplacer("%", " ", ",", ".").Replace(hop.text))
	value := func(name string) string {
		i := slices.Index(columns, name)
		if i < 0 || len(fields) < len(columns)+2 {
			return ""
		}
		return fields[len(fields)-len(columns)+i]
	}
	percent, errLoss := strconv.ParseFloat(value("Loss%"), 64)
	sent, errSent := strconv.ParseUint(value("Snt"), 10, 32)
	switch {
	case errLoss != nil || errSent != nil || !(percent >= 0):
		return p.errorf(hop.line, "this report of mtr lacks the numbers of its last hop; measure again with mtr --report HOST")
	case percent >= 100:
		return p.errorf(hop.line, "the last hop did not answer; check that the host answers, and measure again")
	}
	r := p.start(mtrHop.FindStringSubmatch(hop.text)[1], "")
	r.counted, r.sent, r.received = true, int64(sent), int64(math.Round(float64(sent)*(1-percent/100)))
	summary := []string{value("Best"), value("Avg"), value("Wrst")}
	if deviation := value("StDev"); deviation != "" {
		summary = append(summary, deviation)
	}
	return p.addSummary(hop.line, summary...)
}
