package cli

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

const (
	recoverBackup = "'custody recover --backup $backup' brings it back, with your recovery sheet."
	recoverCopy   = "If you have a backup file, 'custody recover --backup FILE' brings it back."
	goOnWithout   = " To go on without it, run 'custody book status --dismiss'."
	moveAway      = " move the book's file away and keep it, and run 'custody book status --dismiss'."
)

var backupAdvice = advice{
	backup.None:     "Choose a folder on another drive with 'custody book backup FOLDER'.",
	backup.Failed:   "Plug in its drive or free some space there, and run 'custody book sync'; 'custody book backup FOLDER' chooses a folder again.",
	backup.TooLarge: "Choose a drive in the format exFAT, NTFS or APFS with 'custody book backup FOLDER'.",
	backup.Stale:    "Run 'custody book sync'.",

	backup.Newer:                 recoverBackup + goOnWithout,
	backup.BookOlder:             recoverBackup + goOnWithout,
	backup.BookOlder + "/none":   recoverCopy + goOnWithout,
	book.Missing:                 recoverBackup + goOnWithout,
	book.Missing + "/none":       recoverCopy + goOnWithout,
	backup.BookDamaged:           recoverBackup + " To go on with an empty book instead," + moveAway,
	backup.BookDamaged + "/none": recoverCopy + " If not," + moveAway,

	dealer.SalesMissing: "Enter each with 'custody sales --edit ITEM --to NAME --price AMOUNT'. " +
		"If nothing else is wrong, 'custody book status --dismiss' takes this out of the inbox.",
}
