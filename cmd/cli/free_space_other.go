//go:build !linux

package cli

import "errors"

// freeSpace returns an error. Only live runs need the free space, and they need Linux.
func freeSpace(string) (uint64, error) { return 0, errors.New("not looked at here") }
