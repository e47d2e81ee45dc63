package dealer

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shopdata"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// market is a ledger whose node shows each party its own trade.
type market struct {
	*apitest.World
	tb     testing.TB
	server *apitest.Server
}

func newMarket(tb testing.TB, edits ...func(*ledger.Genesis)) market {
	return newMarketWith(tb, func(*apitest.World, *api.Config) {}, edits...)
}

// newMarketWith is newMarket with a change to the node's configuration.
func newMarketWith(tb testing.TB, edit func(*apitest.World, *api.Config), genesis ...func(*ledger.Genesis)) market {
	w := apitest.New(tb, genesis...)
	return market{w, tb, w.Serve(0, w.Finalizing(), func(c *api.Config) {
		c.LocalReads, c.Finality, c.StatementSigner = false, w.Backend, apitest.StatementSigner{World: w, Nodes: []int{0, 1}}
		edit(w, c)
	})}
}

// open gives a dealer's shop with a new book.
func (m market) open(dealer *client.Author) *Service {
	login := m.Login(dealer.Party())
	c := m.Client(func(c *client.Config) {
		c.Login = func(context.Context) (*tls.Certificate, error) { return login, nil }
	}, m.server)
	b := must(book.Open(filepath.Join(m.tb.TempDir(), "book"), book.Owner{Ledger: c.LedgerID(), Party: dealer.Party()}))
	m.tb.Cleanup(func() { b.Close() })
	return &Service{Data: shopdata.Of(b), Book: b, Client: c, Now: m.Now, Signer: func() (Signer, error) { return Signer{dealer, m.KeyOf(dealer.Party()), make([]byte, 32)}, nil }}
}

func (s *Service) do(a *Plan, err error) Target {
	return Target{Item: must(s.commit(context.Background(), "", must(a, err)))[0].Item}
}

// commit accepts all warnings.
func (s *Service) commit(ctx context.Context, id string, plans ...*Plan) ([]*Result, error) {
	key := must(NewRequestKey(id, plans[0].Question))
	done, err := s.Execute(ctx, Operation{Plan: Planned(plans...), Decide: AcceptAll, LedgerJudges: true, Key: key})
	return done.Results, err
}

func shipping(p *ShipmentPlan) func() (*Batch, error) {
	return func() (*Batch, error) { return OfShipment(p, nil) }
}

func (s *Service) fresh() *Service { return must(s, s.Sync(context.Background())) }

func (s *Service) stone(number string, ids ...*custodyv1.OutsideId) Target {
	return s.do(s.PlanRegistration(context.Background(), Registration{Goods: apitest.Stone(ids...), Label: Label{Stock: number}}))
}

func memoTo(s *Service, days int) Sending {
	return Sending{OfferTerms: client.OfferTerms{To: s.Book.Party, Mode: custodyv1.Mode_MODE_MEMO, Until: s.Now().AddDate(0, 0, days)}}
}

func TestCopyEqualsAFreshListing(t *testing.T) {
	t.Parallel()
	m, ctx, random := newMarket(t), t.Context(), rand.New(rand.NewPCG(1, 2))
	shops := []*Service{m.open(m.Dealer()), m.open(m.Dealer()), m.open(m.Dealer())}
	var items []Target
	standing := func(s *Service) map[ledger.ItemID]string {
		all := map[ledger.ItemID]string{}
		for _, l := range must(s.fresh().Stock(Query{Past: true})).Lines {
			if l.State != Gone {
				all[l.ID] = fmt.Sprint(l.State, l.With, l.Entry, l.Problems())
			}
		}
		return all
	}
	for step := range 900 {
		s, other := shops[random.IntN(3)], shops[random.IntN(3)]
		if step%100 == 0 {
			items = append(items, s.stone("", stocklist.OutsideIDs("GIA", fmt.Sprint(2300000000+random.IntN(5)), "")...))
		}
		item := items[random.IntN(len(items))]
		var a *Plan
		switch choice := random.IntN(10); choice {
		case 0, 1, 2: // sale, return, memo to sale
			a, _ = s.PlanOffer(ctx, item, Sending{OfferTerms: client.OfferTerms{To: other.Book.Party, Mode: []custodyv1.Mode{1, 3, 4}[choice]}})
		case 3:
			a, _ = s.PlanOffer(ctx, item, memoTo(other, 5))
		case 4:
			a, _ = s.PlanDecline(ctx, item, 0)
		case 5:
			a, _ = s.PlanWithdrawal(ctx, item)
		case 6:
			a, _ = s.PlanVoid(ctx, item, 0)
		default:
			a, _ = s.PlanReceipt(ctx, item, Receipt{})
		}
		if a == nil {
			continue
		}
		if _, err := s.commit(ctx, "", a); err != nil {
			continue
		}
		if got, want := standing(other), standing(m.open(must(other.Signer()).Author)); !maps.Equal(got, want) {
			t.Fatalf("after %s\n%v, expected\n%v", a.Question, got, want)
		}
	}
}

