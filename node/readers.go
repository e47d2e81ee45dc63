package node

import (
	"log/slog"
	"maps"
	"os"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/config"
)

// readersLookedAtEvery is how soon a changed file counts.
const readersLookedAtEvery = 100 * time.Millisecond

// readers follows the file: whoever is taken out of it reads no longer. While the file
// cannot be read, nobody in it does. It implements api.Readers.
type readers struct {
	path   string
	now    func() time.Time
	logger *slog.Logger

	mu      sync.Mutex // guards what follows
	looked  time.Time
	seen    fileVersion
	all     []config.Reader
	current map[sign.KeyID]config.Reader // those whose time is not over
	version uint64
}

// fileVersion changes whenever a file does.
type fileVersion struct {
	changed time.Time
	size    int64
	missing bool
}

func newReaders(path string, now func() time.Time, logger *slog.Logger) *readers {
	r := &readers{path: path, now: now, logger: logger, seen: fileVersion{missing: true}, version: 1}
	r.refresh()
	return r
}

// Reader implements api.Readers.
func (r *readers) Reader(key sign.KeyID) (api.Reader, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refresh()
	found, ok := r.current[key]
	return api.Reader{Public: found.Public, Name: found.Name, Staff: found.Staff}, ok
}

// Version implements api.Readers.
func (r *readers) Version() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refresh()
	return r.version
}

// refresh reads the file again if it changed, and drops those whose time is over.
func (r *readers) refresh() {
	now := r.now()
	if r.path == "" || now.Sub(r.looked) < readersLookedAtEvery && !now.Before(r.looked) {
		return
	}
	r.looked = now
	if version := versionOf(r.path); version != r.seen {
		r.seen = version
		var err error
		if r.all, err = config.ReadReaders(r.path); err != nil {
			r.logger.Error("failed to load readers file; all its readers are denied until it is fixed (no restart needed)", "error", err)
		} else {
			r.logger.Info("readers", "file", r.path, "count", len(r.all))
		}
	}
	current := map[sign.KeyID]config.Reader{}
	for _, reader := range r.all {
		if now.Before(reader.Until) {
			current[reader.Public.ID()] = reader
		}
	}
	if !maps.Equal(current, r.current) {
		r.current = current
		r.version++
	}
}

func versionOf(path string) fileVersion {
	info, err := os.Stat(path)
	if err != nil {
		return fileVersion{missing: true}
	}
	return fileVersion{changed: info.ModTime(), size: info.Size()}
}
