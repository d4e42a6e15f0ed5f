package settings

// UsualStaleness returns the age up to which stale reads also occur at a healthy server. The timeout is 0 if it is unknown.
func UsualStaleness[T ~int64](observe, timeout T) T {
	if timeout > 0 {
		return min(observe/4, timeout)
	}
	return observe / 4
}
