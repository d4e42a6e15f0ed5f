package difference

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	"raftzab/internal/results"
	"raftzab/internal/settings"
)

// OtherConditions returns the keys in which two cells differ, apart from the swept ones. A list such as [[fault]] counts as one key.
// Defaults cause most of these differences: the heartbeat follows the timeout, and the clients' place follows the read mode.
func OtherConditions(a, b Side) (keys []string) {
	x, y := valuesOf(a.Settings), valuesOf(b.Settings)
	both := maps.Clone(x)
	maps.Copy(both, y)
	for key := range both {
		isSwept := slices.ContainsFunc(a.Cell.Swept, func(s results.Setting) bool { return s.Key == key })
		isSystemsOwn := a.Cell.System != b.Cell.System && (x[key] == nil || y[key] == nil)
		if !isSwept && !isSystemsOwn && a.uses(key) && b.uses(key) && !reflect.DeepEqual(x[key], y[key]) {
			list, _, _ := strings.Cut(key, "[")
			keys = append(keys, list)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func (s Side) uses(key string) bool {
	return (&results.Cell{System: s.Cell.System}).Uses(key)
}

// valuesOf returns the settings by key, without those that only say what is recorded.
func valuesOf(s *settings.Settings) map[string]any {
	rest := *s
	rest.Limit, rest.Columns = 0, nil
	rest.Workload.Return, rest.Workload.LeaveDead = false, false // these three come with the faults
	rest.Workload.Rebalance = false
	rest.Readers.Attach, rest.Writers.Attach = settings.ReadersAttach(s), settings.WritersAttach(s)
	rest.Workload.Attach = ""
	rest.Workload.From = cmp.Or(s.Workload.From, "warmup") // a default that manifests do not spell out
	if s.Workload.Reads == 0 {
		rest.Workload.Monotonic, rest.Readers.Attach = nil, ""
	}
	if s.Network.RTT != "" { // the file has become these links
		rest.Links = nil
	}
	text, _ := json.Marshal(rest) // manifests encode the same type
	return settings.Values(text)
}
