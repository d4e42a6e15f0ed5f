package marks

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file reads from the column faults of a timeline which servers reach each other. Groups can overlap.

// partitionAfter returns the description of the partition that holds after the faults of a window, or "".
func partitionAfter(partition, faults string) string {
	for description := range strings.SplitSeq(faults, ";") {
		switch kindOf(description) {
		case "partition":
			partition = description
		case "heal":
			partition = ""
		}
	}
	return partition
}

// reachesQuorum reports whether a server reaches its leader, and that leader reaches a majority of the voters.
func reachesQuorum(partition string, server, leader, voters int) bool {
	if !groupText.MatchString(partition) {
		return true
	}
	side := sideOf(partition, leader)
	if !slices.Contains(side, server) {
		return false
	}
	return 2*len(slices.DeleteFunc(side, func(id int) bool { return id > voters })) > voters
}

// isSeparate reports whether no server of a side shares a group with a server outside it.
func isSeparate(fault string, side []int) bool {
	isOutside := func(id int) bool { return !slices.Contains(side, id) }
	return !slices.ContainsFunc(side, func(id int) bool { return slices.ContainsFunc(sideOf(fault, id), isOutside) })
}

var groupText = regexp.MustCompile(`\[([0-9 ]+)\]`)

// sideOf returns a server and all servers that share a group with it in the description of a fault.
func sideOf(fault string, server int) []int {
	side := []int{server}
	for _, g := range groupText.FindAllStringSubmatch(fault, -1) {
		var group []int
		for text := range strings.FieldsSeq(g[1]) {
			id, _ := strconv.Atoi(text)
			group = append(group, id)
		}
		if slices.Contains(group, server) {
			side = append(side, group...)
		}
	}
	slices.Sort(side)
	return slices.Compact(side)
}
