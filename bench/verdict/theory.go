package verdict

import (
	"encoding/json"
	"math"
	"strings"
	"time"

	"github.com/expr-lang/expr/ast"
)

// theoryName is the name under which an environment stores the function split_votes. The name has
// parentheses, because a column is also called split_votes.
const theoryName = "split_votes()"

// theoryCalls rewrites each call of split_votes to use theoryName. This separates the function from the
// column with the same name.
type theoryCalls struct{}

func (theoryCalls) Visit(node *ast.Node) {
	call, ok := (*node).(*ast.CallNode)
	if !ok {
		return
	}
	if name, ok := call.Callee.(*ast.IdentifierNode); ok && name.Value == "split_votes" {
		ast.Patch(&call.Callee, &ast.IdentifierNode{Value: theoryName})
	}
}

// splitVotes returns the theoretical probability of a split vote after the leader fails. Votes split if too
// many election timers expire before the first RequestVote arrives. The model holds for Raft without
// pre-vote, with constant delays and without loss.
func splitVotes(series *Series, e *evaluation) (Statistic, error) {
	if e.dry {
		return Statistic{e: e, value: 1, noInterval: true}, nil
	}
	var s struct {
		Cluster struct{ Voters int }
		Network struct{ Delay string }
		Links   []any
		Raft    struct {
			ElectionTimeout string
			PreVote         bool
		}
	}
	if err := json.Unmarshal(series.Cell, &s); err != nil {
		return Statistic{}, &missingError{"the settings of the cell are unknown"}
	}
	if series.System != "raft" && series.System != "etcd" || s.Raft.PreVote {
		return Statistic{}, &missingError{"theory is about raft and etcd without prevote"}
	}
	delay, err1 := time.ParseDuration(strings.TrimSuffix(strings.TrimPrefix(s.Network.Delay, "constant("), ")"))
	low, high, _ := strings.Cut(s.Raft.ElectionTimeout, "-")
	minTimeout, err2 := time.ParseDuration(low)
	maxTimeout, err3 := time.ParseDuration(high)
	if err1 != nil || err2 != nil || err3 != nil || maxTimeout <= minTimeout || len(s.Links) > 0 {
		return Statistic{}, &missingError{"theory needs one constant delay for all links and a range of election timeouts"}
	}
	p := splitProbability(s.Cluster.Voters, float64(delay)/float64(maxTimeout-minTimeout))
	return Statistic{e: e, text: "split_votes()", value: p, n: math.MaxInt, noInterval: true}, nil
}

// splitProbability returns the probability of a split vote after the leader of n servers fails. The argument
// share is the message delay divided by the width of the timeout range.
func splitProbability(n int, share float64) (p float64) {
	if share >= 1 {
		return 1
	}
	left := n - 1
	ways := 1.0 // binomial coefficient: the number of ways to choose k of the surviving servers
	for k := range left + 1 {
		if k >= left-n/2 {
			p += ways * math.Pow(share, float64(k)) * math.Pow(1-share, float64(left-k))
		}
		ways *= float64(left-k) / float64(k+1)
	}
	return p
}
