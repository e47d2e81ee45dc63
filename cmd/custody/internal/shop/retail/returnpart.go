package retail

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The ledger divides only goods that a member holds. When a customer returns some of several equal pieces, one group of
// events therefore takes all of them back, splits them, and releases again those that the customer keeps. In the book,
// the kept pieces have a sale with the day, customer and invoice of the first one.

// KeptInReturn explains the history of the pieces for which lineage.Tracer.WasKeptInReturn holds.
const KeptInReturn = "The customer kept these pieces, and returned others of the same sale. " +
	"The ledger shows that as a return of all the pieces, and a second sale of these."

// MayReturnInPart reports whether goods are several equal pieces that a private customer has. A business has its pieces on
// a line of an invoice or memo, which cannot be divided afterward.
func MayReturnInPart(goods *stock.Item) bool {
	view := goods.Raw().View
	isWithCustomer := view.GetCustody().GetOutside().GetReason() == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER
	return isWithCustomer && view.GetMatter().GetForm() == custodyv1.Form_FORM_PIECE && view.GetMatter().GetCount() > 1
}

// planReturnOfPart turns the plan that takes back all pieces of an item into one that takes back only some.
func (s *Returns) planReturnOfPart(ctx context.Context, back *planning.Plan, in TakingIn) (*planning.Plan, error) {
	goods, view := back.Goods, back.Goods.Raw().View
	sold := holding.Pieces(goods)
	switch {
	case view.GetMatter().GetForm() != custodyv1.Form_FORM_PIECE:
		return nil, fault.New(fault.Invalid, "part", "%s is not several equal pieces; take all of it back", goods.Title())
	case in.Part > sold:
		return nil, fault.New(fault.Invalid, "part", "%s has only %s: expected 1 to %d", goods.Label, telling.Count(int(sold), "piece"), sold)
	case in.Part == sold:
		return back, nil
	case !MayReturnInPart(goods):
		return nil, fault.New(fault.Invalid, "part", "only a private customer can return some pieces; take all of %s back, "+
			"and send the pieces of %[1]s that the business keeps on a new invoice or memo; if they are paid for, remove that payment first, "+
			"and note it for the new invoice, or your cash totals count it twice", goods.Label)
	case in.Mass != nil || in.Count != 0 || !in.Label.Empty():
		return nil, fault.New(fault.Invalid, "part", "take the pieces back first, and then weigh or label them")
	}
	sale, err := s.standingSale(goods)
	if err != nil {
		return nil, err
	}

	// The returned pieces keep the stock number, like the rest of any lot.
	kept := holding.Share{Count: sold - in.Part, Before: in.Part}
	p, err := s.workshop.PlanSplit(ctx, back.Item, &custodyv1.Portion{Count: kept.Count}, business.Label{})
	if err != nil {
		return nil, err
	}
	p.First(back)
	p.Adopt(back)
	p.Concerns = back.Concerns
	p.Products = []ledger.ItemID{ledger.ItemID(p.Output(planning.KeptOutput).Item)}

	// The others go out again, with their share of the sale.
	release := p.Step(&custodyv1.Release{
		Item: p.Output(planning.TakenOutput), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER,
		Country: view.GetCustody().GetOutside().GetCountry(),
	}, ledger.ItemID{})
	keptSale, reduction := divideSale(sale, kept, sold)
	if mark := holding.MarkOf(sale); mark.Number == "" { // the lot's number must go on finding the sale
		lot, err := s.core.Holdings.OfItem(goods)
		if err != nil {
			return nil, err
		}
		mark.Number = lot.Number
		mark.Put(&keptSale)
	}
	*release.Change() = planning.Change{Trade: &keptSale, Reduces: &reduction}
	p.Then(release)

	keeps := "The customer keeps " + telling.Count(int(kept.Count), "piece")
	if number := p.Change().Taken.Stock; number != "" {
		keeps += " as " + number
	}
	if !keptSale.Price.IsZero() {
		keeps += ", for " + s.core.Signs().Price(keptSale.Price)
	}
	p.Goods = new(*goods)
	p.Goods.Label = fmt.Sprint(in.Part, " of ", goods.Label)
	p.Say("Take", "Took", "back into your stock")
	p.Note(keeps + ".")
	p.Note("The ledger cannot divide goods that a customer has, so the history of the kept pieces shows a return and a " +
		"second sale. Their links end: print their certificate again.")
	return p, nil
}

// standingSale returns the sale under which a customer has an item.
func (s *Returns) standingSale(goods *stock.Item) (book.Trade, error) {
	sales, err := s.book.TradesOf(goods.ID, book.CustomerSales)
	if err != nil {
		return book.Trade{}, err
	}
	if len(sales) == 0 || !sales[len(sales)-1].TakenBack.IsZero() || !s.core.SoldToCustomer(goods.Raw().View) {
		return book.Trade{}, fault.New(NoSale, "part", "your book has no sale of %s to a private customer; take all of it back", goods.Label)
	}
	return sales[len(sales)-1], nil
}

// divideSale returns the sale of the pieces that a customer keeps, and what is left of the first sale. The payments go to
// the kept pieces until those are paid. What stays with the returned pieces is the amount to refund.
func divideSale(sale book.Trade, kept holding.Share, pieces uint32) (book.Trade, book.Reduction) {
	keptSale := book.Trade{
		At: sale.At, Name: sale.Name, Address: sale.Address, Invoice: sale.Invoice, Note: sale.Note, Price: kept.Of(sale.Price, pieces),
	}
	holding.MarkOf(sale).Put(&keptSale)
	returned := holding.Share{Count: pieces - kept.Count}
	reduction := book.Reduction{Sale: sale.Event, Pieces: returned.Count, Was: sale.Price, Price: returned.Of(sale.Price, pieces)}

	currency := sale.Price.Currency()
	open, hasTotal := keptSale.Price.Cents()
	for _, payment := range sale.Payments {
		cents, isComparable := payment.Amount.CentsIn(currency)
		isComparable = isComparable && hasTotal
		if isComparable && open == 0 {
			continue
		}
		reduction.Removed = append(reduction.Removed, payment.ID)
		payment = payment.Copy()
		if isComparable && cents > open {
			excess := payment
			excess.Amount = money.New(cents-open, currency)
			excess.ShareOf = "" // the id of this sale's share stays marked as removed
			reduction.Payments = append(reduction.Payments, excess)
			payment.Amount = money.New(open, currency)
		}
		if isComparable {
			open -= min(open, cents)
		}
		keptSale.Payments = append(keptSale.Payments, payment)
	}
	return keptSale, reduction
}
