// Package states writes and reads the column "states" of a trial. The column says what is known of the values that are
// not exact. It is a list of items, separated by spaces:
//
//	elect_ms>=4000     the measurement has not ended, and its value is at least 4000
//	leader:unfinished  the column is empty for this reason
//
// docs/data.md lists the reasons.
package states

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Complete is the whole column if it has no item. The column is empty only in rows of versions up to 1.3.
const Complete = "complete"

// These names stand for several columns.
const (
	Trial    = "trial"    // all columns; statistics leave the trial out
	Election = "election" // the ElectionColumns
)

// The reasons why a value is not exact.
const (
	// The trial has a value, but it is unknown.
	Unfinished     = "unfinished"
	FewRequests    = "few_requests"    // a high quantile needs more requests
	FailedRequests = "failed_requests" // the quantile falls on a failed request, which is slower than all others

	// The trial has no value.
	LeaderStayed = "leader_stayed"
	NotBegun     = "not_begun"    // the event from which the column counts did not occur
	NotMeasured  = "not_measured" // the system or the scenario has no such value; this reason needs no item

	SharedMessages = "shared_messages" // the messages of reads cannot be told from those of writes

	// The whole trial is left out.
	NoLeader = "no_leader" // the cluster had no leader for the first fault or client
	NoFault  = "no_fault"  // a fault never found its target
)

// ElectionColumns are the columns that describe one election.
var ElectionColumns = []string{
	"detect_ms", "vote_ms", "activate_ms", "elect_ms", "paper_ms", "overlap_ms",
	"rounds", "split_rounds", "split_votes", "refused_rounds", "votes", "votes_refused", "winner_votes", "messages", "bytes",
	"leader", "best_leader", "finalize_restarts", "connect_retries", "votes_unheard",
	"messages_by_type", "bytes_by_type", "wire_packets", "wire_bytes", "wire_vote_packets", "wire_vote_bytes",
}

// AddBound adds the lower bound of a column to a list.
func AddBound(list *string, column string, least float64) {
	add(list, column+">="+strconv.FormatFloat(least, 'f', -1, 64))
}

// AddReason adds the same reason for some columns to a list.
func AddReason(list *string, reason string, columns ...string) {
	for _, column := range columns {
		add(list, column+":"+reason)
	}
}

func add(list *string, item string) {
	if *list == "" || *list == Complete {
		*list = item
	} else {
		*list += " " + item
	}
}

// Remove removes the items of the columns that a function selects.
func Remove(list *string, selects func(column string) bool) {
	if *list == "" || *list == Complete {
		return
	}
	items := slices.DeleteFunc(strings.Fields(*list), func(item string) bool {
		end := strings.IndexAny(item, ">:")
		return end >= 0 && selects(item[:end])
	})
	*list = cmp.Or(strings.Join(items, " "), Complete)
}

// Find returns what a list says of a column. The bound is NaN if there is none.
func Find(list, column string) (least float64, reason string) {
	least = math.NaN()
	if list == Complete {
		return least, ""
	}
	for item := range strings.FieldsSeq(list) {
		switch rest, ok := strings.CutPrefix(item, column); {
		case !ok:
		case strings.HasPrefix(rest, ":"):
			reason = rest[1:]
		case strings.HasPrefix(rest, ">="):
			reason = cmp.Or(reason, Unfinished)
			if x, err := strconv.ParseFloat(rest[2:], 64); err == nil {
				least = x
			}
		}
	}
	return least, reason
}
