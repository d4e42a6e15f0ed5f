// Package tests checks the rules of the whole repository: which package imports which, what the cores
// may do, how long files get, and what the manual states. The tests read files through package os, so
// go test runs a test again when a file that it has read changes.
package tests

// root is the root of the repository. A test that reads files starts with t.Chdir(root). TestMain cannot
// change the directory, because the cache of go test would then watch the wrong files.
const root = "../.."
