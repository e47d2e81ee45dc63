package registry

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// checkStockNumber refuses the number of goods that the business still has. The ledger refuses only a number that goods
// were registered under; it does not know the numbers that the book gave to purchases, parts and renumbered goods.
// Both refusals have the same reason, so that a script needs to handle only one.
func (s *arrivalChecks) checkStockNumber(ctx context.Context, stock string) error {
	other, err := s.goodsNumbered(stock)
	if other == nil {
		return err
	}
	// The goods may have left since the last sync.
	if err := s.core.SyncLedger(ctx); err != nil {
		return err
	}
	other, err = s.goodsNumbered(stock)
	if other == nil {
		return err
	}
	message := fmt.Sprintf("%.60q is the stock number of your %s", stock, other.Stone)
	return &business.Refusal{
		Refused: &client.Refused{Reason: ledger.ReferenceTaken, Message: message},
		Fault:   fault.New(fault.Refused, "stock", "%s.", message),
	}
}

// goodsNumbered returns goods that have a stock number and are not gone, or nil if there are none.
func (s *arrivalChecks) goodsNumbered(stock string) (*book.Row, error) {
	if stock == "" {
		return nil, nil
	}
	rows, err := s.book.Rows(book.PresentWithStock(stock))
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	return rows[0], nil
}
