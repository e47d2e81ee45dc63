package origins

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var countries = []string{"RU", "CA", "BW", "AU", "ZA", "BR", "TZ", "GH"}

type trader struct {
	*Shop
	name  string
	goods []*goods
}

type world struct {
	t                       *testing.T
	random                  *rand.Rand
	total                   *tally
	serial                  int
	maker, wholesaler, shop *trader
}

func newWorld(t *testing.T, seed uint64, total *tally) *world {
	w := &world{t: t, random: rand.New(rand.NewPCG(seed, 0)), total: total}
	open := func(name string) *trader {
		m := NewMarket(t, ledgertest.OnVersion5, func(g *ledger.Genesis) { g.Name = selfkept.Host + "/" + name })
		for range w.next() { // the first dealers of all markets have the same id
			m.Dealer()
		}
		return &trader{Shop: m.Trader(name), name: name}
	}
	w.maker, w.wholesaler, w.shop = open("maker"), open("wholesaler"), open("shop")
	return w
}

func (w *world) next() int {
	w.serial++
	return w.serial
}

func (w *world) oneIn(count int) bool { return w.random.IntN(count) == 0 }

func pick[T any](w *world, from []T) T { return from[w.random.IntN(len(from))] }

func (w *world) tell(format string, args ...any) {
	if *oneSeed != 0 {
		w.t.Logf(format, args...)
	}
}

// chooseStyles returns the styles of an invoice. The first few are on it twice.
func (w *world) chooseStyles() (styles []style) {
	for _, at := range w.random.Perm(len(catalog))[:11] {
		styles = append(styles, catalog[at])
	}
	return append(styles, styles[:3]...)
}

// numberFor returns a new stock number or, for a reorder, often the number that the style had before.
func (w *world) numberFor(b *trader, g *goods, delivery []*goods) string {
	for _, earlier := range b.goods {
		isTaken := slices.ContainsFunc(delivery, func(other *goods) bool { return other.number == earlier.number })
		if earlier.style == g.style && !isTaken && !w.oneIn(4) {
			g.slips = append(g.slips, "reordered under the same number")
			return earlier.number
		}
	}
	return fmt.Sprintf("%.2s-%d", b.name, w.next())
}

func (w *world) planRegistration(b *trader, g *goods, source, supplier string) *planning.Plan {
	is, bill := g.typed(len(g.truth), source)
	r := Must(registry.ParseRegistration(typedgoods.Fields{"is": is, "acquired": "bought-from-non-member"}, bill...))
	r.Purchase = registry.Purchase{Supplier: supplier, Invoice: g.invoice}
	return Must(b.Registry.PlanRegistration(w.t.Context(), r))
}

// register records the plan of each of some goods, and gives the goods their numbers.
func (w *world) register(b *trader, delivery []*goods, plans []*planning.Plan) {
	results := Must(b.Commit(w.t.Context(), "", plans...))
	Must(0, b.Fresh().Book.Update(func(tx *book.Tx) error {
		for i, g := range delivery {
			g.item, g.number = results[i].Item, w.numberFor(b, g, delivery)
			business.Label{Stock: g.number}.Write(tx, g.item)
			book.SupplierStock.Put(tx, g.item, g.theirs)
			w.tell("The %s registers %s, with the supplier's number %q.", b.name, g, g.theirs)
		}
		return nil
	}))
	b.goods = append(b.goods, delivery...)
}

func supplierOf(m *material) string { return "agent-" + m.producer[len("mine"):] }

// produce registers the maker's goods. It learns the origin of some loose stones only later.
func (w *world) produce(styles []style) (made []*goods) {
	var plans []*planning.Plan
	for _, s := range styles {
		m, source := &material{producer: fmt.Sprintf("mine%03d.example.org", w.next())}, ""
		if !s.isLoose() || w.oneIn(2) {
			m.country = pick(w, countries)
			m.said = []string{m.country}
			source = " origin=" + m.country + " producer=" + m.producer
		}
		g := &goods{style: s, truth: []*material{m}, invoice: "1"}
		made, plans = append(made, g), append(plans, w.planRegistration(w.maker, g, source, supplierOf(m)))
	}
	w.register(w.maker, made, plans)
	return made
}

func (w *world) ship(r shipping.ShipmentRequest, from, to *trader, all ...*goods) {
	r.NonMember = &shipping.NonMember{Name: to.name, Country: "US"}
	for _, g := range all {
		r.Lines = append(r.Lines, shipping.LineRequest{Item: g.item})
	}
	from.CarryOut(from.Fresh().Shipping.PlanShipment(w.t.Context(), r))
}

