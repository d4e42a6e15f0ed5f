package zookeeper

import (
	"context"
	"fmt"
	"io"
	"maps"
	"strings"
	"time"

	"raftzab/internal/catalog/effective"
	"raftzab/protocols"
)

// askTimeout is how long a server may take to answer Ask.
const askTimeout = 5 * time.Second

// Ask sends a four-letter command, such as "srvr" or "mntr", to a server and returns the response. Network
// faults do not affect Ask, because it connects from inside the server's machine. Ask blocks, so a Handler
// must not call it. Call it between calls of Run.
func (e *Ensemble) Ask(id protocols.NodeID, word string) (answer string, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("zookeeper: ask server %d for %s: %w", id, word, err)
		}
	}()
	c, err := e.network.Inside(id, clientPort, askTimeout)
	if err != nil {
		return "", err
	}
	defer c.Close()
	if err := c.SetDeadline(time.Now().Add(askTimeout)); err != nil {
		return "", err
	}
	if _, err := io.WriteString(c, word); err != nil {
		return "", err
	}
	response, err := io.ReadAll(c)
	return string(response), err
}

// Describe asks each active JVM server for its voters and timeouts. It skips the servers in Config.Programs,
// because they do not report this information. The notification intervals come from the server's log. A
// Handler must not call Describe.
func (e *Ensemble) Describe(context.Context) (map[protocols.NodeID]effective.Config, error) {
	all := map[protocols.NodeID]effective.Config{}
	for _, s := range e.servers {
		if s.program.Command != nil || !s.current.isRunning() || !s.current.view.status().Active {
			continue
		}
		answer, _ := e.Ask(s.id, "conf") // the error is ignored: a server that has just lost its leader does not answer
		if c := parseConf(answer); len(c.Voters) > 0 {
			maps.Copy(c.Settings, s.current.settings)
			all[s.id] = c
		}
	}
	return all, nil
}

// parseConf parses the response to "conf", which has the format of zoo.cfg.
func parseConf(answer string) effective.Config {
	c := effective.Config{Settings: map[string]string{}}
	for line := range strings.Lines(answer) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		switch id, member := strings.CutPrefix(key, "server."); {
		case member:
			c.Add(parseNodeID(id), !strings.Contains(value, ":observer"))
		case key == "tickTime", key == "initLimit", key == "syncLimit":
			c.Settings[key] = value
		}
	}
	return c
}
