package badnews

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// warned searches a node's copy of the world's ledger.
func warned(w *pt.World, since int, members []ledger.PartyID) []ledger.PartyID {
	dir := filepath.Join(w.TempDir(), "ledger")
	must(0, store.Create(dir, w.GenesisFile, store.Options{}))
	s := must(store.Open(dir, store.Options{}))
	defer s.Close()
	empty := s.Snapshot()
	defer empty.Close()
	replayer := audit.NewReplayer(w.Genesis, w.ID, empty.Head(), must(merkle.LoadFrontier(empty.Size(), empty)))
	var entries []audit.Raw
	for _, entry := range w.Entries()[1:] {
		entries = append(entries, audit.Raw{Entry: entry})
	}
	var block rules.Block
	var finding error
	err := s.View(func(view rules.View) { block, finding = replayer.Replay(view, replayer.Verify(entries)) })
	must(0, errors.Join(err, finding))
	must(0, s.Copy(block))

	snapshot := s.Snapshot()
	defer snapshot.Close()
	index := must(advisories.Open(advisories.Config{Genesis: w.Genesis, Ledger: w.ID}, snapshot))
	defer index.Close()
	return must(Ledger{Genesis: w.Genesis, ID: w.ID, Snapshot: snapshot, Index: index}.Warned(w.Context(), uint64(since), members))
}

func TestWhoIsWarned(t *testing.T) {
	const sale = custodyv1.Mode_MODE_SALE
	w := pt.NewVersion4(t)
	var members []ledger.PartyID
	admit := func() *pt.Party {
		party := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
		members = append(members, party.ID)
		return party
	}
	maker, shop, holder, rival := admit(), admit(), admit(), admit()
	since := 1
	expect := func(what string, want ...*pt.Party) {
		t.Helper()
		w.Make(rival, pt.Rough(pt.Unknown(pt.Carat))) // a replay holds the last entry back
		got := warned(w, since, members)
		if len(got) != len(want) || slices.ContainsFunc(want, func(p *pt.Party) bool { return !slices.Contains(got, p.ID) }) {
			t.Errorf("%s: %v are warned, of %v", what, got, members)
		}
		since = len(w.Entries())
	}
	bought := func(origin *custodyv1.OriginComponent) ledger.ItemID {
		item := w.Make(maker, pt.Rough(origin))[0]
		w.Pass(item, maker, shop, sale)
		return item
	}
	canadian := func() ledger.ItemID { return bought(pt.Mined(10*pt.Carat, "CA")) }
	lent, sold, kept, unknown := canadian(), canadian(), canadian(), bought(pt.Unknown(10*pt.Carat))
	w.Pass(lent, shop, holder, custodyv1.Mode_MODE_MEMO)
	w.Do(shop, w.Sale(sold, "BE"))
	expect("trade")

	w.Recall(&custodyv1.Recall{Item: lent[:]})
	expect("a recall of goods on memo", shop, holder)
	w.Pass(lent, holder, shop, custodyv1.Mode_MODE_RETURN)
	expect("their return")
	w.Recall(&custodyv1.Recall{Item: sold[:]})
	expect("a recall of a customer's goods", shop)

	w.Do(maker, w.Declaration(unknown, 0, "CA"))
	expect("a harmless late answer")
	w.Do(maker, w.Declaration(unknown, 0, "RU"))
	expect("a late answer that contradicts the first", shop)

	w.Do(rival, w.Declaration(kept, 0, "RU"))
	expect("a stranger's statement")
	w.Do(shop, w.Declaration(kept, 0, "RU"))
	expect("the owner's own statement")
	w.Do(maker, &custodyv1.Dispute{Item: kept[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE})
	expect("a dispute", shop)
}
