// Package tests checks rules for the whole repository. The rules cover imports, the determinism of the core
// packages, the length of files, and the statements in the manual. The tests read files through package os,
// so "go test" runs a test again when one of these files changes.
package tests

// root is the root of the repository. A test that reads files starts with t.Chdir(root). TestMain cannot
// change the directory, because the cache of go test would then watch the wrong files.
const root = "../.."
