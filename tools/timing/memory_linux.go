package main

import (
	"os"
	"syscall"
)

func peakMemory(p *os.ProcessState) (bytes int64) {
	return int64(p.SysUsage().(*syscall.Rusage).Maxrss) << 10
}
