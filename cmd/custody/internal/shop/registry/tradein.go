package registry

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Codes about the earlier record of a trade-in.
const (
	EarlierMissing   fault.Code = "earlier-missing"   // a warning: it is reported stolen or lost
	EarlierUnchecked fault.Code = "earlier-unchecked" // a warning
	EarlierNamed     fault.Code = "earlier-named"     // a warning: the reference is signed
	EarlierDiffers   fault.Code = "earlier-differs"   // a warning: it describes other goods
	EarlierNotNamed  fault.Code = "earlier-not-named" // a report number does not lead to it
)

// reportBytesMax keeps an item id from being read as a laboratory and a number.
const reportBytesMax = 32

// itemOfReport returns the sold item with a report number. A node names no goods of other businesses.
func (s *arrivalChecks) itemOfReport(ctx context.Context, report string) ([]byte, error) {
	id, err := s.core.Stock.ResolveItem(ctx, report, stock.Gone)
	if book.IsFailedRead(err) {
		return nil, err
	}
	if err == nil {
		l, err := s.core.Stock.ItemOrNil(id)
		if err != nil {
			return nil, err
		}
		if l != nil && len(l.Raw().View.GetWithin()) > 0 {
			return l.Raw().View.Within, nil
		}
		return id[:], nil
	}
	claims, err := s.core.Records.Claims(ctx, report)
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(claims, func(d records.Duplicate) bool { return d.Stolen }); at >= 0 {
		return nil, fault.New(EarlierMissing, "earlier", "%s", claims[at].Text)
	}
	if len(claims) == 0 {
		return nil, fault.New(fault.Invalid, "earlier", "no goods on the ledger show the number %.40q; check it, or leave it out", report)
	}
	return nil, fault.New(EarlierNotNamed, "earlier", "%s is on the ledger and is not reported stolen, but another business recorded it. "+
		"Only the link on its certificate names that record: scan the QR code, or leave this out.", claims[0].Number)
}

// checkEarlier warns if a trade-in is reported missing, or if the business could continue its earlier record.
func (s *arrivalChecks) checkEarlier(ctx context.Context, p *planning.Plan, r Registration) error {
	if len(r.Goods.EarlierItem) == 0 {
		return nil
	}
	var checked, stolen, lost bool
	l, err := s.core.Stock.ItemOrNil(wire.ItemID(r.Goods.EarlierItem))
	if err != nil {
		return err
	}
	if l != nil && s.core.IsMe(l.Raw().View.GetCustody().GetOutside().GetReleasedBy()) {
		checked, stolen, lost = true, l.Raw().View.Stolen, l.Raw().View.Lost
		p.Warn(business.Warning{
			Code: OwnEarlierItem, Field: "earlier", Values: map[string]string{"item": l.Label},
			Message: "You sold " + l.Title() + " yourself. If you take it back instead, it keeps its history.",
		})
	}
	token := typedgoods.LinkToken(r.fields["earlier"])
	if _, err := ledger.ParseShareLink(token); err == nil {
		found, err := s.core.Client.FindLinked(ctx, token, client.Linearizable)
		if err != nil && !errors.Is(err, client.ErrRefused) {
			return err
		}
		if found.GetClaims() > 0 {
			checked, stolen, lost = true, found.Stolen, found.Lost
		}
	}
	call := s.core.Reader().Choose(" Call your association", " Find out why") + " before you buy them."
	switch {
	case stolen:
		p.Warn(business.Warning{Code: EarlierMissing, Field: "earlier", Message: "The goods on this certificate are reported stolen. Do not buy them, and call the police." + call})
	case lost:
		p.Warn(business.Warning{Code: EarlierMissing, Field: "earlier", Message: "The goods on this certificate are reported lost. Ask the seller for proof of ownership before you buy them." + call})
	case !checked:
		p.Warn(business.Warning{
			Code: EarlierUnchecked, Field: "earlier", Routine: true,
			Message: "Whether the earlier record is reported stolen could not be checked. That needs a certificate whose link still works.",
		})
	}
	return s.compareEarlier(ctx, p, r.Goods, token)
}

// warnOfLookalikes warns if purchased goods may be the business's own, whose bad news a new record would lack.
func (s *arrivalChecks) warnOfLookalikes(p *planning.Plan, r Registration) error {
	if r.Purchase.Supplier == "" || len(r.Goods.EarlierItem) > 0 {
		return nil
	}
	lookalikes, err := s.received.Lookalikes()
	if err != nil || lookalikes == nil {
		return err
	}
	text, err := lookalikes.Warning(r.Purchase.Supplier, r.Goods)
	if text != "" {
		// Other goods may look the same, so a script is warned and not stopped.
		p.Warn(business.Warning{Code: transfer.MayHaveComeBack, Routine: true, Message: text + "."})
	}
	return err
}
