package warning

import (
	"fmt"
	"slices"
	"strings"
)

// A Warning is an entry of the list, as it applies to one output.
type Warning struct {
	Name    string   `json:"name"`
	Text    string   `json:"text"` // the condition, without a full stop
	Remedy  string   `json:"remedy"`
	Columns []string `json:"columns"`
	Cells   []string `json:"cells"`
	Key     string   `json:"-"` // of the scenario; "" if only trials can show the condition
	Trials  int      `json:"-"` // the number of affected trials if Text states it, or 0

	Only   []Selection `json:"-"` // the affected cells have these values, and other cells of the output do not
	Partly bool        `json:"-"` // not all cells with these values are affected

	scope        string // the cells in words; "" for all cells of the output
	ofAllColumns bool
}

// A Selection has some values of a swept key or of "case". Without a key, the values are words for systems or modes.
type Selection struct {
	Key    string
	Values []string
}

// These are the words for the modes in a Selection.
const (
	Simulated = "simulated"
	Real      = "real processes"
)

// Sentence returns the condition with its cells, for a caption. It has no full stop.
func (w Warning) Sentence() string { return withDetails(w.Text, w.scope) }

// String returns the condition with its cells and columns, the remedy and the name, for the terminal.
func (w Warning) String() string {
	const mostColumns = 3
	columns := strings.Join(w.Columns, ", ")
	if w.ofAllColumns && w.Name != BetweenModes || len(w.Columns) > mostColumns {
		columns = ""
	}
	return fmt.Sprintf("%s. %s. [%s]", withDetails(w.Text, w.scope, columns), w.Remedy, w.Name)
}

func withDetails(text string, details ...string) string {
	details = slices.DeleteFunc(details, func(detail string) bool { return detail == "" })
	if len(details) == 0 {
		return text
	}
	return text + " (" + strings.Join(details, "; ") + ")"
}
