package swarm

import (
	"fmt"
	"strings"
)

// A problemList collects the errors found in a story file.
type problemList struct {
	file  string
	text  []byte
	found []error
}

func (p *problemList) add(line int, key, format string, args ...any) {
	at := p.file
	if line > 0 {
		at = fmt.Sprintf("%s:%d", at, line)
	}
	p.found = append(p.found, fmt.Errorf("%s: %s: %s", at, key, fmt.Sprintf(format, args...)))
}

// addEach adds one problem for each line of a configuration's validation error.
func (p *problemList) addEach(section string, err error) {
	if err == nil {
		return
	}
	for line := range strings.Lines(err.Error()) {
		p.add(p.findLine(section, -1, "", 0), section, "%s", strings.TrimPrefix(strings.TrimSpace(line), section+": "))
	}
}

func (p *problemList) checkNode(table string, i int, key string, id NodeID, n int) {
	if id < 1 || int(id) > n {
		p.add(p.findLine(table, i, key, 0), table, "there is no node %d; they are numbered from 1 to %d", id, n)
	}
}

// findLine returns the line number of a key in a TOML table. If the key is missing, it returns the line of
// the table's header. The argument i selects one [[table]], counting from 0, and -1 selects all of them. The
// argument skip is the number of matches to ignore. Multi-line values are not supported, because Encode never
// writes them.
func (p *problemList) findLine(table string, i int, key string, skip int) int {
	here, count, n, head := "", -1, 0, 0
	for line := range strings.Lines(string(p.text)) {
		n++
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			here = strings.Trim(line, "[] ")
			if here == table {
				count++
			}
			if here == table && (i < 0 || count == i) && head == 0 {
				head = n
			}
			continue
		}
		name, _, _ := strings.Cut(line, "=")
		if key != "" && here == table && (i < 0 || count == i) && strings.Trim(name, " \"'") == key {
			if skip == 0 {
				return n
			}
			skip--
		}
	}
	return head
}
