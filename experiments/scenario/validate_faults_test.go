package scenario

import "testing"

func TestFaultsAreAcceptedUpToTheLimitsOfTheirTimes(t *testing.T) {
	const (
		partition = "kind = 'partition', groups = [[1], [2, 3]]"
		crashOf1  = "kind = 'crash', target = 'node:1'"
	)
	checkRefusals(t, []border{
		{faultsOf("at = '§', " + crashOf1), "1s", "999ms", "before the end of warmup"},
		{"limit = '9s'; " + faultsOf("at = 'uniform(2s, §)', "+crashOf1), "8999ms", "9s", "after the trial's time limit"},
		// The fault can wait for two heartbeat intervals of 100 ms.
		{"limit = '9s'; " + faultsOf("at = '§', kind = 'crash', target = 'leader', phase = 'heartbeat'"),
			"8799ms", "8800ms", "after the trial's time limit"},
		{"observe = '5s'; " + faultsOf(crashOfLeader, "at = '§', "+partition), "6999ms", "7s", "after the observe period"},
		{"limit = '9s'; " + faultsOf("at = '2s', spread = '§', "+partition), "6999ms", "7s", "lets links fail after the trial's time limit"},
		{faultsOf("at = '2s', for = '1s', spread = '§', " + partition), "1s", "1001ms", `is longer than "for"`},
		{"observe = '1s'; " + faultsOf("at = '2s', spread = '§', "+partition), "1s", "1001ms", "is longer than observe"},
		{faultsOf("at = '2s', for = '1s', "+crashOf1, "at = '§', "+crashOf1), "3s", "2999ms", "must end before the second begins"},
		{faultsOf("at = 'uniform(2s, 3s)', for = '1s', "+crashOf1, "at = '§', "+crashOf1), "4s", "3999ms", "must end before the second begins"},
		{faultsOf("at = 'uniform(2s, 3s)', "+crashOf1, "at = '§', kind = 'restart', target = 'node:1'"), "3s", "2999ms", "their order is random"},
		{faultsOf("at = '2s', for = '1s', "+partition, "at = '§', kind = 'heal'"), "2999ms", "3s", "has nothing to heal"},
		{faultsOf("at = 'uniform(2s, 3s)', "+partition, "at = '§', kind = 'heal'"), "3s", "2999ms", "has nothing to heal"},
		{faultsOf("at = '2s', "+partition, "at = '3s', kind = 'heal'§", "at = '4s', kind = 'heal'"), ", from = 'node:1'", "", "has nothing to heal"},
		{"cluster.absent = [5]; " + faultsOf("at = '2s', kind = 'start', target = 'node:5'", "at = '§', ready = true, "+crashOf1), "2001ms", "2s", "while server 5 is absent"},
		{faultsOf("at = 'uniform(2s, 3s)', kind = 'remove', target = 'node:1'", "at = '§', kind = 'remove', target = 'node:2'"), "3s", "2999ms", "could start before or after"},
		{faultsOf("at = '2s', kind = 'chaos', for = '1s', every = '§'"), "1ms", "999us", "must leave at least 1ms"},
		{faultsOf("at = '2s', kind = 'stall', for = '1s', up = '1s', down = '§'"), "1ms", "999us", "must leave at least 1ms"},
		{faultsOf("at = '2s', kind = 'stall', for = '1s', down = '1s', up = '§'"), "1ms", "999us", "must leave at least 1ms"},
		{faultsOf("at = '2s', kind = 'flap', target = 'leader', for = '1s', up = '1s', down = '§'"), "1ms", "999us", "must leave at least 1ms"},
		{faultsOf("at = '2s', kind = 'flap', target = 'leader', for = '1s', down = '1s', up = '§'"), "1ms", "999us", "must leave at least 1ms"},
		{"observe = '9s'; " + faultsOf("at = '2s', kind = 'rolling-restart', down = '§'"), "1ms", "999us", "must leave at least 1ms"},
		{"observe = '9s'; " + faultsOf("at = '2s', kind = 'rolling-restart', up = '§'"), "1ms", "999us", "must leave at least 1ms"},
	})
}

// Server 5 is the last voter, server 6 is an observer, and server 7 is a spare.
func TestATargetThatMustVoteIsRefusedInEachSpelling(t *testing.T) {
	for kind, message := range map[string]string{
		"kind = 'transfer'":                          "cannot become leader by a transfer",
		"kind = 'partition', groups = [[1], [2, 3]]": "is not one voter",
	} {
		keys := "cluster.observers = 1; cluster.spare = 1; " + faultsOf("at = '2s', target = §, "+kind)
		checkRefusals(t, []border{
			{keys, "'node:5'", "'node:6'", message},
			{keys, "'node:1'", "'node:7'", message},
			{keys, "'follower'", "'observer'", message},
			{keys, "'follower'", "'spare'", message},
			{keys, "'follower'", "'minority'", message},
			{keys, "'follower'", "'majority'", message},
			{keys, "'node:2'", "[2, 3]", message},
		})
	}
}

