//go:build !linux

package zookeeper

import (
	"errors"
	"os"
)

// isSupported is false, because only Linux has a parent-death signal. Without that signal, the servers of a
// killed experiment would keep running.
const isSupported = false

var errUnsupported = errors.New("zookeeper: the servers can be run on Linux only")

func pause(*os.Process) error  { return errUnsupported }
func resume(*os.Process) error { return errUnsupported }
