package dealer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// waitingSale is the sale of memo goods to a customer. The book stores it as JSON.
type waitingSale struct {
	Item    ledger.ItemID  `json:"item"`
	Offer   ledger.EventID `json:"offer,omitzero"` // of the memo
	Country string         `json:"country"`
	Trade   book.Trade     `json:"trade"`
	// Kept says that the goods were kept before the sale, and so stay kept if it is canceled.
	Kept bool `json:"kept,omitzero"`
	// Canceled hides the sale, unless another computer has noted a payment for it meanwhile.
	Canceled bool `json:"canceled,omitzero"`

	// id is the key of the note and of the payments. It is random, because two computers can sell one piece
	// while they are offline. Release c7ac53a6 used the offer.
	id    ledger.EventID
	offer *book.Offer // nil if the ledger has lost it
	paid  []book.Payment
}

func (sale waitingSale) note() book.Note {
	return book.Note{Kind: book.WaitingSale, Subject: sale.id.String(), Value: book.JSONText(sale)}
}

// trade returns the sale as lists show it.
func (sale waitingSale) trade() book.Trade {
	t := sale.Trade
	t.Item = sale.Item
	t.Event = sale.id
	t.MemoOffer = sale.Offer
	t.Payments = sale.paid
	return t
}

// waitingSales is a list of sales, oldest first.
type waitingSales []waitingSale

func (all waitingSales) of(item ledger.ItemID) waitingSales {
	return slices.DeleteFunc(slices.Clone(all), func(sale waitingSale) bool { return sale.Item != item })
}

func (s *Service) waitingSales() (all waitingSales, err error) {
	notes, err := s.Book.WaitingSales()
	if err != nil {
		return nil, err
	}
	for subject, text := range notes {
		var sale waitingSale
		if sale.id, err = ledger.ParseEventID(subject); err != nil || json.Unmarshal([]byte(text), &sale) != nil {
			continue
		}
		if sale.paid, err = s.Book.PaymentsUnder(sale.id); err != nil {
			return nil, err
		}
		if sale.Canceled && len(sale.paid) == 0 {
			continue
		}
		sale.Offer = cmp.Or(sale.Offer, sale.id)
		if err := s.findMemo(&sale); err != nil {
			return nil, err
		}
		all = append(all, sale)
	}
	slices.SortFunc(all, func(a, b waitingSale) int {
		return cmp.Or(a.Trade.At.Compare(b.Trade.At), bytes.Compare(a.id[:], b.id[:]))
	})
	return all, nil
}

// findMemo sets a sale's offer, and follows lost goods to the id under which they were received again. The note stays
// as it is, because a rewritten one could undo another computer's cancellation in a merge.
func (s *Service) findMemo(sale *waitingSale) error {
	for seen := map[ledger.ItemID]bool{}; !seen[sale.Item]; {
		seen[sale.Item] = true
		offers, err := s.Book.OffersOn(sale.Item)
		if sale.offer = s.memoAmong(offers, sale.Offer); sale.offer != nil || err != nil {
			return err
		}
		text, err := s.Book.Note(book.ReceivedAs, sale.Item.String())
		if err != nil {
			return err
		}
		if next, err := ledger.ParseItemID(text); err == nil {
			sale.Item = next
			sale.Trade.Item = next
		}
	}
	return nil
}

// keepAgain keeps the sold goods of memos that replace lost ones, and tells their owners.
func (s *Service) keepAgain(ctx context.Context) error {
	sales, err := s.waitingSales()
	var notes []book.Note
	for _, sale := range sales {
		if sale.Canceled || sale.offer == nil || sale.offer.Event.ID == sale.Offer {
			continue
		}
		kept, keptErr := s.Book.Note(book.Keeping, sale.offer.Event.ID.String())
		_, line, err := s.MemoOf(sale.Item)
		if err := cmp.Or(keptErr, err); err != nil {
			return err
		}
		if kept == "" && line != nil && line.SaleWaits {
			notes = append(notes, keepNotes(sale.offer, true)...)
		}
	}
	if len(notes) > 0 {
		err = s.writeNotes(notes...)
		s.post(ctx)
	}
	return err
}

// memoAmong returns the offer with an id. If the ledger has lost that, it returns a memo that was sent in its place, or nil.
func (s *Service) memoAmong(offers []*book.Offer, id ledger.EventID) (memo *book.Offer) {
	for _, o := range offers {
		switch {
		case o.Event.ID == id:
			return o
		case o.Mode == custodyv1.Mode_MODE_MEMO && s.isMe(o.To):
			memo = o
		case o.Mode == custodyv1.Mode_MODE_RETURN:
			memo = nil
		}
	}
	return memo
}

