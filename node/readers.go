package node

import (
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/host/config"
)

// readersLookedAtEvery is how soon a changed file counts.
const readersLookedAtEvery = 100 * time.Millisecond

// readers follows the file: whoever is taken out of it reads no longer. While the file
// cannot be read, nobody in it does. It implements api.Readers.
type readers struct {
	now    func() time.Time
	logger *slog.Logger

	mu      sync.Mutex // guards what follows
	looked  time.Time
	file    config.ReadersFile
	all     []config.Reader
	problem string                       // of the last read; "" if it succeeded
	current map[sign.KeyID]config.Reader // those whose time is not over
	version uint64
}

func newReaders(path string, now func() time.Time, logger *slog.Logger) *readers {
	r := &readers{file: config.ReadersFile{Path: path}, now: now, logger: logger, version: 1}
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

// refresh reads the file again, and drops those whose time is over.
func (r *readers) refresh() {
	now := r.now()
	if r.file.Path == "" || now.Sub(r.looked) < readersLookedAtEvery && !now.Before(r.looked) {
		return
	}
	r.looked = now
	r.read()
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

// read loads the file, and logs what has changed since the last time.
func (r *readers) read() {
	all, err := r.file.Read()
	var problem string
	if err != nil {
		problem = err.Error()
	}
	switch {
	case problem == r.problem && slices.Equal(all, r.all):
	case err != nil:
		r.logger.Error("failed to load readers file; all its readers are denied until it is fixed (no restart needed)", "error", err)
	default:
		r.logger.Info("readers", "file", r.file.Path, "count", len(all))
	}
	r.all, r.problem = all, problem
}
