//go:build !unix && !windows

package cputime

import "time"

const resolution = 0

func ofProcess() (used time.Duration, ok bool) { return 0, false }