// trade sells goods on one invoice, and returns them as the buyer has entered them.
func (w *world) trade(seller, buyer *trader, sold []*goods) (bought []*goods) {
	invoice := fmt.Sprint("INV-", w.next())
	w.ship(shipping.ShipmentRequest{Kind: shipping.SaleShipment, Number: invoice}, seller, buyer, sold...)
	for _, line := range sold {
		bought = append(bought, &goods{
			style: line.style, truth: line.truth, twins: line.twins, invoice: invoice, lines: []*goods{line}, theirs: line.number,
		})
	}
	if w.oneIn(8) {
		w.importDeclaration(seller, buyer, bought)
	} else {
		bought = w.typeIn(seller, buyer, bought)
	}
	w.renumber(seller, bought[0], bought[len(bought)-1])
	w.renumber(seller, bought[2], bought[len(bought)-2+w.random.IntN(2)])
	return bought
}

func (w *world) importDeclaration(seller, buyer *trader, bought []*goods) {
	request := papers.DeclareRequest{Sale: bought[0].invoice, For: declaration.Customer, Sign: true}
	var archive bytes.Buffer
	Must(0, Must(seller.Fresh().Papers.Declare(w.t.Context(), request)).Write(&archive, declaration.ArchiveFile))
	for _, l := range w.take(buyer, archive.Bytes()).Lines {
		theirs := Must(book.SupplierStock.Get(buyer.Book, l.Item))
		g := bought[slices.IndexFunc(bought, func(g *goods) bool { return g.theirs == theirs })]
		g.item, g.number = l.Item, l.Stock
		w.tell("The %s imports %s from a declaration.", buyer.name, g)
	}
	buyer.goods = append(buyer.goods, bought...)
}

// typeIn registers a delivery without origins, and with slips in about half of the supplier's numbers.
func (w *world) typeIn(seller, buyer *trader, delivered []*goods) (bought []*goods) {
	for _, g := range delivered {
		twin := slices.IndexFunc(bought, func(other *goods) bool { return other.style == g.style })
		if twin >= 0 && g.isLoose() && buyer == w.shop && w.oneIn(2) {
			lot := bought[twin]
			lot.truth, lot.twins = slices.Concat(lot.truth, g.truth), slices.Concat(lot.twins, g.twins)
			lot.lines, lot.slips = append(lot.lines, g.lines...), append(lot.slips, "two lines kept as one lot")
			continue
		}
		bought = append(bought, g)
	}
	var plans []*planning.Plan
	for _, g := range bought {
		w.slip(g, delivered)
		plans = append(plans, w.planRegistration(buyer, g, "", seller.name))
	}
	w.register(buyer, bought, plans)
	return bought
}

// slip may spoil the supplier's number of some goods of a delivery.
func (w *world) slip(g *goods, delivered []*goods) {
	switch w.random.IntN(7) {
	case 0:
		g.theirs, g.slips = "", append(g.slips, "number missing")
		for _, other := range delivered {
			if line := other.lines[0]; line.style == g.style {
				g.twins = slices.Concat(g.twins, line.truth, line.twins)
			}
		}
	case 1:
		g.theirs, g.slips = g.theirs+"x", append(g.slips, "number mistyped")
	case 2:
		for _, at := range w.random.Perm(len(delivered)) {
			if other := delivered[at]; other.style != g.style {
				g.theirs, g.slips = other.lines[0].number, append(g.slips, "number transposed")
				return
			}
		}
	}
}

// renumber has the seller give the goods behind a a new number after the sale, and their old number to those behind b.
func (w *world) renumber(seller *trader, a, b *goods) {
	fresh := fmt.Sprint("new-", w.next())
	a.lines[0].later = append(a.lines[0].later, fresh)
	b.lines[0].later = append(b.lines[0].later, a.lines[0].number)
	Must(0, seller.Book.Update(func(tx *book.Tx) error {
		business.Label{Stock: fresh}.Write(tx, a.lines[0].item)
		business.Label{Stock: a.lines[0].number}.Write(tx, b.lines[0].item)
		return nil
	}))
	a.slips = append(a.slips, "seller gave its number to other goods")
	b.slips = append(b.slips, "seller renumbered it")
	w.tell("The %s passes the number of its %s to its %s.", seller.name, a.lines[0].number, b.lines[0].number)
}

