package mail

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	scopesSuffix = ".scopes"
	// scopesTimeout bounds the wait for a node before an edit that otherwise needs none.
	scopesTimeout = 3 * time.Second
)

// scopes caches what the party's keys may do. Those of this computer are also in a file, for offline edits.
type scopes struct {
	load        sync.Once
	own         atomic.Uint32 // zero if unknown
	anyReadOnly atomic.Bool
}

func errReadOnly() error {
	return fault.New(ReadOnly, "", "this computer may only read; make the change on another one, or ask the owner")
}

func errReadOnlySigner() error {
	return fault.New(ReadOnly, "", "it is signed by a computer that may only read")
}

func scopesPath(dir string, key sign.KeyID) string {
	return filepath.Join(dir, key.String()+scopesSuffix)
}

func savedScopes(dir string, key sign.KeyID) ledger.Scopes {
	text, _ := os.ReadFile(scopesPath(dir, key)) // without it, a node is asked
	saved, _ := ledger.ParseScopes(string(text))
	return saved
}

// SaveScopes stores the scopes of a computer's key in dir, so that CheckWrite needs no node.
func SaveScopes(dir string, key sign.KeyID, s ledger.Scopes) error {
	if savedScopes(dir, key) == s {
		return nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return keyfile.Write(scopesPath(dir, key), []byte(s.String()), 0o600)
}

func (b *Box) noteScopes(own *custodyv1.PartyView) {
	anyReadOnly := false
	for _, k := range own.Keys {
		s := ledger.Scopes(k.Scopes)
		anyReadOnly = anyReadOnly || s == ledger.ScopeRead
		if bytes.Equal(k.KeyId, b.config.Key[:]) && b.scopes.own.Swap(k.Scopes) != k.Scopes {
			_ = SaveScopes(b.config.Dir, b.config.Key, s) // or the next process asks again
		}
	}
	b.scopes.anyReadOnly.Store(anyReadOnly)
}

// CheckWrite returns ReadOnly if this computer's key may only read. It asks a node if the key's scopes are unknown,
// and returns nil if none answers or b is nil. An error of Config.CheckInUse comes first.
func (b *Box) CheckWrite() error {
	if b == nil {
		return nil
	}
	if b.config.CheckInUse != nil {
		if err := b.config.CheckInUse(); err != nil {
			return err
		}
	}
	b.scopes.load.Do(func() {
		b.scopes.own.CompareAndSwap(0, uint32(savedScopes(b.config.Dir, b.config.Key)))
		if b.scopes.own.Load() != 0 {
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), scopesTimeout)
		defer cancel()
		if response, err := b.config.Client.GetParty(ctx, b.config.Party, client.Stale); err == nil {
			b.noteScopes(response.Party)
		}
	})
	if ledger.Scopes(b.scopes.own.Load()) == ledger.ScopeRead {
		return errReadOnly()
	}
	return nil
}

// HasReadOnlyKey reports whether the party had a read-only key at the last call of Audience.
func (b *Box) HasReadOnlyKey() bool { return b.scopes.anyReadOnly.Load() }
