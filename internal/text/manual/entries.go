package manual

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// An Entry describes one key, section, column, fault or target. A look-up needs each list of entries several times,
// so Keys, Columns and Faults parse their page once, and callers must not modify the result.
type Entry struct {
	Name    string
	Group   string // the entry's section, file or table
	Meaning string
	Fields  []Field
}

// A Field is a further fact about an entry, such as its default.
type Field struct{ Label, Text string }

// topLevel is the group of the keys above the first section.
const topLevel = "at the top"

// Keys returns the sections and keys of a scenario. The name of a section has brackets, and precedes its keys.
// The name of a key includes its section, as in network.loss.
var Keys = sync.OnceValue(func() (keys []Entry) {
	group, prefix := topLevel, ""
	for _, b := range blocksOf("keys") {
		switch {
		case b.Kind == Heading && strings.HasPrefix(b.Text, "["):
			group, prefix = b.Text, strings.Trim(b.Text, "[]")+"."
			keys = append(keys, Entry{Name: group, Group: group})
		case b.Kind == Paragraph && group != topLevel:
			keys[len(keys)-1].Meaning = b.Text
		case b.Kind == Table:
			for _, row := range b.Rows[1:] {
				keys = appendRow(keys, Entry{prefix + row[0], group, row[3], []Field{{"value", row[1]}, {"default", row[2]}}})
			}
		}
	}
	return keys
})

// Columns returns the columns of all result files. A column that several files have occurs once for each file.
var Columns = sync.OnceValue(func() (columns []Entry) {
	file, when := "", ""
	for _, b := range blocksOf("columns") {
		if rest, ok := strings.CutPrefix(b.Text, "Columns of "); ok {
			file, when = strings.NewReplacer("`", "", ":", "", "…", "*.csv", " files", "").Replace(rest), ""
		}
		for i, row := range b.Rows {
			switch {
			case strings.HasSuffix(row[0], ":"): // the row is a heading within the table
				when = strings.TrimSuffix(row[0], ":")
			case strings.Contains(row[0], ", "): // the row lists columns that the trials file describes
				for _, m := range codeSpan.FindAllStringSubmatch(row[0], -1) {
					columns = append(columns, Entry{Name: m[1], Group: file})
				}
			case i > 0 && !strings.Contains(row[0], " "):
				columns = appendRow(columns, Entry{row[0], file, row[1], []Field{{"unit", unitOf(row[0])}, {"file", file}, {"present", when}}})
			}
		}
	}
	return columns
})

// unitOf returns the unit that ends the name of a time. The meaning of any other column gives its unit.
func unitOf(column string) string {
	if strings.HasSuffix(column, "_ms") {
		return "ms"
	}
	return ""
}

// codeSpan matches a name in backquotes.
var codeSpan = regexp.MustCompile("`([^`]+)`")

// refersBack matches a meaning that depends on the preceding row of its table.
var refersBack = regexp.MustCompile(`^(its|upper end|and|the same|of these|read instead|(longest )?such|time from then)\b|` +
	`^.{0,45}\b((of|in|from) the same( time| fault|,|;|$)|that time|these (messages|servers|checks)|this write)`)

// appendRow appends the entry for a row of a table. If the entry's meaning depends on earlier rows, the entry gets
// their meanings as further fields.
func appendRow(entries []Entry, e Entry) []Entry {
	for i, meaning := len(entries)-1, e.Meaning; i >= 0 && entries[i].Group == e.Group && refersBack.MatchString(meaning); i-- {
		meaning = entries[i].Meaning
		e.Fields = append(e.Fields, Field{"see", entries[i].Name + ": " + meaning})
	}
	return append(entries, e)
}

