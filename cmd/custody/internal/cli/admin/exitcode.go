package admin

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// exitCodes lists the errors of package enroll whose exit code does not follow from their cause.
var exitCodes = map[fault.Code]int{
	enroll.JoinRefused:     cli.ExitRefused,
	enroll.LedgerNotFound:  cli.ExitUnreachable,
	enroll.WordsDiffer:     cli.ExitTampered,
	enroll.FileWordsDiffer: cli.ExitTampered,
}

func withExitCode(err error) error {
	if code, ok := exitCodes[fault.CodeOf(err)]; ok {
		return &cli.ExitError{Code: code, Err: err}
	}
	return err
}
