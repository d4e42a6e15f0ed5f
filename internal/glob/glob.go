// Package glob finds files by a pattern in a folder whose own name is not a pattern.
package glob

import (
	"io/fs"
	"os"
	"path/filepath"
)

// In returns the sorted paths of the files in dir that match a pattern of path.Match. The name of dir
// can have any characters. A folder that cannot be read has no files.
func In(dir, pattern string) []string {
	names, err := fs.Glob(os.DirFS(filepath.Clean(dir)), pattern)
	if err != nil {
		panic(err) // patterns are constants
	}
	for i, name := range names {
		names[i] = filepath.Join(dir, filepath.FromSlash(name))
	}
	return names
}
