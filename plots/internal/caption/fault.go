package caption

import (
	"raftzab/bench/fault"
	"raftzab/internal/settings"
	"raftzab/plots/figure"
	"raftzab/results"
)

// These are the words for the targets and the kinds of simple faults.
var (
	faultSubjects = map[fault.Who]string{fault.Leader: "the leader", fault.Follower: "a follower", fault.Random: "a random server"}
	faultVerbs    = map[fault.Kind]string{
		fault.Crash: "crashes", fault.PowerOff: "loses power", fault.Stop: "is stopped",
		fault.Pause: "is paused", fault.Isolate: "is isolated",
	}
)

// sharedFault describes the one simple fault that all cells have. It returns "" if there is no such fault.
func sharedFault(cells []results.Cell) (sentence string) {
	for i := range cells {
		is := describeFault(settings.Of(cells[i].Settings).Faults)
		if i > 0 && is != sentence {
			return ""
		}
		sentence = is
	}
	return sentence
}

func describeFault(faults []settings.FaultSpec) string {
	if len(faults) != 1 {
		return ""
	}
	f := faults[0]
	subject, verb := faultSubjects[f.Target.Who], faultVerbs[f.Kind]
	switch {
	case subject != "" && f.Fsync != nil:
		return "during the fault, an fsync of " + subject + " takes " + figure.Plain(f.Fsync.String())
	case subject == "" || verb == "":
		return ""
	case f.For == 0:
		return subject + " " + verb
	case f.EmptyDisk:
		return subject + " " + verb + ", and returns with an empty disk after " + figure.Plain(f.For.String())
	}
	return subject + " " + verb + ", and returns after " + figure.Plain(f.For.String())
}
