// Command testrun runs go test with its arguments, and ends with one line on the tests that this machine could not
// run. With CI=true, it also lists every skipped test with its reason.
//
// Without -v, go test prints "ok" for a package whose tests were all skipped. So testrun reads the events of
// go test -json, and prints what go test would have printed.
package main

import (
	"crypto/rand"
	"log"
	"os"
	"os/exec"
	"slices"

	"raftzab/internal/tests/need"
)

func main() {
	log.SetFlags(0)
	test := exec.Command("go", append([]string{"test", "-json"}, os.Args[1:]...)...)
	test.Env = append(os.Environ(), need.RunVariable+"="+rand.Text())
	test.Stderr = os.Stderr
	events, err := test.StdoutPipe()
	if err != nil {
		log.Fatal(err)
	}
	if err := test.Start(); err != nil {
		log.Fatal(err)
	}
	r := report{out: os.Stdout, verbose: slices.Contains(os.Args, "-v")}
	r.read(events)
	failure := test.Wait()
	if need.InCI() {
		r.listSkips()
	}
	r.summarize()
	if failure != nil {
		os.Exit(1)
	}
}
