package limit

import (
	"math"

	"golang.org/x/sys/unix"
)

// FreeSpace returns the number of bytes that an unprivileged user can still write in a folder.
func FreeSpace(dir string) (uint64, error) {
	var s unix.Statfs_t
	err := unix.Statfs(dir, &s)
	return s.Bavail * uint64(s.Bsize), err
}

// OpenFiles returns how many file descriptors a process may have. It uses the hard limit, to which Go raises the soft one.
func OpenFiles() int {
	var l unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_NOFILE, &l) != nil {
		return math.MaxInt32
	}
	return int(min(l.Max, math.MaxInt32))
}
