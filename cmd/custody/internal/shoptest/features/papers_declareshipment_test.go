package features

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func onBothLedgers(t *testing.T, test func(*testing.T, Market)) {
	t.Parallel()
	for name, genesis := range map[string]func(*ledger.Genesis){"open": ledgertest.OnVersion5, "confidential": ledgertest.ConfidentialOnVersion5} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, NewMarket(t, genesis))
		})
	}
}

// declareSigned returns a declaration whose archive verifies, and the declarant's word on the items in it.
func declareSigned(t *testing.T, s *Shop, r papers.DeclareRequest) (*papers.Declared, map[string]declaration.OwnItem) {
	t.Helper()
	r.For = cmp.Or(r.For, declaration.US)
	r.Sign = true
	d, err := s.Fresh().Papers.Declare(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	if p := Must(verifyArchive(s, fileOf(d.Proof, declaration.ArchiveFile))); !p.Signed || p.Bundles() > 0 {
		t.Fatalf("not signed, or with bundles: %v", d.NotSigned)
	}
	var manifest struct {
		Declarant declaration.Declarant `json:"own_word"`
	}
	Must(0, json.Unmarshal(membersOf(d.Proof, declaration.ArchiveFile)["manifest.json"], &manifest))
	return d, manifest.Declarant.Items
}

func wantLines(t *testing.T, s *Shop, r papers.DeclareRequest, relation string, want ...string) *papers.Declared {
	t.Helper()
	d, own := declareSigned(t, s, r)
	var got []string
	for _, one := range d.Summaries() {
		item := own[one.Item.String()]
		got = append(got, fmt.Sprint(item.Line, " ", item.Stock, " ", max(one.WithBody().Body.Matter.Count, 1)))
		WantEqual(t, "relation", d.Signature.Relations[one.Item.String()], relation)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("lines %q, want %q", got, want)
	}
	return d
}

// wantShippedCounts expects the count of each line in a declaration of goods that the declarant has changed since.
func wantShippedCounts(t *testing.T, s *Shop, r papers.DeclareRequest, want string) {
	t.Helper()
	r.For, r.Sign = declaration.US, true
	d := Must(s.Fresh().Papers.Declare(t.Context(), r))
	var counts []uint64
	for _, l := range d.Lines {
		counts = append(counts, l.Count)
	}
	WantEqual(t, "counts", fmt.Sprint(counts), want)
	WantEqual(t, "signed, for changed goods", d.Signed && d.GoodsChanged(), true)
}

func wantSecret(t *testing.T, d *papers.Declared, secrets ...string) {
	t.Helper()
	for name, content := range membersOf(d.Proof, declaration.ArchiveFile) {
		for _, secret := range secrets {
			if bytes.Contains(content, []byte(secret)) {
				t.Errorf("%s has %q", name, secret)
			}
		}
	}
}

func TestBothSidesDeclareAShipment(t *testing.T) {
	suitetest.NeedLong(t)
	onBothLedgers(t, func(t *testing.T, m Market) {
		seller, buyer := m.Trader("North Gems"), m.Trader("South Shop")
		parcel := m.Melee(seller, false)
		sale := seller.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: seller.Stone("N-1").Item}, PartOf(parcel, "2ct/100"))
		invoice, lent := papers.DeclareRequest{Shipment: "INV-0001"}, papers.DeclareRequest{Shipment: "MEMO-0001"}
		sold := []string{"1 N-1 1", "2 MEL 100"}
		wantLines(t, seller, papers.DeclareRequest{Sale: "inv-0001"}, "owner", sold...)
		d := wantLines(t, buyer, papers.DeclareRequest{Invoice: "INV-0001"}, "offered", sold...)
		sh := d.Declarant.Shipment
		WantEqual(t, "heading", fmt.Sprint(sh.Seller, sh.Buyer, sh.Invoice), "{North Gems BE  false} {South Shop BE  true}INV-0001")
		wantSecret(t, d, " USD")

		rival := m.Trader("Rival")
		offer := Must(seller.Book.OffersOf(sale))[1].Entry
		wantNone := func(item ledger.ItemID) {
			WantEqual(t, "summaries for a rival", len(Must(rival.Client.PartSummaries(t.Context(), map[ledger.ItemID]uint64{item: offer}))), 0)
		}
		wantNone(parcel)
		part := buyer.AcceptAll(sale).Lines[1].Received
		wantNone(part)
		memo := seller.Ship(shipping.MemoShipment, buyer, PartOf(parcel, "1ct/50"), shipping.LineRequest{Item: seller.Stone("N-2").Item})
		wantLines(t, seller, lent, "owner", "1 MEL 50", "2 N-2 1")
		WantEqual(t, "memo", wantLines(t, buyer, lent, "offered", "1 MEL 50", "2 N-2 1").Declarant.Shipment.Memo, true)
		wantLines(t, seller, invoice, "former-owner", sold...)
		buyer.AcceptAll(memo)
		wantLines(t, buyer, invoice, "owner", sold...)
		wantLines(t, seller, lent, "owner", "1 MEL 50", "2 N-2 1")
		wantLines(t, buyer, lent, "holder", "1 MEL 50", "2 N-2 1")
		d, _ = declareSigned(t, buyer, papers.DeclareRequest{Shipment: "INV-0001", For: declaration.Customer})
		wantSecret(t, d, "North Gems", "INV-0001")

		rival.AcceptAll(buyer.Ship(shipping.SaleShipment, rival, PartOf(part, "1ct/50")))
		wantLines(t, seller, invoice, "former-owner", sold...)
		wantShippedCounts(t, buyer, papers.DeclareRequest{Shipment: sale}, "[1 100]")
	})
}

