package catalog

import (
	"slices"

	"raftzab/protocols"
)

// A refusal is an error with which a product rejects a change of its members.
type refusal struct {
	text      string // the text of the error in the product's Go library
	admission protocols.Admission
	reason    string // for users; empty if the change is tried again
}

var refusals = []refusal{
	{"etcdserver: can only promote a learner member which is in sync with leader", protocols.CatchingUp, ""},
	{"etcdserver: unhealthy cluster", protocols.NoQuorum,
		"unhealthy cluster (a majority of the new voters must have been connected for 5 s)"},
	{"etcdserver: re-configuration failed due to not enough started members", protocols.NoQuorum,
		"not enough started members (an added server has never run)"},
	{"membership: too many learner members in cluster", protocols.InvalidChange,
		"too many learner members in cluster (the limit is one)"},
	{"membership: can only promote a learner member", protocols.InvalidChange,
		"can only promote a learner member (there is no demotion)"},
	{"membership: ID removed", protocols.InvalidChange, "ID removed (a removed server cannot be added again)"},

	{"unknown error: -13", protocols.NoQuorum,
		"NewConfigNoQuorum (a majority of the new voters must follow the leader, and observers do not count)"},
	{"unknown error: -14", protocols.ChangePending, ""}, // ReconfigInProgress
	{"invalid arguments", protocols.InvalidChange, "BadArguments (the new list of members is invalid)"},
}

// RefusalOf reports whether an error of a product rejects a change. The code stands for the reason, and is never 0.
func RefusalOf(err error) (admission protocols.Admission, code uint64, ok bool) {
	i := slices.IndexFunc(refusals, func(r refusal) bool { return err != nil && err.Error() == r.text })
	if i < 0 {
		return protocols.Accepted, 0, false
	}
	return refusals[i].admission, uint64(i) + 1, true
}

// RefusalReason says why a change was rejected. The code is from RefusalOf, or 0 if the system has no words of its own.
func RefusalReason(admission protocols.Admission, code uint64) string {
	if code == 0 || code > uint64(len(refusals)) {
		return admission.String()
	}
	return refusals[code-1].reason
}
