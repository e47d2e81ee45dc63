package mailbox

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// FilesOf returns the paths of what a folder has for a party: its book, its mail, and unfinished uploads of either.
// They may be deleted while no Store uses the folder.
func FilesOf(dir string, party ledger.PartyID) (paths []string, err error) {
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	prefix := fmt.Sprintf("%x.", party[:])
	for _, file := range files {
		if strings.HasPrefix(file.Name(), prefix) {
			paths = append(paths, filepath.Join(dir, file.Name()))
		}
	}
	return paths, err
}
