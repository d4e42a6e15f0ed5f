// Package testenv groups what the tests of all layers need from the machine.
//
//	need     programs and kernel features, and the mark of a slow test
//	alone    keeps tests that measure real time from running side by side
//	browser  a headless Chromium
//	rowtest  changes rows of results
package testenv
