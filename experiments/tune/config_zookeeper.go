package tune

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// property matches a line of a Java properties file.
var property = regexp.MustCompile(`^\s*([^\s=:#!][^\s=:]*)\s*[=:]?\s*(.*?)\s*$`)

// unusedInZooCfg matches the settings that affect elections or latency, and that the model lacks. ZooKeeper
// does not know a key in the wrong case, so the pattern also has the keys that tune reads.
var unusedInZooCfg = regexp.MustCompile(`(?i)^(zookeeper\.)?(group\.|weight\.|fastleader\.|leader\.|learner\.|readonlymode|multiAddress|` +
	`(forceSync|leaderServes|electionAlg|cnxTimeout|quorumCnxnTimeoutMs|tcpKeepAlive|sslQuorum|quorum\.auth\.enableSasl|` +
	`oraclePath|flushDelay|dynamicConfigFile|tickTime|initLimit|syncLimit|m(in|ax)SessionTimeout|connectToLearnerMasterLimit)$)`)

// epochWaitKey ends a stalled election. ZooKeeper prefixes a key of zoo.cfg with "zookeeper.", and reads no other spelling.
const epochWaitKey = "leader.maxTimeToWaitForEpoch"

// hiddenTimer matches a line that would lose a timer, because it begins with an unknown prefix.
var hiddenTimer = regexp.MustCompile(`^[^#]*[^\w.#](tickTime|syncLimit)[ =]+\d`)

var observerRole = regexp.MustCompile(`(?i):\s*observer\s*(;|$)`)

// readProperties returns the entries of a Java properties file. A backslash at the end of a line continues
// the line.
func readProperties(file, text string) (all []entry) {
	var joined strings.Builder
	for i, line := range append(strings.Split(text, "\n"), "") {
		line = strings.TrimSpace(line)
		if joined.Len() == 0 && (strings.HasPrefix(line, "#") || strings.HasPrefix(line, "!")) {
			continue
		}
		if backslashes := len(line) - len(strings.TrimRight(line, `\`)); backslashes%2 == 1 {
			joined.WriteString(line[:len(line)-1])
			continue
		}
		if m := property.FindStringSubmatch(joined.String() + line); m != nil {
			all = append(all, entry{file, m[1], m[2], i + 1})
		}
		joined.Reset()
	}
	return all
}

// readZooCfg reads a zoo.cfg. If a key occurs twice, the last value counts, as in ZooKeeper.
func (c *config) readZooCfg(file, text string) (err error) {
	// Without tickTime, ZooKeeper uses 3000 ms. It does not start without the two limits.
	tick, syncLimit, initLimit := 3000, c.syncLimit, c.initLimit
	var minSession, maxSession int
	numbers := map[string]*int{"tickTime": &tick, "syncLimit": &syncLimit, "initLimit": &initLimit,
		"minSessionTimeout": &minSession, "maxSessionTimeout": &maxSession, "connectToLearnerMasterLimit": &c.connectLimit,
		epochWaitKey: &c.epochWait}
	votes, known := map[int]bool{}, false
	for _, e := range readProperties(file, text) {
		server, isServer := strings.CutPrefix(e.key, "server.")
		switch {
		case (strings.HasSuffix(e.key, "SessionTimeout") || e.key == epochWaitKey) && e.value == "-1": // the default
		case numbers[e.key] != nil:
			*numbers[e.key], err = e.number()
			if err != nil {
				return err
			}
			c.found = append(c.found, e.key)
		case strings.HasSuffix(strings.ToLower(e.key), "maxtimetowaitforepoch"):
			c.warning = e.errorf("ZooKeeper ignores this key. Write %s instead.", epochWaitKey).Error()
		case isServer:
			id, err := strconv.Atoi(server)
			if err != nil || !strings.Contains(e.value, ":") {
				return e.errorf("this is not a server; try server.1=host:2888:3888")
			}
			votes[id] = !observerRole.MatchString(e.value)
		case hiddenTimer.MatchString(e.key + " " + e.value):
			return e.errorf("other text precedes the setting in this line; remove that text")
		case unusedInZooCfg.MatchString(e.key):
			c.ignore(e.key)
		}
		known = known || e.key == "dataDir" || e.key == "clientPort"
	}
	if !known && c.found == nil && len(votes) == 0 {
		return fmt.Errorf("%s contains no zoo.cfg settings, such as tickTime; specify another file, or another product with --for", file)
	}
	c.expect("tickTime", "syncLimit", "initLimit")
	if float64(tick)*float64(syncLimit) > milliseconds(maxTimeout) {
		return fmt.Errorf("%s: tickTime times syncLimit is more than 10 minutes; check these values", file)
	}
	c.setting = zabSetting(time.Duration(tick)*ms, syncLimit, initLimit)
	c.minSession, c.maxSession = time.Duration(minSession)*ms, time.Duration(maxSession)*ms
	for _, id := range slices.Sorted(maps.Keys(votes)) {
		c.votes = append(c.votes, votes[id])
	}
	return nil
}
