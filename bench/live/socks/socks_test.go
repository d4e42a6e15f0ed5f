package socks

import (
	"net/netip"
	"testing"
)

const javaHandshake = "\x05\x02\x00\x02" + "\x05\x01\x00\x01\x7f\x09\x08\x02\x0b\x48"

func TestOnlyAnUnauthenticatedConnectToIPv4IsAccepted(t *testing.T) {
	if _, to, err := Parse([]byte(javaHandshake)); err != nil || to != netip.MustParseAddrPort("127.9.8.2:2888") {
		t.Errorf("got the destination %v and the error %v", to, err)
	}
	for name, text := range map[string]string{
		"SOCKS4":          "\x04",
		"only a password": "\x05\x01\x02",
		"BIND":            "\x05\x01\x00\x05\x02\x00\x01\x7f\x09\x08\x02\x0b\x48",
		"a host name":     "\x05\x01\x00\x05\x01\x00\x03\x03abc\x0b\x48",
		"early data":      javaHandshake + "x",
	} {
		if _, _, err := Parse([]byte(text)); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
}

// A handshake can arrive in any pieces, and a client cannot make the proxy collect bytes forever.
func FuzzParse(f *testing.F) {
	f.Add([]byte(javaHandshake))
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, _, err := Parse(b); err != nil {
			return
		}
		if len(b) > 2+255+messageSize {
			t.Errorf("%d bytes were accepted", len(b))
		}
		for i := range b {
			if _, to, err := Parse(b[:i]); err != nil || to.IsValid() {
				t.Errorf("the first %d bytes gave the destination %v and the error %v", i, to, err)
			}
		}
	})
}