// checkNotSold refuses goods whose sale to a customer waits in the book.
func (s *Service) checkNotSold(items ...ledger.ItemID) error {
	sales, err := s.waitingSales()
	for _, sale := range sales {
		if slices.Contains(items, sale.Item) {
			return fault.New(SoldAlready, "", "%s was sold to %s on %s; that sale waits for the owner's invoice",
				s.ItemName(sale.Item), customerOf(sale.Trade), format.ISODay(sale.Trade.At)).With("item", s.ItemName(sale.Item))
		}
	}
	return err
}

// MarkWaitingSales sets SaleWaits on lines.
func (s *Service) MarkWaitingSales(lines ...*Line) error {
	sales, err := s.waitingSales()
	for _, l := range lines {
		l.SaleWaits = slices.ContainsFunc(sales, func(sale waitingSale) bool { return sale.Item == l.ID })
	}
	return err
}

func customerOf(sale book.Trade) string { return cmp.Or(words.OneLine(sale.Name), "a customer") }

// CancelMemoSale takes back a sale that still waits in the book, tells the owner, and says what it did.
// If the item has several, which names the buyer, the invoice or the id of one.
func (s *Service) CancelMemoSale(ctx context.Context, item ledger.ItemID, which string) (string, error) {
	all, err := s.waitingSales()
	if err != nil {
		return "", err
	}
	sales := all.of(item)
	var trades []book.Trade
	for _, sale := range sales {
		trades = append(trades, sale.trade())
	}
	chosen, err := chooseSales(trades, which, s.ItemName(item))
	switch {
	case len(sales) == 0:
		return "", fault.New(fault.Invalid, "", "no sale of %s waits in your book", s.ItemName(item))
	case err != nil:
		return "", err
	case len(chosen) > 1:
		return "", severalSales("the piece was sold more than once", chosen)
	}
	sale := sales[slices.IndexFunc(sales, func(sale waitingSale) bool { return sale.id == chosen[0].Event })]
	text := s.cancelText(sale, sales)
	sale.Canceled = true
	sale.Trade = book.Trade{At: sale.Trade.At, Price: sale.Trade.Price, Invoice: sale.Trade.Invoice} // no hidden customer
	notes := []book.Note{sale.note()}
	if sale.id == sale.Offer { // the release that wrote it takes any value for a sale
		notes[0].Value = ""
	}
	if len(sales) == 1 && sale.offer != nil {
		notes = append(notes, keepNotes(sale.offer, sale.Kept)...)
	}
	err = s.writeNotesAnd(notes, func(t *book.Tx) {
		t.CancelWaiting(sale.id)
		for _, p := range sale.paid {
			t.RemovePayment(p.ID)
		}
	})
	if err != nil {
		return "", err
	}
	s.post(ctx)
	return text, nil
}

// cancelText says what canceling one of an item's sales does.
func (s *Service) cancelText(sale waitingSale, sales waitingSales) string {
	text := fmt.Sprintf("Canceled the sale of %s to %s.", s.ItemName(sale.Item), customerOf(sale.Trade))
	var payments, others []string
	for _, p := range sale.paid {
		payments = append(payments, newPayment(p).String())
	}
	if payments != nil {
		text += " Payments removed from your book: " + strings.Join(payments, ", ") + "."
	}
	if s.clashOf(sale, sales) == SoldOnLedger {
		return text + " The ledger still shows the piece as sold, perhaps by this very sale."
	}
	if payments != nil {
		text += " Refund what you received."
	}
	if recorded, ok := s.recordedSale(sale.Item); ok {
		others = append(others, customerOf(recorded))
	}
	for _, other := range sales {
		if other.id != sale.id && !other.Canceled {
			others = append(others, customerOf(other.Trade))
		}
	}
	switch len(others) {
	case 0:
		return text
	case 1:
		return text + " The sale to " + others[0] + " stands."
	}
	return text + " The sales to " + strings.Join(others, " and ") + " still clash."
}

// recordedSale returns the book's recorded sale of an item to a customer who has not brought it back.
func (s *Service) recordedSale(item ledger.ItemID) (book.Trade, bool) {
	sales, err := s.Book.TradesOf(item, book.CustomerSales)
	if err != nil || len(sales) == 0 {
		return book.Trade{}, false
	}
	last := sales[len(sales)-1]
	return last, last.TakenBack.IsZero()
}

