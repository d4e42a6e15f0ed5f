package describe

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftzab/internal/lists"
	"raftzab/internal/random"
	"raftzab/internal/settings"
	"raftzab/internal/text/number"
	"raftzab/internal/text/prose"
)

// A section holds the formatted values of one [[fault]], [[link]], [[node]] or [[request]]. Wording a key removes it, and
// the method rest lists what remains, so that no key can be forgotten.
type section map[string]string

var keyInList = regexp.MustCompile(`^(fault|link|node|request)\[(\d+)\]\.(.+)$`)

// sections returns the sections of one list in file order.
func (c *cell) sections(name string) (all []section) {
	for key := range c.values {
		if !strings.HasPrefix(key, name+"[") {
			continue
		}
		m := keyInList.FindStringSubmatch(key)
		if m == nil {
			continue
		}
		i, err := strconv.Atoi(m[2])
		if err != nil || i > len(c.values) { // the manifest is damaged
			continue
		}
		for len(all) <= i {
			all = append(all, section{})
		}
		all[i][m[3]] = c.withRegion(c.text(key))
	}
	return all
}

// withRegion adds the name of a region to a text that lists exactly its servers.
func (c *cell) withRegion(text string) string {
	regions := c.settings.Cluster.Regions
	ids := settings.IDsIn(text)
	if ids == nil || ids[0] < 1 || ids[0] > len(regions) {
		return text
	}
	var members []int
	for i, region := range regions {
		if region == regions[ids[0]-1] {
			members = append(members, i+1)
		}
	}
	if settings.ServersInWords(members) == text {
		return text + " (in " + regions[ids[0]-1] + ")"
	}
	return text
}

// take removes a key and returns the phrase with its value in place of "$". It returns "" if the key is not set.
func (s section) take(key, phrase string) string {
	value := s[key]
	delete(s, key)
	if value == "" {
		return ""
	}
	return strings.Replace(phrase, "$", value, 1)
}

// rest words the remaining keys of a section in a list such as "node".
func (s section) rest(name string) string {
	return strings.Join(distinct(slices.Sorted(maps.Keys(s)), func(key string) string {
		return settings.WordsOf(name + "[0]." + key).With(s[key])
	}), ", ")
}

// links names the links of a section with their direction.
func (s section) links() string {
	const everyone = "all servers"
	from, to := cmp.Or(s.take("from", "$"), s.take("target", "$")), s.take("to", "$")
	switch both := s.take("both", "$") != ""; {
	case cmp.Or(from, everyone) == everyone && cmp.Or(to, everyone) == everyone:
		return "all links"
	case both && (to == "" || from == ""):
		return "the links to and from " + from + to
	case to == "":
		return "the links from " + from
	case from == "":
		return "the links to " + to
	case both && !strings.Contains(from+to, " and "):
		return "the links between " + from + " and " + to
	case both:
		return "the links from " + from + " to " + to + " and back"
	case from == to && strings.HasPrefix(from, "servers "):
		return "the links among " + from
	}
	return "the links from " + from + " to " + to
}

func (s section) quality() string {
	parts := distinct([]string{"delay", "loss", "duplicate", "reorder", "bandwidth"}, func(key string) string {
		name := settings.WordsOf("network." + key).Name
		if key == "delay" {
			return s.take(key, "a "+name+" of $")
		}
		return s.take(key, "$ "+name)
	})
	return cmp.Or(prose.List(parts), "the network's settings")
}

func (s section) link() string { return join(", ", s.links()+" have "+s.quality(), s.rest("link")) }

func (s section) node() string { return join(" with ", s.take("id", "$"), s.rest("node")) }

func (s section) request() string {
	return join(" ", s.take("at", "at $,"), s.take("write", "write $"), s.take("read", "$ read"), s.take("key", "(key $)"),
		s.take("to", "sent to $"), s.rest("request"))
}

// Exceptions describes the [[node]] sections for a caption, if all cells share them and they are few.
func (s *Setup) Exceptions() string {
	texts := lists.Distinct(s.cells, func(c *cell) string {
		nodes, usual := c.sections("node"), settings.TimeInWords(settings.UsualTimeout(c.settings).String())
		if len(nodes) == 1 && len(nodes[0]) == 2 && nodes[0]["election_timeout"] == usual {
			return "" // the caption already has the timeout of most servers
		}
		if len(nodes) > mostClauses {
			return "per-server settings"
		}
		return strings.Join(distinct(nodes, section.node), "; ")
	})
	if len(texts) != 1 {
		return ""
	}
	return texts[0]
}

// roundTrips describes the table network.rtt by region, and counts the links that it has put before those of the user.
func (c *cell) roundTrips() (text string, links int) {
	regions, trips := c.settings.Cluster.Regions, map[[2]string]string{}
	var pairs [][2]string
	var previous []int
	for _, l := range c.settings.Links {
		onlyDelays := l.Delay != nil && !l.Both && cmp.Or(l.Loss, l.Duplicate, l.Reorder, l.Bandwidth) == nil
		if c.settings.Network.RTT == "" || !onlyDelays || l.Delay.Shape != random.Constant || len(l.From) != 1 || len(l.To) != 1 {
			break
		}
		ends := []int{int(l.From[0]), int(l.To[0])}
		if slices.Compare(ends, previous) <= 0 || slices.Min(ends) < 1 || slices.Max(ends) > len(regions) {
			break
		}
		pair, trip := [2]string{regions[ends[0]-1], regions[ends[1]-1]}, number.Duration(2*settings.Mean(l.Delay))
		if trips[pair] == "" {
			pairs = append(pairs, pair)
		}
		trips[pair], previous, links = trip, ends, links+1
	}
	return strings.Join(distinct(pairs, func(p [2]string) string {
		switch back := [2]string{p[1], p[0]}; {
		case p == back:
			return fmt.Sprintf("within %s %s", p[0], trips[p])
		case trips[back] != trips[p]:
			return fmt.Sprintf("from %s to %s %s", p[0], p[1], trips[p])
		}
		return fmt.Sprintf("%s–%s %s", min(p[0], p[1]), max(p[0], p[1]), trips[p])
	}), ", "), links
}
