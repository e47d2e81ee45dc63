package mailbox

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
)

// LastBackup returns when the newest part of a party's book was stored, in Unix milliseconds, or 0 if there is none.
func (s *Store) LastBackup(ctx context.Context, party ledger.PartyID) (storedMs int64, err error) {
	err = s.with(ctx, party, false, func(b *box) error {
		for _, o := range b.objects {
			if o.kind() == book {
				storedMs = max(storedMs, o.storedMs)
			}
		}
		return nil
	})
	return storedMs, err
}
