// Package owned protects the user's files. The program keeps a list of the files that it writes into a
// folder. It replaces or removes only listed files, and no name or link in a folder leads out of it.
package owned

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
)

// ListName is the name of the file that stores a folder's List.
const ListName = ".raftzab-files"

// anyContent is a checksum that matches any content of a file.
const anyContent = "*"

// A List records which files in a folder raftzab wrote. Names are relative to the folder and use slashes.
type List struct {
	dir    Dir
	linked Dir                 // see linkedFigures
	sums   map[string][]string // checksums by name; during a replacement, both the old and the new one
}

// Read reads the list of a folder. It returns an empty list if the stored list is missing or damaged.
func Read(dir string) *List {
	var stored map[string][]string
	if text, err := Dir(dir).Read(ListName); err != nil || json.Unmarshal(text, &stored) != nil {
		stored = nil
	}
	l := &List{Dir(dir), Dir(dir).linkedFigures(), map[string][]string{}}
	for name, sums := range stored {
		if l.canList(name, sums...) {
			l.sums[name] = sums
		}
	}
	return l
}

// IsLocal reports whether a stored name is a plain path within its folder.
func IsLocal(name string) bool {
	return name != "." && filepath.IsLocal(name) && path.Clean(name) == name
}

func (l *List) canList(name string, sums ...string) bool {
	return IsLocal(name) && name != figures && !(l.BehindLink(name) && slices.Contains(sums, anyContent))
}

// IsReference reports whether dir is results/reference. This folder and its subfolders store no List, because
// Git tracks and changes their files.
func IsReference(dir string) bool {
	dir, err := filepath.Abs(dir)
	return err == nil && filepath.Base(dir) == "reference" && filepath.Base(filepath.Dir(dir)) == "results"
}

// Save stores the list in its folder.
func (l *List) Save() error {
	if IsReference(l.Path(".")) || IsReference(l.Path("..")) {
		return nil
	}
	text, err := json.MarshalIndent(l.sums, "", " ")
	if err != nil {
		return err
	}
	return l.dir.Write(ListName, append(text, '\n'))
}

// Path returns the path of a file in the folder.
func (l *List) Path(name string) string { return l.dir.Path(name) }

// Dir returns the folder.
func (l *List) Dir() Dir { return l.dir }

// Has reports whether a file is listed.
func (l *List) Has(name string) bool { return l.sums[name] != nil }

// Exists reports whether the folder has a file, listed or not.
func (l *List) Exists(name string) bool {
	d, local := l.locate(name)
	return d.Exists(local)
}

// Names returns the listed files in sorted order, including files that do not exist.
func (l *List) Names() []string { return slices.Sorted(maps.Keys(l.sums)) }

// Adopt adds files to the list regardless of their content. Files that are already listed keep their
// checksum.
func (l *List) Adopt(names ...string) {
	for _, name := range names {
		if !l.Has(name) && l.canList(name, anyContent) {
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
	text, err := l.content(name)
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
	ours := map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if l.BehindLink(name) && l.Exists(name+Partial) {
			return &ConflictError{Path: l.Path(name + Partial)}
		}
		if l.Check(name) == nil && !l.Edited(name) {
			ours[name] = files[name]
			continue
		}
		if old, err := l.content(name); err != nil || !bytes.Equal(old, files[name]) {
			return &ConflictError{Path: l.Path(name), Edited: l.Has(name)}
		}
		// The user's file already has this content, so it is neither written nor listed.
	}
	for name := range ours {
		l.sums[name] = append(l.sums[name], Sum(files[name]))
	}
	if err := l.Save(); err != nil {
		return err
	}
	if err := writeAll(ours, l.locate); err != nil {
		return err
	}
	for name := range ours {
		l.sums[name] = l.sums[name][len(l.sums[name])-1:]
	}
	return l.Save()
}

// Remove deletes the named files that are listed and unedited. It only forgets those outside the folder. Then
// it saves the list.
func (l *List) Remove(names ...string) error {
	for _, name := range names {
		if !l.Has(name) || l.Edited(name) {
			continue
		}
		l.dir.Remove(name + Partial) // may be left over from a killed process
		if err := l.dir.Remove(name); err != nil && l.dir.Exists(name) {
			return err
		}
		l.Forget(name)
	}
	return l.Save()
}
