package stockimport

import (
	"cmp"
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NotOnShelf is the code of missing goods that are not free to be sold, such as goods out on memo.
const NotOnShelf fault.Code = "not-on-shelf"

// Unsold is missing goods whose sale cannot be recorded.
type Unsold struct {
	Entry
	Code    fault.Code `json:"code"`
	Message string     `json:"message"`
}

// planSales tries the chosen sales without signing them.
func (s *Service) planSales(ctx context.Context, p *Plan, all *Corrections) error {
	for _, m := range p.Missing() {
		if !m.IsSale {
			continue
		}
		err := s.eachSale(ctx, m, func(op outbox.Operation) error {
			b, err := op.Plan()
			if err != nil {
				return err
			}
			all.noteWarnings(b, m.Stock)
			return op.Approve(s.core.Outbox, b)
		})
		if err == nil {
			all.Sales = append(all.Sales, m)
		} else if err := all.refuseSale(m, err); err != nil {
			return err
		} else if m.change != nil {
			m.change.Sale = nil // so that its row promises nothing
		}
	}
	return nil
}

// commitSales records the sales that planSales found possible. It plans each again, since a correction may have come between.
func (s *Service) commitSales(ctx context.Context, all *Corrections, r *Result) error {
	defer func() { r.NotSold = all.Unsold }()
	for _, m := range all.Sales {
		err := s.eachSale(ctx, m, func(op outbox.Operation) error {
			_, err := s.core.Outbox.Execute(ctx, op)
			return err
		})
		if err == nil {
			r.Sold = append(r.Sold, m)
		} else if err := all.refuseSale(m, err); err != nil {
			return err
		}
	}
	return nil
}

// eachSale calls do with the sale of each item that the missing goods come from, the oldest first. A sale names the item
// that was compared, so the ledger refuses it if another computer has sold from that item meanwhile.
func (s *Service) eachSale(ctx context.Context, m *Missing, do func(outbox.Operation) error) error {
	open := m.Pieces
	for _, k := range m.items {
		if open == 0 {
			break
		}
		var sale retail.Sale
		share := min(open, k.count)
		open -= share
		if m.Micrograms > 0 {
			sale.Part = &custodyv1.Portion{Count: share, Micrograms: m.Micrograms}
		} else if k.lot != nil { // nobody knows which delivery a customer took
			sale.Count, sale.Number = share, k.Stock
		}
		isLast := open == 0
		err := do(outbox.Operation{Strict: true, TakesPart: share < k.count, Decide: decideOnSale, Plan: func() (*planning.Batch, error) {
			p, err := s.retail.PlanSale(ctx, stock.Target{Item: k.ID}, sale)
			if err != nil {
				return nil, err
			}
			if p.Goods.State != stock.InStock {
				return nil, fault.New(NotOnShelf, "", "it is not on your shelf (%s)", p.Goods.Status())
			}
			if isLast {
				p.NoteUntilUndone(book.SoldByList.Note(m.key, book.ListSale{Stock: k.Stock, At: s.core.Now()}), "")
			}
			return planning.One(p, nil)
		}})
		if err != nil {
			return err
		}
	}
	return nil
}

// decideOnSale refuses a sale that may be a mistake. The goods have left already, so what speaks against trading them
// is no reason to leave the sale out.
func decideOnSale(b *planning.Batch) error {
	return business.ConsentTo(planning.GoodsInDoubt, stock.GoodsListed, retail.AllPiecesGo).Check(b.Warnings)
}

// refuseSale notes an error that concerns only these goods, and returns any other.
func (all *Corrections) refuseSale(m *Missing, err error) error {
	if isGeneral(err) {
		return err
	}
	all.Unsold = append(all.Unsold, Unsold{Entry: m.Entry, Code: cmp.Or(fault.CodeOf(err), NotOnShelf), Message: clauseOf(err)})
	return nil
}
