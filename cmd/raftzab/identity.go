package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"raftzab/bench/run"
	"raftzab/experiments"
	"raftzab/plots/figure"
	"raftzab/results"
)

// program identifies the code of this program: by the sum that packaging/build.sh has computed,
// or else by the SHA-256 of the executable. That one also changes with texts and commits, so more
// is run again. It is empty if the executable cannot be read.
var program = sync.OnceValue(func() string {
	if stampedCode != "" {
		return stampedCode
	}
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer file.Close()
	h := sha256.New()
	if _, err := io.Copy(h, file); err != nil {
		return ""
	}
	return hex.EncodeToString(h.Sum(nil))
})

// An identity is all that decides what a run leaves. Of live trials that is the machine
// too, as far as it can be told.
type identity struct {
	Program  string           `json:"program"`
	Scenario string           `json:"scenario"`
	Text     string           `json:"text"`
	Seed     uint64           `json:"seed"`
	Flags    []string         `json:"flags,omitempty"`
	Shard    string           `json:"shard,omitempty"`
	Machine  *results.Machine `json:"machine,omitempty"`  // of scenarios with live cells
	Versions []run.Version    `json:"versions,omitempty"` // of the programs of others that they start, as far as these are here

	Tables map[string]string `json:"tables,omitempty"`
}

func (j *job) identity(s *experiments.Scenario) identity {
	id := identity{Program: program(), Scenario: s.Name, Text: decisive(string(s.Text)), Seed: s.Seed, Flags: j.flags, Shard: j.share, Tables: s.Tables}
	for _, c := range s.Cells {
		if c.Mode != run.Live {
			continue
		}
		if id.Machine == nil {
			machine := results.NewRun().Machine
			id.Machine = &machine
		}
		for _, v := range run.Installed(c.System) {
			if !slices.Contains(id.Versions, v) {
				id.Versions = append(id.Versions, v)
			}
		}
	}
	return id
}

// decisive returns the part of a scenario that decides its results: no figures, texts or minutes.
func decisive(text string) string {
	text = figure.Without(text)
	var tree map[string]json.RawMessage
	if json.Unmarshal([]byte(text), &tree) != nil {
		return text // it was no TOML
	}
	delete(tree, "minutes")
	rest, _ := json.Marshal(tree) // it was JSON before
	return string(rest)
}

// ran reports whether results are of the same program, scenario, seed, flags and shard.
func (id identity) ran(d *results.Data) bool {
	m := &d.Manifest
	return id.Program == d.Run.Program && id.Scenario == m.Scenario && id.Text == decisive(m.Text) && id.Seed == m.Seed && maps.Equal(id.Tables, m.Tables) && slices.Equal(id.Flags, m.Flags) && id.Shard == m.Shard
}

// full reports whether this is a run of the quick tier and the folder holds one of the full
// tier that is otherwise the same, finished or interrupted. It may have taken hours.
func (j *job) full(s *experiments.Scenario, dir string) bool {
	tier := slices.Index(j.flags, "--tier "+experiments.Quick)
	if tier < 0 {
		return false
	}
	id := j.identity(s)
	id.Flags = slices.Delete(slices.Clone(j.flags), tier, tier+1)
	if d, err := results.Describe(dir); err == nil && id.ran(d) && d.Intact(dir) {
		return true
	}
	// After kill -9 there is only the journal. It begins with the identity of its run.
	head, err := json.Marshal(id)
	if err != nil {
		return false
	}
	file, err := os.Open(filepath.Join(dir, "journal.jsonl"))
	if err != nil {
		return false
	}
	defer file.Close()
	begins := make([]byte, len(head))
	_, err = io.ReadFull(file, begins)
	return err == nil && bytes.Equal(begins, head)
}

// outdated says why a folder does not hold what running the scenario would write; "" if it does.
func (j *job) outdated(s *experiments.Scenario, dir string) (why string) {
	d, err := results.Describe(dir)
	switch is := j.identity(s); {
	case results.Begun(dir), err == nil && d.Manifest.Interrupted:
		return "interrupted"
	case err != nil:
		return noResults
	case d.Manifest.Schema != results.Schema, d.Run.Program == "", d.Run.Program != is.Program:
		return "made by another program"
	case !is.ran(d):
		return "another scenario text, seed or flags"
	case d.Run.Violated > 0:
		return "invariants were violated"
	case !j.keepLive && slices.ContainsFunc(d.Run.Observed, ofKeptLive):
		return "live trials made by another program"
	case !j.keepLive && is.Machine != nil && d.Run.Machine != *is.Machine:
		return "live trials made on another machine"
	case !j.keepLive && slices.ContainsFunc(is.Versions, func(v run.Version) bool {
		return v != (run.Version{Of: "java", Is: d.Run.Java}) && v != (run.Version{Of: "zookeeper", Is: d.Run.ZooKeeper}) && d.Run.Servers[v.Of] != v.Is
	}):
		return "live trials of other server versions"
	case slices.ContainsFunc(s.Cells, func(c run.Cell) bool { return !j.ended(&c, d) }):
		return "trials are missing"
	case !intact(d, dir):
		return "data files are missing or changed"
	}
	return ""
}

const noResults = "no results yet"

// intact reports whether a folder has its data files as the run wrote them. The reference results may
// lack simulated files: Git does not keep the large ones, and raftzab data creates them again.
func intact(d *results.Data, dir string) bool {
	if filepath.Dir(dir) != referenceResults {
		return d.Intact(dir)
	}
	return !slices.ContainsFunc(d.Files(), func(f results.File) bool {
		sum, err := results.SumOf(filepath.Join(dir, f.Name))
		if errors.Is(err, fs.ErrNotExist) {
			return f.Repeat == results.Nothing
		}
		return err != nil || sum != f.SHA256
	})
}

// ended reports whether all trials of a cell are in the data, or its system is still not
// to be had.
func (j *job) ended(cell *run.Cell, d *results.Data) bool {
	for _, c := range d.Run.Cells {
		if c.Mode == string(cell.Mode) && c.Case == cell.Case && c.System == cell.System && slices.Equal(c.Swept, cell.Swept) {
			share := run.Options{Shard: j.shard}
			return c.Rows == share.Trials(cell)*len(cell.Passes())
		}
	}
	system, err := run.Lookup(cell.System)
	return err == nil && system.Missing(cell.World()) != "" &&
		slices.ContainsFunc(d.Run.LeftOut, func(l results.LeftOut) bool { return l.Mode == string(cell.Mode) && l.System == cell.System })
}
