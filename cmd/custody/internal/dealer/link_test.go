package dealer

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestLabelsAreForOwnGoodsOnly(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	owner := m.open(m.Dealer())
	holder := m.open(m.Dealer())
	item := owner.stone("A-1")
	request := LabelsRequest{LinkTerms: LinkTerms{Until: m.Now().AddDate(1, 0, 0), Site: "check.example.org/"}}
	if labels, _, err := owner.fresh().Labels(t.Context(), request); err != nil || len(labels) != 1 || !strings.HasPrefix(labels[0].Link, "https://check.example.org/C/") {
		t.Errorf("labels = %+v", labels)
	}
	owner.do(owner.PlanOffer(t.Context(), item, memoTo(holder, 5)))
	holder.do(holder.PlanReceipt(t.Context(), item, Receipt{}))
	if _, _, err := holder.fresh().Labels(t.Context(), request); fault.CodeOf(err) != LabelCount {
		t.Errorf("the holder's stock: %v", err)
	}
	request.Items = []ledger.ItemID{item.Item}
	if _, _, err := holder.Labels(t.Context(), request); fault.CodeOf(err) != NeverOwned {
		t.Errorf("memo goods: %v", err)
	}
}
