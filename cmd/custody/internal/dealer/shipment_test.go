package dealer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"image"
	"image/png"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/mailbox"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// trader opens a shop with a letterhead, a mailbox and a key that needs no passphrase.
func (m market) trader(name string) *Service {
	s := m.open(m.Dealer())
	key := m.KeyOf(s.Book.Party)
	s.Secret = func() []byte { return make([]byte, 32) }
	s.Mail = mail.New(mail.Config{
		Client: s.Client, Party: s.Book.Party, Key: key.Public().ID(), Dir: m.tb.TempDir(),
		Signer: func() (sign.PrivateKey, error) { return key, nil },
	})
	must(s.Settings.SetLetterhead(book.Business{Name: name}))
	return s.fresh()
}

// stones registers stones with the numbers N-1, N-2 and so on.
func (m market) stones(s *Service, count int, price string) (lines []LineRequest) {
	must(0, s.Book.Update(func(t *book.Tx) error {
		for i := range count {
			event := m.Register(must(s.Signer()).Author)
			m.Record(event)
			lines = append(lines, LineRequest{Item: client.RegisteredItem(event)})
			t.Add(book.Item{ID: lines[i].Item, Private: book.Private{Stock: fmt.Sprint("N-", i+1), Price: money.Stored(price)}})
		}
		return nil
	}))
	return lines
}

func (s *Service) carryOut(p *ShipmentPlan, err error) Outcome {
	return must(s.Execute(context.Background(), Operation{Plan: shipping(must(p, err)), Decide: AcceptAll}))
}

func (s *Service) ship(kind ShipmentKind, to *Service, lines ...LineRequest) string {
	r := ShipmentRequest{Kind: kind, To: to.Book.Party, Lines: lines}
	if kind == MemoShipment {
		r.Until = s.Now().AddDate(0, 0, 30)
	}
	return s.carryOut(s.PlanShipment(context.Background(), r)).Shipment
}

func (s *Service) acceptAll(id string) *Shipment {
	s.carryOut(s.PlanAnswer(context.Background(), ShipmentAnswer{Shipment: id, All: true}))
	return s.look(id)
}

func (s *Service) look(id string) *Shipment { return must(s.fresh().Shipment(id)) }

func (s *Service) attention() string { return strings.Join(must(s.fresh().Unsettled()), "\n") }

func (s *Service) file(item ledger.ItemID, kind custodyv1.DocumentKind, claim string, f book.File) {
	sum := sha256.Sum256(f.Data)
	s.do(s.PlanDocument(context.Background(), Target{Item: item}, Document{
		Kind: kind, SHA256: sum[:], File: &f, Claims: []string{claim}, Issuer: "Example Issuer", Number: "1",
	}))
}

func tradeTotal(s *Service, kind book.TradeKind) string {
	total := money.Sum{}
	for _, trade := range must(s.fresh().trades(kind)) {
		if trade.WithMember() {
			total.Add(trade.Price)
		}
	}
	return strings.Join(total.Texts(), " and ")
}

func wantEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

