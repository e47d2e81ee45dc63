package mailbox

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
)

// LastBackup returns when the newest part of a party's book was stored, in Unix milliseconds, or 0 if there is none.
func (s *Store) LastBackup(ctx context.Context, party ledger.PartyID) (storedMs int64, err error) {
	found, err := s.currentOutline(ctx, party)
	return found.newestBookMs, err
}
