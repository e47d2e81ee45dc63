package shipping

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OfferReveals is the code of the warning that, on an open ledger, a buyer reads the history of offered goods.
const OfferReveals fault.Code = "offer-reveals"

// firstOfferWarnings says what an offer of the title reveals, unless the receiver has had one before.
func (s *Service) firstOfferWarnings(ctx context.Context, p *planning.Plan) ([]business.Warning, error) {
	offer := p.Body().(*custodyv1.Offer)
	if !wire.MovesTitle(offer.Mode) || p.Record() == nil || p.Obstacle != nil || listingOf(p).isCredit() || s.book.Absent() {
		return nil, nil
	}
	to := wire.PartyID(offer.To)
	if offered, err := s.book.HasOfferedSale(to); offered || err != nil {
		return nil, err
	}
	if from, err := s.core.Client.Confidential(ctx); from != 0 || err != nil {
		return nil, err
	}
	return []business.Warning{{Code: OfferReveals, Routine: true, Message: "Trade on this ledger is open. Even if it declines, " +
		s.core.Namer().PartyName(to) + " can read the history of goods that you offer it: your supplier, " +
		"and who else had them or bought from their lot. It sees no prices of others."}}, nil
}

// describesLot returns a test for documents on more goods than are offered, which would tell how much others got.
func (s *Service) describesLot(items []ledger.ItemID) (func(ledger.ItemID, book.KeptFile) bool, error) {
	splits, splitsErr := s.book.Splits()
	divided := map[ledger.ItemID]bool{}
	for _, split := range splits {
		divided[split.From] = true
	}
	var lots []ledger.ItemID
	for _, item := range items {
		lots = append(lots, splits[item].From)
	}
	ofLots, err := s.book.FilesByItem(lots)
	return func(item ledger.ItemID, f book.KeptFile) bool {
		return divided[item] || slices.Contains(ofLots[splits[item].From], f)
	}, cmp.Or(splitsErr, err)
}

// neutralName replaces the name of a file, which may have that of a supplier.
func neutralName(f book.KeptFile, kind string) string {
	extension := path.Ext(f.Name)
	if len(extension) > len(".jpeg") {
		extension = ""
	}
	return fmt.Sprintf("%s-%.8s%s", cmp.Or(kind, "document"), f.SHA256, extension)
}

// statedDescription returns a discreet description without its proof, the registration. That names the first
// owner and weighs the whole lot.
func statedDescription(p *planning.Plan) string {
	if p.Body().(*custodyv1.Offer).Part != nil {
		return typedgoods.FormatGoods(p.Goods.Raw().Goods.Description, nil)
	}
	return typedgoods.FormatGoods(p.Goods.Raw().Goods.Description, p.Goods.Raw().Goods.OutsideIds)
}

// takesDescription reports whether goods are confidential, and neither the ledger nor the book describes them.
func takesDescription(row *book.Row) bool {
	d := row.Goods.GetDescription()
	return row.View.GetConfidential() && len(row.Goods.GetOutsideIds()) == 0 &&
		(d == nil || proto.Equal(d, &custodyv1.Description{Species: d.Species}))
}
