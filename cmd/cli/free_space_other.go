//go:build !linux

package cli

import "errors"

// freeSpace always returns an error on this system. Only live runs check the free space, and live runs work
// only on Linux.
func freeSpace(string) (uint64, error) { return 0, errors.New("not looked at here") }
