package systems

import (
	"raftzab/internal/catalog"
	"raftzab/internal/catalog/registry"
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

	// Counters declares the names for [Server.Count], as in [Replica].
	Counters []string
}

func (v Raft[P]) describe() (*registry.System, error) {
	base := Replica[raft.Message, P]{Name: v.Name, Title: v.Title, Look: v.Look, Params: v.Params, Protocol: "raft", Datagrams: true,
		KindName: raft.KindName, IsElection: raft.ElectionKind, Parse: raft.ParseMessage, Counters: v.Counters}
	create := func(s Server) *raft.Replica { return raft.New(s.Raft, s.Disk, s.Rand) }
	return describeVariant(base, create, v.Wrap, v.Configure, func(x *registry.Server) *raft.Config { return &x.Raft })
}

// A Zab is a variant of this project's Zab. Its fields have the same meaning as those of [Raft].
type Zab[P any] struct {
	Name   string
	Title  string
	Look   Look
	Params P

	Configure func(c *zab.Config, p P)
	Wrap      func(r *zab.Replica, s Server, p P) protocols.Replica[zab.Message]
	Counters  []string
}

func (v Zab[P]) describe() (*registry.System, error) {
	base := Replica[zab.Message, P]{Name: v.Name, Title: v.Title, Look: v.Look, Params: v.Params, Protocol: "zab", Forwards: true,
		KindName: zab.KindName, IsElection: zab.ElectionKind, Parse: zab.ParseMessage, Counters: v.Counters}
	create := func(s Server) *zab.Replica { return zab.New(s.Zab, s.Disk, s.Rand) }
	return describeVariant(base, create, v.Wrap, v.Configure, func(x *registry.Server) *zab.Config { return &x.Zab })
}

// describeVariant describes a variant of the protocol of base. The function create returns the protocol's own
// replica, and settings returns the part of a server's settings that configure may change.
func describeVariant[M protocols.Message, P, C any, R protocols.Replica[M]](base Replica[M, P], create func(Server) R,
	wrap func(R, Server, P) protocols.Replica[M], configure func(*C, P), settings func(*registry.Server) *C) (*registry.System, error) {
	base.Reads, base.Observers, base.Snapshots = catalog.Of(base.Protocol).Sim.Reads, true, true
	base.New = func(s Server, p P) protocols.Replica[M] {
		if wrap == nil {
			return create(s)
		}
		return wrap(create(s), s, p)
	}
	s, params, err := base.describeWithParams()
	s.Variant, s.Wrapped = true, wrap != nil
	if configure != nil {
		s.Configure = func(x *registry.Server) { configure(settings(x), params.decode(x.Params)) }
	}
	return s, err
}
