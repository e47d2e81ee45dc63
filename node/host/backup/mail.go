package backup

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
)

// mailPasses bounds how often the folder is listed while it changes.
const mailPasses = 5

// CopyMail copies the objects that the destination lacks, while the node may write to the source. A listing can miss
// a file that is renamed or replaced meanwhile, so it lists the folder again until nothing is left to copy.
func CopyMail(ctx context.Context, from, to string) error {
	from, to = filepath.Join(from, datadir.MailFolder), filepath.Join(to, datadir.MailFolder)
	if _, err := os.Stat(from); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for pass, changed := 0, true; changed && pass < mailPasses; pass++ {
		changed = false
		err := mailbox.EachFile(ctx, from, func(entry fs.DirEntry) error {
			target := filepath.Join(to, entry.Name())
			wanted := mailbox.IsObjectFile(entry.Name()) || mailbox.IsDamagedFile(entry.Name())
			if _, err := os.Lstat(target); err == nil || !wanted {
				return nil
			}
			changed = true
			if _, err := copyFile(filepath.Join(from, entry.Name()), target); !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return errors.Join(keyfile.SyncDir(to), keyfile.SyncDir(filepath.Dir(to)))
}

// CheckMail is mailbox.Check for a data folder or a backup.
func CheckMail(ctx context.Context, dir string) error {
	return mailbox.Check(ctx, filepath.Join(dir, datadir.MailFolder))
}