// SaleClash says why a sale of memo goods needs a person's decision. It is empty if the sale only waits for an invoice.
type SaleClash string

// The clashes. All but MemoLost and SoldOnLedger come of two computers that worked without each other's changes.
const (
	SoldTwice           SaleClash = "sold-twice"
	SoldOnLedger        SaleClash = "sold-on-ledger" // and the book lacks the recorded sale
	GoodsGone           SaleClash = "goods-gone"
	PaidAfterCancel     SaleClash = "paid-after-cancel"
	RecordedAfterCancel SaleClash = "recorded-after-cancel"
	MemoLost            SaleClash = "memo-lost"
)

var clashTexts = map[SaleClash]string{
	SoldTwice:           "the piece was also sold on another computer",
	SoldOnLedger:        "the ledger shows the piece as sold, perhaps by this very sale",
	GoodsGone:           "the piece is no longer with you",
	PaidAfterCancel:     "it was canceled on one computer, and paid on another",
	RecordedAfterCancel: "it was canceled on one computer, and recorded on another",
	MemoLost:            "the ledger has lost its memo",
}

func (s *Service) clashOf(sale waitingSale, all waitingSales) SaleClash {
	line, err := s.Item(sale.Item)
	switch {
	case sale.Canceled:
		return PaidAfterCancel
	case sale.offer == nil:
		return MemoLost
	case len(all.of(sale.Item)) > 1:
		return SoldTwice
	case err == nil && line.State == Gone && s.isMe(line.View.GetCustody().GetOutside().GetReleasedBy()):
		if _, ok := s.recordedSale(sale.Item); ok {
			return SoldTwice
		}
		return SoldOnLedger
	case err == nil && line.State == Gone:
		return GoodsGone
	}
	return ""
}

// withWaitingSales adds the sales that wait for the title to a list of sales, and marks the clashes.
func (s *Service) withWaitingSales(all []book.Trade) ([]book.Trade, error) {
	canceled, err := s.Book.CanceledSales()
	if err != nil {
		return nil, err
	}
	for i, t := range all {
		if slices.ContainsFunc(canceled, func(c book.Trade) bool { return c.Event == t.Event }) {
			all[i].Clash = string(RecordedAfterCancel)
			all[i].Note = words.Join("; ", t.Note, "memo goods: "+clashTexts[RecordedAfterCancel])
		}
	}
	sales, err := s.waitingSales()
	for _, sale := range sales {
		t := sale.trade()
		clash := s.clashOf(sale, sales)
		t.Clash = string(clash)
		t.Note = words.Join("; ", t.Note, "memo goods: "+cmp.Or(clashTexts[clash], "waits for the owner's invoice"))
		all = append(all, t)
	}
	slices.SortStableFunc(all, func(a, b book.Trade) int { return a.At.Compare(b.At) })
	return all, err
}

func (n namer) waitingSaleNotices() (notices []string, err error) {
	canceled, err := n.Book.CanceledSales()
	if err != nil {
		return nil, err
	}
	for _, t := range canceled {
		notices = append(notices, fmt.Sprintf("Check the sale of %s to %s: %s. Take the piece back, or note its payments again if the sale holds.",
			n.ItemName(t.Item), customerOf(t), clashTexts[RecordedAfterCancel]))
	}
	sales, err := n.waitingSales()
	for _, sale := range sales {
		text := fmt.Sprintf("The sale of %s to %s ", n.ItemName(sale.Item), customerOf(sale.Trade))
		switch clash := n.clashOf(sale, sales); {
		case clash == MemoLost:
			text += "cannot be recorded: " + clashTexts[clash] + ". Ask the owner to record it again, and receive it. " +
				"The sale and its payments then move to it. Cancel the sale and enter it anew only if this notice " +
				"stays after all your computers have synced."
		case clash == SoldOnLedger:
			text += "still waits in your book, but " + clashTexts[clash] + ". Your book lacks that record, which another " +
				"of your computers or a missing part of the backup may have. Keep the sale and its payments."
		case clash != "":
			text += "cannot be recorded: " + clashTexts[clash] + ". Look at your sales, cancel the one that does not hold, and refund its payments."
		default:
			text += "is not on the ledger yet: its memo from " + n.party(sale.offer.Event.Party) + " must be settled first."
		}
		notices = append(notices, text)
	}
	return notices, err
}
