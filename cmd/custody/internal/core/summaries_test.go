package core_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sanctions"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func checkCached(t *testing.T, s *Shop, item ledger.ItemID) *records.Summary {
	t.Helper()
	cached := Must(s.Fresh().Records.Summaries(item))[item]
	r := Must(s.Records.FreshSummary(t.Context(), records.WithEntries, item))
	fresh := &records.Summary{Summary: r.Summary, Places: records.PlacesInEntries(r.Entries), Basis: cached.Basis, Digest: cached.Digest}
	if got, want := Must(json.Marshal(cached)), Must(json.Marshal(fresh)); !cached.Current || !bytes.Equal(got, want) {
		t.Errorf("current: %t\ncached %s\nfresh  %s", cached.Current, got, want)
	}
	return cached
}

func TestCachedSummariesEqualFreshOnes(t *testing.T) {
	t.Parallel()
	m := NewMarket(t, ledgertest.OnVersion5) // only open trade gives a buyer the entries
	seller, buyer := m.Open(m.Dealer()), m.Open(m.Dealer())
	stone := seller.Stone("A-1")
	if !checkCached(t, seller, stone.Item).At.IsZero() {
		t.Error("a plain item has a stored summary")
	}
	seller.Do(seller.Shipping.PlanOffer(t.Context(), stone, shipping.Sending{
		OfferTerms: client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE},
	}))
	Must(0, book.SupplierSaid.Set(seller.Book, stone.Item.String()+" 0", book.SaidGrown))
	checkCached(t, seller, stone.Item)
	checkCached(t, buyer, stone.Item)
	if found := Must(seller.SyncedPrivateConcerns(t.Context(), stone.Item)); !found[stone.Item].Has(summary.AnswerUnrecorded) {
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
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	Must(0, s.Watchlists.SetRules(watchlist.Rules{Name: watchlist.NoRules})) // those of its country would flag the goods
	const supplier = "Made-Up Listed Mining"
	plan := Must(Lot(s, "MEL", 100))
	plan.Body().(*custodyv1.ItemRegister).ExportedFrom = "RU"
	parcel := s.Do(plan, nil).Item
	Must(0, s.Fresh().Book.Update(func(tx *book.Tx) error {
		tx.CorrectPurchase(tx.StartPurchase(parcel, 1), supplier, "", time.Time{})
		book.SupplierSaid.Put(tx, parcel.String()+" 0", book.SaidGrown)
		return nil
	}))
	rest := Must(s.Commit(t.Context(), "",
		Must(s.Workshop.PlanTake(t.Context(), parcel, &custodyv1.Portion{Count: 5}, business.Label{}))))[0].Made()[0]
	ring := Must(s.Commit(t.Context(), "", Must(s.Fresh().Workshop.PlanTransform(t.Context(), RingOf(rest, "R-1")))))[0].Made()[0]
	goods := apitest.Stone()
	goods.ExportedFrom = "RU"
	plain := s.Do(s.Registry.PlanRegistration(t.Context(), registry.Registration{Goods: goods})).Item
	checkCached(t, s, plain)
	checkCached(t, s, ring)
	want := func(item ledger.ItemID, codes ...summary.Code) {
		t.Helper()
		lines := Must(s.Stock.List(stock.Query{Brief: true})).Items
		var got []summary.Code
		for _, c := range lines[slices.IndexFunc(lines, func(l *stock.Item) bool { return l.ID == item })].Problems() {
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
	Must(s.Watchlists.AddLists(Must(lists, err), nil))
	Must(0, s.Watchlists.SetRules(watchlist.Rules{Name: "made up", Text: madeUpRules}))
	want(plain, summary.ScreeningFlagged)
	want(ring, summary.SupplierListed, summary.AnswerUnrecorded)
	s.Fresh()
	want(ring, summary.SupplierListed, summary.ScreeningFlagged, summary.AnswerUnrecorded)

	Must(0, s.Watchlists.SetRules(watchlist.Rules{Name: watchlist.NoRules}))
	want(plain)
}

func TestStaleSummarySaysItsAge(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s, holder := m.Open(m.Dealer()), m.Open(m.Dealer())
	stone := s.Stone("A-1")
	s.Do(s.Shipping.PlanOffer(t.Context(), stone, MemoTo(holder, 5)))
	read := checkCached(t, s, stone.Item).At
	holder.Do(holder.Receiving.PlanReceipt(t.Context(), stone, shipping.Receipt{}))
	Must(0, s.SyncCopy(t.Context()))
	if got := Must(s.Stock.Item(stone.Item)).Concerns; len(got) != 1 || got[0].Code != summary.NotChecked ||
		got[0].At != uint64(read.UnixMilli()) {
		t.Errorf("concerns: %+v", got)
	}
	WantEqual(t, "section", Must(s.Stock.Inbox())[0].Kind, stock.Out)

	Must(0, s.Book.UpdateCopy(func(tx *book.Tx) error {
		tx.ReadAllAgain()
		return nil
	}))
	WantEqual(t, "summary after a recovery", Must(s.Stock.Item(stone.Item)).Raw().Cached.At, 0)
}

// A book of release 0.8.0 has summaries of version 3, and no entry will ever make those stale.
func TestUpgradeOutdatesCachedSummaries(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	seller, buyer := m.Open(m.Dealer()), m.Open(m.Dealer())
	stone := seller.Stone("A-1")
	seller.Do(seller.Shipping.PlanOffer(t.Context(), stone, shipping.Sending{
		OfferTerms: client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE},
	}))
	isCurrent := func() bool {
		buyer.Records.KeepSummaryVersion()
		return Must(buyer.Records.Summaries(stone.Item))[stone.Item].Current
	}
	if buyer.Fresh(); !isCurrent() {
		t.Fatal("the summary is stale after a sync")
	}
	releasedMark := fmt.Sprint(buyer.Book.Ledger, " 2 ", records.LateNewsOf(buyer.Book).Size)
	Must(0, buyer.Book.UpdateCopy(func(tx *book.Tx) error {
		tx.SetSetting("late news", releasedMark)
		return nil
	}))
	if isCurrent() {
		t.Error("the summary that the earlier release cached still counts")
	}
	if buyer.Fresh(); !isCurrent() {
		t.Error("the summary stays stale")
	}
}
