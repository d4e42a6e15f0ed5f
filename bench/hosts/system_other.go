//go:build !linux

package hosts

import (
	"net"
	"os"

	"raftzab/bench/live/lan"
)

func architecture() string { return "" }
func sleepUntil(int64)     {}
func readClocks() reading  { return reading{} }

func bufferOf(*net.UDPConn) (size, drops int64) { return 0, 0 }

func acrossReexec[T any](func() (T, []*os.File, error)) (none T, _ []*os.File, _ error) {
	return none, nil, lan.Possible()
}
