// Package auditortest makes up ledgers for the tests of auditors.
package auditortest

import (
	"context"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/export"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// World is a made-up ledger under rules version 2, with three nodes and one dealer.
type World struct {
	*ledgertest.Ledger
	T      *testing.T
	Dealer *ledgertest.Actor
}

// New founds a world.
func New(t *testing.T) World {
	w := World{Ledger: ledgertest.New(t, 3), T: t}
	w.Activate()
	w.Dealer = w.Admit(w.Founders[0], custodyv1.Role_ROLE_RETAILER)
	return w
}

// Copy returns a world with the same history, which goes its own way from here.
func (w World) Copy() World {
	w.Ledger = w.Fork(w.T)
	return w
}

// Grown returns a later copy with more entries. Copies that wait for different times are different histories.
func (w World) Grown(entries int, wait time.Duration) World {
	w = w.Copy()
	w.Wait(wait)
	for range entries {
		w.Stone()
	}
	return w
}

// Stone has the dealer register a stone, which is one entry.
func (w World) Stone() ledger.ItemID { return w.Register(w.Dealer, ledgertest.Stone()) }

// Entries implements export.Source.
func (w World) Entries(_ context.Context, from, to uint64, use func(uint64, []byte) error) (err error) {
	for ; from < to && err == nil; from++ {
		err = use(from, w.Ledger.Entries[from])
	}
	return err
}

// Export writes the whole ledger into a folder under a final checkpoint, and returns the folder.
func (w World) Export(folder string) (string, error) {
	_, err := export.Write(w.T.Context(), export.Config{Folder: folder, Genesis: w.File, Note: w.Note().Encode(), Source: w})
	return folder, err
}

// Exported returns a new folder with the ledger's export.
func (w World) Exported() string {
	w.T.Helper()
	folder, err := w.Export(w.T.TempDir())
	if err != nil {
		w.T.Fatal(err)
	}
	return folder
}

// Source returns a new export as the source of an audit.
func (w World) Source() audit.CheckpointSource {
	w.T.Helper()
	folder, err := audit.OpenTiles(w.Exported())
	if err != nil {
		w.T.Fatal(err)
	}
	w.T.Cleanup(func() { folder.Close() })
	return folder
}
