package stock

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ofState are the reasons that an item's last movement explains.
var ofState = []ledger.Reason{
	ledger.NotHolder, ledger.NotOwner, ledger.OwnGoods, ledger.StalePrev, ledger.OnMemo, ledger.MayNotLend, ledger.AlreadyOffered,
	ledger.OfferOpen, ledger.UnknownOffer, ledger.NotOffered, ledger.NotOfferer, ledger.OfferDeclined, ledger.OfferExpired,
	ledger.ItemVoided, ledger.ItemConsumed, ledger.ItemOutside, ledger.ItemNotOutside, ledger.SetInPiece,
	ledger.ItemLost, ledger.ItemStolen,
}

// Explain turns a refusal of an event on an item into a *Refusal. Any other error, and one that
// the item's history does not explain, is returned as it is.
func (s *Service) Explain(ctx context.Context, id ledger.ItemID, err error) error {
	refused, ok := errors.AsType[*client.Refused](err)
	if _, done := errors.AsType[*business.Refusal](err); !ok || done || refused.EarlierSendUnknown {
		return err
	}
	if refused.Reason == contract.ReasonNotFound {
		// After a recovery, goods that the business had may be gone for another reason than an ended offer.
		item, _ := s.Item(id)
		wasRestored, _ := s.WasRestored()
		if item != nil && (!wasRestored || !s.Holds(item.row.View) && !s.Owns(item.row.View) && !s.IsMe(item.row.View.GetRegisteredBy())) {
			return business.NewRefusal(refused, business.OfferEnded,
				item.Title()+" is no longer offered to you: the offer was accepted, declined or withdrawn, or the time for an answer is over.")
		}
	}
	if !slices.Contains(ofState, refused.Reason) {
		return s.ExplainLoss(id, err)
	}
	f, fetchErr := s.records.Fetch(ctx, id, nil, 0)
	if fetchErr != nil || s.records.Story(f) == "" {
		return err
	}
	item, _ := s.ItemOf(f)
	what := s.records.Story(f)
	if f.View.Lost || f.View.Stolen {
		what = words.Join("; ", telling.Clauses(summary.OfView(f.View))...)
	}
	code, variant := s.stateCode(item), ""
	ofPart := func(o *custodyv1.OpenOffer) bool { return o.Part != nil && !o.Declined }
	if code == business.ItemSent && slices.ContainsFunc(item.row.View.OpenOffers, ofPart) {
		what, variant = what+"; only a part goes, but that locks the whole lot until the answer", "part"
	}
	if code == business.ItemInStock && refused.Reason == ledger.AlreadyOffered {
		what = "its registration cannot be taken back, because it was sent, shared or worked on before"
		variant = "void"
	}
	if variant == "void" && item.row.View.Amendable && item.row.View.Registration == nil {
		what = "its registration cannot be taken back, because it covers a whole lot, of which a part was sold or taken out"
	}
	return &business.Refusal{Refused: refused, Fault: fault.New(code, "", "%s: %s.", item.Title(), what).With("item", item.Label).With("variant", variant)}
}

func (s *Service) stateCode(item *Item) fault.Code {
	switch missing := item.row.View.Lost || item.row.View.Stolen; {
	case missing && item.State == Waiting, item.row.View.Stolen && item.State == Borrowed:
		return business.OthersItemMissing
	case missing:
		return business.ItemMissing
	case item.State == Waiting:
		return business.ItemWaiting
	case item.State == Sent:
		return business.ItemSent
	case item.State == InRepair:
		return business.ItemInRepair
	case item.Repair:
		return business.RepairOut
	case s.IsMe(item.row.View.Custody.GetOutside().GetReleasedBy()):
		return business.ItemReleased
	case item.State == Out:
		return business.ItemOut
	case item.State == Borrowed:
		return business.ItemBorrowed
	case len(item.row.View.Within) > 0 && s.Holds(item.row.View):
		return business.ItemSet
	case item.State == InStock:
		return business.ItemInStock
	}
	return business.ItemGone
}
