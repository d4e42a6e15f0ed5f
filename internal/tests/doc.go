// Package tests checks the repository: its layers, its rules, and the numbers in its manual. It may import everything. The
// folders claims, generated and advice test scientific claims, random scenarios and the advice of tune. The packages
// need, alone and released serve the tests of all packages.
package tests
