package adapter

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/netip"

	"raftzab/bench"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// A consul is a client of Consul's HTTP API.
type consul struct {
	*webAPI
	address netip.Addr
}

// A consulValue is the state of a key. Consul does not count the writes to a key, so the log index of the last
// write serves as the version.
type consulValue struct {
	Value       []byte
	ModifyIndex uint64
}

// consulModes maps each read mode to Consul's query parameter.
var consulModes = map[protocols.ReadMode]string{protocols.ReadLocal: "?stale", protocols.ReadLeader: "", protocols.ReadIndex: "?consistent"}

// ask sends a request and decodes the answer. It decodes nothing if a key does not exist.
func (c consul) ask(client *http.Client, method, path string, body []byte, answer any) error {
	r, text, err := c.call(client, method, "/v1/"+path, body)
	switch {
	case err != nil:
		return err
	case r.StatusCode == http.StatusNotFound && r.Header.Get("X-Consul-Index") != "":
		return nil
	case r.StatusCode != http.StatusOK && bytes.Contains(text, []byte("No cluster leader")):
		return errRefused
	case r.StatusCode != http.StatusOK, json.Unmarshal(text, answer) != nil:
		return failure(r, text)
	}
	return nil
}

func (c consul) do(r *bench.Request) (bench.Reply, error) {
	if r.Op == kv.Get {
		var found []consulValue
		if err := c.ask(c.requests, http.MethodGet, "kv/"+keyName(r.Key)+consulModes[r.Mode], nil, &found); err != nil || len(found) == 0 {
			return bench.Reply{}, err
		}
		return readReply(found[0].Value, found[0].ModifyIndex)
	}
	// Only a transaction returns the index of the write.
	body, err := json.Marshal([]any{map[string]any{"KV": map[string]any{"Verb": "set", "Key": keyName(r.Key), "Value": payload(r)}}})
	if err != nil {
		return bench.Reply{}, err
	}
	var done struct{ Results []struct{ KV consulValue } }
	if err := c.ask(c.requests, http.MethodPut, "txn", body, &done); err != nil {
		return bench.Reply{}, err
	}
	if len(done.Results) != 1 {
		return bench.Reply{}, wrongAnswerf("one write has %d results", len(done.Results))
	}
	return bench.Reply{Value: r.Value, Version: done.Results[0].KV.ModifyIndex}, nil
}

func (c consul) role() (hasLeader, leads bool, err error) {
	var leader string
	err = c.ask(c.status, http.MethodGet, "status/leader", nil, &leader)
	if err == errRefused {
		return false, false, nil
	}
	at, _ := netip.ParseAddrPort(leader) // the text is empty without a leader
	return leader != "", at.Addr() == c.address, err
}

func (c consul) members() (all []member, err error) {
	var latest struct {
		Servers []struct {
			Address string
			Voter   bool
		}
	}
	err = c.ask(c.status, http.MethodGet, "operator/raft/configuration?stale", nil, &latest)
	for _, s := range latest.Servers {
		all = append(all, member{s.Address, s.Voter})
	}
	return all, err
}
