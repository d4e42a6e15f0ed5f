package run

import (
	"cmp"
	"math/rand/v2"

	"raftzab/internal/settings"
	"raftzab/protocols"
	"raftzab/zab"
)

// zabSystem is this project's Zab.
var zabSystem = &System{
	complete: completeZab, Notes: []string{
		"followers and observers connect to the leader without a TCP handshake, so a new leader starts serving one round " +
			"trip earlier than it would over new connections",
		"on NEWLEADER, a follower persists its history and currentEpoch with one fsync, whereas ZooKeeper needs two " +
			"sequential fsyncs"},
	messageTypes: typesOf(zab.KindName, zab.ElectionKind),
	open: simOpener("zab", func(s *settings.Settings, m simMembers) factory[zab.Message] {
		cfg := zabConfig(s)
		cfg.Voters, cfg.Observers, cfg.Spares, cfg.Priority = m.voters, m.observers, spareIDs(s), m.priority
		return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[zab.Message] {
			cfg := cfg
			cfg.ID = id
			return zab.New(cfg, r, rng)
		}
	}, zab.ElectionKind, zab.KindName, nil, (*zab.Message).Summary),
}

func init() { register("zab", zabSystem) }

// zabConfig returns the configuration of this project's Zab, without the members.
func zabConfig(s *settings.Settings) zab.Config {
	x, cfg := &s.Zab, zab.Default()
	cfg.Tick, cfg.InitLimit, cfg.SyncLimit = x.Tick.Time(), x.InitLimit, x.SyncLimit
	cfg.FinalizeWait, cfg.FinalizeEarly, cfg.ConnectedCandidates = x.FinalizeWait.Time(), x.FinalizeEarly, x.Connected
	cfg.MinNotificationInterval, cfg.MaxNotificationInterval = x.MinNotification.Time(), x.MaxNotification.Time()
	cfg.ConnectRetry, cfg.ObserverElectionDelay = x.ConnectRetry.Time(), x.ObserverDelay.Time()
	cfg.MaxTimeToWaitForEpoch = x.MaxEpochWait.Time()
	if x.CommittedLog != nil {
		cfg.CommittedLog = *x.CommittedLog
	}
	if x.Sync == zab.SyncQuorum.String() {
		cfg.Sync = zab.SyncQuorum
	}
	if x.LastCounter > 0 && x.LastCounter < allCounters {
		cfg.LastCounter = uint64(x.LastCounter)
	}
	return cfg
}

// allCounters is the default of the key last_counter, and means no limit. The last counter that Zab uses is
// allCounters - 1. The default must stay as it is, because stored results contain it.
const allCounters = 1<<32 - 1

func completeZab(x *settings.Settings) {
	cfg := zabConfig(x)
	z := &x.Zab
	z.CommittedLog, z.Sync, z.LastCounter = new(cfg.CommittedLog), cfg.Sync.String(), cmp.Or(z.LastCounter, allCounters)
}