func TestShipmentFillsTheBuyersBook(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
	lines := m.stones(seller, 3, "1000 USD")
	buyer.stone("D-099")
	parcel := apitest.Stone()
	parcel.Form, parcel.Count, parcel.CountBasis = custodyv1.Form_FORM_COUNTED_PARCEL, 20, 1
	melee := seller.do(seller.PlanRegistration(ctx, Registration{Goods: parcel, Label: Label{Stock: "M-1"}}))
	lines = append(lines, LineRequest{Item: melee.Item, Part: must(stocklist.PortionOrCount("0.35ct/7")), Price: money.Stored("333.30 USD/ct")})
	var photo bytes.Buffer
	must(0, png.Encode(&photo, image.NewGray(image.Rect(0, 0, 8, 8))))
	must(0, seller.SetLabel(lines[0].Item, Label{Name: "<script>Star</script>", Picture: photo.Bytes()}))
	id := seller.ship(SaleShipment, buyer, lines...)

	in := must(buyer.Incoming(ctx, id))
	wantEqual(t, "title", in.Title(), "invoice INV-0001 from North Gems")
	wantEqual(t, "total", in.Total[0], "3116.66 USD") // 116.655 rounds up
	if l := in.Lines[0]; !in.NameIsOwnWord || !l.HasPhoto || len(l.Origin) == 0 || l.NextStock != "D-100" {
		t.Errorf("first line: %+v", l)
	}
	buyer.carryOut(buyer.PlanAnswer(ctx, ShipmentAnswer{Shipment: id, Accept: []ledger.ItemID{lines[0].Item, lines[2].Item, melee.Item}}))
	for _, s := range []*Service{seller, buyer} {
		wantEqual(t, "status", s.look(id).Status(), "3 accepted, 1 declined")
		wantEqual(t, "trades", tradeTotal(s, book.AllTrades), "2116.66 USD")
	}
	got := must(buyer.Item(lines[0].Item))
	if got.Stock != "D-100" || got.Name != "<script>Star</script>" || !got.HasPicture || got.Price.String() != "" {
		t.Errorf("in the buyer's book: %+v", got.Private)
	}
	wantEqual(t, "part", must(buyer.Item(buyer.look(id).Lines[3].Received)).Stock, "D-102")
	wantEqual(t, "seller's number", must(buyer.Book.Note(book.SupplierStock, got.ID.String())), "N-1")
	wantEqual(t, "contact", buyer.Contacts()[seller.Book.Party], "North Gems")
	wantEqual(t, "declined", strings.HasSuffix(seller.attention(), " declined N-2."), true)
	wantEqual(t, "undelivered", seller.look(id).Undelivered, "")
	wantEqual(t, "next number", must(seller.NextShipmentNumber(SaleShipment)), "INV-0002")
	items, leftOut, err := seller.ShipmentItems(id)
	must(seller.Declare(ctx, DeclareRequest{Items: must(items, err)}))
	wantEqual(t, "declared, left out", fmt.Sprint(len(items), leftOut), "2 [M-1]")
	var page strings.Builder
	must(0, buyer.PrintShipment(&page, id, false))
	if text := page.String(); strings.Contains(text, "<script>") || !strings.Contains(text, "2116.66 USD") {
		t.Error("the printout has markup of the sender, or lacks the total")
	}
}

func TestReportsTravelAndInvoicesStay(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	first, second, third := m.trader("First"), m.trader("Second"), m.trader("Third")
	goods := apitest.Stone(stocklist.OutsideIDs("GIA", "2300000017", "")...)
	line := LineRequest{Item: first.do(first.PlanRegistration(ctx, Registration{Goods: goods, Discreet: true})).Item, Price: money.Stored("700 EUR")}
	report, invoice := book.File{Name: `..\..\report.pdf`, Data: []byte("a made-up report")}, book.File{Name: "invoice.pdf", Data: []byte("a made-up invoice")}
	first.file(line.Item, custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, "identity", report)
	first.file(line.Item, custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "mass", invoice)
	second.acceptAll(first.carryOut(first.PlanShipment(ctx, ShipmentRequest{
		Kind: SaleShipment, To: second.Book.Party, Lines: []LineRequest{line}, Documents: map[string]bool{invoice.SHA256(): true},
	})).Shipment)
	wantEqual(t, "files of the second owner", len(must(second.Files.List(line.Item))), 2)

	// The plain commands take the same path.
	sale := Sending{OfferTerms: client.OfferTerms{To: third.Book.Party, Mode: custodyv1.Mode_MODE_SALE}, Price: money.Stored("900 EUR"), Invoice: "77"}
	second.do(second.PlanOffer(ctx, Target{Item: line.Item}, sale))
	third.do(third.fresh().PlanReceipt(ctx, Target{Item: line.Item}, Receipt{}))
	sh := must(third.fresh().Shipments(0))
	if want := []ShipmentFile{{report.SHA256(), "report.pdf", "grading-report", true}}; len(sh) != 1 || !slices.Equal(sh[0].Lines[0].Files, want) {
		t.Errorf("the third owner has %+v", sh[0].Lines[0])
	}
	wantEqual(t, "files of the third owner", len(must(third.Book.Files())), 1)
	wantEqual(t, "linked files", len(must(third.Files.List(line.Item))), 1)
	wantEqual(t, "cost", tradeTotal(third, book.Purchases), "900 EUR")

	// Only a shipment opens the description, also for a business that did not register it.
	wantEqual(t, "sealed report number", must(third.Item(line.Item)).Report, "")
	second.acceptAll(third.ship(SaleShipment, second, line))
	wantEqual(t, "opened report number", third.acceptAll(second.ship(SaleShipment, third, line)).Lines[0].Report, "GIA 2300000017")
}

