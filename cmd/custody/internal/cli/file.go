package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"io"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// WriteNew writes a file that must not exist, whole or not at all.
func WriteNew(path string, content []byte) error {
	return keyfile.StreamNew(path, 0o644, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// MustBeNew refuses a file that exists or cannot be made, before anything is asked or sent.
func MustBeNew(path string) error { return account.MustBeNew(path) }

// HashFile gives the SHA-256 of a file of any size. It stops when the command is interrupted.
func (a *App) HashFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	// Closing the file also ends a read that waits for a pipe.
	defer context.AfterFunc(a.Context(), func() { f.Close() })()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return nil, cmp.Or(a.Context().Err(), err)
	}
	return h.Sum(nil), nil
}

// IsLargerThan reports whether a file is known to have more than so many bytes, without reading the file.
func IsLargerThan(path string, bytesMax int64) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() > bytesMax
}
