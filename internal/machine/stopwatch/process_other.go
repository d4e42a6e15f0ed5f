//go:build !unix && !windows

package stopwatch

import "time"

const resolution = 0

func ofProcess() (used time.Duration, ok bool) { return 0, false }
