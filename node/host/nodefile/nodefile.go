// Package nodefile has the file operations that a node's identity folder and data folder share.
package nodefile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// SmallBytesMax is far above any configuration, key or note of a node.
const SmallBytesMax = 64 << 10

// ReadProofs skips files that cannot be read.
func ReadProofs(paths ...string) (proofs [][]byte) {
	for _, path := range paths {
		if proof, err := keyfile.ReadLimited(path, bundle.BytesMax); err == nil {
			proofs = append(proofs, proof)
		}
	}
	return proofs
}

// MakeEmptyFolder makes a folder, or takes an empty one.
func MakeEmptyFolder(dir string, mode fs.FileMode) error {
	if err := os.MkdirAll(dir, mode); err != nil {
		return err
	}
	names, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	if len(names) > 0 {
		return fmt.Errorf("%s is not empty: it holds %s", dir, names[0].Name())
	}
	return keyfile.SyncDir(filepath.Dir(dir))
}

// EncodeJSON returns indented JSON, for a file that people read too.
func EncodeJSON(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(v)
	return b.Bytes(), err
}

// ReadResolution reads a resolution file, such as a recovery record.
func ReadResolution(path string) (ledger.Resolution, error) {
	b, err := keyfile.ReadText(path, ledger.ResolutionFileBytesMax)
	if err != nil {
		return ledger.Resolution{}, err
	}
	resolution, _, err := ledger.ParseResolutionFile(b)
	if err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return resolution, err
}

// RenameSynced is durable on return.
func RenameSynced(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return errors.Join(keyfile.SyncDir(filepath.Dir(to)), keyfile.SyncDir(filepath.Dir(from)))
}

// Exists also returns true if it cannot tell, so that the next operation on the path reports why.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// ReadMarker reads a small file whose presence can forbid the node to run. Only a missing file counts as absent.
func ReadMarker(path string) (content []byte, isThere bool, err error) {
	content, err = keyfile.ReadLimited(path, SmallBytesMax)
	if errors.Is(err, fs.ErrNotExist) && !Exists(path) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, fmt.Errorf("cannot tell whether the node may run: %w", err)
	}
	return content, true, nil
}
