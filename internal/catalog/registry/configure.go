package registry

import (
	"reflect"
	"slices"

	"raftzab/internal/lists"
	"raftzab/protocols"
)

// New returns the replica of a server. If the system's code fails, New panics with a [Panic].
func (s *System) New(x Server) protocols.Replica[Message] {
	defer s.explainPanic(x.ID)
	return s.Create(s.configured(x))
}

// withMembers returns x with the members in both configurations. Each configuration gets its own lists.
func (x Server) withMembers() Server {
	x.Raft.ID, x.Raft.Voters, x.Raft.Learners = x.ID, slices.Clone(x.Voters), slices.Clone(x.Observers)
	x.Zab.ID, x.Zab.Voters, x.Zab.Observers = x.ID, slices.Clone(x.Voters), slices.Clone(x.Observers)
	return x
}

// configured returns x with the configuration that the replica gets.
func (s *System) configured(x Server) Server {
	x = x.withMembers()
	if x.Params == nil {
		x.Params = s.DefaultParams
	}
	if s.Configure == nil {
		return x
	}
	s.Configure(&x)
	if want := x.withMembers(); len(changedFields(want, x, "ID", "Voters", "Learners", "Observers")) > 0 {
		panic("Configure has changed the members; only the scenario can set them")
	}
	return x
}

// A Configuration describes what the function Configure of a variant does in one cluster.
type Configuration struct {
	Servers []Server // configured servers: the voters and the first observer
	Changes []string // names of the fields that differ from the given settings on some server
}

// Configured calls Configure for the servers of a cluster. The function server returns the settings of a
// server. The error is a [Panic].
func (s *System) Configured(server func(protocols.NodeID) Server) (c Configuration, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = p.(Panic)
		}
	}()
	first := server(1)
	for _, id := range slices.Concat(first.Voters, first.Observers[:min(1, len(first.Observers))]) {
		given := server(id)
		func() {
			defer s.explainPanic(id)
			c.Servers = append(c.Servers, s.configured(given))
		}()
		for _, name := range changedFields(given.withMembers(), c.Servers[len(c.Servers)-1]) {
			c.Changes = lists.AppendNew(c.Changes, name)
		}
	}
	return c, nil
}

// Uniform reports whether all servers have the same settings, and none has a timeout policy.
func (c *Configuration) Uniform() bool {
	return !slices.ContainsFunc(c.Servers, func(x Server) bool {
		x.ID = c.Servers[0].ID
		return len(changedFields(c.Servers[0], x.withMembers())) > 0
	})
}

// changedFields returns the names of the fields in which the configurations of two servers differ. A function
// that is not nil always differs. If the list only is not empty, other fields are not compared.
func changedFields(a, b Server, only ...string) (names []string) {
	for _, pair := range [][2]any{{a.Raft, b.Raft}, {a.Zab, b.Zab}} {
		x, y := reflect.ValueOf(pair[0]), reflect.ValueOf(pair[1])
		for i := range x.NumField() {
			name := x.Type().Field(i).Name
			if (only == nil || slices.Contains(only, name)) && !reflect.DeepEqual(x.Field(i).Interface(), y.Field(i).Interface()) {
				names = append(names, name)
			}
		}
	}
	return names
}
