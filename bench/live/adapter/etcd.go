package adapter

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"raftzab/bench"
	"raftzab/internal/kv"
	"raftzab/protocols"
)

// An etcd is a client of the JSON gateway of etcd 3.4 or later.
type etcd struct{ *webAPI }

// An etcdAnswer has the fields of all answers that the client reads.
type etcdAnswer struct {
	Header *struct {
		MemberID string `json:"member_id"`
	}
	Previous etcdValue   `json:"prev_kv"`
	Values   []etcdValue `json:"kvs"`
	Leader   string
	Members  []struct {
		PeerURLs  []string
		IsLearner bool
	}
}

type etcdValue struct {
	Value   []byte
	Version uint64 `json:",string"`
}

func (e etcd) post(client *http.Client, path string, request map[string]any) (answer etcdAnswer, err error) {
	body, err := json.Marshal(request)
	if err != nil {
		return answer, err
	}
	r, text, err := e.call(client, http.MethodPost, "/v3/"+path, body)
	if err == nil && r.StatusCode == http.StatusNotFound && !json.Valid(text) {
		err = fmt.Errorf("%w; etcd 3.4 with --config-file needs enable-grpc-gateway: true in that file", failure(r, text))
	}
	switch {
	case err != nil:
		return answer, err
	case r.StatusCode != http.StatusOK && bytes.Contains(text, []byte("etcdserver: too many requests")):
		return answer, errRefused
	case r.StatusCode != http.StatusOK, json.Unmarshal(text, &answer) != nil, answer.Header == nil:
		return answer, failure(r, text)
	}
	return answer, nil
}

func (e etcd) do(r *bench.Request) (bench.Reply, error) {
	key := []byte(keyName(r.Key))
	if r.Op == kv.Put {
		answer, err := e.post(e.requests, "kv/put", map[string]any{"key": key, "value": payload(r), "prev_kv": true})
		return bench.Reply{Value: r.Value, Version: answer.Previous.Version + 1}, err
	}
	answer, err := e.post(e.requests, "kv/range", map[string]any{"key": key, "serializable": r.Mode == protocols.ReadLocal})
	if err != nil || len(answer.Values) == 0 {
		return bench.Reply{}, err
	}
	return readReply(answer.Values[0].Value, answer.Values[0].Version)
}

func (e etcd) role() (hasLeader, leads bool, err error) {
	answer, err := e.post(e.status, "maintenance/status", map[string]any{})
	if err != nil || answer.Leader == "" || answer.Leader == "0" {
		return false, false, err
	}
	return true, answer.Leader == answer.Header.MemberID, nil
}

func (e etcd) members() (all []member, err error) {
	answer, err := e.post(e.status, "cluster/member/list", map[string]any{})
	for _, m := range answer.Members {
		found := member{votes: !m.IsLearner}
		for _, text := range m.PeerURLs {
			if u, err := url.Parse(text); err == nil {
				found.address = u.Host
			}
		}
		all = append(all, found)
	}
	return all, err
}
