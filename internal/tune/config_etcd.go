package tune

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// These are the ways to configure etcd.
const (
	asFlags = iota
	asEnvironment
	asYAML
)

var etcdForms = [...]struct{ name, heartbeat, timeout string }{
	asFlags:       {"etcd's flags", "--heartbeat-interval=%d", "--election-timeout=%d"},
	asEnvironment: {"etcd's environment", "ETCD_HEARTBEAT_INTERVAL=%d", "ETCD_ELECTION_TIMEOUT=%d"},
	asYAML:        {"etcd's YAML file", "heartbeat-interval: %d", "election-timeout: %d"},
}

// unusedInEtcd lists the settings that affect elections or latency, and that the simulation lacks.
var unusedInEtcd = []string{"initial-election-tick-advance", "unsafe-no-fsync", "raft-read-timeout", "raft-write-timeout"}

// otherInEtcd lists common settings. They only show that a file configures etcd.
var otherInEtcd = []string{"data-dir", "listen-client-urls", "listen-peer-urls", "advertise-client-urls", "initial-cluster-state"}

// A word is a name or a value in a configuration of etcd.
type word struct {
	text string
	line int
}

var (
	comment  = regexp.MustCompile(`^\s*;.*|(^|\s)#.*`)
	wordText = regexp.MustCompile(`[^\s"'\\\[\],=]+`)
)

// splitWords splits a configuration into words, without comments and punctuation. The same words are in a YAML
// or JSON file, an environment file, a command line, a unit of systemd and a manifest of Kubernetes. Several of
// these formats can be nested in one file, so no parser of a single format would do.
func splitWords(text string) (words []word) {
	for i, line := range splitLines(text) {
		for _, w := range wordText.FindAllString(comment.ReplaceAllString(line, ""), -1) {
			if w != "-" && w != ":" && w != "value:" {
				words = append(words, word{strings.TrimPrefix(strings.TrimSuffix(w, ":"), ":"), i + 1})
			}
		}
	}
	return words
}

// etcdKey returns the name of the setting that a word would set, and the syntax of the word.
func etcdKey(word string) (key string, syntax int) {
	if name, ok := strings.CutPrefix(word, "ETCD_"); ok {
		return strings.ReplaceAll(strings.ToLower(name), "_", "-"), asEnvironment
	}
	if strings.HasPrefix(word, "-") {
		return strings.TrimLeft(word, "-"), asFlags
	}
	return strings.TrimPrefix(word, "{"), asYAML
}

// readEtcd reads the settings of an etcd server. It refuses a setting with two values, because the winner
// depends on the format.
func (c *config) readEtcd(file, text string) error {
	words, seen, known := splitWords(text), map[string]entry{}, false
	for i, w := range words {
		key, syntax := etcdKey(w.text)
		e := entry{file: file, key: key, line: w.line}
		if i+1 < len(words) {
			e.value = strings.TrimSuffix(words[i+1].text, "}")
		}
		switch key {
		case "heartbeat-interval", "election-timeout", "pre-vote":
			if err := c.setEtcd(&e, syntax); err != nil {
				return err
			}
			if first, ok := seen[key]; ok && first.value != e.value {
				return e.errorf("%s contradicts %s in line %d; keep one of them", e.value, first.value, first.line)
			}
			if key != "pre-vote" {
				c.syntax = syntax
			}
			seen[key] = e
		case "initial-cluster":
			c.votes = slices.Repeat([]bool{true}, countMembers(words[i+1:]))
		case "config-file":
			return e.errorf("etcd reads only that file, and ignores its flags and environment; write --config %s", e.value)
		default:
			if slices.Contains(unusedInEtcd, key) {
				c.ignore(key)
			} else if name, _, ok := strings.Cut(key, ":"); ok && (name == "heartbeat-interval" || name == "election-timeout" || name == "pre-vote") {
				return e.errorf("YAML needs a space after the colon")
			} else if !slices.Contains(otherInEtcd, key) {
				continue
			}
		}
		if !known {
			c.syntax, known = syntax, true
		}
	}
	if !known {
		return fmt.Errorf("%s has no setting of etcd, such as election-timeout or data-dir; name another file, or another product with --for", file)
	}
	for _, key := range []string{"election-timeout", "heartbeat-interval", "pre-vote"} {
		if _, ok := seen[key]; !ok {
			c.assumed = append(c.assumed, key)
		}
	}
	return nil
}

// setEtcd sets a timeout or pre-vote, and normalizes the value of the entry.
func (c *config) setEtcd(e *entry, syntax int) error {
	if e.key == "pre-vote" {
		on, err := strconv.ParseBool(e.value)
		if err != nil && syntax != asFlags { // the flag needs no value
			return e.errorf("%q is neither true nor false", e.value)
		}
		c.preVote = on || err != nil
		e.value = strconv.FormatBool(c.preVote)
		return nil
	}
	n, err := e.number()
	if e.key == "election-timeout" {
		c.timeout = time.Duration(n) * ms
	} else {
		c.heartbeat = time.Duration(n) * ms
	}
	return err
}

// countMembers returns the number of members in the value of initial-cluster, which is a list of NAME=URL. A
// member can have several URLs.
func countMembers(words []word) int {
	names := map[string]bool{}
	for ; len(words) >= 2 && strings.Contains(words[1].text, "://"); words = words[2:] {
		if key, syntax := etcdKey(words[0].text); syntax != asYAML || strings.HasSuffix(key, "-urls") || key == "discovery" {
			break // another setting with a URL follows
		}
		names[words[0].text] = true
	}
	return len(names)
}
