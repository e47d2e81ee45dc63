package check

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func testUpheldDisputes(t *testing.T, b *browsertest.Browser) {
	w := provenancetest.New(t)
	w.Disputes(func(step string, item ledger.ItemID, want custodyv1.DisputeGround) {
		t.Log(step)
		file, _ := w.Bundle(append([]ledger.ItemID{item}, w.Matter(item).Children...)...)
		b.Show(Offline(w.ID))
		b.Choose("Proof file", "goods.custody", file)
		if want == 0 {
			b.Shows("Verified", "not disputed")
			return
		}
		text := telling.Names{InWords: true}.UpheldDisputes(w.Graph(item).Item(item))[0]
		b.Shows(text)
		b.Hides("Verified", "not disputed")
		if step == "upheld" {
			b.Inspect("check-upheld")
		}
	})
}
