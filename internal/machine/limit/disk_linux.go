package limit

import "golang.org/x/sys/unix"

// FreeSpace returns the number of bytes that an unprivileged user can still write in a folder.
func FreeSpace(dir string) (uint64, error) {
	var s unix.Statfs_t
	err := unix.Statfs(dir, &s)
	return s.Bavail * uint64(s.Bsize), err
}

// read returns the soft and the hard limit. It does not use /proc, because the process may have no free descriptor.
func (u Ulimit) read() (soft, hard uint64) {
	resources := map[Ulimit]int{Descriptors: unix.RLIMIT_NOFILE, FileSize: unix.RLIMIT_FSIZE, Processes: unix.RLIMIT_NPROC}
	var l unix.Rlimit
	if unix.Getrlimit(resources[u], &l) != nil {
		return unlimited, unlimited
	}
	return l.Cur, l.Max
}
