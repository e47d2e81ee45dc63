package dealer

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestBothSidesAreToldOfARuling(t *testing.T) {
	m, ctx := newMarket(t), t.Context()
	vendor, shop, rival := m.open(m.Dealer()), m.open(m.Dealer()), m.open(m.Dealer())
	for word, outcome := range map[string]custodyv1.RulingOutcome{
		"upheld":    custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD,
		"dismissed": custodyv1.RulingOutcome_RULING_OUTCOME_DISMISSED,
	} {
		item := vendor.stone("Z-" + word)
		vendor.do(vendor.PlanOffer(ctx, item, Sending{OfferTerms: client.OfferTerms{To: shop.Book.Party, Mode: custodyv1.Mode_MODE_SALE}}))
		shop.fresh().do(shop.PlanReceipt(ctx, item, Receipt{}))
		plan := must(vendor.fresh().PlanDispute(ctx, item, Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}))
		dispute := must(vendor.commit(ctx, "", plan))[0].Receipt.Event
		if text := vendor.attention() + shop.attention(); strings.Contains(text, word) {
			t.Errorf("before the ruling: %s", text)
		}
		m.Rule(item.Item, dispute, outcome)

		if text := vendor.attention(); !strings.Contains(text, word+" your dispute about the title (ownership) of Z-"+word) {
			t.Errorf("the vendor reads %q", text)
		}
		if text := shop.attention(); !strings.Contains(text, word+" a dispute about the title") {
			t.Errorf("the owner reads %q", text)
		}
		if end, recorded, err := rival.Client.DisputeEnd(ctx, dispute); end != nil || !recorded || err != nil {
			t.Errorf("a third party learns %v, %v, %v", end, recorded, err)
		}
	}
}
