package hosts

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
)

// A remoteDir reads a directory of a host. It shows only regular files, and stores nothing on this machine.
type remoteDir struct {
	host *host
	root string
}

// maxRemoteFile is far above the 64 MB at which ZooKeeper's logs grow.
const maxRemoteFile = 1 << 31

func (d remoteDir) ReadDir(name string) (entries []fs.DirEntry, err error) {
	r, err := d.host.do(listFiles{d.root, name})
	for _, file := range r.Files {
		if !fs.ValidPath(file) || file == "." || strings.Contains(file, "/") {
			return nil, d.host.named(fmt.Errorf("its agent has listed the invalid name %q", file))
		}
		entries = append(entries, &remoteFile{name: file})
	}
	return entries, err
}

func (d remoteDir) Open(name string) (fs.File, error) {
	if !fs.ValidPath(name) {
		return nil, fs.ErrInvalid
	}
	return &remoteFile{dir: d, name: name}, nil
}

// A remoteFile fetches only as much as is read. Close returns a failure again, so that it cannot pass for the end of the file.
type remoteFile struct {
	dir     remoteDir
	name    string
	offset  int64
	unread  []byte
	failure error
}

func (f *remoteFile) Read(b []byte) (int, error) {
	if len(f.unread) == 0 && f.failure == nil {
		r, err := f.dir.host.do(readFile{f.dir.root, f.name, f.offset})
		f.unread, f.failure = r.Data, err
		f.offset += int64(len(r.Data))
		if f.offset > maxRemoteFile {
			f.failure = f.dir.host.named(fmt.Errorf("%s has more than %d bytes", f.name, int64(maxRemoteFile)))
		}
	}
	switch {
	case f.failure != nil:
		return 0, f.failure
	case len(f.unread) == 0:
		return 0, io.EOF
	}
	n := copy(b, f.unread)
	f.unread = f.unread[n:]
	return n, nil
}

func (f *remoteFile) Close() error               { return f.failure }
func (f *remoteFile) Name() string               { return path.Base(f.name) }
func (f *remoteFile) IsDir() bool                { return false }
func (f *remoteFile) Type() fs.FileMode          { return 0 }
func (f *remoteFile) Info() (fs.FileInfo, error) { return nil, errors.ErrUnsupported }
func (f *remoteFile) Stat() (fs.FileInfo, error) { return nil, errors.ErrUnsupported }

// listFiles returns the names of the regular files. A missing directory has none.
type listFiles struct{ Root, Name string }

func (op listFiles) do(*agent, *cluster) (r reply, err error) {
	dir, err := os.OpenInRoot(op.Root, op.Name)
	if errors.Is(err, fs.ErrNotExist) {
		return r, nil
	}
	if err != nil {
		return r, err
	}
	defer dir.Close()
	entries, err := dir.ReadDir(0)
	for _, e := range entries {
		if e.Type().IsRegular() {
			r.Files = append(r.Files, e.Name())
		}
	}
	return r, err
}

// readFile returns one chunk in Data. No link can lead out of Root.
type readFile struct {
	Root, Name string
	Offset     int64
}

func (op readFile) do(*agent, *cluster) (reply, error) {
	file, err := os.OpenInRoot(op.Root, op.Name)
	if err != nil {
		return reply{}, err
	}
	defer file.Close()
	data, err := io.ReadAll(io.NewSectionReader(file, op.Offset, chunkSize))
	return reply{Data: data}, err
}
