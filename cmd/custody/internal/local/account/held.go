package account

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// heldSuffix ends the name of an empty file among the agents' sockets, which stands for a held key.
const heldSuffix = ".held"

// KeyHolder keeps one key open in this process where no agent can start. It forgets the key as an agent would:
// on Agents.Lock by any process, when its time is over, after the computer has slept, and when the key file is removed.
type KeyHolder struct {
	mu              sync.Mutex
	key             *keyfile.Key // guarded by mu, as are the fields below
	marker, keyPath string
	until, checked  time.Time
}

// Run watches the key until ctx ends, and forgets it then. Without Run, each pause counts as sleep.
func (h *KeyHolder) Run(ctx context.Context) {
	for tick := time.Tick(checkEvery); ctx.Err() == nil; {
		select {
		case <-tick:
		case <-ctx.Done():
		}
		h.mu.Lock()
		if h.check(); ctx.Err() != nil {
			h.forget()
		}
		h.mu.Unlock()
	}
}

func (h *KeyHolder) hold(as Agents, key keyfile.Key, keyPath string, until time.Time) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.forget()
	if err := errors.Join(os.MkdirAll(as.dir, 0o700), as.checkDir()); err != nil {
		return err
	}
	marker := filepath.Join(as.dir, as.prefix+rand.Text()+heldSuffix)
	if err := os.WriteFile(marker, nil, 0o600); err != nil {
		return err
	}
	h.key, h.marker, h.keyPath = &key, marker, keyPath
	h.until, h.checked = until, time.Now()
	return nil
}

// open returns the key if it is held. h may be nil.
func (h *KeyHolder) open(public sign.PublicKey) (keyfile.Key, bool) {
	if h == nil {
		return keyfile.Key{}, false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.check(); h.key == nil || h.key.Private.Public().ID() != public.ID() {
		return keyfile.Key{}, false
	}
	return *h.key, true
}

func (h *KeyHolder) check() {
	now := time.Now()
	if h.key != nil && (slept(now.Round(0).Sub(h.checked), now.Sub(h.checked)) || now.After(h.until) || !isFile(h.marker) || !isFile(h.keyPath)) {
		h.forget()
	}
	h.checked = now
}

func (h *KeyHolder) forget() {
	if h.key != nil {
		_ = os.Remove(h.marker) // Agents.Lock may have done so
	}
	h.key = nil
}
