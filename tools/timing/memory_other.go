//go:build !linux

package main

import "os"

func peakMemory(*os.ProcessState) (bytes int64) { return 0 }
