package shipping_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func fileDocument(s *Shop, item ledger.ItemID, kind custodyv1.DocumentKind, claim string, f book.File) {
	sum := sha256.Sum256(f.Data)
	s.Do(s.Documents.PlanDocument(context.Background(), stock.Target{Item: item}, origin.Document{
		Kind: kind, SHA256: sum[:], File: &f, Claims: []string{claim}, Issuer: "Example Issuer", Number: "1",
	}))
}

func tradeTotal(s *Shop, kind book.TradeKind) string {
	total := money.Sum{}
	for _, trade := range Must(s.Fresh().Lineage.Trades(kind)) {
		if trade.WithMember() {
			total.Add(trade.Price)
		}
	}
	return strings.Join(total.Texts(), " and ")
}

func TestShipmentFillsTheBuyersBook(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	lines := m.Stones(seller, 3, "1000 USD")
	buyer.Stone("D-099")
	parcel := apitest.Stone()
	parcel.Form, parcel.Count, parcel.CountBasis = custodyv1.Form_FORM_COUNTED_PARCEL, 20, 1
	melee := seller.Do(seller.Registry.PlanRegistration(ctx, registry.Registration{Goods: parcel, Label: business.Label{Stock: "M-1"}}))
	lines = append(lines, shipping.LineRequest{
		Item: melee.Item, Part: Must(typedgoods.PortionOrCount("0.35ct/7")), Price: money.Stored("333.30 USD/ct"),
	})
	var photo bytes.Buffer
	Must(0, png.Encode(&photo, image.NewGray(image.Rect(0, 0, 8, 8))))
	Must(0, seller.SetLabel(lines[0].Item, business.Label{Name: "<script>Star</script>", Picture: photo.Bytes()}))
	id := seller.Ship(shipping.SaleShipment, buyer, lines...)

	in := Must(buyer.Receiving.Incoming(ctx, id))
	WantEqual(t, "title", in.Title(), "invoice INV-0001 from North Gems")
	WantEqual(t, "total", in.Total[0], "3116.66 USD") // 116.655 rounds up
	if l := in.Lines[0]; !in.NameIsOwnWord || !l.HasPhoto || len(l.Origin) == 0 || l.NextStock != "D-100" {
		t.Errorf("first line: %+v", l)
	}
	buyer.CarryOut(buyer.Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{
		Shipment: id, Accept: []ledger.ItemID{lines[0].Item, lines[2].Item, melee.Item},
	}))
	for _, s := range []*Shop{seller, buyer} {
		WantEqual(t, "status", s.SyncedShipment(id).Status(), "3 accepted, 1 declined")
		WantEqual(t, "trades", tradeTotal(s, book.AllTrades), "2116.66 USD")
	}
	got := Must(buyer.Stock.Item(lines[0].Item))
	if got.Stock != "D-100" || got.Name != "<script>Star</script>" || !got.HasPicture || got.Price.String() != "" {
		t.Errorf("in the buyer's book: %+v", got.Private)
	}
	WantEqual(t, "part", Must(buyer.Stock.Item(buyer.SyncedShipment(id).Lines[3].Received)).Stock, "D-102")
	WantEqual(t, "seller's number", Must(book.SupplierStock.Get(buyer.Book, got.ID)), "N-1")
	WantEqual(t, "contact", buyer.Contacts()[seller.Book.Party], "North Gems")
	WantEqual(t, "declined", strings.HasSuffix(seller.Attention(), " declined N-2."), true)
	WantEqual(t, "undelivered", seller.SyncedShipment(id).Undelivered, "")
	WantEqual(t, "next number", Must(seller.Shipments.NextShipmentNumber(shipping.SaleShipment)), "INV-0002")
	WantEqual(t, "declared", Must(seller.Papers.Declare(ctx, papers.DeclareRequest{Shipment: id})).Counts.Items, 3)
	var page strings.Builder
	Must(buyer.Papers.PrintShipment(t.Context(), &page, id, false))
	if text := page.String(); strings.Contains(text, "<script>") || !strings.Contains(text, "2116.66 USD") {
		t.Error("the printout has markup of the sender, or lacks the total")
	}
}

