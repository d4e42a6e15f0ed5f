package systems

import (
	"raftzab/internal/catalog"
	"raftzab/internal/registry"
	"raftzab/protocols"
	"raftzab/raft"
	"raftzab/zab"
)

// A Raft is a variant of this project's Raft. It runs simulated and live. Only Name is required.
type Raft[P any] struct {
	Name   string // name in scenarios: lower-case letters, digits and hyphens
	Title  string // name in figures
	Look   Look
	Params P // default values of the parameters

	// Configure changes the settings that the scenario gives to a server, for example by setting
	// c.TimeoutPolicy. It is called each time that a server starts, and also to check a scenario.
	Configure func(c *raft.Config, p P)

	// Wrap returns a replica that takes the place of r. Its type usually embeds r and replaces some methods.
	Wrap func(r *raft.Replica, s Server, p P) protocols.Replica[raft.Message]
}

func (v Raft[P]) describe() (*registry.System, error) {
	s, params, err := Replica[raft.Message, P]{
		Name: v.Name, Title: v.Title, Look: v.Look, Params: v.Params, Protocol: "raft",
		Reads: catalog.Of("raft").Sim.Reads, Observers: true, Snapshots: true, Datagrams: true,
		KindName: raft.KindName, IsElection: raft.ElectionKind, Parse: raft.ParseMessage,
		New: func(s Server, p P) protocols.Replica[raft.Message] {
			r := raft.New(s.Raft, s.Disk, s.Rand)
			if v.Wrap == nil {
				return r
			}
			return v.Wrap(r, s, p)
		},
	}.describeWithParams()
	s.Variant, s.Wrapped = true, v.Wrap != nil
	if v.Configure != nil {
		s.Configure = func(x *registry.Server) { v.Configure(&x.Raft, params.decode(x.Params)) }
	}
	return s, err
}

// A Zab is a variant of this project's Zab. Its fields have the same meaning as those of [Raft].
type Zab[P any] struct {
	Name   string
	Title  string
	Look   Look
	Params P

	Configure func(c *zab.Config, p P)
	Wrap      func(r *zab.Replica, s Server, p P) protocols.Replica[zab.Message]
}

func (v Zab[P]) describe() (*registry.System, error) {
	s, params, err := Replica[zab.Message, P]{
		Name: v.Name, Title: v.Title, Look: v.Look, Params: v.Params, Protocol: "zab",
		Reads: catalog.Of("zab").Sim.Reads, Observers: true, Snapshots: true, Forwards: true,
		KindName: zab.KindName, IsElection: zab.ElectionKind, Parse: zab.ParseMessage,
		New: func(s Server, p P) protocols.Replica[zab.Message] {
			r := zab.New(s.Zab, s.Disk, s.Rand)
			if v.Wrap == nil {
				return r
			}
			return v.Wrap(r, s, p)
		},
	}.describeWithParams()
	s.Variant, s.Wrapped = true, v.Wrap != nil
	if v.Configure != nil {
		s.Configure = func(x *registry.Server) { v.Configure(&x.Zab, params.decode(x.Params)) }
	}
	return s, err
}
