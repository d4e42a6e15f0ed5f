//go:build !linux

package wal

import (
	"os"
	"runtime"
)

func datasync(f *os.File) error { return f.Sync() }

// syncDir syncs a directory. Windows cannot do that, but it journals directory entries.
func syncDir(f *os.File) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	return f.Sync()
}

func allocate(*os.File, int64) error { return nil } // writing the zeros allocates the space
