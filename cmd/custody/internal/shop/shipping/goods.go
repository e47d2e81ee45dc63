package shipping

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
)

// sentGoods is what a line says of its goods. Each side stores its own as JSON; it never travels.
type sentGoods struct {
	Goods      string `json:"goods"`
	Report     string `json:"report,omitzero"`
	Treatments string `json:"treatments,omitzero"`
}

// restatedGoods returns the note that describes a line's goods with the figures that an item has now.
func restatedGoods(o *book.Offer, item *stock.Item) book.Note {
	var sent sentGoods
	_ = json.Unmarshal([]byte(o.Goods), &sent) // it is empty until fixGoods has run
	sent.Goods = item.DescribePortion(o.Part)
	return sentGoodsNote.Note(o.Event.ID, sent)
}

// completeLines stores what the lines of shipments need beyond the ledger's copy. It follows the merge and the mail.
func (s *Syncer) completeLines(ctx context.Context) error {
	if s.core.Mail.CheckWrite() != nil {
		return nil
	}
	graded, err := s.nameLentParts()
	if graded && err == nil {
		err = s.core.SyncLedger(ctx)
	}
	if err != nil {
		return err
	}
	return s.fixGoods()
}

// fixGoods stores the description of the lines that have none yet, so that later changes to the goods leave it alone.
func (s *Syncer) fixGoods() error {
	offers, err := s.book.UnfixedOffers()
	if len(offers) == 0 || err != nil {
		return err
	}
	var items []ledger.ItemID
	for _, o := range offers {
		items = append(items, wire.ItemID(o.Item.Item), o.Received)
	}
	rows, err := s.book.RowsByID(items)
	if err != nil {
		return err
	}
	builder := s.core.Stock.Builder()
	texts := map[*book.Offer]string{}
	for _, o := range offers {
		row := rows[wire.ItemID(o.Item.Item)]
		if received := rows[o.Received]; received != nil && (row == nil || row.Entry == 0) {
			if row = received; row.Entry == 0 { // it is about to be read again
				continue
			}
		}
		if row != nil {
			l, err := builder.Item(row)
			if err != nil {
				return err
			}
			if err := s.core.Stock.Describe(l); err != nil {
				return err
			}
			texts[o] = book.JSONText(sentGoods{l.DescribePortion(o.Part), row.Report, l.Treatments()})
		}
	}
	if len(texts) == 0 {
		return nil
	}
	return s.book.Update(func(t *book.Tx) error {
		for o, text := range texts {
			t.FixGoods(o, text)
		}
		return nil
	})
}

// nameLentParts gives the parts that the business has lent the data of their parcels, as PlanTake would. It numbers
// them in the order of their acceptance, so that all computers agree. It reports whether goods must be read again.
func (s *Syncer) nameLentParts() (graded bool, err error) {
	offers, err := s.book.UnnamedParts()
	if len(offers) == 0 || err != nil {
		return false, err
	}
	slices.SortStableFunc(offers, func(a, b *book.Offer) int { return a.Answered.Compare(b.Answered) })
	var others, lent []*book.Offer
	for _, o := range offers {
		if s.core.IsMe(o.To) || !lends(o.Mode) {
			others = append(others, o)
		} else {
			lent = append(lent, o)
		}
	}
	for _, o := range lent {
		hasGrades, err := s.nameLentPart(o)
		if graded = graded || hasGrades; err != nil {
			return graded, err
		}
	}
	return graded, s.book.Update(func(t *book.Tx) error {
		for _, o := range others {
			t.SetPartNamed(o.Event.ID)
		}
		return nil
	})
}

func (s *Syncer) nameLentPart(o *book.Offer) (graded bool, err error) {
	id := wire.ItemID(o.Item.Item)
	rows, rowsErr := s.book.RowsByID([]ledger.ItemID{id, o.Received})
	sealed, err := book.Sealed.Get(s.book, id)
	parcel := rows[id]
	if err := cmp.Or(rowsErr, err); err != nil || parcel == nil || rows[o.Received] == nil {
		return false, err
	}
	private := parcel.Private
	if private.Stock, err = s.workshop.PartNumber(parcel.Stock); err != nil {
		return false, err
	}
	if private.Price.Is(money.Total) { // a total is not the price of a part
		private.Price = money.Price{}
	}
	kind, grades := book.Grades, typedgoods.FormatGoods(parcel.Goods.GetDescription(), nil)
	if sealed != "" {
		kind = book.Sealed
	}
	return grades != "", s.book.Update(func(t *book.Tx) error {
		t.SetPartNamed(o.Event.ID)
		t.FillPrivate(o.Received, private)
		t.CopyPicture(id, o.Received)
		if grades != "" {
			kind.Put(t, o.Received, grades)
			t.Invalidate(o.Received, 0)
		}
		return nil
	})
}
