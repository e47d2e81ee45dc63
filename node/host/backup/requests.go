package backup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// CopyRequests copies the folder of requests for admission, if there is one, while the node may write to it. The list
// comes first: a node writes a request before the list names it.
func CopyRequests(from, to string) error {
	from, to = filepath.Join(from, datadir.RequestsFolder), filepath.Join(to, datadir.RequestsFolder)
	_, err := os.Stat(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = os.MkdirAll(to, 0o700)
	}
	if err != nil {
		return err
	}
	for _, ending := range []string{".json", ".request"} {
		entries, err := os.ReadDir(from) // again, for requests that came before the list was copied
		if err != nil {
			return err
		}
		for _, entry := range entries {
			if strings.HasPrefix(entry.Name(), ".") || filepath.Ext(entry.Name()) != ending {
				continue
			}
			_, err := copyFile(filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name()))
			if err != nil && !errors.Is(err, fs.ErrNotExist) { // it was forgotten meanwhile
				return err
			}
		}
	}
	return errors.Join(keyfile.SyncDir(to), keyfile.SyncDir(filepath.Dir(to)))
}
