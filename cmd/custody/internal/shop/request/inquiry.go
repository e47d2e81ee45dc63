package request

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
)

// Asked is how a supplier is asked for origins.
type Asked struct {
	// Inquiry is the e-mail to send, which counts as sent after origin.Suppliers.KeepInquiries. It is nil if the supplier
	// is a member that gets the request through the ledger's mail.
	Inquiry *origin.Inquiry
	// HasLeft says that the supplier was a member when it sold the goods.
	HasLeft bool
}

// AskSupplier asks a member through the ledger's mail, or else writes an e-mail. The address may be empty.
func AskSupplier(ctx context.Context, s *shop.Service, gaps *origin.SupplierGaps, address string) (Asked, error) {
	route := s.Relay.RouteOf(ctx, gaps.Gaps, address)
	if route != relay.ByMail {
		inquiry, err := s.Supplier.PlanInquiry(gaps, address)
		return Asked{Inquiry: inquiry, HasLeft: route == relay.ByWorkbookAfterLeaving}, err
	}
	if s.DryRun {
		return Asked{}, nil
	}
	return Asked{}, s.Relay.Mail(ctx, gaps.Gaps)
}
