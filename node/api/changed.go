package api

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ListChanged reads one chunk of entries, and names the party's items that they changed.
func (s *ledgerService) ListChanged(ctx context.Context, request *custodyv1.ListChangedRequest) (*custodyv1.ListChangedResponse, error) {
	if f := mayList(callerOf(ctx), "party", request.Party); f != nil {
		return nil, f
	}
	c := callerOf(ctx)
	if c.kind == access.Reader {
		c.kind, c.party = access.Member, ledger.PartyID(request.Party)
	}
	response := &custodyv1.ListChangedResponse{}
	err := s.with(ctx, request.Consistency, func(snapshot *store.Snapshot) error {
		response.ReadAt, response.NextIndex = s.readAt(snapshot), snapshot.Size()
		if request.FromIndex >= snapshot.Size() {
			return nil
		}
		entries, next, err := copyEntries(snapshot, request.FromIndex, snapshot.Size())
		response.NextIndex = next
		for _, e := range entries {
			items, err := s.changedBy(snapshot, c, e)
			if err != nil {
				return err
			}
			response.Items = append(response.Items, items...)
		}
		return err
	})
	if err == nil && response.NextIndex < response.ReadAt.Size {
		err = readTurn(ctx, s.config.Shares, false, chunkEntriesMax*share.EntryCost)
	}
	return answer(response, err)
}

func (s *ledgerService) changedBy(snapshot *store.Snapshot, c caller, e rawEntry) (items [][]byte, err error) {
	event, err := eventOf(e.index, e.bytes)
	if event == nil {
		return nil, err
	}
	named := event.Touches()
	var numbers []rules.OutsideID
	for _, id := range claimedBy(event) {
		numbers = append(numbers, rules.OutsideID{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number})
	}
	if amend, _ := event.Body.(*custodyv1.Amend); amend.GetRevision().GetKind() == custodyv1.RevisionKind_REVISION_KIND_UNDO {
		numbers = snapshot.Claims(named[0]) // an undo claims the earlier numbers again, without naming them
	}
	for _, id := range numbers {
		claims, err := snapshot.OutsideClaims(id, ledger.ItemID{}, claimsShown)
		if err != nil {
			return nil, err
		}
		if len(claims) > 1 {
			named = slices.Concat(named, claims)
		}
	}
	if incident, _ := event.Body.(*custodyv1.Incident); incident.GetKind() == custodyv1.IncidentKind_INCIDENT_KIND_STOLEN {
		stolen, _ := snapshot.Item(named[0])
		claims, err := snapshot.SharingNumbers(stolen, claimsShown)
		if err != nil {
			return nil, err
		}
		named = slices.Concat(named, claims)
	}
	for _, item := range named {
		sight, err := sightOfParty(snapshot, c, item)
		if err != nil {
			return nil, err
		}
		changed := e.index <= sight.State
		if v := (viewer{c, snapshot, item, sight}); changed && v.confidential() {
			if changed, err = v.notices(e.index); err != nil {
				return nil, err
			}
		}
		if changed {
			items = append(items, item[:])
		}
	}
	return items, nil
}

// notices reports whether the viewer is told of a change under confidential trade. Asking from an early index must
// not reveal when the goods were traded before it had them.
func (v viewer) notices(index uint64) (bool, error) {
	item, _ := v.snapshot.Item(v.item)
	if index >= item.LastIndex && index >= access.Outermost(v.snapshot, item).LastIndex {
		return true, nil
	}
	past := v.cache.Past(v.snapshot)
	if then := past.Piece(v.item, index); then.Entitled(v.party) || then.Custody.Is(v.party) {
		return true, nil
	}
	return v.shows(index)
}

func claimedBy(event *ledger.Event) (ids []*custodyv1.OutsideId) {
	switch body := event.Body.(type) {
	case *custodyv1.ItemRegister:
		return body.OutsideIds
	case *custodyv1.Amend:
		return body.Goods.GetOutsideIds()
	case *custodyv1.Correct:
		return body.OutsideIds
	case *custodyv1.Transform:
		for _, output := range body.Outputs {
			ids = append(ids, output.OutsideIds...)
		}
	}
	return ids
}
