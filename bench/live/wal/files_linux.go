package wal

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// datasync calls fdatasync(2), which does not sync the modification time. For a preallocated file, that time
// is the only metadata that changes.
func datasync(f *os.File) error {
	return retryOnEINTR(func() error { return unix.Fdatasync(int(f.Fd())) })
}

func syncDir(f *os.File) error { return f.Sync() }

func allocate(f *os.File, size int64) error {
	err := retryOnEINTR(func() error { return unix.Fallocate(int(f.Fd()), 0, 0, size) })
	if errors.Is(err, unix.EOPNOTSUPP) {
		return nil // writing the zeros allocates the space
	}
	return err
}

func retryOnEINTR(call func() error) error {
	for {
		if err := call(); err != unix.EINTR {
			return err
		}
	}
}
