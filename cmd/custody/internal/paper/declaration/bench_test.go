package declaration

import (
	"io"
	"maps"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/node/web/check"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// BenchmarkDeclare measures a declaration of 100 rings, from the verified bundle to all files.
func BenchmarkDeclare(b *testing.B) {
	w := pt.NewVersion3(b)
	party := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	stone := pt.DiamondLine(pt.Carat, natural)
	var ids []ledger.ItemID
	for range 100 {
		ids = append(ids, w.Make(party, pt.Piece(pt.GoldLine(4*pt.Gram), stone, stone, stone))...)
	}
	file, proved := w.Bundle(ids...)
	lists := advisory.Lists{}
	for _, id := range ids {
		_, list := w.Advise(proved, id)
		maps.Copy(lists, list)
	}
	for b.Loop() {
		p := must(New(Declarant{Heading: Heading{Party: party.ID.String()}}, []*Batch{must((Source{File: file, Proved: proved, Lists: lists}).Extract(ids))}))
		for _, name := range Files {
			must(0, p.Write(io.Discard, name))
		}
	}
}

// BenchmarkCheckPage measures a signed archive of 1,000 rings in Chromium, from the choice of the file to the result.
func BenchmarkCheckPage(b *testing.B) {
	browser, w := browsertest.New(b), newIssuer(pt.NewVersion4(b))
	var ids []ledger.ItemID
	for range 1000 {
		ids = append(ids, w.ring("CA"))
	}
	file := fileOf(w.signed(w.draft(ids...)), ArchiveFile)
	for b.Loop() {
		b.StopTimer()
		browser.Show(check.Offline(w.ID))
		b.StartTimer()
		browser.Choose("Proof file", ArchiveFile, file)
		browser.Shows("owned 1000 items")
	}
}
