package registry

import (
	"bytes"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ItemOutside is the code of an attempt to reclaim goods from somebody outside the ledger.
const ItemOutside fault.Code = "item-outside"

// Stake is one owner's part of an item, relative to the sum of all parts.
type Stake struct {
	Owner ledger.PartyID
	Parts uint32
}

// PlanStakes plans who owns how much of an item; the managing owner comes first. All old and new owners sign.
func (s *Reports) PlanStakes(ctx context.Context, t stock.Target, stakes []Stake) (*planning.Plan, error) {
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	body := &custodyv1.Share{Item: p.Ref()}
	var signers []ledger.PartyID
	for _, stake := range stakes {
		body.Owners = append(body.Owners, &custodyv1.TitlePart{Party: stake.Owner[:], Parts: stake.Parts})
		signers = append(signers, stake.Owner)
	}
	for _, share := range p.Goods.Raw().View.GetTitle().GetShares() {
		if owner := share.GetOwner().GetParty(); len(owner) > 0 && !slices.Contains(signers, wire.PartyID(owner)) {
			body.Leaving = append(body.Leaving, owner)
		}
	}
	slices.SortFunc(body.Leaving, bytes.Compare)
	for _, owner := range body.Leaving {
		signers = append(signers, wire.PartyID(owner))
	}
	others := slices.DeleteFunc(signers, func(id ledger.PartyID) bool { return id == s.book.Party })
	p.Say("Change the owners of", "Changed the owners of")
	p.SetBody(body)
	p.Cosign(ledger.ScopeReceive|ledger.ScopePassTitle, others...)
	return p, nil
}

// PlanReclaim plans taking back the custody of overdue goods. An association of the holder countersigns.
func (s *Reports) PlanReclaim(ctx context.Context, t stock.Target, association ledger.PartyID) (*planning.Plan, error) {
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	holder := p.Goods.Raw().View.GetCustody().GetParty()
	if len(holder) == 0 {
		return nil, fault.New(ItemOutside, "", "the item is outside the ledger")
	}
	p.Say("Reclaim", "Reclaimed", "from", s.core.PartyName(wire.PartyID(holder)))
	p.SetBody(&custodyv1.Reclaim{Item: p.Ref(), From: holder, Association: p.CosignWith(association)})
	return p, nil
}
