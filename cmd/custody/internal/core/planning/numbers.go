package planning

import (
	"context"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// This file keeps numbers unique. A feature chooses a number from the book and reserves nothing. The number is given
// only when its request goes into the outbox, and CheckNumbers runs under the same lock just before that.

// NumberUsed is the code of a number that other goods or another shipment have.
const NumberUsed fault.Code = "number-used"

// NumberTaken is the error of a plan whose number another request got first. Planning again chooses the next number.
type NumberTaken struct {
	Number string
	Fault  *fault.Error
}

func (e *NumberTaken) Error() string { return e.Fault.Error() }

// Unwrap returns the *fault.Error.
func (e *NumberTaken) Unwrap() error { return e.Fault }

// ClaimNumber says that the plan gives a number to a document, such as an invoice. check returns a *NumberTaken if
// another document has got that number since planning. Stock numbers need no claim, because the plan's Change has them.
func (p *Plan) ClaimNumber(check func() error) { p.checkNumber = check }

// NumberMark is the state of the book before a plan was made.
type NumberMark struct {
	lastItem int64 // see book.NumberedItem.Order
	// isSynced says that the ledger was copied after the mark, so the plan has seen all earlier items that exist.
	isSynced bool
}

// MarkNumbers returns the mark for plans that are about to be made. With sync, it then copies the ledger, so that those
// plans see the numbers that other programs have given.
func (s *Planner) MarkNumbers(ctx context.Context, sync bool) (NumberMark, error) {
	mark, err := s.Book.NewMark()
	if err == nil && sync {
		_, err = s.syncer.CopyLedger(ctx)
	}
	return NumberMark{lastItem: mark.Item, isSynced: sync}, err
}

// CheckNumbers returns a *NumberTaken if a number that the plans give is not free any more. pending has the requests in
// the outbox. The caller holds the outbox's lock until the plans are in the outbox too.
func (s *Planner) CheckNumbers(plans []*Plan, mark NumberMark, pending []*Request) error {
	if isReplay := plans[0].newIDs != nil; isReplay { // the goods keep the numbers that they had on the other ledger
		return nil
	}
	events := eventPlans(plans)
	var own []ledger.ItemID
	for _, p := range events {
		own = append(own, p.Items()...)
	}
	for _, p := range events {
		if p.checkNumber != nil {
			if err := p.checkNumber(); err != nil {
				return err
			}
		}
		// A further delivery shares the number of its product, and goods that are recorded again had their number before.
		if p.change.Restocks != (ledger.ItemID{}) || p.change.Replaces != nil {
			continue
		}
		for _, number := range p.change.stockNumbers() {
			if err := s.CheckStockNumber(number, own, mark, pending); err != nil {
				return err
			}
		}
	}
	return nil
}

// CheckStockNumber is CheckNumbers for one stock number, which goes to the items own or to what is made of them.
func (s *Planner) CheckStockNumber(number string, own []ledger.ItemID, mark NumberMark, pending []*Request) error {
	holders, err := s.Book.ItemsNumbered(number)
	if err != nil {
		return err
	}
	// The number is not new if the goods have it already, as when the rest of a lot keeps the lot's number.
	if slices.ContainsFunc(holders, func(h book.NumberedItem) bool { return slices.Contains(own, h.Item) }) {
		return nil
	}

	// The number of goods that are gone is free, unless those goods got it after the plan had chosen it.
	isTaken := slices.ContainsFunc(holders, func(h book.NumberedItem) bool {
		isUnseen := h.Order > mark.lastItem || h.AwaitsCopy && !mark.isSynced
		isSameProduct := func(item ledger.ItemID) bool { return business.AreDeliveries(s.Book, item, h.Item) }
		return (h.IsPresent || isUnseen) && !slices.ContainsFunc(own, isSameProduct)
	})
	if isTaken || slices.ContainsFunc(pending, func(r *Request) bool { return r.givesStockNumber(number) }) {
		return &NumberTaken{Number: number, Fault: fault.New(NumberUsed, "stock",
			"other goods have just got the stock number %q; try again with another number", number)}
	}
	return nil
}

// stockNumbers returns the stock numbers that Apply writes.
func (c Change) stockNumbers() (numbers []string) {
	for _, label := range append([]business.Label{c.Label, c.Taken}, c.Labels...) {
		if label.Stock != "" {
			numbers = append(numbers, label.Stock)
		}
	}
	return numbers
}

func (r *Request) givesStockNumber(number string) bool {
	return slices.ContainsFunc(r.Events, func(e SignedPlan) bool {
		return slices.ContainsFunc(e.Change.stockNumbers(), func(given string) bool { return strings.EqualFold(given, number) })
	})
}
