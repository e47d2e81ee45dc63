package cli

import "github.com/custodyledger/custodyledger/cmd/internal/exit"

// The exit codes of package exit.
const (
	ExitDone        = exit.Done
	ExitLocal       = exit.Local
	ExitRefused     = exit.Refused
	ExitUnreachable = exit.Unreachable
	ExitUnknown     = exit.Unknown
	ExitTampered    = exit.Tampered
	ExitNotChecked  = exit.NotChecked
)

// ExitError is an error with an exit code and a hint of its own.
type ExitError = exit.Error

// ExitCode gives the exit code of a command that ended with err, which may be nil.
func ExitCode(err error) int { return exit.Code(err) }
