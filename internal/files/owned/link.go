package owned

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
)

// Users link the subfolder of figures into their papers, so a List follows this one link out of its folder. But the link
// and the list may come from another person. So behind the link, a List reads or replaces a file only if it knows the
// file's checksum, and it deletes nothing.

const figures = "figures"

// linkedFigures returns the folder outside d to which the subfolder of figures leads, or "".
func (d Dir) linkedFigures() Dir {
	if _, err := d.Stat(figures); !errors.Is(err, ErrOutside) {
		return ""
	}
	target, _ := filepath.EvalSymlinks(d.Path(figures)) // empty if the target is missing
	return Dir(target)
}

// locate returns the folder that holds a file, and the file's name there.
func (l *List) locate(name string) (Dir, string) {
	if local, ok := strings.CutPrefix(name, figures+"/"); ok && l.linked != "" && IsName(local) {
		return l.linked, local
	}
	return l.dir, name
}

// BehindLink reports whether a file is a figure outside the folder.
func (l *List) BehindLink(name string) bool {
	_, local := l.locate(name)
	return local != name
}

// LinkNotice returns a sentence that names the place of the figures, or "" if they are within the folder.
func (l *List) LinkNotice() string {
	if l.linked == "" {
		return ""
	}
	return l.Path(figures) + " is a link, so the figures are written to " + string(l.linked)
}

// Read returns the content of a file. Behind the link, a file counts as missing unless it is listed and unchanged.
func (l *List) Read(name string) ([]byte, error) {
	if l.BehindLink(name) && (!l.Has(name) || l.Edited(name)) {
		return nil, &fs.PathError{Op: "open", Path: l.Path(name), Err: fs.ErrNotExist}
	}
	return l.content(name)
}

func (l *List) content(name string) ([]byte, error) {
	d, local := l.locate(name)
	return d.Read(local)
}
