package main

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"

	"raftzab/bench"
	"raftzab/internal/catalog"
	"raftzab/protocols"
)

// memberOf returns a server as a member. Its ID depends only on its address, so a removed server cannot be added again.
func (p *process) memberOf(id protocols.NodeID) *membership.Member {
	return membership.NewMember(name(id), types.URLs{*httpURL(p.Peers[id])}, clusterToken, nil)
}

func (p *process) isSpare(id protocols.NodeID) bool { return int(id) > p.Scenario.Cluster.Voters }

// awaitAddition asks the other servers for their members until this server is one. It returns them as the value of
// --initial-cluster, which etcdctl member add prints for an operator.
func (p *process) awaitAddition(ids map[string]protocols.NodeID) string {
	found := make(chan string, len(p.Peers))
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	for _, at := range p.Peers {
		go func() {
			client := http.Client{Timeout: time.Second, Transport: &http.Transport{}}
			for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				var members []membership.Member
				if response, err := client.Get(httpURL(at).JoinPath("members").String()); err == nil {
					json.NewDecoder(response.Body).Decode(&members) // a failed attempt is repeated
					response.Body.Close()
				}
				var servers []protocols.NodeID
				for _, x := range members {
					servers = append(servers, ids[x.ID.String()])
				}
				if slices.Contains(servers, p.ID) {
					found <- p.initialCluster(servers)
					return
				}
			}
		}()
	}
	return <-found
}

func (p *process) initialCluster(ids []protocols.NodeID) string {
	var all []string
	for _, id := range ids {
		all = append(all, name(id)+"="+httpURL(p.Peers[id]).String())
	}
	return strings.Join(all, ",")
}

// reconfigure makes a change of one server, like etcdctl member add, promote or remove.
func (m *member) reconfigure(s *etcdserver.EtcdServer, to protocols.Configuration) (reply bench.Reply, err error) {
	c := m.membersAt(s)
	from := new(protocols.Members{Voters: c.Voters, Observers: c.Observers}).Configuration()
	id := from.FirstDifference(to)
	if id == protocols.None {
		return reply, nil // an earlier attempt has succeeded
	}
	ctx, cancel := context.WithTimeout(context.Background(), s.Cfg.ReqTimeout())
	defer cancel()
	switch x := m.process.memberOf(id); {
	case !to.IsMember(id):
		_, err = s.RemoveMember(ctx, uint64(x.ID))
	case !from.IsMember(id):
		x.Name, x.IsLearner = "", to.IsObserver(id) // a member gets its name when it starts
		_, err = s.AddMember(ctx, *x)
	default: // etcd has no demotion, and refuses to promote a voter
		_, err = s.PromoteMember(ctx, uint64(x.ID))
	}
	if admission, code, ok := catalog.RefusalOf(err); ok {
		return bench.Reply{Outcome: bench.Refused, Value: uint64(admission), Version: code}, nil
	}
	return reply, err
}
