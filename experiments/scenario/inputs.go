package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftzab"
	"raftzab/internal/measured"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/protocols"
)

// An Input is a file with measurements that a key of the scenario names. Both the Scenario and the results
// store the text of the file, so the run can be repeated without it.
type Input struct {
	Key        string
	Samples    *measured.Samples    // nil for network.rtt
	RoundTrips *measured.RoundTrips // only for network.rtt
	Regions    []string             // region of each server; only for network.rtt
	Note       string               // effect on other keys, or of other keys
}

// Inputs returns the files that the cells use.
func (s *Scenario) Inputs() []Input { return s.inputs }

// Description returns what was read from the file.
func (in *Input) Description() measured.Description {
	if in.Samples != nil {
		return in.Samples.Description
	}
	return in.RoundTrips.Description
}

// errTableSkipped means that a file was not read, because the caller needs no cells.
var errTableSkipped = errors.New("not read")

// readTable returns the text of a file with measurements. A relative name starts at the scenario's folder.
func (f *source) readTable(name string) (string, error) {
	if text, ok := f.tables[name]; ok {
		return text, nil
	}
	if f.detached {
		return "", fmt.Errorf("the results do not contain the file %s; run the scenario again", name)
	}
	path, builtIn := name, raftzab.BuiltIn(f.path) != "" // a built-in scenario also finds files in the working directory
	if !filepath.IsAbs(name) && !builtIn {
		path = filepath.Join(filepath.Dir(f.path), name)
	}
	embedded, err := fs.ReadFile(raftzab.Scenarios, name)
	text := string(embedded)
	if err != nil || !builtIn {
		text, err = measured.ReadFile(path)
		f.warnIfOutside(path)
	}
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(name); err == nil {
			absolute, _ := filepath.Abs(name)
			return "", fmt.Errorf("the file %s is in the working directory, but paths are relative to the scenario's directory; use %s", name, absolute)
		}
		return "", fmt.Errorf("the file %s does not exist; put it into the scenario's directory", name)
	}
	if err != nil {
		return "", err
	}
	if f.tables == nil {
		f.tables = map[string]string{}
	}
	f.tables[name] = text
	return text, nil
}

// warnIfOutside names a file that goes into the results, unless it is within the scenario's folder.
func (f *source) warnIfOutside(path string) {
	resolve := func(path string) string {
		path, _ = filepath.Abs(path)
		path, _ = filepath.EvalSymlinks(path) // empty for a missing file, which the caller reports
		return path
	}
	folder := filepath.Dir(f.path)
	if raftzab.BuiltIn(f.path) != "" {
		folder = "."
	}
	if linked, err := filepath.EvalSymlinks(path); err == nil { // before Abs, which would remove a link before ".."
		path = linked
	}
	file := resolve(path)
	if name, _ := filepath.Rel(resolve(folder), file); file != "" && !filepath.IsLocal(name) {
		f.r.warn(origin{File: f.path},
			fmt.Sprintf("the results will include a full copy of %s, which is outside the scenario's directory", file))
	}
}

// A parsed is the result of parsing a file.
type parsed struct {
	value any
	err   error
}

// parseOnce reads a file and calls parse, unless it has done so for the same id. Many cells use the same file.
func parseOnce[T any](f *source, name, id string, parse func(text string) (*T, error)) (*T, error) {
	if f == nil || f.namesOnly {
		return nil, errTableSkipped
	}
	p, ok := f.parsed[id]
	if !ok {
		var text string
		text, p.err = f.readTable(name)
		if p.err == nil {
			p.value, p.err = parse(text)
		}
		if f.parsed == nil {
			f.parsed = map[string]parsed{}
		}
		f.parsed[id] = p
	}
	value, _ := p.value.(*T)
	return value, p.err
}

// decodeSamples returns the distribution for a text such as "samples(ping.txt)". The result ok is false if
// the text does not start with "samples(".
func (d *decoder) decodeSamples(text string, f field, path string) (x random.Distribution, ok bool, err error) {
	r, ok, err := measured.ParseReference(text)
	if !ok || err != nil {
		return x, ok, err
	}
	s, err := parseOnce(d.source, r.File, f.name+" "+text, func(content string) (*measured.Samples, error) {
		return measured.Read(r, content, measured.PurposeOf(f.name))
	})
	switch {
	case err == errTableSkipped:
		return random.NewMeasured(text, []protocols.Time{protocols.Time(time.Second)}, nil), true, nil // a placeholder that is valid for every key
	case err != nil:
		return x, true, err
	}
	d.inputs = append(d.inputs, Input{Key: path, Samples: s})
	return s.Distribution, true, nil
}

// addLinks adds the links that network.rtt defines.
func (v *validator) addLinks(f *source) {
	s, names := v.s, v.s.Cluster.Regions
	trips, err := parseOnce(f, s.Network.RTT, "rtt "+s.Network.RTT+"\x00"+strings.Join(names, "\x00"), func(text string) (*measured.RoundTrips, error) {
		return measured.ReadRoundTrips(s.Network.RTT, text, names)
	})
	if err != nil {
		if err != errTableSkipped {
			v.fail("network.rtt", "%v", err)
		}
		return
	}
	in := Input{Key: "network.rtt", RoundTrips: trips, Regions: names}
	if slices.ContainsFunc(s.Links, func(l settings.Link) bool { return l.Delay != nil }) {
		in.Note = "a [[link]] with a delay overrides the table"
	}
	v.d.inputs = append(v.d.inputs, in)
	var links []settings.Link
	for i, a := range names {
		for j, b := range names {
			if trip, ok := trips.Between(a, b); ok && i != j {
				links = append(links, settings.Link{From: []protocols.NodeID{protocols.NodeID(i + 1)}, To: []protocols.NodeID{protocols.NodeID(j + 1)}, Delay: new(random.Always(protocols.Time(trip / 2)))})
			}
		}
	}
	s.Links = append(links, s.Links...) // a [[link]] overrides the table, because later links win
}

// useInputs adds the files of a cell to the scenario, and reports their warnings. The loss of ping in
// network.delay is the default of network.loss.
func (v *validator) useInputs(s *Scenario) {
	for _, in := range v.d.inputs {
		for _, text := range in.Description().Warnings {
			v.r.warn(v.originOf(in.Key), text)
		}
		if x := in.Samples; x != nil && x.Probed() && x.Lost > 0 && strings.HasSuffix(in.Key, ".delay") {
			switch section := strings.TrimSuffix(in.Key, ".delay"); {
			case v.isSet(section + ".loss"):
				in.Note = fmt.Sprintf("the packet loss in the file, %v in each direction, is ignored, because %s.loss is set", x.OneWayLoss(), section)
			case section == "network":
				v.s.Network.Loss = min(x.OneWayLoss(), 0.999)
				in.Note = fmt.Sprintf("network.loss was set to %v in each direction, based on the packet loss in the file", v.s.Network.Loss)
			default:
				v.r.warn(v.originOf(in.Key), fmt.Sprintf("%s reports packet loss, which this key does not simulate; use loss = %v for these links", x.File, x.OneWayLoss()))
			}
		}
		known := func(o Input) bool {
			return o.Key == in.Key && o.Samples == in.Samples && o.RoundTrips == in.RoundTrips && o.Note == in.Note
		}
		if !slices.ContainsFunc(s.inputs, known) {
			s.inputs = append(s.inputs, in)
		}
	}
}
