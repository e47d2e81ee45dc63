package mail

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/keylog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// KeyLog returns the computer's memory of its party's keys. A key that it knows as revoked gets nothing encrypted to
// it, and what that key stores later is refused, whatever the ledger says.
func (b *Box) KeyLog() keylog.Log {
	if b == nil {
		return keylog.Log{}
	}
	return keylog.Log{Dir: filepath.Join(b.config.Dir, "keys"), Own: b.config.Key}
}

// dropRevoked removes from a view the keys that are known to be revoked.
func (b *Box) dropRevoked(party *custodyv1.PartyView) {
	if party == nil {
		return
	}
	party.Keys = slices.DeleteFunc(party.Keys, func(view *custodyv1.KeyView) bool {
		key, err := sign.ParsePublicKey(view.Key)
		if err != nil {
			return false
		}
		_, revoked := b.KeyLog().Revocation(key.ID())
		return revoked
	})
}

// Signer returns the key behind a message.
func (m *Message) Signer() sign.KeyID { return m.envelope.Certificate.Key.ID() }

// checkNotRevived refuses an object that was stored after its signer was known to be revoked.
func (b *Box) checkNotRevived(m *Message, object *custodyv1.MailObject) error {
	change, revoked := b.KeyLog().Revocation(m.Signer())
	if revoked && time.UnixMilli(int64(object.GetStoredMs())).After(change.Known) {
		return fault.New(ReadOnly, "", "it was stored by a computer that had been removed")
	}
	return nil
}

// SavedScopes returns the scopes of this computer's key, or zero if they are unknown. It asks no node.
func (b *Box) SavedScopes() ledger.Scopes { return savedScopes(b.config.Dir, b.config.Key) }
