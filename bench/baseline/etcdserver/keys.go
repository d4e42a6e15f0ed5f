package main

import (
	"encoding/binary"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"raftzab/bench"
	"raftzab/protocols"
)

func keyOf(key uint32) string { return fmt.Sprint("k", key) }

// valueOf returns what a request writes: its value, padded with zeros to its size.
func valueOf(r *bench.Request) []byte {
	value := make([]byte, max(8, int(r.Size)))
	binary.BigEndian.PutUint64(value, r.Value)
	return value
}

// replyToPut converts the response to a write, which has asked for the previous value.
func replyToPut(r *bench.Request, done *pb.PutResponse) bench.Reply {
	return bench.Reply{At: positionOf(done.Header), Value: r.Value, Version: uint64(done.PrevKv.GetVersion()) + 1}
}

func replyToRange(found *pb.RangeResponse) bench.Reply {
	reply := bench.Reply{At: positionOf(found.Header)}
	if len(found.Kvs) > 0 {
		reply.Value, reply.Version = binary.BigEndian.Uint64(found.Kvs[0].Value), uint64(found.Kvs[0].Version)
		reply.Size = uint32(len(found.Kvs[0].Value))
	}
	return reply
}

// positionOf returns the revision in a response header as an EntryID. The epoch is always 1, because
// revisions keep increasing across leader changes.
func positionOf(h *pb.ResponseHeader) protocols.EntryID {
	return protocols.EntryID{Epoch: 1, Index: uint64(h.GetRevision())}
}