func TestPiecesOfALotAreDeclaredAfterItIsDivided(t *testing.T) {
	suitetest.NeedLong(t)
	b := newBench(t)
	lot := b.buy("L", Castings, "form=piece count=30", "gold 18k 120g form=part count=30")
	b.RecordAnswer(b.Fresh().Supplier.PlanTypedAnswer(t.Context(), origin.TypedAnswer{
		Supplier: Castings, Items: []ledger.ItemID{lot.Item}, Reply: inquiry.Reply{Source: "recycled"}, ByPhone: true,
	}))
	buyer, invoice := b.market.Trader("South Shop"), papers.DeclareRequest{Shipment: "INV-0001"}
	sale := b.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: lot.Item, Part: &custodyv1.Portion{Count: 12}})
	received := buyer.AcceptAll(sale).Lines[0].Received
	b.Fresh().Take(t, "L", 2)
	d := Must(b.Fresh().Papers.Declare(t.Context(), invoice))
	WantEqual(t, "label and suppliers", fmt.Sprint(d.Items[0].Label, len(d.Suppliers)), "L1")
	WantText(t, string(fileOf(d.Proof, declaration.DocumentFile)), "written or spoken")

	buyer.Take(t, Must(buyer.Stock.Item(received)).Stock, 3)
	wantShippedCounts(t, buyer, invoice, "[12]")
}

