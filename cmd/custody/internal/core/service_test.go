package core_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestCopyEqualsAFreshListing(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx, random := NewMarket(t), t.Context(), rand.New(rand.NewPCG(1, 2))
	shops := []*Shop{m.Open(m.Dealer()), m.Open(m.Dealer()), m.Open(m.Dealer())}
	var items []stock.Target
	standing := func(s *Shop) map[ledger.ItemID]string {
		all := map[ledger.ItemID]string{}
		for _, l := range Must(s.Fresh().Stock.List(stock.Query{Past: true})).Items {
			if l.State != stock.Gone {
				all[l.ID] = fmt.Sprint(l.State, l.With, l.Entry, l.Problems())
			}
		}
		return all
	}
	for step := range suitetest.Size(200, 900) {
		s, other := shops[random.IntN(3)], shops[random.IntN(3)]
		if step%100 == 0 {
			items = append(items, s.Stone("", typedgoods.OutsideIDs("GIA", fmt.Sprint(2300000000+random.IntN(5)), "")...))
		}
		item := items[random.IntN(len(items))]
		var a *planning.Plan
		switch choice := random.IntN(10); choice {
		case 0, 1, 2: // sale, return, memo to sale
			a, _ = s.Shipping.PlanOffer(ctx, item, shipping.Sending{
				OfferTerms: client.OfferTerms{To: other.Book.Party, Mode: []custodyv1.Mode{1, 3, 4}[choice]},
			})
		case 3:
			a, _ = s.Shipping.PlanOffer(ctx, item, MemoTo(other, 5))
		case 4:
			a, _ = s.Receiving.PlanDecline(ctx, item, 0)
		case 5:
			a, _ = s.Shipping.PlanWithdrawal(ctx, item)
		case 6:
			a, _ = s.Registry.PlanVoid(ctx, item, 0)
		default:
			a, _ = s.Receiving.PlanReceipt(ctx, item, shipping.Receipt{})
		}
		if a == nil {
			continue
		}
		if _, err := s.Commit(ctx, "", a); err != nil {
			continue
		}
		if got, want := standing(other), standing(m.Open(Must(other.Signer()).Author)); !maps.Equal(got, want) {
			t.Fatalf("after %s\n%v, expected\n%v", a.Question, got, want)
		}
	}
}

func TestNumbersKeepTheirMeaningAndLateComesFirst(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	owner, s := m.Open(m.Dealer()), m.Open(m.Dealer())
	long, short := owner.Stone("A-1"), owner.Stone("A-2")
	for window, item := range []stock.Target{long, short} {
		owner.Do(owner.Shipping.PlanOffer(ctx, item, MemoTo(s, 10-5*window)))
		Must(0, s.Number(window, Must(s.Fresh().Stock.Inbox())))
	}
	first, second := Must(s.Stock.ResolveTarget(ctx, 0, "1")), Must(s.Stock.ResolveTarget(ctx, 1, "1"))
	if first.Item != long.Item || second.Item != short.Item {
		t.Fatal("one window has changed the numbers of another")
	}
	owner.Do(owner.Shipping.PlanWithdrawal(ctx, long))
	owner.Do(owner.Shipping.PlanOffer(ctx, long, MemoTo(s, 30)))
	if _, err := s.Receiving.PlanReceipt(ctx, first, shipping.Receipt{}); !wire.RefusedFor(err, ledger.UnknownOffer) {
		t.Errorf("terms that were never shown: %v", err)
	}
	s.Stone("1")
	if _, err := s.Fresh().Stock.ResolveTarget(ctx, 1, "1"); err == nil {
		t.Error("it chose between a line and a stock number")
	}
	s.Do(s.Receiving.PlanReceipt(ctx, second, shipping.Receipt{}))
	owner.Fresh().Now = func() time.Time { return m.Now().AddDate(0, 0, 6) }
	if top := Must(owner.Stock.List(stock.Query{})).Items[0]; top.Label != "A-2" || !top.Late || Must(owner.Stock.Inbox())[0].Kind != stock.Late {
		t.Errorf("the first line is %s, %s", top.Label, top.Standing())
	}
}

func TestNothingIsSentThatTheBookCannotKeep(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	item := s.Stone("A-1")
	s.Book = Must(book.Absent(s.Book.Owner, syscall.ENOSPC))
	defer s.Book.Close()
	_, err := s.Commit(ctx, "", Must(s.Retail.PlanSale(ctx, item, retail.Sale{Customer: "A Customer"})))
	if !errors.Is(err, syscall.ENOSPC) || Must(s.Fresh().Stock.Item(item.Item)).State != stock.InStock {
		t.Errorf("it was sold: %v", err)
	}
}

func TestPartyNames(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	for i, name := range []string{"North Gems BV", "North Star", "Émile & Fils"} {
		Must(s.AddressBook.ResolveParty(business.Card{Party: ledger.PartyID{byte(i + 1)}, Name: name}.String()))
	}
	impostor := business.Card{Party: ledger.PartyID{9}, Name: "NORTH-STAR"}.String()
	for typed, want := range map[string]byte{"north gems": 1, "northstar ltd": 2, "emile": 3, "North": 0, "North Gems Ltd": 0, "Nort Star": 0, "": 0, impostor: 0} {
		if got, err := s.AddressBook.ResolveParty(typed); (err == nil) != (want != 0) || err == nil && got[0] != want {
			t.Errorf("%q: %v, %v", typed, got, err)
		}
	}
}

// BenchmarkLargeStock has 20,000 items.
func BenchmarkLargeStock(b *testing.B) {
	m := NewMarket(b)
	author := m.Dealer()
	s := m.Open(author)
	Must(0, s.Book.Update(func(t *book.Tx) error {
		for i := range 20_000 {
			event := m.Register(author, typedgoods.OutsideIDs("GIA", fmt.Sprint(2300000000+i), "")...)
			m.Record(event)
			t.Add(book.Item{ID: client.RegisteredItem(event), Private: book.Private{
				Stock: fmt.Sprint("A-", i), Price: money.Stored("900 EUR"),
			}})
		}
		return nil
	}))
	began := time.Now()
	s.Fresh()
	b.Log("the first Sync took", time.Since(began))
	for name, ask := range map[string]func(){
		"inbox":   func() { Must(s.Fresh().Stock.Inbox()) },
		"page":    func() { Must(s.Fresh().Stock.List(stock.Query{Limit: 50})) },
		"search":  func() { Must(s.Stock.List(stock.Query{Text: "a 77", Limit: 50})) },
		"resolve": func() { Must(s.Stock.ResolveItem(b.Context(), "A-777")) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				ask()
			}
		})
	}
}
