package cli

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// WriteDeclaration writes the files of a declaration into a new folder, and leaves none if it fails.
func WriteDeclaration(folder string, p *declaration.Proof) error {
	if err := os.Mkdir(folder, 0o755); err != nil {
		return err
	}
	for _, name := range declaration.Files {
		if err := keyfile.StreamNew(filepath.Join(folder, name), 0o644, func(w io.Writer) error { return p.Write(w, name) }); err != nil {
			return errors.Join(err, os.RemoveAll(folder))
		}
	}
	return nil
}
