// Command raftzab measures Raft and Zab under the same faults. `raftzab help` lists its commands.
package main

import "raftzab/cmd/cli"

func main() { cli.Main() }
