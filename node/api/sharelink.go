package api

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/node/access"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AnswerLink gives what a share link shows, by the code that answers its signer's own
// GetBundle. Its summary has at most the given version. The error is access.ErrNotShared or access.ErrLateNews, or says why the node cannot answer now.
func (s *Server) AnswerLink(ctx context.Context, link ledger.ShareLink, version uint8) (*access.Shared, error) {
	if !s.service.isValid(link) {
		return nil, access.ErrNotShared
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.CallTimeMax)
	defer cancel()
	defer context.AfterFunc(s.guard.stop, cancel)()

	var w wanted
	var size uint64
	var shared access.Shared
	err := s.service.with(ctx, nil, func(snapshot *store.Snapshot) (err error) {
		size = snapshot.Size()
		shared.Alerts, err = s.service.addLinked(snapshot, link, &w)
		return err
	})
	if err != nil {
		return nil, err
	}
	err = s.service.proveLinked(ctx, &w, size, &shared)
	if err != nil && !leavesSummary(err) {
		return nil, err
	}
	if shared.Bundle != nil { // the page can do without a summary, and its headline then says what is missing
		ctx, cancel = context.WithTimeout(ctx, linkListsPatience)
		defer cancel()
	}
	if shared.Summary, err = s.service.summaryFile(ctx, w.summary, size, uint32(version)); err != nil && shared.Bundle != nil && err != access.ErrLateNews {
		s.config.Logger.Debug("failed to get the summary for a share link", "error", err)
		err = nil
	}
	return answer(&shared, err)
}

// leavesSummary reports whether a link still shows its summary after its bundle has failed with an error.
func leavesSummary(err error) bool {
	f, ok := errors.AsType[*fault](err)
	if !ok {
		return false
	}
	return f == errConfidential || f == errMadeAfterSale || f.reason == ledger.TooLarge
}

// proveLinked adds a link's bundle and its advisory lists.
func (s *ledgerService) proveLinked(ctx context.Context, w *wanted, size uint64, shared *access.Shared) error {
	err := s.with(ctx, stale, func(snapshot *store.Snapshot) error { return w.reader.check(ctx, snapshot, w.subjects) })
	switch {
	case err != nil:
	case s.config.StatementSigner == nil:
		shared.Bundle, err = s.proveLost(ctx, w.items, w)
	default:
		shared.Bundle, err = s.makeBundle(ctx, w)
	}
	if err != nil || s.config.Advisories == nil {
		return err
	}
	// Without lists the page still shows the record, and says that it is not the whole story.
	if shared.Advisories, err = s.advisoriesBeside(ctx, shared.Bundle, size); err != nil {
		s.config.Logger.Debug("failed to get advisories for a share link", "error", err)
	}
	return nil
}

func (s *ledgerService) isValid(link ledger.ShareLink) bool {
	return time.Now().Unix() < int64(link.Expires) && link.Verify(s.config.Ledger) == nil
}

// findLinked answers FindClaim about a link, with less than its page shows to anybody.
func (s *ledgerService) findLinked(ctx context.Context, request *custodyv1.FindClaimRequest) (*custodyv1.FindClaimResponse, error) {
	response := &custodyv1.FindClaimResponse{}
	link, err := ledger.ParseShareLink(request.Link)
	if err != nil || !s.isValid(link) {
		return response, nil
	}
	err = s.with(ctx, request.Consistency, func(snapshot *store.Snapshot) error {
		response.ReadAt = s.readAt(snapshot)
		alerts, err := s.addLinked(snapshot, link, &wanted{})
		if errors.Is(err, access.ErrNotShared) {
			return nil
		}
		response.Claims = 1
		response.Stolen = slices.Contains(alerts, "stolen") || slices.Contains(alerts, "stolen-number")
		response.Lost = slices.Contains(alerts, "lost")
		return err
	})
	return answer(response, err)
}

// linkedItems returns what GetBundle proves for the token of a link.
func (s *ledgerService) linkedItems(ctx context.Context, token string) (*wanted, error) {
	w := &wanted{}
	err := s.with(ctx, nil, func(snapshot *store.Snapshot) error {
		if err := s.addToken(snapshot, token, w); err != nil {
			return err
		}
		return w.reader.check(ctx, snapshot, w.subjects)
	})
	return answer(w, err)
}

// addToken is addLinked for a gRPC call.
func (s *ledgerService) addToken(snapshot *store.Snapshot, token string, w *wanted) error {
	link, err := ledger.ParseShareLink(token)
	if err != nil || !s.isValid(link) {
		return notFound("link", "link", snapshot)
	}
	if _, err = s.addLinked(snapshot, link, w); errors.Is(err, access.ErrNotShared) {
		return notFound("link", "link", snapshot)
	}
	return err
}

