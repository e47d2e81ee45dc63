package retail

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes about voiding a sale.
const (
	SaleStays   fault.Code = "sale-stays" // a warning: goods are taken back although their sale could be voided
	VoidTooLate fault.Code = "void-too-late"
)

// CheckNeverLeft returns nil if the ledger can still record that released goods never left. Otherwise the error has the
// code account.OldRules or VoidTooLate, unless no node answered.
func (s *Returns) CheckNeverLeft(ctx context.Context, v *custodyv1.ItemView) error {
	if err := s.core.NeedRules(ctx, ledger.RulesVersion4, "recording that goods never left"); err != nil {
		return err
	}
	if uint64(s.core.Now().UnixMilli()) > v.GetNeverLeftUntilMs() {
		return fault.New(VoidTooLate, "", "the ledger records that goods never left only within 7 days of a sale from the shelf; enter a return instead")
	}
	return nil
}
