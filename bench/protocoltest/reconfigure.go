package protocoltest

import (
	"errors"

	"raftzab/bench"
	"raftzab/protocols"
)

// reconfigure executes the command that asks a node for other members.
func (c *conversation[M]) reconfigure(args []string) error {
	usage := errors.New("write for instance reconfigure @leader 1,2,3,4, or with observers reconfigure 1 1,2,3 4")
	if len(args) < 2 || len(args) > 3 {
		return usage
	}
	var lists [3][]nodeID // the node, the voters and the observers
	for i, text := range args {
		ids, err := c.resolveNodes(text, lists[0])
		if err != nil {
			return err
		}
		lists[i] = ids
	}
	if len(lists[0]) > 1 {
		return usage
	}
	to := new(protocols.Members{Voters: lists[1], Observers: lists[2]}).Configuration()
	r, asked := bench.Request{Command: protocols.Change{To: to}.Command()}, request{text: to.String(), client: "client"}
	if err := c.assignID(&r, &asked); err != nil {
		return err
	}
	c.print.printPlain(c.world.now, lists[0], "%s -> %d: %s", asked.client, lists[0][0], asked.text)
	c.world.submit(lists[0][0], r)
	return nil
}

func (l *checker[M]) Reconfigure(now protocols.Time, c protocols.Change, out *protocols.Output[M]) (admission protocols.Admission) {
	if _, ok := l.first.(protocols.Reconfigurer[M]); !ok {
		l.Wake(now, out) // every call must set the wake time
		return protocols.InvalidChange
	}
	l.call(out, func(r protocols.Replica[M], out *protocols.Output[M]) {
		admission = r.(protocols.Reconfigurer[M]).Reconfigure(now, c, out)
	})
	if admission == protocols.Accepted {
		l.proposals = append(l.proposals, c.ID)
	}
	l.clobber()
	return admission
}

func (l *checker[M]) Members() (committed, latest protocols.Configuration) {
	return l.first.(protocols.Reconfigurer[M]).Members()
}