func TestReportsTravelAndInvoicesStay(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	first, second, third := m.Trader("First"), m.Trader("Second"), m.Trader("Third")
	goods := apitest.Stone(typedgoods.OutsideIDs("GIA", "2300000017", "")...)
	line := shipping.LineRequest{Item: first.Do(first.Registry.PlanRegistration(ctx,
		registry.Registration{Goods: goods, Discreet: true})).Item, Price: money.Stored("700 EUR")}
	report, invoice := book.File{Name: `..\..\report.pdf`, Data: []byte("a made-up report")}, book.File{
		Name: "invoice.pdf", Data: []byte("a made-up invoice"),
	}
	fileDocument(first, line.Item, custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, "identity", report)
	fileDocument(first, line.Item, custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "mass", invoice)
	second.AcceptAll(first.CarryOut(first.Shipping.PlanShipment(ctx, shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, To: second.Book.Party, Lines: []shipping.LineRequest{line},
		Documents: map[string]bool{invoice.SHA256(): true},
	})).Shipment)
	WantEqual(t, "files of the second owner", len(Must(second.Files.List(line.Item))), 2)

	// The plain commands take the same path.
	sale := shipping.Sending{
		OfferTerms: client.OfferTerms{To: third.Book.Party, Mode: custodyv1.Mode_MODE_SALE}, Price: money.Stored("900 EUR"), Invoice: "77",
	}
	second.Do(second.Shipping.PlanOffer(ctx, stock.Target{Item: line.Item}, sale))
	third.Do(third.Fresh().Receiving.PlanReceipt(ctx, stock.Target{Item: line.Item}, shipping.Receipt{}))
	sh := Must(third.Fresh().Shipments.Shipments(0))
	neutralName := "grading-report-" + report.SHA256()[:8] + ".pdf" // a file's own name could tell who filed it
	if want := []shipping.ShipmentFile{{report.SHA256(), neutralName, "grading-report", true}}; len(sh) != 1 ||
		!slices.Equal(sh[0].Lines[0].Files, want) {
		t.Errorf("the third owner has %+v", sh[0].Lines[0])
	}
	WantEqual(t, "files of the third owner", len(Must(third.Book.Files())), 1)
	WantEqual(t, "linked files", len(Must(third.Files.List(line.Item))), 1)
	WantEqual(t, "cost", tradeTotal(third, book.Purchases), "900 EUR")

	// Only a shipment opens the description, also for a business that did not register it.
	WantEqual(t, "sealed report number", Must(third.Stock.Item(line.Item)).Report, "")
	second.AcceptAll(third.Ship(shipping.SaleShipment, second, line))
	WantEqual(t, "opened report number", third.AcceptAll(second.Ship(shipping.SaleShipment, third, line)).Lines[0].Report, "GIA 2300000017")
}

func TestMemoSettlesByTicks(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	owner, shop := m.Trader("North Gems"), m.Trader("Corner Shop")
	id := owner.Ship(shipping.MemoShipment, shop, m.Stones(owner, 25, "100.01 USD")...)
	items := shipping.ItemsOf(shop.AcceptAll(id).Lines)
	for _, item := range items[4:6] {
		shop.CarryOut(shop.Memos.PlanMemoSale(ctx, item, Order))
	}
	Must(shop.Memos.CancelMemoSale(ctx, items[5], ""))
	_, sellErr := shop.Memos.PlanMemoSale(ctx, items[4], Order)
	_, returnErr := shop.Memos.PlanSettlement(ctx, shipping.Settlement{Shipment: id, Return: items[4:5]})
	if fault.CodeOf(sellErr) != stock.SoldAlready || fault.CodeOf(returnErr) != stock.SoldAlready {
		t.Errorf("a sold piece is sold again (%v) or returned (%v)", sellErr, returnErr)
	}
	WantEqual(t, "waiting sales", len(Must(shop.Trades.Sales(retail.SalesQuery{})).Customers[0].Sales), 1)
	WantEqual(t, "mentions of the customer", len(Must(shop.Book.Mentions(Order.Customer))), 1)
	shop.CarryOut(shop.Memos.PlanSettlement(ctx, shipping.Settlement{Shipment: id, Keep: items[:4], Return: items[5:]}))
	WantEqual(t, "owner's view", owner.SyncedShipment(id).Status(), "5 kept, 20 returning")
	WantEqual(t, "owner is told", strings.Contains(owner.Attention(), "keeps N-1, N-2"), true)
	owner.CarryOut(owner.Memos.PlanSettlement(ctx, owner.SyncedShipment(id).Proposed()))
	for _, s := range []*Shop{shop, owner} {
		WantEqual(t, "status", s.SyncedShipment(id).Status(), "5 sold, 20 returned")
		WantEqual(t, "trades", tradeTotal(s, book.AllTrades), "500.05 USD")
		WantEqual(t, "notices", s.Attention(), "")
	}
	shop.CheckSales(t, stock.Target{Item: items[4]}, 1)
}

