//go:build !linux

package limit

import "errors"

// FreeSpace always returns an error on this system. Only live runs check the free space, and live runs work
// only on Linux.
func FreeSpace(string) (uint64, error) { return 0, errors.New("not looked at here") }

// read reports no limit on this system, for the same reason.
func (Ulimit) read() (soft, hard uint64) { return unlimited, unlimited }
