package stock

import (
	"cmp"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// LostSale is a sale that the business recorded and the ledger has lost. It ends when a person records the sale again,
// or takes it off the list of lost entries.
type LostSale struct {
	Customer string         // empty if the buyer is a member, or has no name in the book
	Member   ledger.PartyID // zero unless the buyer is a member
	At       time.Time
	// IsPartial says that the sale was of a part of the goods, or of something that was made of them.
	IsPartial bool
}

// what words the fact of the sale, without the buyer.
func (sale *LostSale) what() string {
	verb := "sold"
	if sale.Member != (ledger.PartyID{}) { // the member may not have accepted
		verb = "offered or sold"
	}
	if sale.IsPartial {
		return verb + " in part or in other goods"
	}
	return verb
}

// Warning words the loss for a list that others may read. It returns "" for nil.
func (sale *LostSale) Warning() string {
	if sale == nil {
		return ""
	}
	return sale.what() + ", but the ledger has lost that sale"
}

// text words the loss with the sale's buyer and day.
func (sale *LostSale) text(names business.Namer) string {
	buyer := words.OneLine(sale.Customer)
	if sale.Member != (ledger.PartyID{}) {
		buyer = names.PartyName(sale.Member)
	}
	return words.Join(" ", sale.what(), words.After("to ", buyer), "on "+names.Day(sale.At)) +
		", but the ledger has lost that sale"
}

// markLostSale sets the LostSale of goods that the ledger shows as the business's own or as in its hands.
func (b *Builder) markLostSale(item *Item) error {
	if b.lost == nil || item.State == Gone {
		return nil
	}
	sales, err := b.lost()
	item.LostSale = sales[item.ID]
	return err
}

// CheckNoLostSale refuses goods whose sale the ledger has lost.
func (s *Service) CheckNoLostSale(items ...ledger.ItemID) error {
	if len(items) == 0 {
		return nil
	}
	sales, err := s.lostSales()
	if err != nil {
		return err
	}
	for _, item := range items {
		if sale := sales[item]; sale != nil {
			return fault.New(business.SoldBefore, "", "%s was %s. First record the lost sale again, "+
				"or take it off the list of lost entries if it no longer holds",
				s.ItemName(item), sale.text(s.Namer())).With("variant", "lost")
		}
	}
	return nil
}

// lostSales returns the open lost sales, by the ids that their goods have today. It reads only the book.
func (s *Service) lostSales() (map[ledger.ItemID]*LostSale, error) {
	if some, err := s.Book.HasOpenLostEvents(); !some || err != nil {
		return nil, err
	}
	losses, err := s.Book.Losses()
	if err != nil {
		return nil, err
	}

	// 1. Find the sales, the newest first. If the ledger has also lost the work that made the sold goods, such as the
	// split of a lot, it shows the goods that went into that work instead.
	byOldID := map[ledger.ItemID]*LostSale{}
	withdrawn := map[ledger.EventID]bool{}
	for _, l := range slices.Backward(losses) {
		if l.Imported || l.Settled {
			continue
		}
		switch body := wire.Body(book.LostEvent(l)).(type) {
		case *custodyv1.Withdraw:
			withdrawn[wire.EventID(body.Offer)] = true
		case *custodyv1.Offer:
			if wire.MovesTitle(body.Mode) && !withdrawn[l.Event] {
				byOldID[l.Item] = &LostSale{Member: wire.PartyID(body.To), At: l.At, IsPartial: body.Part != nil}
			}
		case *custodyv1.Transform:
			markInputs(byOldID, l, body)
		case *custodyv1.Release, nil: // the book may have a sale without its event
			sale, err := s.lostSaleToCustomer(l)
			if err != nil {
				return nil, err
			}
			if sale != nil {
				byOldID[l.Item] = sale
			}
		}
	}

	// 2. Follow the goods that were recorded or imported again, and got new ids.
	newIDs, err := s.Book.ReplacedIDs(losses)
	if err != nil {
		return nil, err
	}
	sales := map[ledger.ItemID]*LostSale{}
	for item, sale := range byOldID {
		sales[book.CurrentID(item, newIDs)] = sale
	}
	for _, l := range losses {
		if sale := sales[l.Item]; sale != nil && l.Imported && !l.Settled {
			if err := s.markImportedAgain(sales, l.Item, sale); err != nil {
				return nil, err
			}
		}
	}
	return sales, nil
}

// lostSaleToCustomer returns the sale that a lost entry recorded, or nil if the entry was no sale or the goods came back.
func (s *Service) lostSaleToCustomer(l book.Loss) (*LostSale, error) {
	trade, isVoided, err := s.Book.Sale(l.Event)
	if err != nil || isVoided || !trade.TakenBack.IsZero() {
		return nil, err
	}
	isInBook := trade.Event == l.Event
	if !isInBook && !wire.IsSale(book.LostEvent(l).GetRelease().GetReason()) {
		return nil, nil
	}
	return &LostSale{Customer: trade.Name, At: cmp.Or(trade.At, l.At)}, nil
}

// markInputs passes a lost sale on to the inputs of a lost transformation, if the transformation made or changed the
// goods of that sale.
func markInputs(sales map[ledger.ItemID]*LostSale, l book.Loss, work *custodyv1.Transform) {
	var sale *LostSale
	for _, input := range work.Inputs {
		sale = cmp.Or(sale, sales[wire.ItemID(input.Item)])
	}
	for i := range uint32(wire.Outputs(work)) {
		sale = cmp.Or(sale, sales[ledger.NewItemID(l.Event, i)])
	}
	if sale == nil {
		return
	}
	partial := *sale
	partial.IsPartial = true
	for _, input := range work.Inputs {
		item := wire.ItemID(input.Item)
		sales[item] = cmp.Or(sales[item], &partial)
	}
}

// markImportedAgain passes a lost sale on by the stock number. After a lost list is imported again, only the next sync
// links the new items to the lost ones.
func (s *Service) markImportedAgain(sales map[ledger.ItemID]*LostSale, lost ledger.ItemID, sale *LostSale) error {
	private, err := s.Book.PrivateOf(lost)
	if err != nil || private.Stock == "" {
		return err
	}
	namesakes, err := s.Book.ItemsNumbered(private.Stock)
	for _, other := range namesakes {
		if other.IsPresent || other.AwaitsCopy {
			sales[other.Item] = sale
		}
	}
	return err
}
