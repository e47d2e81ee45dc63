package backup

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/mailbox"
)

// MailFolder, in a data folder and in a backup, has the members' encrypted books and mail. No other node has them.
const MailFolder = "mail"

// mailPasses bounds how often the folder is listed while it changes.
const mailPasses = 5

// CopyMail copies the objects that the destination lacks, while the node may write to the source. If one vanishes,
// it lists the folder again, so that the copy has whatever replaced it.
func CopyMail(ctx context.Context, from, to string) error {
	from, to = filepath.Join(from, MailFolder), filepath.Join(to, MailFolder)
	if _, err := os.Stat(from); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for pass, changed := 0, true; changed && pass < mailPasses; pass++ {
		entries, err := os.ReadDir(from)
		if err != nil {
			return err
		}
		changed = false
		for _, entry := range entries {
			if err := ctx.Err(); err != nil {
				return err
			}
			target := filepath.Join(to, entry.Name())
			wanted := mailbox.IsObjectFile(entry.Name()) || mailbox.IsDamagedFile(entry.Name())
			if _, err := os.Lstat(target); err == nil || !wanted {
				continue
			}
			switch _, err := copyFile(filepath.Join(from, entry.Name()), target); {
			case errors.Is(err, fs.ErrNotExist):
				changed = true
			case err != nil:
				return err
			}
		}
	}
	return errors.Join(keyfile.SyncDir(to), keyfile.SyncDir(filepath.Dir(to)))
}

// CheckMail is mailbox.Check for a data folder or a backup.
func CheckMail(ctx context.Context, dir string) error {
	return mailbox.Check(ctx, filepath.Join(dir, MailFolder))
}