func TestExportIsThatOfTheShipment(t *testing.T) {
	suitetest.NeedLong(t)
	onBothLedgers(t, func(t *testing.T, m Market) {
		seller, buyer, ctx := m.Trader("North Gems"), m.Trader("South Shop"), t.Context()
		goods := apitest.Stone()
		goods.Stage = custodyv1.Stage_STAGE_ROUGH
		goods.Description = nil
		rough := seller.Do(seller.Registry.PlanRegistration(ctx, registry.Registration{Goods: goods}))
		cross := func(from, to string) {
			d := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE, "Example Authority", "BW")
			copy(d.SHA256, from)
			d.Country = from
			d.Number = from + "1"
			d.IssuedMs = uint64(seller.Now().AddDate(0, 0, -1).UnixMilli())
			d.ExpiresMs = uint64(seller.Now().AddDate(0, 1, 0).UnixMilli())
			d.Quantity = &custodyv1.Portion{Micrograms: goods.Mass.Micrograms}
			d.Drawn = d.Quantity
			seller.Do(seller.Documents.PlanDocument(ctx, rough, d))
			held := registry.Consignment{Items: []ledger.ItemID{rough.Item}, Kimberley: d.Number}
			seller.Do(seller.Fresh().Reports.PlanBorders(ctx, held, registry.Crossing{From: from, To: to, HSCode: "7102.31"}))
		}
		border := func(s *Shop, from string) string {
			d, _ := declareSigned(t, s, papers.DeclareRequest{Shipment: "INV-0001", ExportedFrom: from})
			return fmt.Sprint(d.Declarant.Shipment.ExportedFrom, d.Declarant.Shipment.Kimberley, d.Items[0].HSCode)
		}
		cross("BW", "AE")
		id := seller.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: rough.Item})
		WantEqual(t, "after an earlier crossing", border(seller, ""), "[BW1]710231")
		cross("AE", "BE")
		WantEqual(t, "after its own", border(seller, ""), "AE[AE1]710231")
		buyer.AcceptAll(id)
		WantText(t, border(buyer, "India"), "IN[AE1")
	})
}

func TestInvoicesOfNonMembers(t *testing.T) {
	t.Parallel()
	_, s := NewBuyer(t)
	ctx := t.Context()
	rings := s.BuyRings(Castings, "R", 3)
	Must(0, s.WriteNotes(book.SupplierStock.Note(rings[0], "C-77")))
	d := wantLines(t, s, papers.DeclareRequest{Invoice: "4411"}, "owner", "0 C-77 1", "0 R-2 1", "0 R-3 1")
	WantEqual(t, "seller", d.Declarant.Shipment.Seller.Name, Castings)
	d, _ = declareSigned(t, s, papers.DeclareRequest{Invoice: "4411", For: declaration.Customer})
	wantSecret(t, d, Castings, `"4411"`, "C-77")

	s.Do(s.Retail.PlanSale(ctx, stock.Target{Item: rings[0]}, retail.Sale{Customer: "Customer A", Invoice: "S-1", Price: money.Stored("9 EUR")}))
	wantSecret(t, wantLines(t, s, papers.DeclareRequest{Sale: "S-1"}, "seller", "1 R-1 1"), "Customer A", " EUR", Castings)
	for _, ring := range rings[1:] {
		to := retail.Sale{Customer: "Example Imports", Invoice: "S-2", Country: "US"}
		s.Do(s.Retail.PlanRelease(ctx, stock.Target{Item: ring}, custodyv1.OutsideReason_OUTSIDE_REASON_SOLD, to))
	}
	d, own := declareSigned(t, s, papers.DeclareRequest{
		Sale: "S-2", MadeIn: "Thailand", HSCodes: map[string]string{"": "7113.19", "2": "7113.19.5090"},
	})
	WantEqual(t, "buyer", d.Declarant.Shipment.Buyer, declaration.Trader{Name: "Example Imports", Country: "US"})
	WantEqual(t, "line 1", own[rings[1].String()], declaration.OwnItem{Stock: "R-2", Line: 1, HSCode: "711319", MadeIn: "TH"})
	WantEqual(t, "line 2", own[rings[2].String()].HSCode, "7113195090")

	s.BuyRings("Example Stones", "T", 1)
	for field, requests := range map[string][]papers.DeclareRequest{
		"for":           {{Entry: "1"}, {For: "Mars"}},
		"invoice":       {{For: declaration.US, Invoice: "4411"}},
		"made-in":       {{For: declaration.US, MadeIn: "Asia"}},
		"exported-from": {{For: declaration.US, ExportedFrom: "TH/IN"}},
		"entry":         {{For: declaration.US, Entry: strings.Repeat("1", 65)}},
		"hs": {
			{For: declaration.US, HSCodes: map[string]string{"": "7113"}},
			{For: declaration.US, HSCodes: map[string]string{"X-9": "711319"}},
		},
	} {
		for _, r := range requests {
			_, err := s.Fresh().Papers.Declare(ctx, r)
			if f, ok := errors.AsType[*fault.Error](err); !ok || f.Field != field {
				t.Errorf("%+v: %v, want an error at %s", r, err, field)
			}
		}
	}
}

