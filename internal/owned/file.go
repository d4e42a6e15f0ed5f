package owned

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Partial is the suffix of a file's name while the file is being written.
const Partial = ".partial"

// A ConflictError reports that an output would replace a file of the user.
type ConflictError struct {
	Path   string
	Edited bool // raftzab wrote the file, but it has changed since
}

func (e *ConflictError) Error() string {
	why := "raftzab did not write it"
	if e.Edited {
		why = "it was changed after raftzab wrote it"
	}
	return fmt.Sprintf("%s is not replaced, because %s; rename or delete it, or write to another place", e.Path, why)
}

// WriteAtomic writes a file and creates its folder if necessary. After an error or a crash, the file has
// either its old or its new content. The caller must have checked that the file may be replaced.
func WriteAtomic(path string, text []byte) error {
	if err := writePartial(path, text); err != nil {
		return err
	}
	return os.Rename(path+Partial, path)
}

func writePartial(path string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	file, err := os.Create(path + Partial)
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	if err == nil {
		err = file.Sync()
	}
	err = errors.Join(err, file.Close())
	if err != nil {
		os.Remove(path + Partial)
	}
	return err
}

// WriteFile writes a single output, such as a trace, into a folder that has no List. It replaces an existing
// file only if the file is empty or the function isOurs accepts the old content. Devices and pipes are
// written directly.
func WriteFile(path string, text []byte, isOurs func(old []byte) bool) error {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && (!info.Mode().IsRegular() || info.Size() == 0) {
		return os.WriteFile(path, text, 0o666)
	}
	old, err := os.ReadFile(path)
	switch {
	case err != nil:
		return err
	case bytes.Equal(old, text):
		return nil
	case !isOurs(old):
		return &ConflictError{Path: path}
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	return WriteAtomic(target, text)
}
