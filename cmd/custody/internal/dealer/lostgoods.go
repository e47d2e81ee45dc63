package dealer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of warnings about entries that a recovery of the ledger lost.
const (
	EntriesLost fault.Code = "entries-lost"
	SoldBefore  fault.Code = "sold-before"
	// LedgerChanged says that the ledger has lost entries, and has no record of a recovery.
	LedgerChanged fault.Code = "ledger-changed"
	// LostInRecovery is the error for an item that the ledger does not have, and may have lost.
	LostInRecovery fault.Code = "lost-in-recovery"
)

// ExplainLoss turns the refusal of an item as not found into a *Refusal that names a recovery of the ledger as its
// cause, or as a possible one. On a ledger without a recovery, and for any other error, it returns err.
func (s *Service) ExplainLoss(item ledger.ItemID, err error) error {
	refused, ok := errors.AsType[*client.Refused](err)
	if _, done := errors.AsType[*Refusal](err); !ok || done || refused.EarlierSendUnknown ||
		refused.Reason != contract.ReasonNotFound && refused.Reason != ledger.UnknownItem {
		return err
	}
	losses, _ := s.Book.Losses() // without them the cause is only possible
	if slices.ContainsFunc(losses, func(l book.Loss) bool { return !l.Settled && l.Item == item }) {
		return NewRefusal(refused, LostInRecovery,
			"The ledger was restored after a breakdown, and has lost your entries on "+s.ItemName(item)+".")
	}
	if !s.WasRestored() {
		return err
	}
	return NewRefusal(refused, LostInRecovery, "The ledger does not have "+s.ItemName(item)+", or does not show it to you. "+
		"It was restored after a breakdown, and may have lost the entries then.")
}

// formerIDs returns the ids that goods had before the ledger lost them.
func (s *Service) formerIDs(goods *Line, losses []book.Loss) (items []ledger.ItemID) {
	if len(losses) == 0 {
		return nil
	}
	for old, id := range s.LossCheck.ReplacedIDs(losses) {
		if slices.Equal(id, goods.ID[:]) {
			items = append(items, wire.ItemID([]byte(old)))
		}
	}
	for _, l := range losses { // only the next sync settles a list that was just imported again
		if !l.Settled && l.Imported && l.Item != goods.ID && goods.Stock != "" {
			if private, _ := s.Book.PrivateOf(l.Item); private.Stock == goods.Stock {
				items = append(items, l.Item)
			}
		}
	}
	return items
}

// warnOfLostSale warns before goods leave the stock that the book has sold already, by an entry that the ledger lacks.
func (s *Service) warnOfLostSale(ctx context.Context, p *Plan) {
	if p.item == nil || p.Obstacle != nil || !s.Owns(p.item.View) && !p.Line.OnMemo() {
		return
	}
	sales, _ := s.Book.TradesOf(p.Item, book.Sales) // a book that cannot be read fails the commit
	losses, _ := s.Book.Losses()
	for _, item := range s.formerIDs(p.Line, losses) {
		earlier, _ := s.Book.TradesOf(item, book.Sales)
		sales = append(sales, earlier...)
	}
	for _, sale := range sales {
		recorded := slices.ContainsFunc(p.item.History, func(e client.Entry) bool {
			accept, _ := e.Event.Body.(*custodyv1.Accept)
			return !sale.WithMember() && e.Event.ID == sale.Event || slices.Equal(accept.GetOffer(), sale.Event[:])
		})
		settled := slices.ContainsFunc(losses, func(l book.Loss) bool { return l.Event == sale.Event && l.Settled })
		if recorded || settled || !sale.TakenBack.IsZero() || sale.Part > 0 {
			continue
		}
		// Unless the history has the offer without its acceptance, ask: a node may show only a part of a history.
		if !slices.ContainsFunc(p.item.History, func(e client.Entry) bool { return e.Event.ID == sale.Event }) {
			if receipt, _, err := s.Client.Receipt(ctx, sale.Event, client.Linearizable); receipt != nil || err != nil {
				continue
			}
		}
		to := cmp.Or(words.OneLine(sale.Name), s.Contacts()[sale.Partner], "a buyer")
		p.Warn(Warning{Code: SoldBefore, Message: fmt.Sprintf(
			"Your book says that %s was sold to %s on %s, but the ledger has lost that sale.", p.Line.Title(), to, format.ISODay(sale.At))})
	}
}

// ReplacedIDs returns the new id of each event that was recorded again, and of the items that it made.
func (s *LossCheck) ReplacedIDs(losses []book.Loss) map[string][]byte {
	ids := map[string][]byte{}
	received, _ := s.core.Book.Notes(book.ReceivedAs) // without them the goods count as missing
	for subject, value := range received {
		old, oldErr := ledger.ParseItemID(subject)
		if id, err := ledger.ParseItemID(value); cmp.Or(oldErr, err) == nil {
			ids[string(old[:])] = id[:]
		}
	}
	for _, l := range losses {
		if l.NewItem != (ledger.ItemID{}) {
			ids[string(l.Item[:])] = l.NewItem[:]
		}
		if l.Replacement == (ledger.EventID{}) {
			continue
		}
		ids[string(l.Event[:])] = l.Replacement[:]
		for i := range uint32(wire.Outputs(wire.Body(book.LostEvent(l)))) {
			old, replacement := ledger.NewItemID(l.Event, i), ledger.NewItemID(l.Replacement, i)
			ids[string(old[:])] = replacement[:]
		}
	}
	for old := range ids { // a replacement may have been lost and replaced in turn
		for range losses {
			later, ok := ids[string(ids[old])]
			if !ok {
				break
			}
			ids[old] = later
		}
	}
	return ids
}

// CurrentID returns an item's id after the replacements that ReplacedIDs found.
func CurrentID(item ledger.ItemID, newIDs map[string][]byte) ledger.ItemID {
	if id, ok := newIDs[string(item[:])]; ok {
		return wire.ItemID(id)
	}
	return item
}
