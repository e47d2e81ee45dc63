package declaration

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// mixedStock makes up pieces of gold with up to three kinds of stones, no two alike. Every fiftieth is stolen.
func (w *issuer) mixedStock(n int) (ids []ledger.ItemID, own Declarant) {
	r := rand.New(rand.NewPCG(1, 1))
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	own = Declarant{Items: map[string]OwnItem{}, Purchases: map[string]Purchase{}, Bought: map[string]map[int][]Purchase{}}
	own.Heading = Heading{Party: w.shop.ID.String(), Name: "Example Jewelers", Address: "1 Example Street, Antwerp", Day: dayOf(w.Now), WholeStock: true}
	for i := range n {
		bill := []*custodyv1.BillLine{pt.GoldLine(uint64(2000+r.IntN(9000)) * 1000)}
		for range []int{0, 1, 1, 1, 2, 2, 1, 0, 1, 3}[i%10] {
			mass := uint64(5+r.IntN(150)) * pt.Carat / 100
			line := pt.MinedLine(mass, pick("CA", "BW", "ZA", "AU", "NA", "LS", "BR"))
			switch r.IntN(6) {
			case 0:
				line = pt.DiamondLine(mass, custodyv1.Nature_NATURE_LAB_GROWN)
			case 1:
				line = pt.DiamondLine(mass, natural)
			case 2, 3:
				line.Material = custodyv1.Material_MATERIAL_GEM
				line.Description = &custodyv1.Description{Species: pick("ruby", "sapphire", "emerald", "garnet", "topaz", "opal")}
			}
			bill = append(bill, line)
		}
		id := w.Make(w.shop, pt.Piece(bill...))[0]
		if i%50 == 49 {
			w.Do(w.shop, &custodyv1.Incident{Item: w.Ref(id), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
		}
		ids = append(ids, id)
		own.Items[id.String()] = OwnItem{
			Stock: fmt.Sprint(pick("R-", "N-", "E-"), 1000+i),
			Name:  pick("Vintage ", "Three-stone ", "Halo ", "Classic ") + pick("engagement ring", "pendant", "drop earrings", "bracelet"),
		}
		bought := Purchase{Supplier: fmt.Sprint("Supplier ", 1+r.IntN(6))}
		own.Purchases[id.String()] = bought
		own.Bought[id.String()] = map[int][]Purchase{0: {bought}}
	}
	return ids, own
}

// shipped adds what a customs entry needs.
func shipped(own Declarant, to Destination) Declarant {
	own.For, own.CheckPage = to, "https://a.example.org/C/"
	if !to.IsCustoms() {
		return own
	}
	own.Shipment = Shipment{
		Invoice: "INV-1", Day: own.Day, ExportedFrom: "BE",
		Seller: Trader{Name: own.Name, Country: "BE", Declarant: true}, Buyer: Trader{Name: "Example Imports", Country: "US"},
	}
	items := map[string]OwnItem{}
	for id, item := range own.Items {
		item.HSCode, item.MadeIn = "711319", []string{"IT", "TH", "IN"}[int(item.Stock[len(item.Stock)-1])%3]
		items[id] = item
	}
	own.Items = items
	return own
}

// wantPages prints the document on Letter and A4.
func wantPages(t *testing.T, b *browsertest.Browser, name string, p *Proof, most int) {
	t.Helper()
	b.Show(fileOf(p, DocumentFile))
	pages, points := b.Measure(name)
	if t.Logf("%s: %d pages, %.1f points", name, pages, points); pages > most || points < 9 {
		t.Errorf("%s: want at most %d pages in 9 points or more", name, most)
	}
}

func TestPrintedPages(t *testing.T) {
	b, w := browsertest.New(t), newIssuer(pt.NewVersion4(t))
	ids, own := w.mixedStock(290)
	file, proved := w.Bundle(ids...)
	summaries, report := w.summaries(ids...)
	source := Source{File: file, Proved: proved, Summaries: report.Summaries, SummaryFile: summaries}
	wantPages(t, b, "stock-entries", must(New(own, []*Batch{must(source.Extract(ids))})), 12)
	wantPages(t, b, "stock", must(New(own, []*Batch{must(ExtractSummaries(summaries, report))})), 12)
	for _, to := range Destinations {
		wantPages(t, b, "stock-"+string(to), must(New(shipped(own, to), []*Batch{must(ExtractSummaries(summaries, report))})), 12)
	}
	own.WholeStock = false
	wantPages(t, b, "ring-US", must(New(shipped(own, US), []*Batch{must(ExtractSummaries(w.summaries(w.ring("CA"))))})), 2)
}

func TestEqualPiecesShareALine(t *testing.T) {
	w := newIssuer(pt.NewVersion4(t))
	ring := func(fromPeru uint64) ledger.ItemID {
		line := pt.GoldLine(3*pt.Gram, pt.Mined(fromPeru, "PE"), pt.Recycled(3*pt.Gram-fromPeru))
		line.Metal, line.FinenessPermyriad, line.Composition = 0, 0, pt.Composition(line.Origin)
		return w.Make(w.shop, pt.Piece(line))[0]
	}
	// The first two lie on both sides of a rounding step, and the next two differ in which share is larger.
	p := w.draft(ring(1_004_999), ring(1_005_000), ring(1_499_999), ring(1_500_001), ring(1_510_000))
	var counts []uint64
	for _, l := range p.Lines {
		counts = append(counts, l.Count)
	}
	if slices.Sort(counts); !slices.Equal(counts, []uint64{1, 2, 2}) {
		t.Errorf("lines of %v rings", counts)
	}
	if bytes.Contains(fileOf(p, DocumentFile), []byte("1.004999")) {
		t.Error("the document has micrograms")
	}
}

// A member's role is its association's word, and a wording changes no fact.
func TestOwnRoleAndWordingOfAMember(t *testing.T) {
	w := newIssuer(pt.NewVersion4(t))
	own := Declarant{
		Heading:  Heading{Party: w.shop.ID.String(), Day: dayOf(w.Now), For: US, Role: "miner"},
		Wordings: []Wording{{Kind: "us-jewelry", Text: "Made up.\x1b"}, {Kind: "of a later release", Text: "Other."}},
	}
	written := must(New(own, []*Batch{must(ExtractSummaries(w.summaries(w.ring("CA"))))}))
	p := must(verifyWith(w.GenesisFile, fileOf(written, ArchiveFile)))
	if s := p.Statements[0]; s.Text != "Made up." || !s.OwnWording || p.ArchivedJSON != Recomputed {
		t.Errorf("the statement: %+v", s)
	}
	if p.Declarant.Role != "" || bytes.Contains(fileOf(p, DocumentFile), []byte("miner"+ownMark)) {
		t.Error("a member has replaced its role")
	}
}
