//go:build unix

package main

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	undoing "github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestAPICorrectsALotWithItsSoldPieces(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s, _ := serveAlone(t)
	ask[api.Result](s, "/items", bands("B-1", 300, nil))
	sold := ask[api.Result](s, "/sales", object{"item": "B-1", "price": "100 USD"}).Items[0]
	wantFineness := func(want string) {
		t.Helper()
		for _, item := range []string{"B-1", sold} {
			got := ask[api.ItemValues](s, "/items/"+item+"/values", nil).Values["1.material"]
			if got != "gold "+want {
				t.Errorf("%s is of %s, want %s", item, got, want)
			}
		}
	}
	correction := func(material string) object {
		return object{"item": "B-1", "sold": true, "values": object{"1.material": material}}
	}

	s.refuses(fault.Invalid, s.token, "/corrections", correction("gold 99k"))
	s.refuses(registry.NothingToFix, s.token, "/corrections", correction("gold 18k"))
	ask[api.Result](s, "/corrections", correction("gold 14k"))
	wantFineness("585")

	undo := func(key string) api.UndoResult {
		return ask[api.UndoResult](s, "/corrections/undo", object{"item": "B-1"}, "Idempotency-Key", key)
	}
	if restored := undo("first").Items; len(restored) != 2 {
		t.Errorf("restored %v, want the lot and the sold piece", restored)
	}
	wantFineness("750")
	s.refuses(undoing.NothingToUndo, s.token, "/corrections/undo", object{"item": "B-1"})
	s.refuses(fault.Invalid, s.token, "/corrections", object{"item": "B-1", "values": object{"9.material": "ruby"}})

	// A repeated undo must not reach a later fix.
	ask[api.Result](s, "/corrections", correction("gold 10k"))
	undo("first")
	wantFineness("417")
}

func TestAPIAdoptsAContradictingAnswer(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s, _ := serveAlone(t)
	stone := diamond("D-1", "Botswana")
	stone["supplier"] = "Example Gems"
	ask[api.Result](s, "/items", stone)
	adoption := object{"supplier": "Example Gems", "accept": []fault.Code{registry.LastingWarning}}
	s.refuses(origin.NoContraryAnswer, s.token, "/answers/adoptions", adoption)

	answer := object{"supplier": "Example Gems", "material": "diamond", "items": []string{"D-1"}, "countries": "Namibia", "by_phone": true}
	ask[api.AnswerResult](s, "/answers", answer)
	s.refuses(origin.UnknownSupplier, s.token, "/answers/adoptions", object{"supplier": "Example"})
	ask[api.Result](s, "/answers/adoptions", adoption)

	if values := ask[api.ItemValues](s, "/items/D-1/values", nil).Values; values["origin"] != "Namibia" {
		t.Errorf("the record has %v, want Namibia", values)
	}
	for _, concern := range ask[api.Item](s, "/items/D-1", nil).Concerns {
		if concern.Code == string(summary.AnswerUnrecorded) {
			t.Error("the answer was not filed")
		}
	}
}
