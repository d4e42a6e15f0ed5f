//go:build !js

package run

import (
	"cmp"
	"math/rand/v2"

	"raftzab/bench/internal/zkmodel"
	"raftzab/bench/sim"
	"raftzab/internal/catalog"
	"raftzab/internal/settings"
	"raftzab/protocols"
	"raftzab/zab"
)

func zookeeperModelNotes(s *settings.Settings) []string {
	notes := []string{catalog.ModelNote("zookeeper") + settings.CoresNote("zookeeper", "server", s),
		"the model adds ZooKeeper's overhead only to leader changes: JVM startup takes no time, and reads and writes cost " +
			"the same as in our Zab"}
	if settings.SharesCores(&s.Zab) {
		return append(notes, "the modelled overhead grows with the number of voters, because they share CPU cores; "+
			"the model was validated with three and five voters")
	}
	return append(notes, "the model uses the overhead measured with three voters; it has not been validated against "+
		"servers on separate machines")
}

// openZooKeeperModel opens a worker for zookeeper in mode "sim".
var openZooKeeperModel = simOpener("zab", func(s *settings.Settings, m simMembers) factory[zkmodel.Message] {
	cfg := zabConfig(s)
	cfg.Voters, cfg.Observers, cfg.Priority = m.voters, m.observers, m.priority
	roundTrip := 2 * cmp.Or(s.Clients.Delay, &s.Network.Delay).Mean()
	return func(id NodeID, r protocols.Recovered, rng *rand.Rand) protocols.Replica[zkmodel.Message] {
		cfg := cfg
		cfg.ID = id
		server := zkmodel.New(cfg, roundTrip, r, rng)
		if settings.SharesCores(&s.Zab) {
			server.ShareCores()
		}
		if s.Probe.From == settings.FromFault {
			server.ShieldElections()
		}
		return server
	}
}, zab.ElectionKind, zkmodel.KindName, nil, (*zkmodel.Message).Summary, func(cfg *sim.Config[zkmodel.Message]) {
	cfg.Route, cfg.Socket = zkmodel.Route, zkmodel.Socket
})

// checkZooKeeperModel returns the settings that only real servers support, or that need datagrams.
func checkZooKeeperModel(s *settings.Settings) (unsupported []Unsupported) {
	for _, use := range featuresOf(s, Sim) {
		switch use.feature {
		case "zab.jvm", "zab.jvm_warmup":
			unsupported = append(unsupported, Unsupported{use.key, `the ZooKeeper model runs no JVM; set the key only in a [[run]] with mode = "live"`})
		case "network.channel":
			unsupported = append(unsupported, Unsupported{use.key, catalog.NoDatagrams + "; remove it, or remove zookeeper from systems"})
		}
	}
	return unsupported
}

var zooKeeperModelTypes = typesOf(zkmodel.KindName, zab.ElectionKind)
