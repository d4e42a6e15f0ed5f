package sysctl

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestNotesSayWhatAMachineObtained(t *testing.T) {
	dir := t.TempDir()
	ipv4 := filepath.Join(dir, "net", "ipv4")
	err := errors.Join(os.MkdirAll(filepath.Join(ipv4, "tcp_retries2"), 0o777), // not even root can write to a folder
		os.WriteFile(filepath.Join(ipv4, "tcp_congestion_control"), []byte("cubic\n"), 0o666))
	if err != nil {
		t.Fatal(err)
	}
	notes := Apply(dir, LimitedRTO)
	for s, want := range map[Setting]bool{Congestion: false, RTOMax(LimitedRTO): true, Retries: true} {
		if isKnown, isMissing := s.In(notes); !isKnown || isMissing != want {
			t.Errorf("%s: known %v, missing %v, want missing %v in %q", s.Name, isKnown, isMissing, want, notes)
		}
	}
	if text, _ := os.ReadFile(filepath.Join(ipv4, "tcp_congestion_control")); string(text) != "reno" {
		t.Errorf("the congestion control is %q", text)
	}
	if isKnown, _ := Retries.In([]string{"network: loopback"}); isKnown {
		t.Error("a note without settings tells a setting")
	}
}
