package verdict

import (
	"encoding/json"
	"math"
	"strings"
	"time"

	"github.com/expr-lang/expr/ast"
)

// theoryName is the name of split_votes() in an environment, where split_votes is a column.
const theoryName = "split_votes()"

// theoryCalls tells calls of the function split_votes from uses of the column.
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

// splitVotes is how often theory expects votes to be split when a leader has gone: no
// candidate gets a majority, since too many timers end before the first RequestVote
// arrives. It holds for Raft without pre-vote, with constant delays and without loss.
func splitVotes(of *Series, e *evaluation) (Statistic, error) {
	if e.dry {
		return Statistic{e: e, value: 1, pointed: true}, nil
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
	if err := json.Unmarshal(of.Cell, &s); err != nil {
		return Statistic{}, &missing{"the settings of the cell are unknown"}
	}
	if of.System != "raft" && of.System != "etcd" || s.Raft.PreVote {
		return Statistic{}, &missing{"theory is about raft and etcd without prevote"}
	}
	delay, err1 := time.ParseDuration(strings.TrimSuffix(strings.TrimPrefix(s.Network.Delay, "constant("), ")"))
	low, high, _ := strings.Cut(s.Raft.ElectionTimeout, "-")
	least, err2 := time.ParseDuration(low)
	most, err3 := time.ParseDuration(high)
	if err1 != nil || err2 != nil || err3 != nil || most <= least || len(s.Links) > 0 {
		return Statistic{}, &missing{"theory needs one constant delay for all links and a range of election timeouts"}
	}
	p := splitChance(s.Cluster.Voters, float64(delay)/float64(most-least))
	return Statistic{e: e, text: "split_votes()", value: p, n: math.MaxInt, pointed: true}, nil
}

// splitChance is the chance of a split vote when the leader of n servers is gone and a
// message takes this share of the range of timeouts.
func splitChance(n int, share float64) (p float64) {
	if share >= 1 {
		return 1
	}
	left := n - 1
	ways := 1.0 // binomial coefficient of left and k
	for k := range left + 1 {
		if k >= left-n/2 {
			p += ways * math.Pow(share, float64(k)) * math.Pow(1-share, float64(left-k))
		}
		ways *= float64(left-k) / float64(k+1)
	}
	return p
}
