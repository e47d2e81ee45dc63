package cli

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"syscall"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const distrustNode = "Keep this message, do not trust that node's answers, and ask another association's node: 'custody audit --node ...' finds out more."

var bookAdvice = advice{
	book.ForeignJournal: ": say --journal FILE",
	book.NoSharedSecret: "; use 'custody book backup' and 'custody book restore'",
	book.DamagedValue:   "Bring a copy of your private book back with 'custody book restore'.",
}

// stepForError returns the next step after an error of the system or a library, or "".
func stepForError(err error) string {
	is := func(targets ...error) bool {
		return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
	}
	switch {
	case is(keyfile.ErrPassphrase):
		return "Try again. If you have forgotten it, 'custody recover' makes a new key from the recovery key on paper " +
			"('custody key restore' is its first step alone)."
	case book.IsFull(err), is(syscall.ENOSPC, syscall.EDQUOT, syscall.EFBIG):
		return "The disk is full or failing. Your private book is as it was; free some space and run the command again."
	case book.IsBusy(err):
		return "Another program is using your private book. Close it, and run the command again."
	case is(fs.ErrNotExist, syscall.EISDIR, syscall.ENOTDIR):
		return "Check the name of the file, and the folder that you are in."
	case is(fs.ErrPermission, syscall.EROFS):
		return "Choose a file or folder that your user may use."
	case is(fs.ErrExist):
		return "Name a new file; nothing is overwritten."
	case is(client.ErrTampered, proof.ErrInconsistent):
		return distrustNode
	case is(context.Canceled):
		return "Run the command again when you are ready."
	case is(enroll.ErrNoInvitation, enroll.ErrDamagedInvitation):
		return enrollAdvice[enroll.NotAnInvitation]
	case is(dealer.ErrDraft, enroll.ErrRequest):
		return "Ask whoever sent the file to make it again."
	case is(proof.ErrForeign, proof.ErrDamaged):
		return "Export into a new, empty folder, and keep this one as it is."
	}
	return ""
}
