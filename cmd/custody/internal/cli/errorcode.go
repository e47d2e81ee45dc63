package cli

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"syscall"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Codes of the errors that no service has given one.
const (
	codeUsage           fault.Code = "usage"
	codeOutputExists    fault.Code = "output-exists"
	codeOutputLost      fault.Code = "output-lost"
	codeNoSuchFile      fault.Code = "no-such-file"
	codeFileDenied      fault.Code = "file-denied"
	codeWrongPassphrase fault.Code = "wrong-passphrase"
	codeInterrupted     fault.Code = "interrupted"
)

// codeOf returns the code of any error. What became of the request counts before the cause.
func codeOf(err error) fault.Code {
	_, isUsage := errors.AsType[*usageError](err)
	_, isValue := errors.AsType[*valueError](err)
	switch exit := ExitCode(err); {
	case fault.CodeOf(err) != "":
		return fault.CodeOf(err)
	case proof.IsConfidential(err):
		return proof.Confidential
	case exit == ExitUnknown:
		return fault.OutcomeUnknown
	case exit == ExitTampered:
		return fault.NotVerified
	case exit == ExitRefused:
		return fault.Refused
	case errors.Is(err, context.Canceled):
		return codeInterrupted
	case exit == ExitUnreachable:
		return fault.Unreachable
	case isUsage:
		return codeUsage
	case errors.Is(err, money.ErrUnclear):
		return business.BadPrice
	case errors.Is(err, keyfile.ErrPassphrase):
		return codeWrongPassphrase
	case errors.Is(err, keyfile.ErrNoTerminal):
		return fault.KeyLocked
	case isDiskFull(err):
		return fault.DiskFull
	case book.IsBusy(err):
		return fault.BookBusy
	case isAny(err, fs.ErrExist, account.ErrExists):
		return codeOutputExists
	case isAny(err, fs.ErrNotExist, syscall.EISDIR, syscall.ENOTDIR, account.ErrNoFolder):
		return codeNoSuchFile
	case isAny(err, fs.ErrPermission, syscall.EROFS):
		return codeFileDenied
	case isValue:
		return fault.Invalid
	}
	return fault.Failed
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}

func isDiskFull(err error) bool {
	return book.IsFull(err) || isAny(err, syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG)
}
