package dealer

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// lessQueued returns a line as it stands after its queued sales. It does not change l, which may be shared.
func (n Builder) lessQueued(l *Line) *Line {
	if n.queued == nil || l.State != InStock {
		return l
	}
	all, _ := n.queued() // plans and the inbox report the error
	r, found := all[l.ID]
	if !found {
		return l
	}
	l = new(*l)
	l.Queued = r.Count
	l.Status = fmt.Sprintf("in stock, less %d sold and not on the ledger yet", r.Count)
	if r.Whole {
		l.State = Gone
		l.Status = "sold to " + r.Customers + "; not on the ledger yet"
		l.SaleWaits = true
		l.SoldTo = r.Customers
	}
	return l
}

// MarkUnchecked adds the concern that no node was asked for news of the goods.
func (l *Line) MarkUnchecked() { l.Concerns = l.Concerns.With(advisoriesUnchecked) }

// LacksNews reports whether a concern is the one that MarkUnchecked adds.
func LacksNews(c summary.Concern) bool {
	return c.Code == advisoriesUnchecked.Code && c.Ground == advisoriesUnchecked.Ground
}

// Home returns the business's country as a node last told it, or "".
func (s *Service) Home() string { return ownRecord(s.Book).Country }

// checkStillWaits refuses to record a waiting sale that was recorded or canceled since it was planned.
func (p *Plan) checkStillWaits(b *book.Book) error {
	if !p.reserved || p.change.PaidUnder == (ledger.EventID{}) {
		return nil
	}
	if waits, err := b.StillWaits(p.change.PaidUnder); waits || err != nil {
		return err
	}
	return fault.New(ItemChanged, "", "nothing was signed, because this sale has just been recorded or canceled")
}
