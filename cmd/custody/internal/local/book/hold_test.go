package book

import (
	"fmt"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/ledger"
)

// TestHeldReadsSeeEveryCommit reads each value right after this book, or another program, has written it.
func TestHeldReadsSeeEveryCommit(t *testing.T) {
	b := open(t, Owner{})
	other, err := Open(b.Path, Owner{})
	must(t, err)
	defer other.Close()
	release := b.HoldReads()
	var group errgroup.Group
	for n, writer := range []*Book{b, other} {
		group.Go(func() error {
			party := ledger.PartyID{byte(n)}
			for round := range 20 {
				name := fmt.Sprint("Example ", round)
				if err := PartyName.Set(writer, party, name); err != nil {
					return err
				}
				if got, err := PartyName.Get(b, party); err != nil || got != name {
					return fmt.Errorf("writer %d has written %q, and the book reads %q: %v", n, name, got, err)
				}
			}
			return nil
		})
	}
	must(t, group.Wait(), b.Check())
	release()
	if inUse := b.db.Stats().InUse; inUse != 0 {
		t.Errorf("%d connections are still held", inUse)
	}
}
