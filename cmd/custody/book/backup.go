package book

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"filippo.io/age"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Backup writes the book as of one moment to a new file, encrypted in the format of age.
func (b *Book) Backup(path string, to age.Recipient) error {
	return withTemporary(b.Path, func(plain *os.File) error {
		if _, err := b.db.Exec(`VACUUM INTO ?`, plain.Name()); err != nil {
			return b.failed(err)
		}
		return withTemporary(path, func(sealed *os.File) error {
			w, err := age.Encrypt(sealed, to)
			if err != nil {
				return err
			}
			if _, err = io.Copy(w, plain); err != nil {
				return err
			}
			if err := w.Close(); err != nil {
				return err
			}
			return publish(sealed, path)
		})
	})
}

// Restore adds to the book what a backup has and it lacks. Of an item that both have, the later
// change counts, and an empty field never replaces a filled one.
func (b *Book) Restore(backup io.Reader, with age.Identity) error {
	return withTemporary(b.Path, func(plain *os.File) error {
		r, err := age.Decrypt(backup, with)
		if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
			return errors.New("wrong passphrase: a backup has the one that your key had when it was made")
		}
		if err == nil {
			_, err = io.Copy(plain, r)
		}
		if err != nil {
			return fmt.Errorf("this is no backup of a private book, or it is damaged: %w", err)
		}
		other, err := Open(plain.Name(), b.Owner)
		if err != nil {
			return fmt.Errorf("the backup: %w", cmp.Or(errors.Unwrap(err), err))
		}
		if err := other.Close(); err != nil {
			return err
		}
		return b.merge(plain.Name())
	})
}

// withTemporary gives use an empty file beside path that only its user can read.
func withTemporary(path string, use func(*os.File) error) error {
	file, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	return use(file)
}

// publish renames rather than links: a backup may go to a USB stick, which has no links.
func publish(file *os.File, path string) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s: %w", path, fs.ErrExist)
	}
	if err := errors.Join(file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return err
	}
	return keyfile.SyncDir(filepath.Dir(path))
}