// giveBack has the shop return one of its goods.
func (w *world) giveBack(bought []*goods) {
	g := pick(w, bought)
	w.ship(shipping.ShipmentRequest{Kind: shipping.ReturnShipment}, w.shop, w.wholesaler, g)
	for _, line := range g.lines {
		w.wholesaler.Do(w.wholesaler.Returns.PlanTakeBack(w.t.Context(), stock.Target{Item: line.item}, retail.TakingIn{}))
	}
	g.returned = true
	w.tell("The shop returns %s.", g)
}

// learn gives the maker its suppliers' answers, corrections of earlier answers, and a stop.
func (w *world) learn() {
	ctx, maker := w.t.Context(), w.maker
	for _, g := range maker.goods {
		m := g.truth[0]
		if m.answer != "" && !m.stopped && w.oneIn(2) {
			Must(0, maker.Undo.Commit(ctx, Must(maker.Fresh().Undo.Plan(ctx, m.answer)), true))
		} else if m.country != "" {
			continue
		}
		m.country = pick(w, countries)
		m.said = append(m.said, m.country)
		maker.RecordAnswer(maker.Fresh().Supplier.PlanTypedAnswer(ctx, origin.TypedAnswer{
			Supplier: supplierOf(m), Reply: inquiry.Reply{Countries: telling.Country(m.country), Producer: m.producer},
			File: book.File{Name: "letter.txt", Data: fmt.Append(nil, "Made-up letter ", w.next())},
		}))
		m.answer = Must(maker.Undo.Answers())[0].ID
		w.tell("The maker is told that %s is from %s.", g.number, m.country)
	}
	g := pick(w, maker.goods)
	document := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "Example Issuer", g.truth[0].country)
	document.Number, document.SHA256[0] = fmt.Sprint(w.next()), byte(w.serial)
	if !g.isLoose() {
		document.Line = 1
	}
	filing := Must(maker.Documents.PlanDocument(ctx, stock.Target{Item: g.item}, document))
	filing.Body().(*custodyv1.Attest).Past = &custodyv1.Past{Concerns: []*custodyv1.PastConcern{{Code: string(summary.Recalled)}}}
	maker.Do(filing, nil)
	g.truth[0].stopped = true
	w.tell("The maker learns that %s is recalled.", g.number)
}

func (w *world) ask(buyer, seller *trader) {
	gaps, err := buyer.Fresh().Supplier.GapsWithSold(w.t.Context(), seller.name)
	if fault.CodeOf(err) == origin.NoGaps {
		return
	}
	q := Must(buyer.Supplier.PlanInquiry(Must(gaps, err), ""))
	Must(0, buyer.Supplier.KeepInquiries(q))
	customer := Must(seller.Fresh().Relay.Open(w.t.Context(), Must(inquiry.ReadTable(q.Workbook, "")), buyer.name))
	if !w.oneIn(3) { // otherwise the seller leaves the questions to the buyer
		w.answerAsSeller(seller, buyer, customer)
	}
}

func (w *world) reply(seller, buyer *trader) {
	r, err := seller.Fresh().Relay.PlanReply(w.t.Context(), buyer.name, "")
	if fault.CodeOf(err) == relay.NothingToTell {
		return
	}
	Must(0, seller.Relay.Sent(Must(r, err)))
	w.take(buyer, r.Archive)
	if r.Workbook != nil {
		w.checkWorkbook(buyer, Must(inquiry.Read(r.Workbook)))
	}
}

// checkWorkbook requires that no row has an origin which was never given for its goods. A buyer without the program
// has only the workbook. A request has no karat, so only loose stones are sure to be told apart.
func (w *world) checkWorkbook(buyer *trader, rows []inquiry.Answered) {
	for _, row := range rows {
		mayBeTrue := func(g *goods) bool {
			isNamed := func(country string) bool { return strings.Contains(row.Countries, telling.Country(country)) }
			return g.invoice == row.Invoice && g.hasHad(row.Stock) && (g.returned || slices.ContainsFunc(g.truth[0].said, isNamed))
		}
		if inquiry.SaysLoose(row.Goods) && row.Countries != "" && !slices.ContainsFunc(buyer.goods, mayBeTrue) {
			w.t.Errorf("the workbook gives the %s's %s (%s) the origin %s", buyer.name, row.Stock, row.Goods, row.Countries)
		}
	}
}

// take imports a reply or a declaration.
func (w *world) take(buyer *trader, archive []byte) *transfer.Purchase {
	d := Must(transfer.ReadDeclaration(book.File{Name: "proof.zip", Data: archive}))
	p := Must(buyer.Received.Plan(w.t.Context(), d, origin.Bought{}))
	w.answerAsBuyer(buyer, p)
	return Must(p, buyer.Received.Commit(w.t.Context(), p, false))
}
