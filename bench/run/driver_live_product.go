//go:build !js

package run

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// A product is a program that wraps the server of another project, such as etcd. The command `make servers`
// builds each product from its own module. A product has the same interface as this project's nodes, so the
// same driver runs both.
type product struct {
	program string // file name of the executable
	module  string // the Go module whose version is reported as the product's version
	name    string // name in reports
}

// path returns the path of the program. It searches RAFTZAB_SERVERS, the folder of this program and PATH, in
// that order.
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
	return "", fmt.Errorf("%s is not here; in a clone, make servers builds it. "+
		"To measure an installed %s instead: raftzab init my.toml --from %[2]s", p.program, p.name)
}

// whyMissing returns the reason why the program cannot be found, or "" if the program is installed.
func (p *product) whyMissing() string {
	if _, err := p.path(); err != nil {
		return err.Error()
	}
	return ""
}

// programVersions returns the version of the product, or nil if the version is unknown.
func (p *product) programVersions() []Version {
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
