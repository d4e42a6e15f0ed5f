// Package glob finds files by pattern in a folder, without treating the folder's name as a pattern.
package glob

import (
	"io/fs"
	"os"
	"path/filepath"
)

// In returns the sorted paths of the files in dir that match a pattern of path.Match. The name of dir may
// contain any characters. If dir cannot be read, In returns no paths.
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
