//go:build unix

package main

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
)

func TestAPICorrectsALotWithItsSoldPieces(t *testing.T) {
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

	// A repeated undo must not reach a later fix.
	ask[api.Result](s, "/corrections", correction("gold 10k"))
	undo("first")
	wantFineness("417")
}
