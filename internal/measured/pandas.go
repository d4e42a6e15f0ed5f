package measured

import (
	"slices"
	"strings"
)

var (
	pandasFooter = newPattern(`^\[\d+ rows x \d+ columns\]$|^(?:Name: (.*?), )?(?:Length: \d+, )?dtype: \w+$`)
	pandasRow    = newPattern(`^\d+ +\S`)
	pandasGap    = newPattern(`^[. ]*\.\.\.[. ]*$`)
)

// fromPandas changes the lines of a DataFrame or a Series, as pandas prints it, into an ordinary table. pandas numbers
// the rows in a column without a name. The lines of other tables stay as they are.
func (f *file) fromPandas(lines []string) {
	first := slices.IndexFunc(lines, pandasRow.MatchString)
	if first < 0 {
		return
	}
	end := first
	for end < len(lines) && (pandasRow.MatchString(lines[end]) || pandasGap.MatchString(lines[end])) {
		end++
	}
	rest := strings.TrimSpace(strings.Join(lines[end:], "\n"))
	footer := pandasFooter.FindStringSubmatch(rest)
	isFrame := first > 0 && strings.HasPrefix(lines[first-1], "  ") && (footer != nil || rest == "") &&
		len(splitAtSpaces(lines[first-1], 0)) == len(splitAtSpaces(lines[first], 0))-1
	if footer == nil && !isFrame {
		return
	}
	clear(lines[end:])
	unit := ""
	if footer != nil {
		unit = unitsIn(footer[1], false).String() // a Series has its name below the rows
	}
	for i := first; i < end; i++ {
		if pandasGap.MatchString(lines[i]) {
			f.warn("lacks the rows that pandas left out in line %d, so rare long times are missing; save all rows with to_csv", i+1)
			lines[i] = ""
		}
		_, values, _ := strings.Cut(lines[i], " ")
		lines[i] = strings.TrimSpace(values)
		if isNumber(lines[i]) {
			lines[i] += unit
		}
	}
}