func TestExportOfAPartOfALot(t *testing.T) {
	suitetest.NeedLong(t)
	onBothLedgers(t, func(t *testing.T, m Market) {
		seller, buyer, ctx := m.Trader("North Gems"), m.Trader("South Shop"), t.Context()
		parcel := m.Melee(seller, false)
		cross := func(s *Shop, id, from string) {
			items, leftOut, err := s.Shipments.HeldGoods(s.SyncedShipment(id))
			goods := registry.Consignment{Items: Must(items, err), LeftOut: leftOut}
			s.Do(s.Reports.PlanBorders(ctx, goods, registry.Crossing{From: from, To: "BE"}))
		}
		confidential := Must(seller.Client.Confidential(ctx)) != 0
		want := func(when string, s *Shop, id, country string) {
			if confidential && s == buyer && country != "IN" { // it cannot read the seller's entries
				country = ""
			}
			d, _ := declareSigned(t, s, papers.DeclareRequest{Shipment: id})
			WantEqual(t, when, d.Declarant.Shipment.ExportedFrom, country)
		}
		mixed := seller.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: seller.Stone("N-1").Item}, PartOf(parcel, "1ct/50"))
		cross(seller, mixed, "TH")
		want("mixed, seller", seller, mixed, "TH")
		want("mixed, offered", buyer, mixed, "TH")
		buyer.AcceptAll(mixed)
		want("mixed, sold", seller, mixed, "TH")
		want("mixed, accepted", buyer, mixed, "TH")

		part := seller.Ship(shipping.SaleShipment, buyer, PartOf(parcel, "1ct/50"))
		buyer.AcceptAll(part)
		want("part, before its crossing", buyer, part, "")
		cross(buyer, part, "IN")
		want("part, accepted", buyer, part, "IN")

		carried := seller.Ship(shipping.SaleShipment, buyer, PartOf(parcel, "1ct/50"))
		seller.Do(seller.Fresh().Reports.PlanBorders(ctx, registry.Consignment{Items: []ledger.ItemID{parcel}}, registry.Crossing{From: "LK", To: "BE"}))
		want("with its lot, seller", seller, carried, "LK")
		want("with its lot, offered", buyer, carried, "LK")
		buyer.AcceptAll(carried)
		want("with its lot, sold", seller, carried, "LK")
		want("with its lot, accepted", buyer, carried, "LK")
	})
}

func TestMembersInvoiceIsNamedOnRequest(t *testing.T) {
	suitetest.NeedLong(t)
	onBothLedgers(t, func(t *testing.T, m Market) {
		seller, buyer := m.Trader("North Gems"), m.Trader("South Shop")
		id := seller.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: seller.Stone("N-1").Item}, PartOf(m.Melee(seller, false), "1ct/50"))
		buyer.AcceptAll(id)
		wantSecret(t, Must(buyer.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{Shipment: id})), "INV-0001")
		d := Must(buyer.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{Shipment: id, NameSuppliers: true}))
		p := Must(verifyArchive(buyer, fileOf(d.Proof, declaration.ArchiveFile)))
		var invoices []string
		for _, item := range p.Items {
			for _, from := range item.Materials[0].Bought {
				invoices = append(invoices, from.Invoice)
			}
		}
		WantEqual(t, "invoices", fmt.Sprint(invoices), "[INV-0001 INV-0001]")
		WantText(t, string(fileOf(p, declaration.DocumentFile)), "INV-0001")
	})
}
