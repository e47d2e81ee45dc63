package retail

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// planByNumber plans the release of pieces from the shelf of to.Number, with one plan for each item that they come from.
// It returns nil if the number has no shelf; see holding.Holding.Shelf.
func (s *Service) planByNumber(ctx context.Context, reason custodyv1.OutsideReason, to Sale) ([]*planning.Plan, error) {
	to.shipment = newShipmentID()
	return s.byNumber(to, func(item ledger.ItemID, part Sale) (*planning.Plan, error) {
		return s.PlanRelease(ctx, stock.Target{Item: item}, reason, part)
	})
}

func (s *Service) byNumber(to Sale, plan func(ledger.ItemID, Sale) (*planning.Plan, error)) (plans []*planning.Plan, _ error) {
	h, err := s.core.Holdings.Of(to.Number)
	if err != nil || h.Shelf() == nil {
		return nil, err
	}
	to.mark.Number = h.Number
	shelf := holding.Like(h.Shelf(), to.Like)

	// Without a quantity, all of one lot goes, or else the oldest single piece.
	if hasNoQuantity := to.Count == 0 && to.Cut == nil && to.Part == nil; hasNoQuantity && len(shelf) > 1 {
		if count, isOneLot := h.All(); isOneLot && len(shelf) == len(h.Shelf()) {
			to.Count = count
		} else if holding.Pieces(shelf[0]) > 1 {
			return nil, fault.New(fault.Missing, "part", "%s has %d pieces from several deliveries; say how many go", to.Number, holding.Pieces(shelf...))
		}
	}
	shares, isEnough := holding.Take(shelf, to.Count)
	if !isEnough {
		return nil, fault.New(fault.Invalid, "part", "there are only %d pieces: expected 1 to %[1]d", holding.Pieces(shelf...))
	}
	if len(shares) < 2 {
		p, err := plan(shelf[0].ID, to)
		return []*planning.Plan{p}, err
	}

	shortest := slices.MinFunc(h.Shelf(), func(a, b *stock.Item) int { return len(a.Stock) - len(b.Stock) })
	numbers, err := s.workshop.PartNumbers(shortest.Stock, len(shares))
	if err != nil {
		return nil, err
	}
	to.mark.Sale = newShipmentID()
	for i, share := range shares {
		part := to.share(share)
		part.partNumber = numbers[i]
		if share.Before+share.Count == holding.Pieces(h.Shelf()...) { // the last piece keeps the number in the book
			part.partNumber = share.Item.Stock
		}
		p, err := plan(share.Item.ID, part)
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	planning.Combine(plans, s.remarksOnWhole(plans, to)...)
	return plans, nil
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
	if reminder := s.trades.CashReminder(sale); reminder != "" {
		remarks = append(remarks, reminder)
	}
	return remarks
}

// share returns the sale of a share of the pieces. The shares of each amount add up to the cent.
func (s Sale) share(share holding.Share) Sale {
	s.Payments = slices.Clone(s.Payments)
	for i, p := range s.Payments {
		if amount, err := money.ParseLike(p.Amount.String(), s.Price); err == nil {
			p.Amount = amount
		}
		s.Payments[i].Amount = share.Of(p.Amount, s.Count)
		s.Payments[i].ShareOf = fmt.Sprint(s.mark.Sale, " ", i)
	}
	s.Price = share.Of(s.Price, s.Count)
	s.Count = share.Count
	return s
}

// noteDeliveries has the book keep which deliveries a piece may be from, and returns an item of each other one.
func (s *Service) noteDeliveries(p *planning.Plan, x *holding.Deliveries, lot *stock.Item, to Sale) ([]ledger.ItemID, error) {
	if !x.IsRestocked(lot.ID) && to.Number == "" {
		return nil, nil
	}
	h, err := s.core.Holdings.Of(cmp.Or(to.Number, lot.Stock))
	if err != nil {
		return nil, err
	}
	x = x.With(h)
	shelf := h.Shelf()
	c := p.Change()
	sharesNumber := slices.ContainsFunc(shelf, func(l *stock.Item) bool { return l.ID != lot.ID && l.Stock == lot.Stock })
	if sharesNumber && c.Trade != nil && c.Label.Stock == "" && to.Cut == nil && to.partNumber != lot.Stock {
		next, err := s.workshop.PartNumber(lot.Stock) // or its number would name another delivery
		if err != nil {
			return nil, err
		}
		c.Label.Stock = cmp.Or(to.partNumber, next)
	}
	shelf = holding.Like(shelf, to.Like)
	if to.Number != "" && len(holding.Like(shelf, lot.ID)) < len(shelf) {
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
