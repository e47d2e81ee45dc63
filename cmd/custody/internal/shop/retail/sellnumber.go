package retail

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// planByNumber plans the release of pieces of a restocked number, from the oldest delivery on, with one plan for each
// delivery. It returns nil if to.Number is no such number, or is sold out.
func (s *Service) planByNumber(ctx context.Context, reason custodyv1.OutsideReason, to Sale) ([]*planning.Plan, error) {
	to.shipment = newShipmentID()
	return s.byNumber(to, func(item ledger.ItemID, part Sale) (*planning.Plan, error) {
		return s.PlanRelease(ctx, stock.Target{Item: item}, reason, part)
	})
}

func (s *Service) byNumber(to Sale, plan func(ledger.ItemID, Sale) (*planning.Plan, error)) (plans []*planning.Plan, _ error) {
	all, err := ShelfOf(s.core, to.Number)
	shelf := Like(all, to.Like)
	if err != nil || shelf == nil {
		return nil, err
	}
	to.soldAs = stock.NumberIn(to.Number)
	if to.Count == 0 && to.Cut == nil && to.Part == nil && len(shelf) > 1 {
		if to.Count, err = s.countOfWholeLot(to.Number, shelf); err != nil {
			return nil, err
		}
	}
	switch total := Pieces(shelf...); {
	case to.Count > total:
		return nil, s.errTooFewPieces(shelf)
	case to.Count == 0 && to.Cut == nil && to.Part == nil && len(shelf) > 1 && Pieces(shelf[0]) > 1:
		return nil, fault.New(fault.Missing, "part", "%s has %d pieces from several deliveries; say how many go", to.Number, total)
	case to.Count <= Pieces(shelf[0]):
		p, err := plan(shelf[0].ID, to)
		return []*planning.Plan{p}, err
	}
	shortest := slices.MinFunc(all, func(a, b *stock.Item) int { return len(a.Stock) - len(b.Stock) })
	numbers, err := s.workshop.PartNumbers(shortest.Stock, len(shelf))
	if err != nil {
		return nil, err
	}
	to.partOf = newShipmentID()
	for i, before := 0, uint32(0); before < to.Count; i++ {
		part := to.share(before, min(Pieces(shelf[i]), to.Count-before))
		before += part.Count
		part.partNumber = numbers[i]
		if before == Pieces(all...) { // the last piece keeps the number in the book
			part.partNumber = shelf[i].Stock
		}
		p, err := plan(shelf[i].ID, part)
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	planning.Combine(plans, s.remarksOnWhole(plans, to)...)
	return plans, nil
}

// errTooFewPieces refuses a sale of more pieces than a shelf has. It names the other parts of the same lot that are in
// stock under numbers of their own, such as after a voided sale.
func (s *Service) errTooFewPieces(shelf []*stock.Item) error {
	deliveries, err := s.book.Deliveries()
	if err != nil {
		return err
	}
	relatives, err := s.core.Stock.Items(book.WithID(deliveries.Splits.From(deliveries.Of(shelf[0].ID))...))
	if err != nil {
		return err
	}
	slices.SortFunc(relatives, stock.ByNumber)
	var others []string
	for _, part := range relatives {
		isOnShelf := slices.ContainsFunc(shelf, func(goods *stock.Item) bool { return goods.ID == part.ID })
		if part.State == stock.InStock && !isOnShelf {
			others = append(others, part.Label)
		}
	}
	advice := ""
	if others != nil {
		advice = "; more of this lot is in stock as " + words.Some(others, namedItemsMax, "and") + ", which you sell separately"
	}
	return fault.New(fault.Invalid, "part", "there are only %d pieces: expected 1 to %[1]d%s", Pieces(shelf...), advice)
}

// countOfWholeLot counts the pieces of a shelf that is one lot with its returned parts. It returns 0 for any other shelf.
func (s *Service) countOfWholeLot(number string, shelf []*stock.Item) (uint32, error) {
	deliveries, err := LoadDeliveries(s.core)
	if err != nil {
		return 0, err
	}
	lot, err := deliveries.WithReturnedParts(stock.NumberIn(number))
	if err != nil || !slices.EqualFunc(lot, shelf, func(a, b *stock.Item) bool { return a.ID == b.ID }) {
		return 0, err
	}
	return Pieces(lot...), nil
}

// remarksOnWhole returns the total of a divided sale, and any reminder about the cash of all its parts.
func (s *Service) remarksOnWhole(parts []*planning.Plan, whole Sale) []string {
	total := fmt.Sprintf("The total is %d pieces", whole.Count)
	if _, hasAmount := whole.Price.Cents(); hasAmount && whole.Price.Is(money.Total) {
		total += " for " + s.core.Signs().Price(whole.Price)
	}
	remarks := []string{total + "."}
	if isSale := parts[0].Change().Trade != nil; !isSale {
		return remarks
	}
	sale := *parts[0].Change().Trade
	sale.Payments = nil
	for _, p := range parts {
		sale.Payments = append(sale.Payments, p.Change().Trade.Payments...)
	}
	if reminder := s.CashReminder(sale); reminder != "" {
		remarks = append(remarks, reminder)
	}
	return remarks
}

// share returns the sale of count pieces after the first ones. The shares of each amount add up to the cent.
func (s Sale) share(before, count uint32) Sale {
	all := uint64(s.Count)
	divide := func(amount money.Price) money.Price {
		cents, ok := amount.Cents()
		if !ok || !amount.Is(money.Total) {
			return amount
		}
		return money.New(money.Prorate(cents, uint64(before+count), all)-money.Prorate(cents, uint64(before), all), amount.Currency())
	}
	s.Payments = slices.Clone(s.Payments)
	for i, p := range s.Payments {
		if amount, err := money.ParseLike(p.Amount.String(), s.Price); err == nil {
			p.Amount = amount
		}
		s.Payments[i].Amount = divide(p.Amount)
		s.Payments[i].ShareOf = fmt.Sprint(s.partOf, " ", i)
	}
	s.Price = divide(s.Price)
	s.Count = count
	return s
}

// noteDeliveries has the book keep which deliveries a piece may be from, and returns an item of each other one.
func (s *Service) noteDeliveries(p *planning.Plan, x *Deliveries, lot *stock.Item, to Sale) ([]ledger.ItemID, error) {
	if !x.IsRestocked(lot.ID) && to.Number == "" {
		return nil, nil
	}
	shelf, err := x.Shelf(cmp.Or(to.Number, lot.Stock))
	if err != nil {
		return nil, err
	}
	c := p.Change()
	sharesNumber := slices.ContainsFunc(shelf, func(l *stock.Item) bool { return l.ID != lot.ID && l.Stock == lot.Stock })
	if sharesNumber && c.Trade != nil && c.Label.Stock == "" && to.Cut == nil && to.partNumber != lot.Stock {
		next, err := s.workshop.PartNumber(lot.Stock) // or its number would name another delivery
		if err != nil {
			return nil, err
		}
		c.Label.Stock = cmp.Or(to.partNumber, next)
	}
	shelf = Like(shelf, to.Like)
	if to.Number != "" && len(Like(shelf, lot.ID)) < len(shelf) {
		p.Warn(business.Warning{Code: Mixed, Routine: true, Message: fmt.Sprintf(
			"The deliveries of %s differ in material or nature, and this sale is taken from: %s. To sell another, scan its tag.",
			to.Number, lot.Specs())})
	}
	candidates := x.OfPiece(lot.ID)
	if mixed := x.OnShelf(shelf); to.Number != "" && len(mixed) > 1 {
		candidates = mixed
		c.MayBeFrom = mixed
		p.Note(fmt.Sprintf("Without its tag, it may be from any of %d deliveries; its papers say what holds for all.", len(mixed)))
	}
	others, _, err := x.Samples(lot.ID, candidates)
	return others, err
}
