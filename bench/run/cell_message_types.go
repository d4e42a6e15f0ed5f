package run

import (
	"strings"

	"raftzab/bench/internal/traffic"
	"raftzab/internal/lists"
)

// messageTypes returns the types of the cell's messages. It returns nil if no column needs them, or if the servers report
// no messages.
func (c *Cell) messageTypes() traffic.Types {
	if !hasColumn(&c.Settings, "messages_by_type", "bytes_by_type", "write_messages_by_type", "write_bytes_by_type") {
		return nil
	}
	s, err := SystemOf(c)
	if err != nil || s.messageTypes == nil || c.Mode == Live && s.Product != "" {
		return nil
	}
	return s.messageTypes()
}

// typesOf returns the function System.messageTypes.
func typesOf(kindName func(uint8) string, isElection func(uint8) bool) func() traffic.Types {
	return func() traffic.Types { return traffic.TypesOf(kindName, isElection) }
}

// TypeColumns returns the columns for single types of messages that the cell asks for, such as messages_request_vote.
func (c *Cell) TypeColumns() (names []string) {
	types := c.messageTypes()
	for _, column := range c.Settings.Columns {
		prefix, isSum := strings.CutSuffix(column, "by_type")
		for _, t := range types {
			if isSum && (t.OfElection || strings.HasPrefix(prefix, "write_")) {
				names = lists.AppendNew(names, prefix+t.Name)
			}
		}
	}
	return names
}
