package proctree

import "os/exec"

// Run is like cmd.Run. On Linux, the process does not outlive this process, even after kill -9.
func Run(cmd *exec.Cmd) error {
	release := tie(cmd)
	defer release()
	return cmd.Run()
}

// Output is like cmd.Output, with the guarantee of Run.
func Output(cmd *exec.Cmd) ([]byte, error) {
	release := tie(cmd)
	defer release()
	return cmd.Output()
}

// CombinedOutput is like cmd.CombinedOutput, with the guarantee of Run.
func CombinedOutput(cmd *exec.Cmd) ([]byte, error) {
	release := tie(cmd)
	defer release()
	return cmd.CombinedOutput()
}
