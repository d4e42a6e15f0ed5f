package settings

import (
	"fmt"
	"testing"
)

func TestANodeSectionOverridesTheTimeoutOfItsServers(t *testing.T) {
	const common = `"Cluster": {"Voters": 3}, "Raft": {"ElectionTimeout": "150ms-300ms"}, "Zab": {"Tick": "2s", "SyncLimit": 5}`
	const short, long = `"Timeout": "80ms-85ms"`, `"Timeout": "1s-2s"`
	for _, c := range []struct{ protocol, more, timeout, usual, key string }{
		{"raft", `"Nodes": [{"ID": [1], "Term": 9}]`, "150ms 300ms", "150ms-300ms", "raft.election_timeout"},
		{"raft", `"Nodes": [{"ID": [1, 2, 3], ` + short + `}]`, "80ms 85ms", "80ms-85ms", "node[0].election_timeout"},
		{"raft", `"Nodes": [{"ID": [1], ` + long + `}]`, "150ms 2s", "150ms-300ms", "raft.election_timeout"},
		{"raft", `"Nodes": [{"ID": [1, 2], ` + long + `}, {"ID": [3], ` + short + `}]`, "80ms 2s", "1s-2s", "node[1].election_timeout"},
		{"zab", `"Timeouts": "given"`, "10s 10s", "150ms-300ms", "zab.tick"},
		{"zab", `"Timeouts": "matched"`, "10s 10s", "150ms-300ms", "raft.election_timeout"},
	} {
		s := Of([]byte("{" + common + ", " + c.more + "}"))
		timeout, usual, key := fmt.Sprint(Timeout(s, c.protocol)), UsualTimeout(s).String(), TimeoutKey(s, c.protocol)
		if timeout != c.timeout || usual != c.usual || key != c.key {
			t.Errorf("%+v: got the timeout %s, the usual one %s, and the key %s", c, timeout, usual, key)
		}
	}
}