func TestKeptGoodsAreNotBoughtUnaskedAtAnotherPrice(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	owner, shop := m.Trader("North Gems"), m.Trader("Corner Shop")
	lines := m.Stones(owner, 1, "100 USD")
	id := owner.Ship(shipping.MemoShipment, shop, lines...)
	shop.AcceptAll(id)
	shop.CarryOut(shop.Memos.PlanMemoSale(ctx, lines[0].Item, Order))
	owner.Ship(shipping.MemoSaleShipment, shop, shipping.LineRequest{Item: lines[0].Item, Price: money.Stored("101 USD")})
	WantEqual(t, "status", shop.SyncedShipment(id).Status(), "1 invoiced")
	p := Must(shop.Memos.PlanSettlement(ctx, shop.SyncedShipment(id).Proposed()))
	_, err := shop.Outbox.Execute(ctx, outbox.Operation{Plan: Planned(p)})
	WantEqual(t, "refusal", fault.CodeOf(err), shipping.PriceChanged)
	shop.CarryOut(p, nil)
	shop.CheckSales(t, stock.Target{Item: lines[0].Item}, 1)
}

func TestInterruptedShipmentArrivesOnce(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	steps := []string{"signed", "stored", "sent", "settled"}
	for i, step := range append(steps, "posted", "mailbox lost") {
		t.Run(step, func(t *testing.T) {
			seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
			request := shipping.ShipmentRequest{Kind: shipping.SaleShipment, To: buyer.Book.Party, Lines: m.Stones(seller, 2, "10 USD")}
			once := func(s *Shop, plan func() (*shipping.ShipmentPlan, error)) string {
				key := Must(planning.NewRequestKey("1", "the same request"))
				return Must(s.Outbox.Execute(ctx, outbox.Operation{
					Key: key, Decide: outbox.AcceptAll, Plan: func() (*planning.Batch, error) { return shipping.OfShipment(plan()) },
				})).Shipment
			}
			send := func() string {
				return once(seller, func() (*shipping.ShipmentPlan, error) { return seller.Shipping.PlanShipment(ctx, request) })
			}
			if step == "mailbox lost" {
				send()
				m.LoseMail(0)
				buyer.Fresh()
			} else {
				seller.KillAfter(t, step, func() { send() })
			}
			seller = m.Restart(seller)
			id := send()
			buyer.KillAfter(t, "fetched", func() { buyer.Fresh() })
			buyer = m.Restart(buyer)
			accept := func() {
				once(buyer, func() (*shipping.ShipmentPlan, error) {
					return buyer.Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{Shipment: id, All: true})
				})
			}
			buyer.KillAfter(t, steps[i%len(steps)], accept)
			buyer = m.Restart(buyer)
			accept()
			for _, s := range []*Shop{buyer, seller} {
				WantEqual(t, "trades", tradeTotal(s, book.AllTrades), "20 USD")
				WantEqual(t, "shipments", len(Must(s.Shipments.Shipments(0))), 1)
				WantEqual(t, "undelivered", s.SyncedShipment(id).Undelivered, "")
			}
		})
	}
}

func TestShipmentWithoutRoomInAMailbox(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, name := range []string{"absent", "full"} {
		t.Run(name, func(t *testing.T) {
			limits, ctx := mailbox.DefaultLimits(), t.Context()
			limits.SenderBytes = 1
			m := NewMarketWith(t, func(w *apitest.World, c *api.Config) {
				if c.Mail = nil; name == "full" {
					c.Mail = w.Mail(0, limits)
				}
			})
			seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
			key := m.KeyOf(buyer.Book.Party)
			buyer.Mail = buyer.Mail.With(key)
			id := seller.Ship(shipping.SaleShipment, buyer, m.Stones(seller, 2, "10 USD")...)
			WantEqual(t, "seller is told", strings.Contains(seller.Attention(), "have not gone out"), name == "full")
			WantEqual(t, "warning", Must(buyer.Receiving.Incoming(ctx, id)).Warnings[0].Code, shipping.NoManifest)
			notices := Must(buyer.Fresh().Stock.Inbox())
			missing := Must(buyer.Shipments.MissingMessages(notices))
			WantEqual(t, "warnings of the inbox", len(missing), 1)
			WantEqual(t, "code in the inbox", missing[0].Code, shipping.NoManifest)
			receipt := Must(buyer.Receiving.PlanReceipt(ctx, stock.Target{Item: notices[0].ID}, shipping.Receipt{}))
			WantEqual(t, "warning of one receipt", receipt.Warnings[0].Code, shipping.NoManifest)
			accepted := buyer.AcceptAll(id)
			WantEqual(t, "status", accepted.Status(), "2 accepted")
			WantEqual(t, "lacks its message after acceptance", accepted.LacksMessage(), true)
			WantEqual(t, "caveats after acceptance", len(accepted.Caveats()), 1)
			var file bytes.Buffer
			Must(0, seller.ShipmentMail.ExportShipment(ctx, &file, id))
			for range 2 {
				Must(buyer.ShipmentSync.ImportShipment(ctx, bytes.NewReader(file.Bytes()), int64(file.Len())))
				WantEqual(t, "cost", tradeTotal(buyer, book.Purchases), "20 USD")
				WantEqual(t, "caveats with the message", len(buyer.SyncedShipment(id).Caveats()), 0)
			}
		})
	}
}

