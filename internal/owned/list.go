// Package owned protects the user's files. The program keeps a list of the files that it writes into a
// folder. It replaces or removes only listed files.
package owned

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// ListName is the name of the file that stores a folder's List.
const ListName = ".raftzab-files"

// anyContent is a checksum that matches any content of a file.
const anyContent = "*"

// A List records which files in a folder raftzab wrote. Names are relative to the folder and use slashes.
type List struct {
	dir  string
	sums map[string][]string // checksums by name; during a replacement, both the old and the new one
}

// Read reads the list of a folder. It returns an empty list if the stored list is missing or damaged.
func Read(dir string) *List {
	var stored map[string][]string
	if text, err := os.ReadFile(filepath.Join(dir, ListName)); err != nil || json.Unmarshal(text, &stored) != nil {
		stored = nil
	}
	l := &List{dir, map[string][]string{}}
	for name, sums := range stored {
		if filepath.IsLocal(name) {
			l.sums[name] = sums
		}
	}
	return l
}

// IsReference reports whether dir is results/reference. This folder and its subfolders store no List, because
// Git tracks and changes their files.
func IsReference(dir string) bool {
	dir, err := filepath.Abs(dir)
	return err == nil && filepath.Base(dir) == "reference" && filepath.Base(filepath.Dir(dir)) == "results"
}

// Save stores the list in its folder.
func (l *List) Save() error {
	if IsReference(l.dir) || IsReference(filepath.Join(l.dir, "..")) {
		return nil
	}
	text, err := json.MarshalIndent(l.sums, "", " ")
	if err != nil {
		return err
	}
	return WriteAtomic(l.Path(ListName), append(text, '\n'))
}

// Path returns the path of a file in the folder.
func (l *List) Path(name string) string { return filepath.Join(l.dir, filepath.FromSlash(name)) }

// Has reports whether a file is listed.
func (l *List) Has(name string) bool { return l.sums[name] != nil }

// Exists reports whether the folder has a file, listed or not.
func (l *List) Exists(name string) bool {
	_, err := os.Lstat(l.Path(name))
	return err == nil
}

// Names returns the listed files in sorted order, including files that do not exist.
func (l *List) Names() []string { return slices.Sorted(maps.Keys(l.sums)) }

// Adopt adds files to the list regardless of their content. Files that are already listed keep their
// checksum.
func (l *List) Adopt(names ...string) {
	for _, name := range names {
		if !l.Has(name) && filepath.IsLocal(name) {
			l.sums[name] = []string{anyContent}
		}
	}
}

// Forget removes a file from the list.
func (l *List) Forget(name string) { delete(l.sums, name) }

// Edited reports whether a listed file has changed since raftzab wrote it.
func (l *List) Edited(name string) bool {
	if !l.Has(name) || slices.Contains(l.sums[name], anyContent) {
		return false
	}
	text, err := os.ReadFile(l.Path(name))
	return !errors.Is(err, fs.ErrNotExist) && !slices.Contains(l.sums[name], Sum(text))
}

// Sum returns the SHA-256 of a text. It treats CRLF like LF, because git may convert line endings on Windows.
func Sum(text []byte) string {
	sum := sha256.Sum256(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")))
	return hex.EncodeToString(sum[:])
}

// Check returns a *ConflictError for the first named file that exists and is not listed.
func (l *List) Check(names ...string) error {
	for _, name := range names {
		if !l.Has(name) && l.Exists(name) {
			return &ConflictError{Path: l.Path(name)}
		}
	}
	return nil
}

// Write writes files, adds them to the list and saves the list. If a file would replace a file of the user,
// Write returns a *ConflictError. No file is changed after a conflict or if the disk is full.
func (l *List) Write(files map[string][]byte) error {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if l.Check(name) == nil && !l.Edited(name) {
			names = append(names, name)
			continue
		}
		if old, err := os.ReadFile(l.Path(name)); err != nil || !bytes.Equal(old, files[name]) {
			return &ConflictError{Path: l.Path(name), Edited: l.Has(name)}
		}
		// The user's file already has this content, so it is neither written nor listed.
	}
	for _, name := range names {
		l.sums[name] = append(l.sums[name], Sum(files[name]))
	}
	if err := l.Save(); err != nil {
		return err
	}
	if err := l.replace(names, files); err != nil {
		return err
	}
	for _, name := range names {
		l.sums[name] = l.sums[name][len(l.sums[name])-1:]
	}
	return l.Save()
}

// replace writes all files under temporary names first, and then renames them.
func (l *List) replace(names []string, files map[string][]byte) error {
	for i, name := range names {
		if err := writePartial(l.Path(name), files[name]); err != nil {
			for _, written := range names[:i] {
				os.Remove(l.Path(written) + Partial)
			}
			return err
		}
	}
	for _, name := range names {
		if err := os.Rename(l.Path(name)+Partial, l.Path(name)); err != nil {
			return err
		}
	}
	return nil
}

// Remove deletes the named files that are listed and unedited. Then it saves the list.
func (l *List) Remove(names ...string) error {
	for _, name := range names {
		if !l.Has(name) || l.Edited(name) {
			continue
		}
		os.Remove(l.Path(name) + Partial) // may be left over from a killed process
		if err := os.Remove(l.Path(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		l.Forget(name)
	}
	return l.Save()
}
