package stock

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Custody is what the ledger says about an item apart from what the goods are.
type Custody struct {
	Holder, Owner *custodyv1.Holder // Owner is the managing owner
	DueBackMs     uint64            // the end of the latest memo or loan, or 0
	SetIn         ledger.ItemID     // the piece around the item, or zero

	RegisteredAtMs  uint64
	RegisteredIndex uint64
	LastEvent       []byte // nil if the node does not show the item

	IsLive         bool // the item is not used up, destroyed or voided
	IsUntouched    bool // its registration is its only entry
	IsConfidential bool // the business may not read its earlier entries
	IsDeclined     bool // an offer was declined, and is not withdrawn yet
}

// Custody returns the zero value for a brief item.
func (item *Item) Custody() Custody {
	view := item.row.View
	if view == nil {
		return Custody{}
	}
	return Custody{
		Holder:          view.Custody,
		Owner:           view.GetTitle().GetManagingOwner(),
		DueBackMs:       wire.LastTerm(view).GetUntilMs(),
		SetIn:           wire.ItemID(view.Within),
		RegisteredAtMs:  view.RegisteredAtMs,
		RegisteredIndex: view.RegisteredIndex,
		LastEvent:       view.Prev,
		IsLive:          view.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE,
		IsUntouched:     view.Registration != nil && view.LastIndex == view.RegisteredIndex,
		IsConfidential:  view.Details != nil,
		IsDeclined:      slices.ContainsFunc(view.OpenOffers, (*custodyv1.OpenOffer).GetDeclined),
	}
}

// IsReported reports whether the goods are reported lost or stolen.
func (item *Item) IsReported() bool { return item.row.View.GetLost() || item.row.View.GetStolen() }

// IsMissing is like IsReported, but also counts a report that was made after the goods left the business.
func (item *Item) IsMissing() bool {
	return summary.OfView(item.row.View).Has(summary.Lost, summary.Stolen)
}

// IsBlocked reports whether the ledger would refuse a use of the goods, as during a hold or a dispute.
func (item *Item) IsBlocked(use records.Use) bool { return records.Blocked(item.row.View, use) != "" }

// OnMemo reports whether the business holds another's goods on memo.
func (item *Item) OnMemo() bool { return item.isBorrowedFor(custodyv1.Mode_MODE_MEMO) }

func (item *Item) isBorrowedFor(mode custodyv1.Mode) bool {
	return item.State == Borrowed && wire.LastTerm(item.row.View).GetMode() == mode
}

// MayWork reports whether the business may set or change the goods: they are its own, or with it for service.
func (item *Item) MayWork() bool {
	return item.State == InStock || item.isBorrowedFor(custodyv1.Mode_MODE_SERVICE)
}

// MaySell reports whether a list offers to sell the goods.
func (item *Item) MaySell() bool {
	return item.State == InStock && item.LostSale == nil && !item.IsStopped() && !item.IsBlocked(records.Selling)
}

// MayFix reports whether a mistake in the record is for the business to fix: it owns the goods, or has sold them to a
// customer.
func (item *Item) MayFix() bool {
	view := item.row.View
	return item.Custody().IsLive && (item.builder.Owns(view) || item.builder.IsCustomers(view))
}

// SaleToNonMember returns the event by which a non-member came to own the goods, and when it was recorded.
// Both are zero if a member owns the goods, or if the item is from the book's copy, which has no entries.
func (item *Item) SaleToNonMember() (event ledger.EventID, recordedAtMs uint64) {
	since := item.Custody().Owner.GetOutside().GetSinceIndex()
	for _, entry := range item.recordedParts().History {
		if entry.Index == since {
			return entry.Event.ID, entry.RecordedAt
		}
	}
	return ledger.EventID{}, 0
}

// HasSetItems reports whether the goods are a piece in which other items are set.
func (item *Item) HasSetItems() bool { return len(item.row.View.GetMatter().GetChildren()) > 0 }