// linkSubject returns what a link's summary is about. A former owner's link stays with the goods that it sold, even
// if it holds them again or is offered a part of them.
func linkSubject(snapshot *store.Snapshot, party ledger.PartyID, item rules.Item, sight access.Sight) (*custodyv1.SummarySubject, error) {
	if !access.SoldBy(access.Outermost(snapshot, item), party) {
		sight.State = sight.History
	}
	subject := access.SummarySubject(snapshot, party, item, sight)
	if !subject.Portion {
		return subject, nil
	}
	had, err := snapshot.Had(party, item.ID)
	if had.Owned != 0 {
		subject = access.SummarySubject(snapshot, party, item, upTo(had.Owned))
	}
	return subject, err
}

// addLinked adds the item of a link and what is set in it, and returns today's alerts.
func (s *ledgerService) addLinked(snapshot *store.Snapshot, link ledger.ShareLink, w *wanted) ([]string, error) {
	key, known := snapshot.Key(link.Key.ID())
	item, exists := snapshot.Item(link.Item)
	if !known || !exists || key.Recovery || key.Scopes&ledger.ScopesAll == 0 {
		return nil, access.ErrNotShared
	}
	sight, err := s.linkSight(snapshot, key, item)
	if err != nil {
		return nil, err
	}
	if sight.History == 0 {
		return nil, access.ErrNotShared
	}
	piece, err := s.seenItem(snapshot, item, upTo(sight.History))
	if err != nil {
		return nil, err
	}
	if w.summary, err = linkSubject(snapshot, key.Party, item, sight); err != nil {
		return nil, err
	}
	w.reader = clearance{caller: s.guard.member(key.Party), link: true}
	w.least = snapshot.Policy().Since + 1
	ids := append([]ledger.ItemID{item.ID}, piece.matter.Children...)
	for _, id := range ids[:min(len(ids), bundleItemsMax)] {
		part, _ := snapshot.Item(id)
		if id != item.ID && piece.Status == rules.Consumed {
			break // its parts have gone their own ways
		}
		if err := w.addSeen(snapshot, part, sight); err != nil {
			return nil, err
		}
		w.items = append(w.items, id)
	}
	return access.Alerts(snapshot, item, sight)
}

// linkSight returns how much of an item the links of a key show. Once the key or the membership has ended, that is
// only what the party had sold to a consumer by then: a link has no signing time, so anything more would let a
// former clerk publish the stock.
func (s *ledgerService) linkSight(snapshot *store.Snapshot, key rules.Key, item rules.Item) (access.Sight, error) {
	party, _ := snapshot.Party(key.Party)
	if key.Live() && !suspended(snapshot, party) {
		return sightOfParty(snapshot, s.guard.member(party.ID), item.ID)
	}
	// A suspended party cannot sell, so only a revocation sets a limit.
	sale, err := s.consumerSale(snapshot, party.ID, item, min(key.Revoked, snapshot.Size()))
	if err != nil || sale == 0 || key.Live() {
		return upTo(sale), err
	}
	event, err := s.eventAt(snapshot, key.Revoked)
	if err != nil {
		return access.Sight{}, err
	}
	revocation, _ := event.Body.(*custodyv1.KeyRevoke) // nil if an association replaced the keys
	if revocation.GetReason() == custodyv1.RevokeReason_REVOKE_REASON_COMPROMISED {
		return access.Sight{}, nil
	}
	return upTo(sale), nil
}

// consumerSale returns the index of the last entry before end by which a party sold an item to a consumer, alone
// or in the piece that it was set in at end. It returns 0 if there is none.
func (s *ledgerService) consumerSale(snapshot *store.Snapshot, party ledger.PartyID, item rules.Item, end uint64) (uint64, error) {
	var sale, saleBefore, transformed uint64
	err := snapshot.ItemEntries(item.ID, 0, func(index uint64, entry []byte) (bool, error) {
		event, err := eventOf(index, entry)
		if event == nil || index >= end {
			return false, err
		}
		switch body := event.Body.(type) {
		case *custodyv1.Release:
			saleBefore = sale
			if event.Party == party && body.Reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
				sale = index
			}
		case *custodyv1.Reenter:
			if body.NeverLeft {
				sale = saleBefore
			}
		case *custodyv1.Transform:
			transformed = index
		}
		return true, nil
	})
	if err != nil || transformed <= sale {
		return sale, err
	}
	then, err := s.seenItem(snapshot, item, upTo(transformed))
	if err != nil || !then.Set() {
		return sale, err
	}
	piece, _ := snapshot.Item(then.Within)
	withPiece, err := s.consumerSale(snapshot, party, piece, end)
	if withPiece > transformed {
		return withPiece, err
	}
	return sale, err
}

func upTo(index uint64) access.Sight { return access.Sight{State: index, History: index} }
