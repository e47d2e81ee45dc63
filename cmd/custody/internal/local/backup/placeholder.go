package backup

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// placeholderOf returns the path of what iCloud leaves behind, up to macOS 13, when it keeps a file only in the cloud.
func placeholderOf(path string) string {
	return filepath.Join(filepath.Dir(path), "."+filepath.Base(path)+".icloud")
}

// OffloadedIn returns the paths of the backups for which a folder has only a placeholder.
func OffloadedIn(folder string) (paths []string) {
	entries, _ := os.ReadDir(folder) // listing the backups reports the error
	for _, entry := range entries {
		name := strings.TrimSuffix(strings.TrimPrefix(entry.Name(), "."), ".icloud")
		path := filepath.Join(folder, name)
		if !strings.HasSuffix(name, extension) || filepath.Base(placeholderOf(path)) != entry.Name() {
			continue
		}
		if _, err := os.Stat(path); err != nil {
			paths = append(paths, path)
		}
	}
	return paths
}

func offloadedError(paths []string) error {
	const shownMax = 5
	return fault.New(Offloaded, "", "your latest records may be in a backup that is only in iCloud, and not on this computer yet: %s",
		words.Some(paths, shownMax, "and"))
}
