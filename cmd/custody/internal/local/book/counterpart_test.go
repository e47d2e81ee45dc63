package book

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestTradesWithAgreesWithAllTrades(t *testing.T) {
	b := open(t, Owner{})
	names := []string{"", "Acme", "acme", "Acme Castings", " Ödön \"Gems\"", "not UTF-8 \xe9", strings.Repeat("long ", 200)}
	must(t, b.Update(func(tx *Tx) error {
		for n := range 120 {
			trade := Trade{
				Event: ledger.EventID{byte(n), 1}, Item: ledger.ItemID{byte(n % 50)}, Purchase: n%2 == 0, Name: names[n%len(names)], Entry: uint64(n),
			}
			if n%5 == 0 {
				trade.Partner = ledger.PartyID{byte(1 + n%3)}
			}
			if tx.AddTrade(trade); n%11 < 2 {
				tx.CorrectPurchase(trade.Event, []string{"Renamed", "Acme"}[n%11], "", time.Time{})
			}
		}
		return nil
	}))
	for side, kind := range map[Side]TradeKind{Suppliers: Purchases, Customers: Sales} {
		all, err := b.Trades(kind)
		if must(t, err); len(all) < 59 {
			t.Fatalf("%d trades of the kind %s, want at least 59", len(all), kind)
		}
		for _, one := range all {
			got, err := b.TradesWith(side, func(c Counterpart) bool { return c.Partner == one.Partner && c.Name == one.Name })
			want := slices.DeleteFunc(slices.Clone(all), func(r Trade) bool { return r.Partner != one.Partner || r.Name != one.Name })
			if must(t, err); !reflect.DeepEqual(got, want) {
				t.Errorf("%s, with %.20q and %s: got %d trades, want %d", kind, one.Name, one.Partner, len(got), len(want))
			}
		}
	}
}

func TestNumbersOfASeries(t *testing.T) {
	b := open(t, Owner{})
	const diamond, gem = custodyv1.Material_MATERIAL_DIAMOND, custodyv1.Material_MATERIAL_GEM
	must(t, b.Update(func(tx *Tx) error {
		for n, goods := range []struct {
			number   string
			material custodyv1.Material
			state    State
			place    Place
		}{
			{"D-9", diamond, InStock, Shelf}, {"d-2", diamond, Left, Gone}, {"G-1", gem, InStock, Shelf}, {"D-1", diamond, InStock, Busy},
			{"D-7", diamond, Void, Gone}, {"DX-3", diamond, Left, Offered}, {"", diamond, InStock, Shelf},
		} {
			id := ledger.ItemID{byte(100 - n)}
			tx.Add(Item{ID: id, Private: Private{Stock: goods.number}, Recorded: Recorded{State: goods.state}})
			tx.SetCopy(Copy{
				ID: id, Place: goods.place, Micrograms: 1, View: &custodyv1.ItemView{Item: id[:]}, Goods: &custodyv1.ItemRegister{Material: goods.material},
			}, 1)
		}
		return nil
	}))
	latest, latestErr := b.LatestStoneNumbers(diamond, 2)
	series, err := b.NumbersBeginning("D-")
	must(t, latestErr, err)
	slices.Sort(series)
	if got, want := fmt.Sprint(latest, series), "[d-2 D-1] [D-1 D-9 d-2]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
