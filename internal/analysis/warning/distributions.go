package warning

import (
	"time"

	"raftzab/bench/random"
	"raftzab/internal/measured"
)

// A distributionKey identifies a parsed distribution. The purpose decides how a file with samples is read.
type distributionKey struct {
	text    string
	purpose measured.Purpose
}

// mean returns the mean of the time of a fault.
func (c *cell) mean(at string) time.Duration {
	return time.Duration(c.distribution(at, measured.Other).Mean())
}

// meanDelay returns the mean of a one-way delay.
func (c *cell) meanDelay(delay string) time.Duration {
	return time.Duration(c.distribution(delay, measured.Delay).Mean())
}

func (c *cell) meanFsync() time.Duration {
	return time.Duration(c.distribution(c.Disk.Fsync, measured.Fsync).Mean())
}

// distribution parses a text once for all cells. It returns the constant 0 for a text that is no distribution.
func (c *cell) distribution(text string, p measured.Purpose) random.Distribution {
	key := distributionKey{text, p}
	if _, ok := c.parsed[key]; !ok {
		c.parsed[key] = key.parse(c.data.Manifest.Tables)
	}
	return c.parsed[key]
}

func (key distributionKey) parse(files map[string]string) (d random.Distribution) {
	if d.UnmarshalText([]byte(key.text)) == nil {
		return d
	}
	if r, ok, err := measured.ParseReference(key.text); ok && err == nil {
		if samples, err := measured.ReadStored(r, files[r.File], key.purpose); err == nil {
			return samples.Distribution
		}
	}
	return random.Always(0)
}
