package live

import (
	"context"
	"fmt"
	"time"

	"raftzab/bench/live/wire"
	"raftzab/internal/catalog/effective"
	"raftzab/protocols"
)

// describeTimeout is how long nodes may take to answer Describe.
const describeTimeout = 30 * time.Second

// Describe asks each running node for its voters and timeouts. The result omits nodes that do not know their
// voters yet. Only nodes that use package guest can answer. A Handler must not call Describe.
func (e *Ensemble) Describe(ctx context.Context) (map[protocols.NodeID]effective.Config, error) {
	var asked []*process
	for _, n := range e.nodes {
		if l := n.proc; l.isRunning() && l.ready {
			l.config, asked = nil, append(asked, l)
			if err := l.sendCommand(wire.TypeDescribe, nil); err != nil {
				return nil, fmt.Errorf("live: node %d: %w", n.id, err)
			}
		}
	}
	all := map[protocols.NodeID]effective.Config{}
	err := e.runLoop(e.Now()+protocols.Time(describeTimeout), listener{}, func(protocols.Time) (protocols.Time, bool) {
		for ; len(asked) > 0 && asked[0].config != nil; asked = asked[1:] {
			if l := asked[0]; len(l.config.Voters) > 0 {
				all[l.node.id] = *l.config
			}
		}
		return e.Now() + pollInterval, len(asked) == 0 || ctx.Err() != nil
	})
	switch {
	case err != nil && len(asked) > 0:
		return nil, fmt.Errorf("a node ended when it was asked for its voters; if its program is older than raftzab, build it again with make servers in a clone: %w", err)
	case err == nil && len(asked) > 0:
		err = fmt.Errorf("live: node %d does not report its voters within %v", asked[0].node.id, describeTimeout)
	}
	return all, err
}