// Faults returns the targets and kinds of faults.
var Faults = sync.OnceValue(func() (faults []Entry) {
	endings, keys := rowsByName("faults", "fault", "is ended by"), Keys()
	for _, kind := range rowsByName("faults", "kind", "what happens") {
		kind.Group = "kinds"
		for _, ending := range endings {
			if ending.Name == kind.Name {
				kind.Fields = append(kind.Fields, Field{"ends", "after its `for`, or by: " + ending.Meaning})
			}
		}
		kind.Fields = append(kind.Fields, Field{"see keys", strings.Join(keysOfKind(keys, kind.Name), ", ")})
		faults = append(faults, kind)
	}
	for _, target := range rowsByName("faults", "target", "meaning") {
		target.Group = "targets"
		faults = append(faults, target)
	}
	return faults
})

// listedName matches a name or value in a cell that lists several.
var listedName = regexp.MustCompile(`\[.*?\]|[^, ]+`)

// rowsByName returns an entry for each name in the first column of the table that has the given header.
func rowsByName(page string, header ...string) (entries []Entry) {
	for _, b := range blocksOf(page) {
		if b.Kind != Table || !slices.Equal(b.Rows[0], header) {
			continue
		}
		for _, row := range b.Rows[1:] {
			for _, name := range listedName.FindAllString(row[0], -1) {
				e := Entry{Name: name, Meaning: row[1]}
				if name != row[0] {
					e.Fields = []Field{{"this describes", row[0]}}
				}
				entries = append(entries, e)
			}
		}
	}
	return entries
}

// keysOfKind returns the keys of [[fault]] whose meaning names the kind, as in "for cut, heal and link".
func keysOfKind(keys []Entry, kind string) (names []string) {
	forKind := regexp.MustCompile(`\b[Ff]or ([a-z-]+(, | and ))*` + regexp.QuoteMeta(kind) + `\b`)
	for _, k := range keys {
		if k.Group == "[[fault]]" && forKind.MatchString(k.Meaning) {
			names = append(names, k.Name)
		}
	}
	return names
}

var (
	brackets     = regexp.MustCompile(`\[\d*\]|[\[\]]`)
	borrowedKeys = regexp.MustCompile(`[Kk]eys of \[(\w+)\]`)
)

// BareKey returns the name of a key or section without brackets and list positions.
func BareKey(name string) string { return brackets.ReplaceAllString(name, "") }

// FindKeys returns the entries for a name. The name is a key, a key without its section, or a section. For a
// section, the result includes all its keys.
func FindKeys(name string) (found []Entry) {
	keys, name := Keys(), BareKey(name)
	for _, k := range keys {
		if k.Name == name || BareKey(k.Group) == name || strings.HasSuffix(k.Name, "."+name) {
			found = append(found, k)
		}
	}
	if found != nil {
		return found
	}
	section, key, _ := strings.Cut(name, ".")
	for _, s := range keys { // for example, [etcd] has the keys of [raft]
		if m := borrowedKeys.FindStringSubmatch(s.Meaning); m != nil && BareKey(s.Name) == section {
			if i := slices.IndexFunc(keys, func(k Entry) bool { return k.Name == m[1]+"."+key }); i >= 0 {
				return []Entry{s, keys[i]}
			}
		}
	}
	return nil
}

// FindColumns returns the entries for a column, one for each file that describes it.
func FindColumns(name string) []Entry {
	if strings.HasPrefix(name, "count_") { // one entry describes all counters
		name = "count_NAME"
	}
	for _, prefix := range []string{"messages_", "bytes_", "write_messages_", "write_bytes_"} {
		if strings.HasPrefix(name, prefix) { // the entry of the sum describes the types of messages
			name = prefix + "by_type"
		}
	}
	return slices.DeleteFunc(slices.Clone(Columns()), func(e Entry) bool { return e.Name != name || e.Meaning == "" })
}

// FindFaults returns the entry for a kind or target.
func FindFaults(name string) []Entry {
	return slices.DeleteFunc(slices.Clone(Faults()), func(e Entry) bool { return e.Name != name })
}
