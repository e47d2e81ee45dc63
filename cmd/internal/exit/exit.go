package cli

import (
	"errors"

	"github.com/custodyledger/custodyledger/node/client"
)

// Exit codes. Scripts switch on them; they never change their meaning.
const (
	ExitDone        = 0
	ExitLocal       = 1 // wrong use, a bad file, no key: nothing was asked of the ledger, or it does not matter
	ExitRefused     = 2 // the ledger said no; nothing was recorded
	ExitUnreachable = 3 // no node could be asked; nothing was recorded
	ExitUnknown     = 4 // it may or may not be recorded; sending again is safe
	ExitTampered    = 5 // something does not verify
)

// ExitError is an error with an exit code of its own and, where the usual hint
// would be wrong, its own hint.
type ExitError struct {
	Err  error
	Code int
	Hint string
}

func (e *ExitError) Error() string { return e.Err.Error() }

func (e *ExitError) Unwrap() error { return e.Err }

// ExitCode gives the exit code of a command that ended with err, which may be nil.
func ExitCode(err error) int {
	var own *ExitError
	switch {
	case err == nil:
		return ExitDone
	case errors.As(err, &own):
		return own.Code
	case errors.Is(err, client.ErrTampered):
		return ExitTampered
	case errors.Is(err, client.ErrOutcomeUnknown):
		return ExitUnknown
	case errors.Is(err, client.ErrRefused):
		return ExitRefused
	case errors.Is(err, client.ErrUnreachable):
		return ExitUnreachable
	}
	return ExitLocal
}
