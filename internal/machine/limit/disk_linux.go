package limit

import "golang.org/x/sys/unix"

// FreeSpace returns the number of bytes that an unprivileged user can still write in a folder.
func FreeSpace(dir string) (uint64, error) {
	var s unix.Statfs_t
	err := unix.Statfs(dir, &s)
	return s.Bavail * uint64(s.Bsize), err
}
