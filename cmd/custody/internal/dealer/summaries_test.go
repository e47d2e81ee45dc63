package dealer

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sanctions"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/api/apitest"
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
	must(0, seller.Book.SetNote(book.SupplierSaid, stone.Item.String()+" 0", book.SaidGrown))
	checkCached(t, seller, stone.Item)
	checkCached(t, buyer, stone.Item)
	if found := must(seller.privateConcerns(t.Context(), stone.Item)); !found[stone.Item].Has(summary.AnswerUnrecorded) {
		t.Errorf("private concerns: %v", found)
	}
}

const madeUpRules = `format: custody-screen/1
name: made up
evidence: stated
unknown_producer: undetermined
rules:
- {id: abroad, because: made up, materials: [diamond], exported_from: [RU]}
`

func TestPrivateConcernsFollowGoods(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	const supplier = "Made-Up Listed Mining"
	plan := must(lot(s, "MEL", 100))
	plan.body.(*custodyv1.ItemRegister).ExportedFrom = "RU"
	parcel := s.do(plan, nil).Item
	must(0, s.fresh().Book.Update(func(tx *book.Tx) error {
		tx.CorrectPurchase(tx.StartPurchase(parcel, 1), supplier, "", time.Time{})
		tx.SetNote(book.SupplierSaid, parcel.String()+" 0", book.SaidGrown)
		return nil
	}))
	rest := must(s.commit(t.Context(), "", must(s.PlanTake(t.Context(), parcel, &custodyv1.Portion{Count: 5}, Label{}))))[0].Made()[0]
	ring := must(s.commit(t.Context(), "", must(s.fresh().PlanTransform(t.Context(), ringOf(rest, "R-1")))))[0].Made()[0]
	goods := apitest.Stone()
	goods.ExportedFrom = "RU"
	plain := s.do(s.PlanRegistration(t.Context(), Registration{Goods: goods})).Item
	checkCached(t, s, plain)
	checkCached(t, s, ring)
	want := func(item ledger.ItemID, codes ...summary.Code) {
		t.Helper()
		lines := must(s.Stock(Query{Brief: true})).Lines
		var got []summary.Code
		for _, c := range lines[slices.IndexFunc(lines, func(l *Line) bool { return l.ID == item })].Problems() {
			got = append(got, c.Code)
		}
		if !slices.Equal(got, codes) {
			t.Errorf("%s has %v, want %v", s.ItemName(item), got, codes)
		}
	}
	want(ring, summary.AnswerUnrecorded)
	want(plain)

	file := sanctions.File{Name: "made-up.csv", Data: []byte("name\n" + supplier + "\n")}
	lists, _, err := sanctions.Read(sanctions.Source{Files: []sanctions.File{file}}, s.Now())
	must(s.AddLists(must(lists, err), nil))
	must(0, s.SetRules(Rules{Name: "made up", Text: madeUpRules}))
	want(plain, summary.ScreeningFlagged)
	want(ring, summary.SupplierListed, summary.AnswerUnrecorded)
	s.fresh()
	want(ring, summary.SupplierListed, summary.ScreeningFlagged, summary.AnswerUnrecorded)

	must(0, s.SetRules(Rules{Name: NoRules}))
	want(plain)
}

func TestStaleSummarySaysItsAge(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s, holder := m.open(m.Dealer()), m.open(m.Dealer())
	stone := s.stone("A-1")
	s.do(s.PlanOffer(t.Context(), stone, memoTo(holder, 5)))
	read := checkCached(t, s, stone.Item).At
	holder.do(holder.PlanReceipt(t.Context(), stone, Receipt{}))
	must(0, s.SyncCopy(t.Context()))
	if got := must(s.Item(stone.Item)).Concerns; len(got) != 1 || got[0].Code != summary.NotChecked || got[0].At != uint64(read.UnixMilli()) {
		t.Errorf("concerns: %+v", got)
	}
	wantEqual(t, "section", must(s.Inbox())[0].Kind, Out)

	must(0, s.Book.UpdateCopy(func(tx *book.Tx) error {
		tx.ReadAllAgain()
		return nil
	}))
	wantEqual(t, "summary after a recovery", must(s.Item(stone.Item)).Cached.At, 0)
}
