package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"raftzab/internal/owned"
)

const (
	movesName = "moves" + owned.Partial // file that stores the moves in progress
	trash     = "trash" + owned.Partial // folder for the files that the moves delete
)

// A move renames a file. Both names are relative to the results folder.
type move struct{ From, To string }

// movesOf returns the moves that take the listed files, and the list itself, from one folder to another.
func movesOf(l *owned.List, from, to string) (moves []move) {
	for _, name := range append(existingFiles(l), owned.ListName) {
		if l.Exists(name) {
			moves = append(moves, move{path.Join(from, name), path.Join(to, name)})
		}
	}
	return moves
}

// applyMoves writes the list of moves to a file and then executes the moves. If the process is killed in
// between, the next process finishes the moves.
func (r *Run) applyMoves(moves []move) error {
	text, err := json.Marshal(moves)
	if err != nil {
		return err
	}
	for _, m := range moves {
		if err := os.MkdirAll(filepath.Dir(r.path(m.To)), 0o777); err != nil {
			return err
		}
	}
	if err := owned.WriteAtomic(r.path(movesName), text); err != nil {
		return err
	}
	return r.finishMoves()
}

// finishMoves executes the stored moves. It skips a move whose target exists, because that move is already
// done.
func (r *Run) finishMoves() error {
	text, err := os.ReadFile(r.path(movesName))
	if errors.Is(err, fs.ErrNotExist) {
		return os.RemoveAll(r.path(trash))
	}
	var moves []move
	if err == nil {
		err = json.Unmarshal(text, &moves)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", movesName, err)
	}
	for _, m := range moves {
		if _, err := os.Lstat(r.path(m.To)); err == nil || !filepath.IsLocal(m.From) || !filepath.IsLocal(m.To) {
			continue
		}
		if err := moveFile(r.path(m.From), r.path(m.To)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := os.Remove(r.path(movesName)); err != nil {
		return err
	}
	return os.RemoveAll(r.path(trash))
}

// osRename is a variable so that tests can stop the program between two moves.
var osRename = os.Rename

// moveFile moves a file, even to another file system. This is necessary because the folder of figures may be
// a link to another file system.
func moveFile(from, to string) error {
	if err := osRename(from, to); !errors.Is(err, syscall.EXDEV) {
		return err
	}
	text, err := os.ReadFile(from)
	if err == nil {
		err = owned.WriteAtomic(to, text)
	}
	if err != nil {
		return err
	}
	return os.Remove(from)
}

// nextEarlier returns the name of a new folder for an earlier run. Later runs get higher numbers.
func (r *Run) nextEarlier() string {
	prefix, last := filepath.Base(r.Dir)+"-", 0
	entries, _ := os.ReadDir(r.path(Earlier)) // the folder may not exist yet
	for _, e := range entries {
		if n, err := strconv.Atoi(strings.TrimPrefix(e.Name(), prefix)); err == nil {
			last = max(last, n)
		}
	}
	return path.Join(Earlier, prefix+strconv.Itoa(last+1))
}

// removeEmpty removes a folder of results, and its folder of figures, if they are empty.
func (r *Run) removeEmpty(name string) {
	syscall.Rmdir(r.path(path.Join(name, Figures)))
	syscall.Rmdir(r.path(name))
}
