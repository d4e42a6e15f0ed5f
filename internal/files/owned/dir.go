package owned

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync"
)

// A Dir is the only way to the files of a results folder, which may come from another person. No name and no link
// leads out of it. Only the path of the folder itself is trusted, and can contain links. Names use slashes.
type Dir string

// ErrOutside is the error for a name or a link that leaves its folder.
var ErrOutside = errors.New("it leads out of its directory, and raftzab does not follow it; remove the link, or replace it with a copy")

// IsName reports whether s names something directly within a folder.
func IsName(s string) bool { return s != "." && filepath.IsLocal(s) && filepath.Base(s) == s }

// Path returns the path of a file, for messages.
func (d Dir) Path(name string) string { return filepath.Join(string(d), filepath.FromSlash(name)) }

// within calls f with the root of the folder. An error has the whole path of the named file.
func within[T any](d Dir, op, name string, f func(*os.Root) (T, error)) (result T, err error) {
	root, err := os.OpenRoot(d.Path("."))
	if err == nil {
		defer root.Close()
		result, err = f(root)
	}
	if err == nil {
		return result, nil
	}
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	if err.Error() == "path escapes from parent" { // package os does not export this error
		err = ErrOutside
	}
	return result, &fs.PathError{Op: op, Path: d.Path(name), Err: err}
}

func (d Dir) do(op, name string, f func(*os.Root) error) error {
	_, err := within(d, op, name, func(r *os.Root) (any, error) { return nil, f(r) })
	return err
}

// Make creates the folder itself.
func (d Dir) Make() error { return os.MkdirAll(d.Path("."), 0o777) }

// MkdirAll creates a subfolder and its parents.
func (d Dir) MkdirAll(name string) error {
	if err := d.Make(); err != nil {
		return err
	}
	return d.do("mkdir", name, func(r *os.Root) error { return r.MkdirAll(name, 0o777) })
}

// Stat is like os.Stat.
func (d Dir) Stat(name string) (fs.FileInfo, error) {
	return within(d, "stat", name, func(r *os.Root) (fs.FileInfo, error) { return r.Stat(name) })
}

func (d Dir) lstat(name string) (fs.FileInfo, error) {
	return within(d, "lstat", name, func(r *os.Root) (fs.FileInfo, error) { return r.Lstat(name) })
}

// Exists reports whether a name is taken, also by a link.
func (d Dir) Exists(name string) bool {
	_, err := d.lstat(name)
	return err == nil
}

// IsLink reports whether a name is a symbolic link.
func (d Dir) IsLink(name string) bool {
	info, err := d.lstat(name)
	return err == nil && info.Mode().Type() == fs.ModeSymlink
}

// OpenFile is like os.OpenFile. It refuses a pipe or a device, because reading one may never end.
func (d Dir) OpenFile(name string, flag int) (*os.File, error) {
	return within(d, "open", name, func(r *os.Root) (*os.File, error) {
		if info, err := r.Stat(name); err == nil && !info.IsDir() && !info.Mode().IsRegular() {
			return nil, errors.New("it is not an ordinary file; remove it")
		}
		return r.OpenFile(name, flag, 0o666)
	})
}

// Open implements fs.FS.
func (d Dir) Open(name string) (fs.File, error) { return d.OpenFile(name, os.O_RDONLY) }

// Read returns the content of a file.
func (d Dir) Read(name string) ([]byte, error) { return fs.ReadFile(d, name) }

// Glob returns the sorted names that match a pattern of path.Match.
func (d Dir) Glob(pattern string) []string {
	names, _ := fs.Glob(d, pattern) // patterns are constants
	return names
}

// SHA256 returns the checksum of a file, in hexadecimal.
func (d Dir) SHA256(name string) (string, error) {
	file, err := d.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	h := sha256.New()
	_, err = io.Copy(h, file)
	return hex.EncodeToString(h.Sum(nil)), err
}

// Create creates a file. It replaces a link of that name, instead of writing through it.
func (d Dir) Create(name string) (*os.File, error) {
	if info, err := d.lstat(name); err == nil && !info.IsDir() {
		d.Remove(name) // OpenFile reports a failure
	}
	return d.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL)
}

// Remove is like os.Remove.
func (d Dir) Remove(name string) error {
	return d.do("remove", name, func(r *os.Root) error { return r.Remove(name) })
}

// RemoveAll is like os.RemoveAll.
func (d Dir) RemoveAll(name string) error {
	return d.do("remove", name, func(r *os.Root) error { return r.RemoveAll(name) })
}

// RemoveIfEmpty removes an empty subfolder, but no file and no link.
func (d Dir) RemoveIfEmpty(name string) {
	if info, err := d.lstat(path.Clean(name)); err == nil && info.IsDir() {
		d.Remove(path.Clean(name))
	}
}

// Rename is like os.Rename.
func (d Dir) Rename(from, to string) error {
	return d.do("rename", from, func(r *os.Root) error { return r.Rename(from, to) })
}

// CheckLinks returns an error if a subfolder, or anything in it, leads out of d. Call it before the path of the
// subfolder becomes a Dir of its own, or goes to another program.
func (d Dir) CheckLinks(subfolder string) error {
	return fs.WalkDir(d, subfolder, func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.Type() == fs.ModeSymlink {
			_, err = d.Stat(name)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}

// Write writes a file and creates its folder if necessary. After an error or a crash, the file has either its old or
// its new content. The caller must have checked that the file may be replaced.
func (d Dir) Write(name string, text []byte) error {
	return writeAll(map[string][]byte{name: text}, func(string) (Dir, string) { return d, name })
}

// WriteNew is like Write, but leaves an existing file as it is, also if another process writes it at the same time.
func (d Dir) WriteNew(name string, text []byte) error {
	draft := name + "." + rand.Text()
	if err := d.Write(draft, text); err != nil {
		return err
	}
	defer d.Remove(draft)
	if err := d.do("link", name, func(r *os.Root) error { return r.Link(draft, name) }); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// writing is held for reading while temporary files exist.
var writing sync.RWMutex

// StopWriting waits for the files that are being written, and blocks all later writes. The program calls it before it
// exits, because an interrupted command may still be running.
func StopWriting() { writing.Lock() }

// writeAll writes all files under temporary names first, and then renames them.
func writeAll(files map[string][]byte, locate func(name string) (Dir, string)) (err error) {
	writing.RLock()
	defer writing.RUnlock()
	var created []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if d, local := locate(name); err == nil {
			created, err = append(created, name), d.writeSynced(local+Partial, files[name])
		}
	}
	for _, name := range created {
		d, local := locate(name)
		if err == nil {
			err = d.Rename(local+Partial, local)
		}
		if info, _ := d.lstat(local + Partial); err != nil && info != nil && !info.IsDir() {
			d.Remove(local + Partial)
		}
	}
	return err
}

func (d Dir) writeSynced(name string, text []byte) error {
	if err := d.MkdirAll(path.Dir(name)); err != nil {
		return err
	}
	file, err := d.Create(name)
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	if err == nil {
		err = file.Sync()
	}
	return errors.Join(err, file.Close())
}
