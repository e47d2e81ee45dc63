package dealer

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Sale is a sale to a customer. The ledger learns only its country.
type Sale struct {
	Customer, Address string
	Price             string // as ParsePrice gives it
	Invoice, Note     string
	Payments          []book.Payment // one without an amount is of the rest of the price
	Country           string         // ISO 3166-1; empty for the shop's own
}

func (s Sale) hasDetails() bool {
	return s.Address+s.Price+s.Invoice+s.Note != "" || len(s.Payments) > 0
}

// Sell prepares a sale to a private customer.
func (s *Service) Sell(ctx context.Context, t Target, sale Sale) (*Action, error) {
	return s.Release(ctx, t, custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, sale)
}

// Release prepares handing goods to anybody who is not on the ledger. Unless that is a consumer,
// the ledger gets a salted hash of the name.
func (s *Service) Release(ctx context.Context, t Target, reason custodyv1.OutsideReason, to Sale) (*Action, error) {
	a, err := s.prepare(ctx, t)
	if err != nil {
		return nil, err
	}
	if to.Country == "" {
		own, err := s.Client.GetParty(ctx, s.Book.Party, client.Stale)
		if err != nil {
			return nil, err
		}
		to.Country = own.Party.Country
	}
	if reason != custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
		a.private[custodyv1.PrivateField_PRIVATE_FIELD_COUNTERPARTY] = to.Customer
	}
	a.Irreversible = true
	a.sign = func(by Signer, private []ledger.Opening) (ledger.SignedEvent, error) {
		return by.Author.Release(a.ref, reason, to.Country, private...)
	}
	if !isSale(reason) {
		if to.hasDetails() {
			return nil, errors.New("price, invoice, address, note and payments are kept for sales only; leave them out")
		}
		a.say("Release", "Released", "to", words.OneLine(to.Customer), "in", telling.Country(to.Country), "("+words.Of(reason)+")")
	} else if err := s.addSale(a, to); err != nil {
		return nil, err
	}
	s.expect(ctx, a, ledger.NotHolder, Gone, Waiting)
	s.expect(ctx, a, ledger.NotOwner, Borrowed)
	s.expect(ctx, a, ledger.OfferOpen, Sent)
	if a.Line.View.GetCustody().GetOutside() == nil {
		s.expect(ctx, a, ledger.NotHolder, Out)
	}
	return s.findDuplicates(ctx, a)
}

func isSale(reason custodyv1.OutsideReason) bool {
	return reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER || reason == custodyv1.OutsideReason_OUTSIDE_REASON_SOLD
}

func (s *Service) addSale(a *Action, to Sale) error {
	if cents, currency := worth(to.Price, a.Line.Micrograms); currency != "" {
		to.Price = priceText(cents, currency) // the total, of a price per carat
	}
	sale := book.Sale{Item: a.ref.Item, Customer: to.Customer, Address: to.Address, Price: to.Price, Invoice: to.Invoice, Note: to.Note}
	restLast := func(a, b book.Payment) int { return min(len(b.Amount), 1) - min(len(a.Amount), 1) }
	for _, p := range slices.SortedStableFunc(slices.Values(to.Payments), restLast) {
		if err := s.addPayment(&sale, p); err != nil {
			return err
		}
	}
	a.say("Sell", "Sold", "to", cmp.Or(words.OneLine(to.Customer), "a customer"), words.After("for ", words.OneLine(to.Price)))
	if s.Book.Absent() && to.Customer == "" && !to.hasDetails() {
		return nil // there is nothing to lose
	}
	a.sale = true
	a.keep = func(t *book.Tx, event ledger.EventID) {
		sale := sale
		sale.Event, sale.At = event, s.Now()
		t.AddSale(sale)
	}
	return nil
}

// TakingIn says how goods that come back were recognised, and what was found.
type TakingIn struct {
	Label
	Identity custodyv1.Identity // zero: on the shop's word
	Mass     *custodyv1.Mass    // nil: as before
	Count    uint32
}

// TakeIn prepares taking back what the shop sold or gave to somebody outside the ledger.
func (s *Service) TakeIn(ctx context.Context, t Target, in TakingIn) (*Action, error) {
	a, err := s.prepare(ctx, t)
	if err != nil {
		return nil, err
	}
	if err := s.CheckLabel(t.Item, in.Label); err != nil {
		return nil, err
	}
	if !in.Empty() {
		a.keep = func(tx *book.Tx, _ ledger.EventID) { in.write(tx, t.Item) }
	}
	a.say("Take", "Took", "back into your stock")
	a.sign = func(by Signer, _ []ledger.Opening) (ledger.SignedEvent, error) {
		return by.Author.Reenter(a.ref, cmp.Or(in.Identity, custodyv1.Identity_IDENTITY_STATED), in.Mass, in.Count)
	}
	if outside := a.Line.View.GetCustody().GetOutside(); outside == nil {
		s.expect(ctx, a, ledger.ItemNotOutside, States...)
	} else if !s.isMe(outside.ReleasedBy) {
		s.expect(ctx, a, ledger.NotReleaser, States...)
	}
	if len(a.Line.View.GetStolenNumbers()) > 0 {
		return s.findDuplicates(ctx, a)
	}
	return a, nil
}
