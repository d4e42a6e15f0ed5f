package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"raftzab/internal/text/spelling"
)

// This file chooses the advice for an unknown key or value.

// foldName returns the letters and digits of a name in lower case. So initLimit, init-limit and init_limit
// have the same result.
func foldName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// findForeign returns the first row that has the name, and that applies to the given section or key.
func findForeign(rows []foreignName, in, name string) (foreignName, bool) {
	name = foldName(name)
	for _, row := range rows {
		if (row.in == "" || slices.Contains(strings.Fields(row.in), in)) &&
			slices.ContainsFunc(strings.Fields(row.names), func(other string) bool { return foldName(other) == name }) {
			return row, true
		}
	}
	return foreignName{}, false
}

// advice returns the advice of a row. The argument ours is the row's key or value as the user must write it.
func (row foreignName) advice(ours string) string {
	switch {
	case row.ours == "":
		return "this is not supported: " + row.note
	case row.note == "":
		return "use " + ours
	}
	return "use " + ours + ", " + row.note
}

// decoration matches what other tools add to the name of a key: a prefix, a unit, or the number of a server.
var decoration = regexp.MustCompile(`^(zookeeper|zk|zoo|etcd|experimental|raft|autopurge)|(ms|millis|sec|secs|seconds|bytes|[0-9]+)$`)

// suggestKey returns a hint for an unknown key in a section. The hint names our key for a key of another tool,
// or a key with a similar spelling, in this section or another. If there is no such key, the hint lists the
// section's keys or points to the reference. The argument sectionPath is the section with its list indexes.
func suggestKey(section, sectionPath, name string) string {
	sectionKeys := keysOf(section)
	spell := func(k schemaKey) string {
		switch {
		case k.section == section:
			return join(sectionPath, k.name)
		case k.section == "":
			return k.name + ", which belongs above the first [section]"
		}
		if f, _ := lookup(documentType, k.section); f.typ != nil && isList(f.typ) { // a dotted key would make it a plain section
			return k.name + " in a [[" + k.section + "]] section"
		}
		return join(k.section, k.name)
	}
	folded := foldName(name)
	for _, name := range []string{folded, decoration.ReplaceAllString(folded, "")} {
		k, distance := nearestKey(section, name)
		row, isForeign := findForeign(foreignKeys, section, name)
		switch {
		case distance == 0 && (k.section == section || !isForeign):
			return "the closest match is " + spell(k)
		case !isForeign:
			continue
		}
		k = schemaKey{name: row.ours}
		if in, key, ok := strings.Cut(row.ours, "."); ok {
			k = schemaKey{in, key}
		}
		if f, _ := lookup(documentType, row.ours); f.typ != nil && isList(f.typ) {
			return row.advice("[[" + row.ours + "]]")
		} else if f.typ != nil && isSection(f.typ) {
			return row.advice("[" + row.ours + "]")
		}
		if slices.Contains(sectionKeys, k.name) { // for example, [[link]] has its own delay
			k.section = section
		}
		return row.advice(spell(k))
	}
	switch k, distance := nearestKey(section, folded); {
	case distance >= 0:
		return "the closest match is " + spell(k)
	case section != "" && len(sectionKeys) <= 12:
		return fmt.Sprintf("[%s] has the keys %s", section, strings.Join(sectionKeys, ", "))
	}
	return seeAllKeys
}

const seeAllKeys = "raftzab keys lists all keys"

// SuggestKey returns the advice for an unknown key such as zab.tickTime, or "" if it has none.
func SuggestKey(key string) string {
	section, name, ok := strings.Cut(listPosition.ReplaceAllString(key, ""), ".")
	if !ok {
		section, name = "", section
	}
	if advice := suggestKey(section, section, name); advice != seeAllKeys && keysOf(section) != nil {
		return advice
	}
	return ""
}

var listPosition = regexp.MustCompile(`\[\d*\]`)

// SuggestFault returns the advice for a kind or target of another tool, or "" if the name is not listed.
func SuggestFault(name string) string {
	return cmp.Or(suggestForeignValue("kind", name), suggestForeignValue("target", name))
}

// nearestKey returns the key that is most similar to a folded name, and the edit distance. The distance is -1
// if no key is similar. The given section wins a tie, and [[node]] loses it, because that section only
// overrides other keys.
func nearestKey(section, name string) (best schemaKey, distance int) {
	distance, bestRank := -1, 0
	for _, k := range allKeys() {
		d, limit, rank := spelling.Distance(name, foldName(k.name)), len(name)/4, 1
		switch k.section {
		case section:
			limit, rank = (len(name)+2)/3, 0
		case "node":
			rank = 2
		}
		if name == foldName(k.section+k.name) { // as in network_delay
			d = 0
		}
		rank += 3 * d
		if d <= limit && (distance < 0 || rank < bestRank) {
			best, distance, bestRank = k, d, rank
		}
	}
	return best, distance
}

// suggestForeignValue returns the advice for a value of another tool, or "" if the value is not listed.
func suggestForeignValue(key, value string) string {
	row, ok := findForeign(foreignValues, key, value)
	if !ok {
		return ""
	}
	return row.advice(fmt.Sprintf("%q", row.ours))
}

// numberedServer matches the names that other tools give to servers, such as n1, node-2, server.3 and 4.
var numberedServer = regexp.MustCompile(`^(?:n|s|node|server|zk|etcd)?([1-9][0-9]*)$`)

// explainName returns the message for an unknown kind or target of a fault. The argument key is "kind" or
// "target", and err wraps the problem in a list of the valid names.
func explainName(key, name string, valid []string, err error) string {
	problem := cmp.Or(errors.Unwrap(err), err).Error()
	folded := foldName(name)
	if advice := suggestForeignValue(key, name); advice != "" {
		return problem + "; " + advice
	}
	if m := numberedServer.FindStringSubmatch(folded); m != nil && key == "target" && !strings.Contains(name, ":") {
		return fmt.Sprintf(`%s; use "node:%s"`, problem, m[1])
	}
	if nearest := spelling.Nearest(folded, valid); spelling.Distance(folded, nearest) <= (len(folded)+2)/3 ||
		strings.Contains(folded, nearest) {
		return fmt.Sprintf("%v; the closest match is %s", err, nearest)
	}
	return err.Error()
}

// explainNegativeSkew returns the message for a key that sets a clock back with a negative duration. It returns
// "" for any other key or value.
func explainNegativeSkew(key, value string) string {
	size, negative := strings.CutPrefix(normalizeTime(value), "-")
	if _, err := time.ParseDuration(size); err != nil || !negative {
		return ""
	}
	switch key {
	case "skew", "back":
		return fmt.Sprintf("%q is negative; to set the clock back, use back = %q", value, size)
	case "clock_skew":
		return fmt.Sprintf(`%q is negative; set the clocks of the other servers ahead, or use a fault with kind = "clock" and back = %q`, value, size)
	}
	return ""
}
