package retail

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes about voiding a sale.
const (
	SaleStays   fault.Code = "sale-stays" // a warning: goods are taken back although their sale could be voided
	VoidTooLate fault.Code = "void-too-late"
)

// CheckNeverLeft returns nil if the ledger can still record that released goods never left. Otherwise the error has the
// code VoidTooLate.
func (s *Returns) CheckNeverLeft(v *custodyv1.ItemView) error {
	if uint64(s.core.Now().UnixMilli()) > v.GetNeverLeftUntilMs() {
		return fault.New(VoidTooLate, "", "the ledger records that goods never left only within 7 days of a sale from the shelf; enter a return instead")
	}
	return nil
}