func TestATargetNeedsAServerThatMatches(t *testing.T) {
	pause := func(target string) string { return faultsOf("at = '2s', kind = 'pause', target = " + target) }
	checkRefusals(t, []border{
		{"cluster.spare = §; " + pause("'spare'"), "1", "0", "there is no spare server"},
		{"cluster.observers = §; " + pause("'observer'"), "1", "0", "there is no observer"},
		{"cluster.voters = §; " + pause("'follower'"), "2", "1", "there is no follower"},
		{"cluster.voters = §; " + pause("'majority'"), "3", "1", "there is no majority"},
		{pause("'node:§'"), "5", "6", "there is no server 6"},
		{pause("[1, §]"), "5", "6", "there is no server 6"},
		{faultsOf("at = '2s', kind = '§', target = 'leader'", "at = '3s', kind = 'restart', target = 'down'"), "crash", "pause", "no server is ever down"},
		{faultsOf("at = '2s', kind = 'cut', from = 'leader', to = '§'"), "follower", "leader", "is also the sender"},
		{faultsOf("at = '2s', kind = 'cut', from = 'best', to = '§'"), "follower", "best", "is also the sender"},
		{faultsOf("at = '2s', kind = 'cut', from = 'node:1', to = 'node:§'"), "2", "1", "is also the sender"},
		{faultsOf("at = '2s', kind = 'partition', groups = [[1, 2, 3, 4§]]"), "", ", 5", "does not separate any servers"},
		{"cluster.voters = 3; " + faultsOf("at = '2s', kind = 'partition', groups = [[1, 3], [2, 3]§]"), "", ", [1, 2]", "does not separate any servers"},
	})
}

func TestParametersOfAFaultMustHaveAnEffect(t *testing.T) {
	const clock, disk = "at = '2s', kind = 'clock', target = 'leader', ", "at = '2s', kind = 'disk', target = 'leader', "
	checkRefusals(t, []border{
		{faultsOf(clock + "drift = §"), "0.999", "1", "not a possible clock drift"},
		{faultsOf(clock + "drift = §"), "-0.001", "0", "has no effect"},
		{faultsOf(clock + "skew = '§'"), "1ns", "0s", "has no effect"},
		{faultsOf(clock+"drift = 0") + "§", "; node = [{id = [1], clock_drift = 0.1}]", "", "has no effect"},
		{faultsOf(clock + "back = '1ns', skew = '§'"), "0s", "1ns", "cannot be combined with skew"},
		{faultsOf(clock + "back = '1s', for = '1s', drift = §"), "0.1", "0", "setting a clock back is permanent"},
		{faultsOf(clock + "skew = '1s', for = '1s', drift = §"), "0.1", "0", "a clock that has jumped"},
		{faultsOf(disk + "fail = §"), "true", "false", "false has no effect"},
		{faultsOf(disk + "fsync = '1s', fail = §"), "false", "true", "cannot be combined with fsync"},
		{faultsOf(disk + "for = '1s', §"), "fsync = '1s'", "fail = true", "cannot be undone"},
		{faultsOf(crashOfLeader + ", empty_disk = true§"), ", for = '1s'", "", "does not start again"},
		{faultsOf("at = '2s', kind = 'link', from = 'leader', loss = §"), "0.999", "1", "no packet arrives"},
		{faultsOf("at = '2s', kind = 'link', from = 'leader', bandwidth = §"), "1000", "999", "is not a bandwidth"},
		{faultsOf("at = '2s', kind = 'link', from = 'leader', duplicate = 0.1") + "; network.channel = '§'", "datagram", "stream", "has no effect on streams"},
		{faultsOf("at = '2s', kind = 'reset', from = 'leader'") + "; network.channel = '§'", "stream", "datagram", "has no effect on datagrams"},
		{faultsOf(crashOfLeader+", measure = true", disk+"fail = true, measure = §"), "false", "true", "a trial measures one failover"},
	})
}

func TestAChangeOfTheMembersMustSuitTheEarlierChanges(t *testing.T) {
	const add, remove = "at = '2s', kind = 'add', target = ", "at = '2s', kind = 'remove', target = "
	checkRefusals(t, []border{
		{"cluster.spare = §; " + faultsOf(add+"'spare'"), "26", "27", "membership changes support at most 31"},
		{"cluster.spare = §; " + faultsOf(add+"'spare'", add+"'spare'"), "2", "1", "have added all spare servers"},
		{"cluster.spare = 2; " + faultsOf(add+"'spare'", add+"'node:§'"), "7", "6", "is already a voter"},
		{"cluster.spare = 2; " + faultsOf(add+"'spare'", remove+"'node:§'"), "6", "7", "is not a member"},
		{"cluster.observers = 1; " + faultsOf(add+"'node:§'"), "6", "5", "is already a voter"},
		{"cluster.observers = 1; " + faultsOf(add+"'node:§', role = 'observer'"), "5", "6", "is already an observer"},
		{faultsOf(add+"'node:1', role = 'observer'", add+"'node:§'"), "1", "2", "is already a voter"},
		{faultsOf(remove+"'node:1'", remove+"'node:§'"), "2", "1", "is not a member"},
		{faultsOf(remove+"'§'", add+"'node:1'"), "follower", "node:2", "is already a voter"},
		{"cluster.voters = §; " + faultsOf(remove+"'leader'", remove+"'best'"), "3", "2", "would leave no voter"},
		{"cluster.voters = 1; cluster.spare = 1; " + faultsOf(add+"'spare', role = '§'", remove+"'leader'"), "voter", "observer", "would leave no voter"},
		{faultsOf(remove + "§"), "'node:1'", "[1, 2]", "can match several servers"},
		{faultsOf(remove + "§"), "'leader'", "'minority'", "can match several servers"},
		{faultsOf(remove + "§"), "'follower'", "'majority'", "can match several servers"},
	})
}