func TestNumbersKeepTheirMeaningAndLateComesFirst(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	owner, s := m.open(m.Dealer()), m.open(m.Dealer())
	long, short := owner.stone("A-1"), owner.stone("A-2")
	for window, item := range []Target{long, short} {
		owner.do(owner.PlanOffer(ctx, item, memoTo(s, 10-5*window)))
		must(0, s.Number(window, must(s.fresh().Inbox())))
	}
	first, second := must(s.ResolveTarget(ctx, 0, "1")), must(s.ResolveTarget(ctx, 1, "1"))
	if first.Item != long.Item || second.Item != short.Item {
		t.Fatal("one window has changed the numbers of another")
	}
	owner.do(owner.PlanWithdrawal(ctx, long))
	owner.do(owner.PlanOffer(ctx, long, memoTo(s, 30)))
	if _, err := s.PlanReceipt(ctx, first, Receipt{}); !wire.RefusedFor(err, ledger.UnknownOffer) {
		t.Errorf("terms that were never shown: %v", err)
	}
	s.stone("1")
	if _, err := s.fresh().ResolveTarget(ctx, 1, "1"); err == nil {
		t.Error("it chose between a line and a stock number")
	}
	s.do(s.PlanReceipt(ctx, second, Receipt{}))
	owner.fresh().Now = func() time.Time { return m.Now().AddDate(0, 0, 6) }
	if top := must(owner.Stock(Query{})).Lines[0]; top.Label != "A-2" || !top.Late || must(owner.Inbox())[0].Kind != Late {
		t.Errorf("the first line is %s, %s", top.Label, top.Standing())
	}
}

func TestNothingIsSentThatTheBookCannotKeep(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	item := s.stone("A-1")
	s.Book = must(book.Absent(s.Book.Owner, syscall.ENOSPC))
	defer s.Book.Close()
	_, err := s.commit(ctx, "", must(s.PlanSale(ctx, item, Sale{Customer: "A Customer"})))
	if !errors.Is(err, syscall.ENOSPC) || must(s.fresh().Item(item.Item)).State != InStock {
		t.Errorf("it was sold: %v", err)
	}
}

func TestPartyNames(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	for i, name := range []string{"North Gems BV", "North Star", "Émile & Fils"} {
		must(s.ResolveParty(Card{Party: ledger.PartyID{byte(i + 1)}, Name: name}.String()))
	}
	impostor := Card{Party: ledger.PartyID{9}, Name: "NORTH-STAR"}.String()
	for typed, want := range map[string]byte{"north gems": 1, "northstar ltd": 2, "emile": 3, "North": 0, "North Gems Ltd": 0, "Nort Star": 0, "": 0, impostor: 0} {
		if got, err := s.ResolveParty(typed); (err == nil) != (want != 0) || err == nil && got[0] != want {
			t.Errorf("%q: %v, %v", typed, got, err)
		}
	}
}

// BenchmarkLargeStock has 20,000 items.
func BenchmarkLargeStock(b *testing.B) {
	m := newMarket(b)
	dealer := m.Dealer()
	s := m.open(dealer)
	must(0, s.Book.Update(func(t *book.Tx) error {
		for i := range 20_000 {
			event := m.Register(dealer, stocklist.OutsideIDs("GIA", fmt.Sprint(2300000000+i), "")...)
			m.Record(event)
			t.Add(book.Item{ID: client.RegisteredItem(event), Private: book.Private{Stock: fmt.Sprint("A-", i), Price: money.Stored("900 EUR")}})
		}
		return nil
	}))
	began := time.Now()
	s.fresh()
	b.Log("the first Sync took", time.Since(began))
	for name, ask := range map[string]func(){
		"inbox":                 func() { must(s.fresh().Inbox()) },
		"page":                  func() { must(s.fresh().Stock(Query{Limit: 50})) },
		"page after a change":   func() { s.shelf = shelf{}; must(s.fresh().Stock(Query{Limit: 50})) },
		"search after a change": func() { s.shelf = shelf{}; must(s.Stock(Query{Text: "a 77", Limit: 50})) },
		"resolve":               func() { must(s.ResolveItem(b.Context(), "A-777")) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				ask()
			}
		})
	}
}
