package limit

import (
	"fmt"
	"math"
)

// A Ulimit is a resource limit of a process. A user can raise it only as far as its hard limit.
type Ulimit struct {
	what string
	flag string // of ulimit
	item string // of prlimit and limits.conf
}

// The limits that advice names.
var (
	Descriptors = Ulimit{"open files", "n", "nofile"}
	FileSize    = Ulimit{"file size", "f", "fsize"}
	Processes   = Ulimit{"processes", "u", "nproc"}
)

const unlimited uint64 = math.MaxUint64

// OpenFiles returns how many file descriptors a process may have. It uses the hard limit, to which Go raises the soft one.
func OpenFiles() int {
	_, hard := Descriptors.read()
	return int(min(hard, math.MaxInt32))
}

// Remedy says how to raise the limit, and who can do that. The value is a number that suffices, or "unlimited".
func (u Ulimit) Remedy(value string) string {
	soft, hard := u.read()
	return u.remedyAt(soft, hard, value)
}

func (u Ulimit) remedyAt(soft, hard uint64, value string) string {
	raise := fmt.Sprintf("raise the limit on %s (ulimit -%s)", u.what, u.flag)
	switch {
	case hard == unlimited:
		return raise
	case soft < hard && u != Descriptors: // Go has already raised the soft limit on open files
		return fmt.Sprintf("%s to its hard limit (ulimit -H%s)", raise, u.flag)
	}
	return fmt.Sprintf("have an administrator raise the hard limit on %s (ulimit -H%s) from %d to %s "+
		"(for this shell: sudo prlimit --pid $$ --%s=%[4]s; for later logins: %[5]s in /etc/security/limits.conf)",
		u.what, u.flag, hard, value, u.item)
}
