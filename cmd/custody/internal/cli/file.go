package cli

import (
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

// HashFile gives the SHA-256 of a file.
func HashFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	h := sha256.New()
	_, err = io.Copy(h, f)
	return h.Sum(nil), err
}
