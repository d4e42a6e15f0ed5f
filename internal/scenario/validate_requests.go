package scenario

import "raftzab/bench/fault"

// requests checks the single requests: each writes or reads, and every write has its own value,
// so that a read tells which one it saw.
func (v *validation) requests() {
	s := v.s
	if len(s.Requests) == 0 || !v.d.good("request") {
		return
	}
	if s.Observe == 0 && v.d.good("observe") {
		v.fail("request", "single requests need a trial of a fixed length; also write for instance observe = \"5s\"")
	}
	wrote := map[int]int{}
	for i := range s.Requests {
		path, r := element("request", i), &s.Requests[i]
		switch {
		case r.To.Who == fault.Fixed:
			v.server(path+".to", r.To.Node)
		case r.To.Who != fault.Leader:
			v.fail(path+".to", "%q is not one server; write leader, or for instance node:3", r.To)
		}
		if (r.Write > 0) == (r.Read != "") {
			v.fail(path, "is either a write or a read; give it one of the keys write and read")
		}
		if first, again := wrote[r.Write]; again && r.Write > 0 {
			v.fail(path+".write", "%d is what %s writes too; write another value, so that reads tell them apart", r.Write, element("request", first))
		}
		wrote[r.Write] = i
	}
}
