package api

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AnswerLink returns what a share link shows: the file of a signed summary, of at most the given version. A link never
// shows entries, because those name earlier owners. The error is access.ErrNotShared or access.ErrLateNews, or says why
// the node cannot answer now.
func (s *Server) AnswerLink(ctx context.Context, link ledger.ShareLink, version uint8) ([]byte, error) {
	if !s.service.isValid(link) {
		return nil, access.ErrNotShared
	}
	ctx, cancel := context.WithTimeout(ctx, s.config.CallTimeMax)
	defer cancel()
	defer context.AfterFunc(s.guard.stop, cancel)()

	var subject *custodyv1.SummarySubject
	var size uint64
	err := s.service.with(ctx, nil, func(snapshot *store.Snapshot) (err error) {
		size = snapshot.Size()
		subject, err = s.service.linkSubject(snapshot, link)
		return err
	})
	if err != nil {
		return nil, err
	}
	return s.service.summaryFile(ctx, subject, size, uint32(version))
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
		goods, err := s.linked(snapshot, link)
		if errors.Is(err, access.ErrNotShared) {
			return nil
		}
		if err != nil {
			return err
		}
		alerts, err := access.Alerts(snapshot, goods.item, goods.sight)
		response.Claims = 1
		response.Stolen = slices.Contains(alerts, "stolen") || slices.Contains(alerts, "stolen-number")
		response.Lost = slices.Contains(alerts, "lost")
		return err
	})
	return answer(response, err)
}

// tokenSubject is linkSubject for a gRPC call.
func (s *ledgerService) tokenSubject(snapshot *store.Snapshot, token string) (*custodyv1.SummarySubject, error) {
	link, err := ledger.ParseShareLink(token)
	if err != nil || !s.isValid(link) {
		return nil, notFound("link", "link", snapshot)
	}
	subject, err := s.linkSubject(snapshot, link)
	if errors.Is(err, access.ErrNotShared) {
		return nil, notFound("link", "link", snapshot)
	}
	return subject, err
}

// linkSubject returns what a link's summary is about. A former owner's link stays with the goods that it sold, even
// if it holds them again or is offered a part of them.
func (s *ledgerService) linkSubject(snapshot *store.Snapshot, link ledger.ShareLink) (*custodyv1.SummarySubject, error) {
	goods, err := s.linked(snapshot, link)
	if err != nil {
		return nil, err
	}
	party, item, sight := goods.signer, goods.item, goods.sight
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

// linkedGoods is the item of a link, and how much the link's signer may show of the item.
type linkedGoods struct {
	signer ledger.PartyID
	item   rules.Item
	sight  access.Sight
}

// linked returns the goods of a link, or access.ErrNotShared.
func (s *ledgerService) linked(snapshot *store.Snapshot, link ledger.ShareLink) (linkedGoods, error) {
	key, known := snapshot.Key(link.Key.ID())
	item, exists := snapshot.Item(link.Item)
	if !known || !exists || key.Recovery || key.Scopes&ledger.ScopesAll == 0 {
		return linkedGoods{}, access.ErrNotShared
	}
	sight, err := s.linkSight(snapshot, key, item)
	if err != nil {
		return linkedGoods{}, err
	}
	if sight.History == 0 {
		return linkedGoods{}, access.ErrNotShared
	}
	return linkedGoods{signer: key.Party, item: item, sight: sight}, nil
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
