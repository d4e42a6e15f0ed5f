package hosts

import (
	"bufio"
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"unicode"

	"raftzab/internal/machine/launch"
	"raftzab/internal/testenv/need"
)

// scriptedHost returns a host whose agent answers each operation, except pings, with the line that a function returns.
func scriptedHost(t *testing.T, answer func(request) []byte) *host {
	need.Linux(t)
	s := &Set{onLoss: func() {}}
	s.ctx, s.stop = context.WithCancelCause(t.Context())
	requests, in, _ := os.Pipe()
	out, replies, _ := os.Pipe()
	t.Cleanup(func() { replies.Close() })
	go func() {
		stream := bufio.NewReader(requests)
		stream.ReadByte()
		for decoder := gob.NewDecoder(stream); ; {
			var r request
			if decoder.Decode(&r) != nil {
				return
			}
			if _, isPing := r.Op.(ping); !isPing {
				replies.Write(append(answer(r), '\n'))
			}
		}
	}()
	h := &host{Target: Target{Login: "me@h1"}, set: s, number: 1}
	h.attach(login{in: in, out: out})
	return h
}

func line(r reply) []byte {
	text, _ := json.Marshal(r)
	return text
}

func TestAnAgentsTextIsCleanedAndShortened(t *testing.T) {
	h := scriptedHost(t, func(r request) []byte {
		return line(reply{ID: r.ID, Err: "\x1b[2J\nhost h2: " + strings.Repeat("x", 9999), Java: javaReply{Version: "a\rb"}})
	})
	r, err := h.do(findJava{})
	text := err.Error() + r.Java.Version
	if strings.ContainsFunc(text, unicode.IsControl) || len(text) > 600 || !strings.HasPrefix(text, "host h1: ") {
		t.Errorf("the agent's text arrives as %.100q, with %d bytes", text, len(text))
	}
}

func TestAnInvalidOrEndlessMessageLosesTheHost(t *testing.T) {
	for _, message := range [][]byte{[]byte("\x1b[2J"), []byte(`{"ID":"1"}`), line(reply{Data: make([]byte, maxLine)})} {
		h := scriptedHost(t, func(request) []byte { return message })
		if _, err := h.do(findJava{}); err == nil || err != h.set.Err() || !strings.HasPrefix(err.Error(), "host h1: ") {
			t.Errorf("after %.20q, the call returns %v, and the set has %v", message, err, h.set.Err())
		}
	}
}

func TestAnAgentCannotListAPathOutsideTheDirectory(t *testing.T) {
	for _, name := range []string{"../log.1", "/etc/passwd", "a/log.1", "..", "."} {
		h := scriptedHost(t, func(r request) []byte { return line(reply{ID: r.ID, Files: []string{"log.2", name}}) })
		if entries, err := fs.ReadDir(remoteDir{h, "/data"}, "version-2"); err == nil {
			t.Errorf("the name %q is accepted: %v", name, entries)
		}
	}
}

func TestAFileThatNeverEndsIsAnError(t *testing.T) {
	h := scriptedHost(t, func(r request) []byte { return line(reply{ID: r.ID, Data: make([]byte, 100)}) })
	f := &remoteFile{dir: remoteDir{h, "/data"}, name: "log.1", offset: maxRemoteFile - 250}
	if n, _ := io.Copy(io.Discard, f); n != 200 || f.Close() == nil {
		t.Errorf("the file ends after %d further bytes, with %v", n, f.Close())
	}
}

func TestARemoteDirectoryShowsOnlyItsOwnRegularFiles(t *testing.T) {
	root, secret := t.TempDir(), filepath.Join(t.TempDir(), "secret")
	log := bytes.Repeat([]byte("entry "), chunkSize/2)
	os.WriteFile(secret, []byte("secret"), 0o600)
	os.WriteFile(filepath.Join(root, "log.1"), log, 0o600)
	os.Symlink(secret, filepath.Join(root, "log.2"))
	dir := remoteDir{root: root, host: scriptedHost(t, func(r request) []byte {
		answer, err := r.Op.do(&agent{stop: func(error) {}}, nil)
		answer.ID = r.ID
		if err != nil {
			answer.Err = err.Error()
		}
		return line(answer)
	})}
	if entries, err := fs.ReadDir(dir, "."); err != nil || len(entries) != 1 || entries[0].Name() != "log.1" {
		t.Errorf("the directory has %v (%v), want only log.1", entries, err)
	}
	if got, err := fs.ReadFile(dir, "log.1"); err != nil || !bytes.Equal(got, log) {
		t.Errorf("read %d of %d bytes: %v", len(got), len(log), err)
	}
	for _, name := range []string{"log.2", "../" + filepath.Base(filepath.Dir(secret)) + "/secret"} {
		if got, err := fs.ReadFile(dir, name); err == nil {
			t.Errorf("%s can be read: %q", name, got)
		}
	}
}

func TestAServersLogIsBounded(t *testing.T) {
	need.Linux(t)
	log, err := os.OpenFile(filepath.Join(t.TempDir(), "log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	p := &process{command: launch.Command{Cmd: &exec.Cmd{Stdout: log}}}
	for range 2 * maxLog / chunkSize {
		p.receive(&reply{Kind: output, Data: make([]byte, chunkSize)})
	}
	if info, _ := log.Stat(); info.Size() > maxLog+chunkSize {
		t.Errorf("the log has %d bytes", info.Size())
	}
}

// eachText calls a function for each string in a value. It gives empty lists one element, so that no field is left out.
func eachText(v reflect.Value, visit func(reflect.Value)) {
	switch v.Kind() {
	case reflect.String:
		visit(v)
	case reflect.Struct:
		for i := range v.NumField() {
			eachText(v.Field(i), visit)
		}
	case reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		for i := range v.Len() {
			eachText(v.Index(i), visit)
		}
	}
}

func FuzzRepliesHaveNoControlCharacters(f *testing.F) {
	var seed reply
	eachText(reflect.ValueOf(&seed).Elem(), func(text reflect.Value) { text.SetString("\x1b\r\n") })
	f.Add(line(seed))
	f.Fuzz(func(t *testing.T, input []byte) {
		readReplies(bytes.NewReader(input), func(r *reply) error {
			eachText(reflect.ValueOf(r).Elem(), func(text reflect.Value) {
				if strings.ContainsFunc(text.String(), unicode.IsControl) {
					t.Errorf("a reply has the text %q", text)
				}
			})
			return nil
		})
	})
}
