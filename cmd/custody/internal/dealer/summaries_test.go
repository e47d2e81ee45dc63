package dealer

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func checkCached(t *testing.T, s *Service, item ledger.ItemID) *ItemSummary {
	t.Helper()
	cached := must(s.fresh().summaries(item))[item]
	fresh := summarizeRecord(must(proof.FetchRecord(t.Context(), s.Client, item)).Graph.Subjects[0])
	if got, want := must(json.Marshal(cached)), must(json.Marshal(fresh)); !cached.Current || !bytes.Equal(got, want) {
		t.Errorf("current: %t\ncached %s\nfresh  %s", cached.Current, got, want)
	}
	return cached
}

func TestCachedSummariesEqualFreshOnes(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	seller, buyer := m.open(m.Dealer()), m.open(m.Dealer())
	stone := seller.stone("A-1")
	if !checkCached(t, seller, stone.Item).At.IsZero() {
		t.Error("a plain item has a stored summary")
	}
	seller.do(seller.PlanOffer(t.Context(), stone, Sending{OfferTerms: client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE}}))
	must(0, seller.Book.SetNote(book.SupplierSaid, stone.Item.String()+" 0", saidGrown))
	checkCached(t, seller, stone.Item)
	checkCached(t, buyer, stone.Item)
	if found := must(seller.privateConcerns(t.Context(), stone.Item)); !found[stone.Item].Has(summary.AnswerUnrecorded) {
		t.Errorf("private concerns: %v", found)
	}
}
