package scenario

import (
	"log"
	"os"
	"testing"
)

// TestMain runs the tests in the folder of the project's scenarios.
func TestMain(m *testing.M) {
	if err := os.Chdir("../../experiments"); err != nil {
		log.Fatal(err)
	}
	os.Exit(m.Run())
}
