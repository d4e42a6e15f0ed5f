package protocols

import "slices"

// A log stores a change of the members as the result of Change.Command. But a state machine may use the same Op, so a
// program can propose exactly that command. A replica stores such a command in an escaped form, and restores it on
// delivery.

// An escaped command is a no-op whose key is escapedKey plus the original key, which is 0 or 1.
const escapedKey = 0xe5ca9ed0

// LoggedChange returns the change that a command of a log holds. It reports false for all other commands.
func LoggedChange(c *Command) (Change, bool) {
	if c.Op != OpReconfigure {
		return Change{}, false
	}
	change, _ := c.Change()
	return change, change.To.IsValid() && change.Command() == *c
}

// EscapeCommands returns proposed commands in the form in which a log stores them. None of them is a change. It does not
// modify its argument.
func EscapeCommands(commands []Command) []Command {
	if !slices.ContainsFunc(commands, isAmbiguous) {
		return commands
	}
	commands = slices.Clone(commands)
	for i := range commands {
		switch c := &commands[i]; {
		case isEscaped(c):
			c.Key = 0 // the key of a no-op has no meaning
		case isAmbiguous(*c):
			c.Op, c.Key = 0, escapedKey+c.Key
		}
	}
	return commands
}

func isAmbiguous(c Command) bool {
	_, isChange := LoggedChange(&c)
	return isChange || isEscaped(&c)
}

// AppendDelivered appends entries of a log to a list of committed entries, with the commands as they were proposed.
func AppendDelivered(committed, entries []Entry) []Entry {
	first := len(committed)
	committed = append(committed, entries...)
	for i := first; i < len(committed); i++ {
		if c := &committed[i].Command; isEscaped(c) {
			c.Op, c.Key = OpReconfigure, c.Key-escapedKey
		}
	}
	return committed
}

func isEscaped(c *Command) bool { return c.Op == 0 && c.Key&^1 == escapedKey }
