package warning

import "sync"

// A Sheet collects the findings of an output whose numbers are computed in several places, possibly at the same time.
type Sheet struct {
	Findings
	finder *Finder
	mu     sync.Mutex
}

// Sheet returns an empty sheet.
func (f *Finder) Sheet() *Sheet { return &Sheet{finder: f} }

// Finder returns the Finder that has made the sheet, or nil for a nil Sheet.
func (s *Sheet) Finder() *Finder {
	if s == nil {
		return nil
	}
	return s.finder
}

// Add records the findings of a number. A nil Sheet records nothing.
func (s *Sheet) Add(x Findings) {
	if s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.Findings = append(s.Findings, x...)
	}
}
