package warning

import (
	"fmt"
	"slices"
	"strings"
)

// Page returns the page docs/reference/warnings.md.
func Page() string {
	var b strings.Builder
	b.WriteString(introduction)
	for _, t := range topics {
		fmt.Fprintf(&b, "\n## %s\n\n| name | meaning | remedy |\n|---|---|---|\n", t.title)
		for _, k := range t.kinds {
			fmt.Fprintf(&b, "| `%s` | %s | %s. |\n", k.name, k.when, k.remedy)
		}
	}
	return b.String()
}

const introduction = `# Warnings

<!-- make golden writes this page from analysis/warning. -->

A warning explains why a number may be misleading, and appears wherever an affected column is shown. It follows from a key
that you wrote or from the trials, never from a default. Names that begin with "corrected-" mark
[errors in stored results](../upgrade.md#corrected-results).

A number has the same warnings in every output, including those of a baseline that the output does not show.
Only a warning about a difference between systems needs the other system to be shown too.

A line without a name is a note on how to read a correct number.

| output | form |
|---|---|
| run, plot, compare, verdicts | The condition, cells, remedy and name. A comparison of two directories omits the differences between systems. |
| check | The same, as far as the settings tell. Trials can add warnings, but withdraw none. |
| tables | The sign ! marks disturbed trials, ‡ a median between two modes, and † a cluster that had not recovered. An asterisk marks the other warnings. |
| captions, report, paper | The condition and the affected cells. |
| [JSON](formats.md#json-for-scripts), CSV files of figures | The names. JSON also lists the affected columns, for run and check even those that are not shown. |
`

// CorrectionsList returns the end of docs/upgrade.md: the meaning of each correction, with the latest version first.
func CorrectionsList() string {
	var b strings.Builder
	version := ""
	for _, x := range slices.Backward(corrections) {
		if x.lastVersion() != version {
			version = x.lastVersion()
			fmt.Fprintf(&b, "\nUp to version %s:\n\n", version)
		}
		fmt.Fprintf(&b, "- `corrected-%s`: %s\n", x.name, x.was)
	}
	return b.String()
}
