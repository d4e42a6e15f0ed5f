package scenario

import "testing"

func TestCheckForeseesAWarningOnlyWhereItMatters(t *testing.T) {
	const twoCases = "run = [{mode = 'sim', systems = ['raft'], cases = ['a'], trials = 2}, {mode = 'sim', systems = ['zab'], cases = ['b'], trials = 2}]; " +
		"case = [{name = 'a'}, {name = 'b'}]; "
	pause := faultsOf("at = '2s', kind = 'pause', target = '§', for = '1s'")
	checkRemarks(t, []border{
		{withClients + pause, "follower", "leader", "[coordinated-omission]"},
		{withClients + faultsOf(crashOfLeader) + "§", "; workload.rate = 100", "", "[coordinated-omission]"},
		{twoCases + withClients + "conditions = '§'", "equal", "given", "[systems-differ]"},
	})
}
