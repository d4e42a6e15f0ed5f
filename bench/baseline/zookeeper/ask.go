package zookeeper

import (
	"context"
	"fmt"
	"io"
	"maps"
	"strings"
	"time"

	"raftzab/internal/effective"
	"raftzab/protocols"
)

// asking is how long a server may take to answer Ask.
const asking = 5 * time.Second

// Ask sends a server one of ZooKeeper's four letter words, "srvr" or "mntr", and
// returns what it says. It asks from inside the server's machine, so that no
// fault of the network is in the way. It waits for the answer: for between
// runs, not for Handlers.
func (e *Ensemble) Ask(id protocols.NodeID, word string) (answer string, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("zookeeper: ask server %d for %s: %w", id, word, err)
		}
	}()
	c, err := e.network.Inside(id, clientPort, asking)
	if err != nil {
		return "", err
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(asking)); err != nil {
		return "", err
	}
	if _, err := io.WriteString(c, word); err != nil {
		return "", err
	}
	said, err := io.ReadAll(c)
	return string(said), err
}

// Describe asks each JVM that serves clients for its voters and timeouts. Others do not report them.
// The intervals between notifications are those in its log. It is not for Handlers.
func (e *Ensemble) Describe(context.Context) (map[protocols.NodeID]effective.Config, error) {
	all := map[protocols.NodeID]effective.Config{}
	for _, s := range e.servers {
		if s.program.Command != nil || !s.life.serves() || !s.life.view.status().Active {
			continue
		}
		answer, _ := e.Ask(s.id, "conf") // a server that has just lost its leader closes the connection
		if c := parseConf(answer); len(c.Voters) > 0 {
			maps.Copy(c.Settings, s.life.settings)
			all[s.id] = c
		}
	}
	return all, nil
}

// parseConf reads the answer to "conf", which has the form of zoo.cfg.
func parseConf(answer string) effective.Config {
	c := effective.Config{Settings: map[string]string{}}
	for line := range strings.Lines(answer) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		switch id, member := strings.CutPrefix(key, "server."); {
		case member:
			c.Add(node(id), !strings.Contains(value, ":observer"))
		case key == "tickTime", key == "initLimit", key == "syncLimit":
			c.Settings[key] = value
		}
	}
	return c
}
