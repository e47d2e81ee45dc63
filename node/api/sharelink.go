package api

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/node/access"
)

// AnswerLink gives what a share link shows, by the code that answers its signer's own
// GetBundle. The error is access.ErrNotShared, or says why the node cannot answer now.
func (s *Server) AnswerLink(ctx context.Context, link ledger.ShareLink) (*access.Shared, error) {
	if time.Now().Unix() >= int64(link.Expires) || link.Verify(s.config.Ledger) != nil {
		return nil, access.ErrNotShared
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.CallTimeMax)
	defer cancel()
	defer context.AfterFunc(s.guard.stop, cancel)()

	var w wanted
	var shared access.Shared
	err := s.service.with(ctx, nil, func(snapshot *store.Snapshot) (err error) {
		shared.Alerts, err = s.service.addLinked(ctx, snapshot, link, &w)
		return err
	})
	switch {
	case hidden(err):
		return nil, access.ErrNotShared
	case err != nil:
		return nil, err
	case s.config.StatementSigner == nil:
		shared.Bundle, err = s.service.proveLost(ctx, w.items, &w)
	default:
		shared.Bundle, err = s.service.makeBundle(ctx, &w)
	}
	return answer(&shared, err)
}

// addLinked wants the item of a link and what is set in it, as the link's signer sees them.
func (s *ledgerService) addLinked(ctx context.Context, snapshot *store.Snapshot, link ledger.ShareLink, w *wanted) (alerts []string, err error) {
	key, _ := snapshot.Key(link.Key.ID())
	verified := func(sign.PublicKey) error { return nil } // by AnswerLink, before it cost a read
	signer, f := callerWithKey(snapshot, key.Party, link.Key.ID(), verified)
	if f != nil {
		return nil, access.ErrNotShared
	}
	ctx = context.WithValue(ctx, callerKey{}, signer)
	item, sight, err := itemFor(ctx, snapshot, link.Item[:], "item")
	if err != nil {
		return nil, err
	}
	piece, err := s.seenItem(snapshot, item, sight)
	if err != nil {
		return nil, err
	}
	w.least = snapshot.Policy().Since + 1
	ids := append([]ledger.ItemID{item.ID}, piece.matter.Children...)
	for _, id := range ids[:min(len(ids), bundleItemsMax)] {
		if err := w.add(ctx, snapshot, id); err == nil {
			w.items = append(w.items, id)
		} else if id == item.ID || !hidden(err) {
			return nil, err
		}
	}
	return access.Alerts(snapshot, item, sight), nil
}

// hidden tells whether an error says that the caller may not have something.
func hidden(err error) bool {
	f, ok := errors.AsType[*fault](err)
	return ok && (f.code == codes.NotFound || f.code == codes.PermissionDenied)
}
