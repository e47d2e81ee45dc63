package book

import (
	"database/sql"
	"errors"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// OpenFailure gives an error of Open the code of its cause. Only a file whose content is wrong gets BadBook, because
// the cure for that code replaces the file. IsFull and IsBusy tell their causes without a code.
func OpenFailure(err error) error {
	switch {
	case IsFull(err), IsBusy(err):
		return err
	case fault.CodeOf(err) != "":
		return &fault.Error{Code: fault.CodeOf(err), Err: err} // the outer message names the file
	case lacksContent(err):
		return &fault.Error{Code: BadBook, Err: err}
	}
	return &fault.Error{Code: Inaccessible, Err: err}
}

// lacksContent reports whether a sound database lacks the tables or the rows that every book has.
func lacksContent(err error) bool {
	if failure, ok := errors.AsType[*sqlite.Error](err); ok {
		code := failure.Code() & primaryCode
		return code == sqlite3.SQLITE_ERROR || code == sqlite3.SQLITE_CONSTRAINT
	}
	return errors.Is(err, sql.ErrNoRows)
}
