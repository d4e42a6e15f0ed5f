package runner

import (
	"fmt"
	"strings"

	"raftzab/bench/run"
	"raftzab/internal/exit"
	"raftzab/internal/scenario"
	"raftzab/results"
)

// allowCommands permits the programs that the scenarios declare, and asks for their versions. It is the only
// caller of declared.Program.Allow. Without Config.AllowCommands it returns an error that shows the commands.
func (j *job) allowCommands(scenarios []*scenario.Scenario) error {
	var shown strings.Builder
	for _, s := range scenarios {
		for _, p := range s.Programs() {
			if !j.AllowCommands {
				fmt.Fprintf(&shown, "%s: the system %s would run this on each server:\n  %s\n", s.Path, p.Name, strings.Join(p.Show(), "\n  "))
				continue
			}
			switch err := p.Allow(j.ctx); {
			case j.ctx.Err() != nil:
				return run.ErrInterrupted
			case err != nil:
				return exit.Errorf(exit.Environment, "%s: %s cannot run here: %w", s.Path, p.Name, err)
			}
		}
	}
	if shown.Len() > 0 {
		return exit.Errorf(exit.Usage, "%sNothing was started. Commands run with your rights: if you trust them, add --allow-commands. To run only the other systems, use --systems", &shown)
	}
	return nil
}

// programChanged reports whether a cell has a declared program that can run, and that differs from the program
// of stored trials.
func programChanged(cell *run.Cell, origin results.Origin) bool {
	p := cell.Settings.Declared
	return p != nil && p.Allowed() && supersededReason(cell, origin) != ""
}
