//go:build !js

package run

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Servers of other projects whose programs are built by make servers, each from a module of its
// own. They behave as the nodes of this project do, so all else is the same.

// A product is such a program.
type product struct {
	program string // its file
	module  string // whose version it has
	name    string // by people
}

// path returns where the program is: beside this one, in RAFTZAB_SERVERS or in PATH.
func (p *product) path() (string, error) {
	own, err := os.Executable()
	if err != nil {
		return "", err
	}
	for _, dir := range []string{os.Getenv("RAFTZAB_SERVERS"), filepath.Dir(own)} {
		if path, err := exec.LookPath(filepath.Join(dir, p.program)); err == nil && dir != "" {
			return path, nil
		}
	}
	if path, err := exec.LookPath(p.program); err == nil {
		return path, nil
	}
	return "", fmt.Errorf("%s is not here; make servers builds it in bin, beside raftzab", p.program)
}

// missing says why there is no such server on this machine.
func (p *product) missing() string {
	if _, err := p.path(); err != nil {
		return err.Error()
	}
	return ""
}

// versions are those of the product.
func (p *product) versions() []Version {
	path, err := p.path()
	if err != nil {
		return nil
	}
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return nil
	}
	for _, m := range info.Deps {
		if m.Path == p.module {
			return []Version{{p.name, m.Version}}
		}
	}
	return nil
}
