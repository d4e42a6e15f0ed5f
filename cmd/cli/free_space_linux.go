package cli

import "golang.org/x/sys/unix"

// freeSpace returns the number of bytes that an unprivileged user can still write in a folder.
func freeSpace(dir string) (uint64, error) {
	var s unix.Statfs_t
	err := unix.Statfs(dir, &s)
	return s.Bavail * uint64(s.Bsize), err
}