func TestBadManifestIsRefusedWithItsCause(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	seller, buyer, stranger := m.Trader("North Gems"), m.Trader("Corner Shop"), m.Trader("Stranger")
	lines, box := m.Stones(seller, 3, "10 USD"), seller.Mail
	seller.Mail = nil
	id, other := seller.Ship(shipping.SaleShipment, buyer, lines[:2]...), seller.Ship(shipping.SaleShipment, buyer, lines[2])
	trade := stranger.SyncedShipment(stranger.Ship(shipping.SaleShipment, buyer, m.Stones(stranger, 1, "1 USD")...)).Lines[0].Offer
	letter := func(edit func(*shipping.Manifest)) mail.Letter {
		sent := Must(seller.Shipments.ManifestOf(id))
		offer := sent.Lines[0].Offer
		edit(sent)
		return mail.Letter{
			To: buyer.Book.Party, ID: mail.IDOf(book.JSONText(sent)), Trade: offer, Body: shipping.LetterBody{Manifest: sent}.Encode(),
		}
	}
	deliver := func(from *mail.Box, l mail.Letter) fault.Code {
		var file bytes.Buffer
		Must(0, from.Seal(ctx, &file, l))
		_, err := buyer.ShipmentSync.ImportShipment(ctx, bytes.NewReader(file.Bytes()), int64(file.Len()))
		if err != nil && fault.CodeOf(err) == "" {
			t.Fatal(err)
		}
		return fault.CodeOf(err)
	}
	for name, edit := range map[string]func(*shipping.Manifest){
		"price":        func(m *shipping.Manifest) { m.Lines[1].Openings[0].Value = "1 USD" },
		"no price":     func(m *shipping.Manifest) { m.Lines[1].Openings = m.Lines[1].Openings[1:] },
		"number":       func(m *shipping.Manifest) { m.Number = "INV-9" },
		"goods":        func(m *shipping.Manifest) { m.Lines[0].Item = lines[2].Item },
		"missing line": func(m *shipping.Manifest) { m.Lines = m.Lines[:1] },
		"description": func(m *shipping.Manifest) {
			m.Lines[0].Sealed = &shipping.ManifestOpening{Field: shipping.FieldDescription, Value: "colour=D"}
		},
		"path for a hash": func(m *shipping.Manifest) { m.Lines[0].Files = []shipping.ManifestFile{{"../x", "x"}} },
		"other shipment":  func(m *shipping.Manifest) { m.Shipment = other },
	} {
		WantEqual(t, name, deliver(box, letter(edit)), shipping.ManifestAltered)
	}
	WantEqual(t, "large", deliver(box, letter(func(m *shipping.Manifest) { m.Lines = slices.Repeat(m.Lines, planning.PlansMax) })),
		shipping.ManifestTooLarge)
	passedOn := letter(func(*shipping.Manifest) {})
	passedOn.Trade = trade
	WantEqual(t, "stranger", deliver(stranger.Mail, passedOn), shipping.ManifestStranger)
	Must(box.Send(ctx, letter(func(m *shipping.Manifest) { m.Number = "INV-9" })))
	WantEqual(t, "inbox", strings.Contains(buyer.Attention(), "its number is not the one that was signed"), true)
	WantEqual(t, "kept", buyer.SyncedShipment(id).HasManifest, false)

	report := book.File{Data: []byte("a made-up report")}
	l := letter(func(m *shipping.Manifest) {
		m.Lines[0].Total, m.Lines[0].Rate, m.Lines[0].Files = money.Stored("1 USD"),
			money.Stored("1 USD/ct"), []shipping.ManifestFile{{report.SHA256(), "/etc/../report\n.pdf"}}
	})
	for content, want := range map[string]fault.Code{"another report": shipping.ManifestAltered, string(report.Data): ""} {
		l.Files = []mail.File{{Name: report.SHA256(), Read: func() ([]byte, error) { return []byte(content), nil }}}
		WantEqual(t, content, deliver(box, l), want)
	}
	if got := buyer.SyncedShipment(id).Lines[0]; got.Price.String() != "10 USD" ||
		got.Rate.String() != "" || got.Files[0].Kind != "" || strings.ContainsAny(got.Files[0].Name, "/\n") {
		t.Errorf("the sender's word was taken: %+v", got)
	}
	WantEqual(t, "second manifest", deliver(box, letter(func(m *shipping.Manifest) { m.Lines[0].Name = "Other" })),
		shipping.ManifestReplayed)
}

