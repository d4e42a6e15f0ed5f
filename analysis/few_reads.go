package analysis

import (
	"slices"
	"time"

	"raftzab/internal/column"
	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// FewReadsReason explains [HasFewReads], and says what to change.
const FewReadsReason = "hardly any read met a recent write to its key; raise workload.rate or observe, or lower workload.keys"

// IsChance reports whether some columns include a staleness window for which the rows of a cell have too few reads. The cell
// can be nil.
func IsChance(c *results.Cell, rows results.Rows, columns ...string) bool {
	return c != nil && !c.AcceptsFewReads && slices.Contains(columns, column.StalenessWindow) && HasFewReads(rows, settings.Of(c.Settings))
}

// HasFewReads reports whether some trials saw few stale reads, and would not have seen more if followers lagged by one message
// delay. Their staleness is then mostly chance, and usually 0.
func HasFewReads(rows results.Rows, s *settings.Settings) bool {
	const enoughSeen, enoughExpected, shortestLag = 10, 3, 3 * time.Millisecond
	var seen, perSecond float64 // stale reads, and how many more each second of lag would cause
	for t := range rows.All() {
		if t.Stale >= 0 && t.Throughput > 0 {
			writeRate := t.Throughput * t.Writes / (t.Reads + t.Writes)
			seen += float64(t.Stale * t.Reads)
			perSecond += float64(t.Reads*writeRate) / float64(max(1, s.Workload.Keys))
		}
	}
	return perSecond > 0 && seen < enoughSeen && perSecond*max(shortestLag, settings.LongestDelay(s)).Seconds() < enoughExpected
}
