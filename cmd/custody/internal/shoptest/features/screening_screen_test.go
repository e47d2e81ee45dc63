package features

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sanctions"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/node/client"
)

func TestListsRulesAndDecisionsReachAnotherComputer(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	author := m.Dealer()
	first, second := m.Open(author), m.Open(author)
	merge := func(from, into *Shop) {
		var backup bytes.Buffer
		secret := book.Shared("a made-up secret")
		Must(0, from.Book.WriteCopy(&backup, secret))
		Must(0, into.Book.Restore(&backup, secret))
	}
	lists, _, err := sanctions.Read(sanctions.Source{
		Files: []sanctions.File{{Name: "made-up.txt", Data: []byte("Quorvane Mining")}},
	}, m.Now())
	Must(first.Watchlists.AddLists(Must(lists, err), nil))
	Must(0, first.Watchlists.SetRules(watchlist.Rules{Name: "us-russian-diamonds"}))
	Must(first.Screening.Decide(screening.MatchDecision{Name: "Quorvane Gems", Finding: screening.Same}))
	if Must(second.Screening.Screener(screening.ScreenOptions{})).IsSetUp() {
		t.Fatal("an empty book has rules or lists")
	}

	merge(first, second)
	with := Must(second.Screening.Screener(screening.ScreenOptions{}))
	if got := with.Lists.Check("Quorvane Gems"); len(got) != 1 || got[0].Verdict != screen.Flagged || len(with.Policy.Rules) == 0 {
		t.Errorf("%+v, rules %s", got, with.Policy.Name)
	}

	Must(0, second.Watchlists.RemoveList("Made-Up"))
	merge(first, second)
	merge(second, first)
	if left := len(Must(first.Watchlists.Lists())) + len(Must(second.Watchlists.Lists())); left != 0 {
		t.Errorf("a removed list is in %d books", left)
	}
}

func TestOneItemDoesNotStopASelection(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	owner, shop := m.Trader("North Gems"), m.Trader("Corner Shop")
	lent := shop.AcceptAll(owner.Ship(shipping.MemoShipment, shop, m.Stones(owner, 1, "100 USD")...)).Lines[0].Item
	foreign := owner.Stone("N-2").Item
	items := []ledger.ItemID{shop.Stone("A-1").Item, lent, shop.Stone("A-2").Item, foreign, shop.Stone("A-3").Item}
	voided := shop.Do(shop.Registry.PlanVoid(ctx, shop.Stone("A-4"), 0)).Item

	d := Must(shop.Fresh().Papers.Declare(ctx, papers.DeclareRequest{Items: append(items, voided)}))
	WantEqual(t, "declared", d.Counts.Items, 4) // a holder declares from the signed summary too
	reasons := map[string]ledger.Reason{}
	for _, o := range d.Omitted {
		reasons[o.Item] = o.Reason
	}
	want := map[string]ledger.Reason{foreign.String(): client.ReasonNotFound, voided.String(): ""}
	if !maps.Equal(reasons, want) || d.Omitted.Err() == nil {
		t.Errorf("omitted %v, expected %v", reasons, want)
	}
	for _, name := range []string{declaration.JSONFile, declaration.DocumentFile} {
		var file strings.Builder
		Must(0, d.Write(&file, name))
		if !strings.Contains(file.String(), foreign.String()) {
			t.Errorf("%s does not name what it leaves out", name)
		}
	}
	if _, err := shop.Papers.Declare(ctx, papers.DeclareRequest{Items: []ledger.ItemID{foreign}}); !errors.Is(err, &client.Refused{Reason: client.ReasonNotFound}) {
		t.Errorf("a declaration of nothing: %v", err)
	}

	lines := []*stock.Item{Must(owner.Fresh().Stock.Item(foreign)), Must(shop.Stock.Item(items[0]))}
	screened := Must(shop.Screening.ScreenLines(ctx, Must(shop.Screening.Screener(screening.ScreenOptions{})), lines, nil))
	WantEqual(t, "screened and omitted", fmt.Sprint(screened.Totals.Items, screened.Items[0].Item == items[0].String(), len(screened.Omitted)), "1 true 1")
}
