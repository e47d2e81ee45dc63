package stock

import (
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lapsedShown is how long a sender is reminded of an offer that nobody answered.
const lapsedShown = 7 * 24 * time.Hour

// whereabouts has the details behind an item's State. Item.Status words them.
type whereabouts struct {
	place place
	party ledger.PartyID  // the member that the place is about
	name  string          // the customer or non-member that the place is about, if the book has a name
	piece string          // the label of the piece that the goods went into
	term  *custodyv1.Term // under which the goods are lent or borrowed, or nil
	back  time.Time       // when a non-member has promised the goods back, or zero

	offers        []offerStage
	movedTo       string // the business on this computer that has taken the stock over
	showsCustomer bool   // the status begins with a sale of memo goods that waits in the book
}

// place is where goods are, apart from any open offer.
type place int

const (
	unplaced place = iota // see Sketch
	onHand
	hereForRepair
	withNonMember
	withMember
	fromMember

	voided
	usedUp
	destroyed
	setInPiece
	returnedToVendor
	scrapped
	usedInRepair
	soldToCustomer
	releasedByOther
	lastSeen
)

// offerStage is an open offer by or to the business.
type offerStage struct {
	*custodyv1.OpenOffer
	purpose  business.Purpose
	lapsed   bool // nobody answered in time, and the goods never left
	incoming bool // the business has to answer
	wasLate  bool // the goods were late even without this offer
}

// locate sets the fields of an item that say where the goods are.
func (b *Builder) locate(item *Item) (err error) {
	row := &item.row
	item.State = InStock
	item.where.place = onHand
	if err := b.noteMove(item); err != nil || row.Place == book.Shelf {
		return err
	}
	if item.Outgoing, err = b.Book.OutgoingOf(row.Copy); err != nil {
		return err
	}
	if row.Place == book.Busy {
		err = b.locateBusy(item)
	} else {
		err = b.locateGone(item)
	}
	if err != nil || row.Place == book.Gone {
		return err
	}
	for _, offer := range row.View.OpenOffers {
		if item.State == Waiting {
			break
		}
		purpose, err := b.PurposeOf(wire.EventID(offer.EventId), offer.Mode)
		if err != nil {
			return err
		}
		b.addOffer(item, offer, purpose)
	}
	return nil
}

// noteMove notes the association's ledger to which a shop on its own has moved the goods, if it has.
func (b *Builder) noteMove(item *Item) error {
	if item.row.Place == book.Gone || !b.IsSelfKept() {
		return nil
	}
	some, err := b.carried()
	if err != nil || !some {
		return err
	}
	item.where.movedTo, err = book.CarriedTo.Get(b.Book, item.ID)
	return err
}

// locateBusy handles goods that the business holds, owns or has lent on.
func (b *Builder) locateBusy(item *Item) error {
	view, where := item.row.View, &item.where
	where.term = b.LendingTerm(view)
	item.Repair = b.IsRepairing(view)
	switch {
	case item.Repair && b.Holds(view):
		item.State = InRepair
		where.place = hereForRepair
		customer, err := b.CustomerOf(item.ID)
		if err != nil {
			return err
		}
		where.name = customer
	case view.Custody.GetOutside() != nil:
		item.State = Out
		where.place = withNonMember
		var outwork business.Outwork
		found, err := business.OutworkNote.Read(b.Book, item.ID, &outwork)
		if err != nil {
			return err
		}
		if found && outwork.With != "" {
			where.name = words.OneLine(outwork.With)
			where.back = outwork.Due
		}
	case !b.Holds(view):
		item.State = Out
		where.place = withMember
		where.party = wire.PartyID(view.Custody.GetParty())
	case !b.Owns(view):
		item.State = Borrowed
		where.place = fromMember
		where.party = wire.PartyID(view.GetTitle().GetManagingOwner().GetParty())
		if last := wire.LastTerm(view); last != nil {
			where.term = last
			where.party = wire.PartyID(last.From)
		}
	}
	item.With = where.party
	item.Due = where.back
	if until := where.term.GetUntilMs(); until != 0 {
		item.Due = time.UnixMilli(int64(until))
	}
	item.Late = !item.Due.IsZero() && item.Due.Before(b.At)
	return nil
}

// locateGone handles goods that the business no longer has, or is only offered.
func (b *Builder) locateGone(item *Item) error {
	view, where := item.row.View, &item.where
	item.State = Gone
	item.With = wire.PartyID(view.GetCustody().GetParty())
	switch {
	case view.Status == custodyv1.ItemStatus_ITEM_STATUS_VOID:
		where.place = voided
	case view.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED:
		where.place = usedUp
	case view.Status != custodyv1.ItemStatus_ITEM_STATUS_LIVE:
		where.place = destroyed
	case len(view.Within) > 0:
		where.place = setInPiece
		where.piece = b.ItemName(wire.ItemID(view.Within))
	case b.IsMe(view.Custody.GetOutside().GetReleasedBy()):
		return b.locateReleased(item)
	case view.Custody.GetOutside() != nil:
		where.place = releasedByOther
	default:
		where.place = lastSeen
		where.party = item.With
	}
	return nil
}

// locateReleased handles goods that the business has given up to a non-member.
func (b *Builder) locateReleased(item *Item) error {
	where, outgoing := &item.where, item.Outgoing
	repairs, err := b.repaired()
	if err != nil {
		return err
	}
	switch repair, isRepairPart := repairs.ByPart[item.ID]; {
	case outgoing != nil && outgoing.Purpose == book.ForReturn:
		where.place = returnedToVendor
		where.name = outgoing.To
	case outgoing != nil && outgoing.Purpose == book.ForScrap:
		where.place = scrapped
		where.name = outgoing.To
	case isRepairPart:
		where.place = usedInRepair
		where.piece = b.ItemName(repair.Piece)
		customer, err := b.CustomerOf(repair.Piece)
		if err != nil {
			return err
		}
		where.name = customer
	default:
		where.place = soldToCustomer
		customer, err := b.CustomerOf(item.ID)
		if err != nil {
			return err
		}
		where.name = customer
	}
	return nil
}

// addOffer changes an item's state by an open offer, if the business has made that offer or has to answer it.
func (b *Builder) addOffer(item *Item, offer *custodyv1.OpenOffer, purpose business.Purpose) {
	due := time.UnixMilli(int64(offer.ExpiresAtMs))
	isOverdue := offer.Expired || due.Before(b.At)
	stage := offerStage{
		OpenOffer: offer,
		purpose:   purpose,
		lapsed:    isOverdue && !offer.GoodsLeft,
		incoming:  b.IsMe(offer.To) && !offer.Declined,
		wasLate:   item.Late,
	}
	switch {
	case stage.lapsed: // it binds nobody, so it only reminds its sender
		if b.IsMe(offer.From) && b.At.Sub(due) < lapsedShown {
			item.Late = true
			item.where.offers = append(item.where.offers, stage)
		}
		return
	case stage.incoming:
		item.State = Waiting
		item.With = wire.PartyID(offer.From)
		item.IsPurchase = wire.MovesTitle(offer.Mode)
		item.IsCredited = purpose.ForCredit
	case b.IsMe(offer.From):
		item.State = Sent
		item.With = wire.PartyID(offer.To)
	default:
		return
	}
	item.where.offers = append(item.where.offers, stage)
	copy(item.Offer[:], offer.EventId)
	item.Due = due
	item.Late = item.Late || isOverdue
}

// subtractQueuedSales makes an item stand as it will once its queued sales are recorded.
func (b *Builder) subtractQueuedSales(item *Item) error {
	if b.queued == nil || item.State != InStock {
		return nil
	}
	all, err := b.queued()
	if err != nil {
		return err
	}
	reserved := all[item.ID]
	item.Queued = reserved.Count
	if reserved.Whole {
		item.State = Gone
		item.SaleWaits = true
		item.SoldTo = reserved.Customers
	}
	return nil
}