func TestMemoSettlesByTicks(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	owner, shop := m.trader("North Gems"), m.trader("Corner Shop")
	id := owner.ship(MemoShipment, shop, m.stones(owner, 25, "100.01 USD")...)
	items := itemsOf(shop.acceptAll(id).Lines)
	for _, item := range items[4:6] {
		shop.carryOut(shop.PlanMemoSale(ctx, item, order))
	}
	must(shop.CancelMemoSale(ctx, items[5], ""))
	_, sellErr := shop.PlanMemoSale(ctx, items[4], order)
	_, returnErr := shop.PlanSettlement(ctx, Settlement{Shipment: id, Return: items[4:5]})
	if fault.CodeOf(sellErr) != SoldAlready || fault.CodeOf(returnErr) != SoldAlready {
		t.Errorf("a sold piece is sold again (%v) or returned (%v)", sellErr, returnErr)
	}
	wantEqual(t, "waiting sales", len(must(shop.Sales(SalesQuery{})).Customers[0].Sales), 1)
	wantEqual(t, "mentions of the customer", len(must(shop.Book.Mentions(order.Customer))), 1)
	shop.carryOut(shop.PlanSettlement(ctx, Settlement{Shipment: id, Keep: items[:4], Return: items[5:]}))
	wantEqual(t, "owner's view", owner.look(id).Status(), "5 kept, 20 returning")
	wantEqual(t, "owner is told", strings.Contains(owner.attention(), "keeps N-1, N-2"), true)
	owner.carryOut(owner.PlanSettlement(ctx, owner.look(id).Proposed()))
	for _, s := range []*Service{shop, owner} {
		wantEqual(t, "status", s.look(id).Status(), "5 sold, 20 returned")
		wantEqual(t, "trades", tradeTotal(s, book.AllTrades), "500.05 USD")
		wantEqual(t, "notices", s.attention(), "")
	}
	shop.checkSales(t, Target{Item: items[4]}, 1)
}

func TestKeptGoodsAreNotBoughtUnaskedAtAnotherPrice(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	owner, shop := m.trader("North Gems"), m.trader("Corner Shop")
	lines := m.stones(owner, 1, "100 USD")
	id := owner.ship(MemoShipment, shop, lines...)
	shop.acceptAll(id)
	shop.carryOut(shop.PlanMemoSale(ctx, lines[0].Item, order))
	owner.ship(MemoSaleShipment, shop, LineRequest{Item: lines[0].Item, Price: money.Stored("101 USD")})
	wantEqual(t, "status", shop.look(id).Status(), "1 invoiced")
	p := must(shop.PlanSettlement(ctx, shop.look(id).Proposed()))
	_, err := shop.Execute(ctx, Operation{Plan: shipping(p)})
	wantEqual(t, "refusal", fault.CodeOf(err), PriceChanged)
	shop.carryOut(p, nil)
	shop.checkSales(t, Target{Item: lines[0].Item}, 1)
}

