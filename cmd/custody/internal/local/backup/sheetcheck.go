package backup

import (
	"context"
	"encoding/hex"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SheetScopes are the scopes with which the key of a replacement sheet is on the ledger.
const SheetScopes = ledger.ScopeAdminister

// checkSheet returns the key that backups are encrypted to. It fails unless the ledger shows that key to be the one of
// the newest recovery sheet. It first settles an interrupted change of sheets, and it repairs the files of the Sheet.
// The caller holds the lock.
func (k *Keeper) checkSheet(ctx context.Context, s *state) (key sign.PublicKey, err error) {
	if _, err := k.settleSheet(ctx, s); err != nil {
		return key, err
	}
	sheet, err := ReadSheet(k.node.Dir)
	if err != nil {
		return key, err
	}
	keys, err := k.liveKeys(ctx)
	if err != nil {
		return key, err
	}
	var current *custodyv1.KeyView
	for _, view := range keys {
		if sheet.IsCurrent(view) {
			current = view
		}
	}
	if current == nil {
		return key, fault.New(SheetUnusable, "", "the key of your recovery sheet was revoked, so it could not bring a backup back; make a new sheet")
	}
	for _, view := range keys {
		if view.AddedIndex > current.AddedIndex && k.mayBeSheet(view) {
			return key, fault.New(SheetUnusable, "", "your ledger has a key that seems to be of a newer recovery sheet, but this computer has no record "+
				"of that sheet, so that sheet would not open the backup; make a new sheet")
		}
	}
	if sheet != nil {
		if err := sheet.save(k.node.Dir); err != nil {
			return key, err
		}
	}
	return sign.ParsePublicKey(current.Key)
}

func (k *Keeper) liveKeys(ctx context.Context) ([]*custodyv1.KeyView, error) {
	own, err := k.client.GetParty(ctx, k.book.Party, client.Linearizable)
	return own.GetParty().GetKeys(), err
}

// mayBeSheet reports whether a key looks like that of a replacement sheet, and is not known to be something else.
func (k *Keeper) mayBeSheet(view *custodyv1.KeyView) bool {
	if view.Recovery || ledger.Scopes(view.Scopes) != SheetScopes {
		return false
	}
	_, err := os.Stat(otherKeyMark(k.node.Dir, view.KeyId))
	return err != nil
}

// NoteOtherKey is called before a shop adds a key that is not a sheet's. The ledger could not tell the two apart.
func NoteOtherKey(d ownnode.Dir, key sign.KeyID, scopes ledger.Scopes) error {
	if scopes != SheetScopes {
		return nil
	}
	return account.SaveFile(otherKeyMark(d, key[:]), nil)
}

// otherKeyMark returns the path of an empty file. The file is in the identity folder, so that backups have it.
func otherKeyMark(d ownnode.Dir, keyID []byte) string {
	return d.Path(ownnode.IdentityFolder + "/not-a-sheet-" + hex.EncodeToString(keyID))
}
