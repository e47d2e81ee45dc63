package report_test

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestPapers opens every paper of a ring in a browser: it reads on a phone, prints on one
// page, has names in place of ids, and shows hostile names as text.
func TestPapers(t *testing.T) {
	b := browsertest.New(t)
	w := provenancetest.New(t)
	id, shop := w.Ring()
	w.Do(shop, &custodyv1.Release{Item: w.Ref(id), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "BE"})
	g := w.Graph(id)
	head := look.Letterhead{Name: "Corner Shop", Address: "1 Example Street, 2000 Antwerp", Telephone: browsertest.Hostile}
	names, pieces := map[ledger.PartyID]string{shop.ID: head.Name}, map[ledger.ItemID]string{id: "ring"}
	show := func(name string, pages int, write func(io.Writer) error) (pdf []byte) {
		t.Helper()
		var page bytes.Buffer
		if err := write(&page); err != nil {
			t.Fatal(err)
		}
		b.Show(page.Bytes())
		b.Shows(browsertest.HostileShown, "GIA 2300000017")
		if name != "certificate" { // that page has the grades in a table
			b.Shows("diamond 0.72 ct F VS2")
		}
		b.Hides(id.String(), shop.ID.String(), " BW ", " BE ", "µg")
		b.Inspect(name)
		return b.Print(name, pages)
	}

	lineage := report.NewLineage(g, g.Subjects[0], names)
	lineage.NamePieces(g, pieces)
	r := report.New(g, report.Options{InWords: true, Names: names, Pieces: pieces, Letterhead: head})
	show("report", 1, func(w io.Writer) error { return r.HTML(w, lineage) })
	b.Shows("Ring, 18K gold", "Mined in Botswana")
	if times := strings.Count(b.Text(), "unknown"); times != 1 {
		t.Errorf("the report says unknown %d times", times)
	}
	browsertest.Eval[[]bool](b, `() => [...document.querySelectorAll('details')].map(d => d.open = true)`)
	b.Inspect("report-unfolded")

	for kind, texts := range map[tradeform.Kind][]string{
		tradeform.Transfer:  {"0.14 g", "4.20 g", "Total 4.34 g", "Gold 3.15 g", "Copper 1.05 g", "A Customer"},
		tradeform.Warranty:  {"Total 0.72 ct", "Seller Company Corner Shop Address 1 Example Street", "A Customer"},
		tradeform.USJewelry: {"I certify"},
		tradeform.EUOrigin:  {"DRAFT", "Kimberley certificate BW0017", "Botswana"},
	} {
		d, err := tradeform.Fill(kind, g, g.Subjects, tradeform.Details{InWords: true, Self: shop.ID, Letterhead: head, Customer: "A Customer"})
		if err != nil {
			t.Fatal(err)
		}
		show(string(kind), 1, d.HTML)
		b.Shows(texts...)
	}

	token, err := (&ledger.ShareLink{Item: id, Shop: head.Name, Piece: "ring"}).Sign(w.ID, shop.Key)
	if err != nil {
		t.Fatal(err)
	}
	link := "https://north.example.org" + ledger.ShareLinkPath + token
	c := certificate.New(g.Subjects[0], certificate.Details{Letterhead: head, Name: "ring", Buyer: "A Customer", Link: link, LinkExpires: w.Now})
	printed := show("certificate", 1, c.HTML)
	b.Shows("Ring with diamond", "Natural diamond 0.72 ct", "Clarity VS2", "GIA 2300000017", "to A Customer", head.Address,
		"Mined in Botswana", "A Kimberley certificate of Made-up Authority", "not been independently checked", "18K gold 4.20 g Origin unknown")

	label := certificate.Label{StockNumber: browsertest.Hostile, Name: "oval diamond 0.72 ct F VS2", Report: "GIA 2300000017", Link: link}
	sheets := show("labels", 2, func(w io.Writer) error { return certificate.Labels(w, slices.Repeat([]certificate.Label{label}, 42)) })
	t.Run("printed codes scan", func(t *testing.T) {
		for _, pdf := range [][]byte{printed, sheets} {
			if got := b.For(t).Scan(pdf); !strings.EqualFold(got[0], link) {
				t.Errorf("scanned %s, expected %s", got[0], link)
			}
		}
	})
}