func TestInterruptedShipmentArrivesOnce(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	steps := []string{"signed", "stored", "sent", "settled"}
	for i, step := range append(steps, "posted", "mailbox lost") {
		t.Run(step, func(t *testing.T) {
			seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
			request := ShipmentRequest{Kind: SaleShipment, To: buyer.Book.Party, Lines: m.stones(seller, 2, "10 USD")}
			once := func(s *Service, plan func() (*ShipmentPlan, error)) string {
				key := must(NewRequestKey("1", "the same request"))
				return must(s.Execute(ctx, Operation{Key: key, Plan: func() (*Batch, error) { return OfShipment(plan()) }})).Shipment
			}
			send := func() string {
				return once(seller, func() (*ShipmentPlan, error) { return seller.PlanShipment(ctx, request) })
			}
			if step == "mailbox lost" {
				send()
				m.LoseMail(0)
				buyer.fresh()
			} else {
				seller.killAfter(t, step, func() { send() })
			}
			seller = m.restart(seller)
			id := send()
			buyer.killAfter(t, "fetched", func() { buyer.fresh() })
			buyer = m.restart(buyer)
			accept := func() {
				once(buyer, func() (*ShipmentPlan, error) { return buyer.PlanAnswer(ctx, ShipmentAnswer{Shipment: id, All: true}) })
			}
			buyer.killAfter(t, steps[i%len(steps)], accept)
			buyer = m.restart(buyer)
			accept()
			for _, s := range []*Service{buyer, seller} {
				wantEqual(t, "trades", tradeTotal(s, book.AllTrades), "20 USD")
				wantEqual(t, "shipments", len(must(s.Shipments(0))), 1)
				wantEqual(t, "undelivered", s.look(id).Undelivered, "")
			}
		})
	}
}

func TestShipmentWithoutRoomInAMailbox(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"absent", "full"} {
		t.Run(name, func(t *testing.T) {
			limits, ctx := mailbox.DefaultLimits(), t.Context()
			limits.SenderBytes = 1
			m := newMarketWith(t, func(w *apitest.World, c *api.Config) {
				if c.Mail = nil; name == "full" {
					c.Mail = w.Mail(0, limits)
				}
			})
			seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
			key := m.KeyOf(buyer.Book.Party)
			buyer.Mail = buyer.Mail.With(key)
			id := seller.ship(SaleShipment, buyer, m.stones(seller, 2, "10 USD")...)
			wantEqual(t, "seller is told", strings.Contains(seller.attention(), "have not gone out"), name == "full")
			wantEqual(t, "warning", must(buyer.Incoming(ctx, id)).Warnings[0].Code, NoManifest)
			wantEqual(t, "status", buyer.acceptAll(id).Status(), "2 accepted")
			var file bytes.Buffer
			must(0, seller.ExportShipment(ctx, &file, id))
			for range 2 {
				must(buyer.ImportShipment(ctx, bytes.NewReader(file.Bytes()), int64(file.Len())))
				wantEqual(t, "cost", tradeTotal(buyer, book.Purchases), "20 USD")
			}
		})
	}
}