func TestReadLineList(t *testing.T) {
	for list, want := range map[string]string{
		"Stock No;Carats;Qty;Price/ct;Currency\nM-1;2,5;10;410,50;USD\n": "[{2 M-1 2.5ct/10 410,50 USD/ct}]",
		"Invoice\n\nSKU,Quantity,Unit price\nC-1,2,120 EUR\n":            "[{4 C-1 2 120 EUR each}]",
		"Stock number\nA-1\n":                                  "[{2 A-1  }]",
		"Stock,Net price\nA-1,5 EUR\n":                         "",
		"Stock,Price\nA-1,1,200 EUR\nB,1 EUR":                  "",
		"Stock\n" + strings.Repeat("A\n", planning.PlansMax+1): "",
	} {
		if got, err := shipping.ReadLineList([]byte(list), ""); (err == nil) != (want != "") || err == nil && fmt.Sprint(got) != want {
			t.Errorf("%.60q: %v, %v", list, got, err)
		}
	}
}

func FuzzManifest(f *testing.F) {
	m := NewMarket(f)
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	id := seller.Ship(shipping.SaleShipment, buyer, m.Stones(seller, 2, "10 USD")...)
	offers := Must(seller.Book.OffersOf(id))
	f.Add(shipping.LetterBody{Manifest: Must(seller.Shipments.ManifestOf(id))}.Encode())
	f.Add(shipping.LetterBody{Keep: &shipping.KeepNotice{Shipment: id}}.Encode())
	f.Add(revisionBody(id, offers[0], 1, "5850"))
	f.Add([]byte("custody-shipment/v1\n" + `{"late":{"shipment":"1","serial":1,"by_offer":{"2":[{"cause":"origin","countries":["RU"]}]}}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		body, err := shipping.ParseLetter(data)
		if err != nil || body.Manifest == nil {
			return
		}
		if v, err := body.Manifest.Verified(offers, nil); err == nil {
			if v.Number != "INV-0001" || len(v.Lines) != 2 || v.Lines[0].Total.String() != "10 USD" ||
				v.Lines[1].Total.String() != "10 USD" {
				t.Errorf("accepted values that were not signed: %+v", v)
			}
		}
	})
}

// A released program may finish a request that this one has stored, and the other way around.
func TestPendingManifestKeepsItsStoredForm(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	seller := m.Trader("North Gems")
	buyer := m.Trader("Corner Shop")
	lines := m.Stones(seller, 1, "1000 USD")
	Must(0, seller.Fresh().SetLabel(lines[0].Item, business.Label{Name: "<A & B>"}))
	seller.KillAfter(t, "stored", func() { seller.Ship(shipping.SaleShipment, buyer, lines...) })
	pending := Must(seller.Book.Outbox())[0]
	WantEqual(t, "next number", Must(seller.Shipments.NextShipmentNumber(shipping.SaleShipment)), "INV-0002")

	seller = m.Restart(seller).Fresh()
	id := Must(seller.Book.ShipmentIDs())[0]
	if manifest := Must(book.Bind[json.RawMessage](book.Manifest).Text(seller.Book, id)); !strings.HasSuffix(pending, `,"manifests":[`+manifest+`]}`) {
		t.Errorf("the outbox had %s, and the book has %s", pending, manifest)
	}
	queued := Must(book.Bind[book.Queued](book.Unposted).Text(seller.Book, id))
	if !regexp.MustCompile(`^{"since":"[^"]+","nonce":"\w+"}$`).MatchString(queued) {
		t.Errorf("queued as %s", queued)
	}
}
