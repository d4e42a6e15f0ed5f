package column

import "regexp"

// StalenessWindow is the column that outputs use for the staleness of a healthy cluster.
const StalenessWindow = "stale_time_ms"

// StaleReads and OldestRead are the columns that outputs use for the staleness under a fault.
const StaleReads, OldestRead = "stale_reads", "oldest_read_ms"

// Survival is the column with the time for which the old leader still committed after a fault.
const Survival = "survival_ms"

// HeldTimeouts is the column that shows whether PreVote or CheckQuorum holds back a variant's timeout policy.
const HeldTimeouts = "held_timeouts"

var requestLatency = regexp.MustCompile(`\b(read|write)_latency_ms\b`)

// NamesRequests reports whether an expression is about single requests instead of the columns of trials. Over time, a run
// records either kind only if a figure has such an expression.
func NamesRequests(expression string) bool { return requestLatency.MatchString(expression) }

var wordOrPunctuation = regexp.MustCompile(`\w+|[(),]`)

// MeasuresVersions reports whether an expression has k_max outside the conditions of where. Over time, a run records k_max
// only for such an expression. It reads the text, because its callers include a layer below the parser.
func MeasuresVersions(expression string) bool {
	type call struct{ isWhere, inCondition bool }
	calls, previous := []call{{}}, ""
	for _, token := range wordOrPunctuation.FindAllString(expression, -1) {
		switch inner := &calls[len(calls)-1]; {
		case token == "(":
			calls = append(calls, call{previous == "where", inner.inCondition})
		case token == ")" && len(calls) > 1:
			calls = calls[:len(calls)-1]
		case token == "," && inner.isWhere:
			inner.inCondition = true
		case token == "k_max" && !inner.inCondition:
			return true
		}
		previous = token
	}
	return false
}

// Changing is the column with the time that membership changes took, without the pauses between them.
const Changing = "changing_ms"

// UnreadServers is the column that lists the servers whose stale data no client would have seen.
const UnreadServers = "unread_servers"

// Replies is the column with the reply to each [[request]].
const Replies = "replies"

// NoMajority is the column with the time in which the faults left no majority.
const NoMajority = "no_majority_ms"