func TestBadManifestIsRefusedWithItsCause(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	seller, buyer, stranger := m.trader("North Gems"), m.trader("Corner Shop"), m.trader("Stranger")
	lines, box := m.stones(seller, 3, "10 USD"), seller.Mail
	seller.Mail = nil
	id, other := seller.ship(SaleShipment, buyer, lines[:2]...), seller.ship(SaleShipment, buyer, lines[2])
	trade := stranger.look(stranger.ship(SaleShipment, buyer, m.stones(stranger, 1, "1 USD")...)).Lines[0].Offer
	letter := func(edit func(*manifest)) mail.Letter {
		sent := must(seller.manifestOf(id))
		offer := sent.Lines[0].Offer
		edit(sent)
		return mail.Letter{To: buyer.Book.Party, ID: mail.IDOf(book.JSONText(sent)), Trade: offer, Body: letterBody{Manifest: sent}.encode()}
	}
	deliver := func(from *mail.Box, l mail.Letter) fault.Code {
		var file bytes.Buffer
		must(0, from.Seal(ctx, &file, l))
		_, err := buyer.ImportShipment(ctx, bytes.NewReader(file.Bytes()), int64(file.Len()))
		if err != nil && fault.CodeOf(err) == "" {
			t.Fatal(err)
		}
		return fault.CodeOf(err)
	}
	for name, edit := range map[string]func(*manifest){
		"price":           func(m *manifest) { m.Lines[1].Openings[0].Value = "1 USD" },
		"no price":        func(m *manifest) { m.Lines[1].Openings = m.Lines[1].Openings[1:] },
		"number":          func(m *manifest) { m.Number = "INV-9" },
		"goods":           func(m *manifest) { m.Lines[0].Item = lines[2].Item },
		"missing line":    func(m *manifest) { m.Lines = m.Lines[:1] },
		"description":     func(m *manifest) { m.Lines[0].Sealed = &manifestOpening{Field: fieldDescription, Value: "colour=D"} },
		"path for a hash": func(m *manifest) { m.Lines[0].Files = []manifestFile{{"../x", "x"}} },
		"other shipment":  func(m *manifest) { m.Shipment = other },
	} {
		wantEqual(t, name, deliver(box, letter(edit)), ManifestAltered)
	}
	wantEqual(t, "large", deliver(box, letter(func(m *manifest) { m.Lines = slices.Repeat(m.Lines, PlansMax) })), ManifestTooLarge)
	passedOn := letter(func(*manifest) {})
	passedOn.Trade = trade
	wantEqual(t, "stranger", deliver(stranger.Mail, passedOn), ManifestStranger)
	must(box.Send(ctx, letter(func(m *manifest) { m.Number = "INV-9" })))
	wantEqual(t, "inbox", strings.Contains(buyer.attention(), "its number is not the one that was signed"), true)
	wantEqual(t, "kept", buyer.look(id).HasManifest, false)

	report := book.File{Data: []byte("a made-up report")}
	l := letter(func(m *manifest) {
		m.Lines[0].Total, m.Lines[0].Rate, m.Lines[0].Files = money.Stored("1 USD"), money.Stored("1 USD/ct"), []manifestFile{{report.SHA256(), "/etc/../report\n.pdf"}}
	})
	for content, want := range map[string]fault.Code{"another report": ManifestAltered, string(report.Data): ""} {
		l.Files = []mail.File{{Name: report.SHA256(), Read: func() ([]byte, error) { return []byte(content), nil }}}
		wantEqual(t, content, deliver(box, l), want)
	}
	if got := buyer.look(id).Lines[0]; got.Price.String() != "10 USD" || got.Rate.String() != "" || got.Files[0].Kind != "" || strings.ContainsAny(got.Files[0].Name, "/\n") {
		t.Errorf("the sender's word was taken: %+v", got)
	}
	wantEqual(t, "second manifest", deliver(box, letter(func(m *manifest) { m.Lines[0].Name = "Other" })), ManifestReplayed)
}

func TestReadLineList(t *testing.T) {
	for list, want := range map[string]string{
		"Stock No;Carats;Qty;Price/ct;Currency\nM-1;2,5;10;410,50;USD\n": "[{2 M-1 2.5ct/10 410,50 USD/ct}]",
		"Invoice\n\nSKU,Quantity,Unit price\nC-1,2,120 EUR\n":            "[{4 C-1 2 120 EUR each}]",
		"Stock number\nA-1\n":                         "[{2 A-1  }]",
		"Stock,Net price\nA-1,5 EUR\n":                "",
		"Stock,Price\nA-1,1,200 EUR\nB,1 EUR":         "",
		"Stock\n" + strings.Repeat("A\n", PlansMax+1): "",
	} {
		if got, err := ReadLineList([]byte(list)); (err == nil) != (want != "") || err == nil && fmt.Sprint(got) != want {
			t.Errorf("%.60q: %v, %v", list, got, err)
		}
	}
}

func FuzzManifest(f *testing.F) {
	m := newMarket(f)
	seller, buyer := m.trader("North Gems"), m.trader("Corner Shop")
	id := seller.ship(SaleShipment, buyer, m.stones(seller, 2, "10 USD")...)
	offers := must(seller.Book.OffersOf(id))
	f.Add(letterBody{Manifest: must(seller.manifestOf(id))}.encode())
	f.Add(letterBody{Keep: &keepNotice{Shipment: id}}.encode())
	f.Fuzz(func(t *testing.T, data []byte) {
		body, err := parseLetter(data)
		if err != nil || body.Manifest == nil {
			return
		}
		if v, err := body.Manifest.verified(offers, nil); err == nil {
			if v.Number != "INV-0001" || len(v.Lines) != 2 || v.Lines[0].Total.String() != "10 USD" || v.Lines[1].Total.String() != "10 USD" {
				t.Errorf("accepted values that were not signed: %+v", v)
			}
		}
	})
}
