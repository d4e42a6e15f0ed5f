//go:build !linux

package zookeeper

import (
	"errors"
	"os"
)

// supported is false because this system has no parent-death signal. The servers of a killed experiment would
// keep running.
const supported = false

var errUnsupported = errors.New("zookeeper: the servers can be run on Linux only")

func pause(*os.Process) error  { return errUnsupported }
func resume(*os.Process) error { return errUnsupported }
