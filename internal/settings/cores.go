package settings

import "slices"

// CoresModel is the system that has the key shared_cores when it is simulated.
const CoresModel = "zookeeper"

// SharesCores reports whether the servers of ZooKeeper's model share the cores of one machine. Each cell of the model has
// a value. Live cells lack the key, and share this machine.
func SharesCores(z *Zab) bool { return z.SharedCores == nil || *z.SharedCores }

// CoresNote returns the end of the note on a system's model. It says which machines the servers have in the given cells of
// that model. It returns "" for a model without the key shared_cores. The noun for a server must say "simulated" wherever the
// note can stand beside real servers, which usually share a machine.
func CoresNote(system, server string, cells ...*Settings) string {
	shares := func(s *Settings) bool { return SharesCores(&s.Zab) }
	hasOwn := func(s *Settings) bool { return !shares(s) }
	switch {
	case system != CoresModel:
		return ""
	case !slices.ContainsFunc(cells, shares):
		return "; each " + server + " has its own machine"
	case !slices.ContainsFunc(cells, hasOwn):
		return "; all " + server + "s share 2 cores"
	}
	return "; all " + server + "s share 2 cores where shared_cores is true, " +
		"and otherwise each " + server + " has its own machine"
}
