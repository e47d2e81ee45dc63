package mailbox

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// FilesOf returns the paths of what a folder has for a party: its book, its mail, and unfinished uploads of either.
// They may be deleted while no Store uses the folder.
func FilesOf(dir string, party ledger.PartyID) (paths []string, err error) {
	prefix := fmt.Sprintf("%x.", party[:])
	err = EachFile(context.Background(), dir, func(file fs.DirEntry) error {
		if strings.HasPrefix(file.Name(), prefix) {
			paths = append(paths, filepath.Join(dir, file.Name()))
		}
		return nil
	})
	slices.Sort(paths)
	return paths, err
}
