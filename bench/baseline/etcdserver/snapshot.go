package main

import (
	"errors"
	"fmt"
	"os"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/storage"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
)

// writeSnapshot writes a database like that of etcdctl snapshot save. The arguments are the file, the number of keys, and
// the size of a value. The values are zeros. Their versions are 0, so that a version counts the writes of the clients.
func writeSnapshot(args []string) error {
	var keys, size int
	if _, err := fmt.Sscan(args[1]+" "+args[2], &keys, &size); err != nil {
		return err
	}
	const bytesPerTransaction = 16 << 20
	be := backend.NewDefaultBackend(zap.NewNop(), args[0])
	tx := be.BatchTx()
	tx.LockOutsideApply()
	for _, bucket := range schema.AllBuckets {
		tx.UnsafeCreateBucket(bucket)
	}
	tx.Unlock()
	value := make([]byte, size)
	for key := range keys {
		revision := int64(key) + 2 // an empty store has revision 1
		entry := &mvccpb.KeyValue{Key: []byte(keyOf(uint32(key))), Value: value, CreateRevision: revision, ModRevision: revision}
		record, err := proto.Marshal(entry)
		if err != nil {
			return errors.Join(err, be.Close())
		}
		tx.LockOutsideApply()
		tx.UnsafeSeqPut(schema.Key, mvcc.RevToBytes(mvcc.Revision{Main: revision}, mvcc.NewRevBytes()), record)
		tx.Unlock()
		if (key+1)%(bytesPerTransaction/size) == 0 {
			be.ForceCommit()
		}
	}
	return be.Close()
}

// loadSnapshot fills the data directory of a member at its first start, as etcdutl snapshot restore does. A spare gets the
// keys from the leader.
func (p *process) loadSnapshot(cfg *embed.Config) error {
	if p.Snapshot == "" {
		return nil
	}
	info, err := os.Stat(p.Snapshot)
	if err != nil {
		return err
	}
	cfg.QuotaBackendBytes = info.Size() + storage.DefaultQuotaBytes
	if p.isSpare(p.ID) || wal.Exist(datadir.ToWALDir(p.Dir)) {
		return nil
	}
	if err := os.RemoveAll(p.Dir); err != nil { // a crash may have interrupted an earlier attempt
		return err
	}
	return snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{SnapshotPath: p.Snapshot, SkipHashCheck: true, Name: cfg.Name,
		OutputDataDir: p.Dir, PeerURLs: []string{cfg.AdvertisePeerUrls[0].String()}, InitialCluster: cfg.InitialCluster,
		InitialClusterToken: cfg.InitialClusterToken})
}
