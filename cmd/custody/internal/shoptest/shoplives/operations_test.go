package shoplives

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var operations = []action{
	{"register", 2, func(c *computer) { c.register(1) }},
	{"import", 2, (*computer).importList},
	{"make a few rings", 1, func(c *computer) { c.makeRings(3) }},
	{"make a long run of rings", 1, func(c *computer) { c.makeRings(66) }},
	{"send an invoice", 2, func(c *computer) { c.ship(shipping.SaleShipment, c.partner(), c.goods()) }},
	{"send a memo", 2, func(c *computer) { c.ship(shipping.MemoShipment, c.partner(), c.goods()) }},
	{"accept", 3, (*computer).accept},
	{"settle a memo", 3, (*computer).settleMemo},
	{"sell", 4, (*computer).sell},
	{"sell from memo", 2, func(c *computer) { c.sellFromMemo(c.memoGoods()) }},
	{"sell from memo, and get the invoice", 2, (*computer).completeMemoSale},
	{"cancel", 1, (*computer).cancelSale},
	{"pay", 5, (*computer).pay},
	{"file a document", 2, (*computer).fileDocument},
	{"record lost entries again", 2, (*computer).recordAgain},
	{"sync", 2, (*computer).syncBook},
	{"close the program", 4, (*computer).quit},
	{"use a read-only computer", 1, (*computer).useReader},
	{"back up the node", 2, func(c *computer) { c.backUpNode() }},
}

// register registers a made-up diamond, or a parcel of them.
func (c *computer) register(count uint32) ledger.ItemID {
	g := apitest.Stone()
	if count > 1 {
		g.Form = custodyv1.Form_FORM_COUNTED_PARCEL
		g.Count = count
		g.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
		g.Mass.Micrograms = 2_000 * uint64(count)
		g.Origin[0].Micrograms = g.Mass.Micrograms
	}
	c.open()
	return c.commit(c.Registry.PlanRegistration(c.ctx, registry.Registration{Goods: g, Label: c.newLabel()})).Item
}

// newLabel leaves room for the numbers that received goods get.
func (c *computer) newLabel() business.Label {
	return business.Label{Stock: fmt.Sprintf("%s-%d00", c.letter, c.next())}
}

func (c *computer) importList() {
	var rows []string
	for range 2 + c.random.IntN(4) {
		rows = append(rows, fmt.Sprintf("%s,Oval,1.%02d,F,Botswana\n", c.newLabel().Stock, c.serial%100))
	}
	c.lists = append(c.lists, rows...)
	c.importRows(rows)
}

func (c *computer) importRows(rows []string) {
	c.open().log("import %q", rows)
	file := must(stocklist.Open("made-up.csv", []byte("Stock,Shape,Carat,Color,Mined In\n"+strings.Join(rows, "")), nil))
	list := must(stockimport.ReadImport(c.Book, stockimport.ImportRequest{File: file, Attended: true}))
	for q := must(list.Question()); q != nil; q = must(list.Question()) {
		noError(list.Answer(q.Question, q.Choices[0]))
	}
	noError(c.Intake.PlanImport(c.ctx, list, stockimport.ImportOptions{}))
	c.request(func() {
		result := must(c.Intake.CommitImport(c.ctx, list, stockimport.ImportOptions{}))
		require(result.Registered == len(rows), "an import of %d rows gives %+v", len(rows), result)
	})
}

// makeRings sets the stones of a new parcel, and sells the last ring to a business that declares it.
func (c *computer) makeRings(count int) {
	parcel := c.register(400 + c.random.Uint32N(500))
	number := must(c.Book.PrivateOf(parcel)).Stock
	var ring ledger.ItemID
	for range count {
		rest := must(c.look().Stock.ResolveItem(c.ctx, number))
		ring = must(c.tryCommit(must(c.Workshop.PlanTransform(c.ctx, workshop.Transformation{
			Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{rest}, Add: []string{"gold 18k 4g"},
			Take: map[ledger.ItemID]*custodyv1.Portion{rest: {Count: 5}}, Label: c.newLabel(),
		}))))[0].Made()[0]
	}
	buyer := c.partner()
	c.ship(shipping.SaleShipment, buyer, ring)
	buyer.acceptAll()
	buyer.checkDeclaration()
}

// unsold returns the goods in a state, except those whose sale waits or is lost.
func (c *computer) unsold(state stock.State) []*stock.Item {
	sales := c.look().listSales()
	return filter(must(c.Stock.List(stock.Query{State: state})).Items, func(l *stock.Item) bool {
		return l.LostSale == nil && !slices.ContainsFunc(sales, func(s retail.SaleRecord) bool { return s.Item == l.ID.String() && s.Party == "" })
	})
}

// goods returns an item in stock.
func (c *computer) goods() ledger.ItemID {
	c.syncBook() // a later merge could bring a sale of it
	if lines := c.unsold(stock.InStock); len(lines) > 0 {
		return pick(c.world, lines).ID
	}
	return c.register(1)
}

// memoGoods returns an item that the shop holds on memo.
func (c *computer) memoGoods() ledger.ItemID {
	c.syncBook()
	for len(c.unsold(stock.Borrowed)) == 0 {
		owner := c.partner()
		owner.ship(shipping.MemoShipment, c, owner.goods(), owner.register(1))
		c.acceptAll()
	}
	return pick(c.world, c.unsold(stock.Borrowed)).ID
}

func (c *computer) ship(kind shipping.ShipmentKind, to *computer, items ...ledger.ItemID) {
	r := shipping.ShipmentRequest{Kind: kind, To: to.party}
	if kind == shipping.MemoShipment {
		r.Until = time.Now().AddDate(0, 0, 30)
	}
	for _, item := range items {
		r.Lines = append(r.Lines, shipping.LineRequest{Item: item, Price: money.Stored(c.newSale().price)})
	}
	for i, result := range c.commitShipment(c.Shipping.PlanShipment(c.ctx, r)).Results {
		if kind == shipping.SaleShipment {
			c.sales[r.Lines[i].Price.String()].offer = result.Receipt.Event
		}
	}
}

func (c *computer) accept() {
	if !c.acceptAll() {
		seller := c.partner()
		seller.ship(shipping.SaleShipment, c, seller.goods())
		require(c.acceptAll(), "the invoice has not arrived")
	}
}

// acceptAll reports whether anything was waiting.
func (c *computer) acceptAll() (accepted bool) {
	c.syncBook()
	for _, sh := range must(c.Shipments.Shipments(0)) {
		if !sh.Incoming || len(sh.In(shipping.LineOpen)) == 0 {
			continue
		}
		plan, err := c.Receiving.PlanAnswer(c.ctx, shipping.ShipmentAnswer{Shipment: sh.ID, All: true})
		if len(must(c.Shipments.Shipment(sh.ID)).In(shipping.LineOpen)) > 0 { // a sync accepts what the shop has agreed to buy
			c.commitShipment(plan, err)
		}
		for _, l := range sh.In(shipping.LineOpen) {
			c.shopOf(sh.Partner).accepted(l.Offer)
		}
		accepted = true
	}
	return accepted
}

func (w *world) shopOf(party ledger.PartyID) *firm {
	return filter(w.shops, func(s *firm) bool { return s.party == party })[0]
}

// settleMemo keeps or returns a line, and has the owner agree.
func (c *computer) settleMemo() {
	item := c.memoGoods()
	memo, _, err := c.Shipments.MemoOf(item)
	require(memo != nil, "%s is borrowed, but on no memo: %v", c.ItemName(item), err)
	r := shipping.Settlement{Shipment: memo.ID, Keep: []ledger.ItemID{item}}
	if c.coin() {
		r = shipping.Settlement{Shipment: memo.ID, Return: r.Keep}
	}
	c.commitShipment(c.Memos.PlanSettlement(c.ctx, r))
	pick(c.world, c.shopOf(memo.Partner).computers).agree()
}

// agree invoices what the holders of the shop's memos keep, and takes back what they return.
func (c *computer) agree() {
	c.syncBook()
	for _, sh := range must(c.Shipments.Shipments(0)) {
		r := sh.Proposed()
		if sh.Incoming || len(r.Keep)+len(r.Return) == 0 {
			continue
		}
		plan, err := c.Memos.PlanSettlement(c.ctx, r)
		if fault.CodeOf(err) == business.SoldBefore {
			c.log("%v", err) // the ledger has lost an invoice for these goods, which is to be recorded again first
			continue
		}
		for _, result := range c.commitShipment(plan, err).Results {
			for _, l := range sh.In(shipping.LineKept) {
				if l.Received == result.Item && l.Price.String() != "" {
					c.sales[l.Price.String()].offer = result.Receipt.Event
				}
			}
		}
	}
}

func (c *computer) sell() {
	item := c.goods()
	c.sellBy(func(terms retail.Sale) { c.commit(c.Retail.PlanSale(c.ctx, stock.Target{Item: item}, terms)) })
}

func (c *computer) sellFromMemo(item ledger.ItemID) {
	c.open().sellBy(func(terms retail.Sale) { c.commitShipment(c.Memos.PlanMemoSale(c.ctx, item, terms)) })
}

// completeMemoSale has a sale recorded, while it still waits on the other computer.
func (c *computer) completeMemoSale() {
	item := c.memoGoods()
	owner := c.shopOf(must(c.Stock.Item(item)).With)
	c.sellFromMemo(item)
	other := c.sibling()
	other.syncBook()
	pick(c.world, owner.computers).agree()
	c.acceptAll()
	pick(c.world, []func(){other.pay, other.cancelSale})()
}

func (c *computer) sellBy(record func(retail.Sale)) {
	s := c.newSale()
	deposit := c.newPayment(s)
	record(retail.Sale{Customer: fmt.Sprint("Customer ", c.serial), Price: money.Stored(s.price), Payments: []book.Payment{deposit}})
	s.state = acknowledged
	s.payments[deposit.Note] = acknowledged
}

// listSales returns the book's sales, in the order in which the model made them up.
func (c *computer) listSales() (all []retail.SaleRecord) {
	for _, customer := range must(c.open().Trades.Sales(retail.SalesQuery{})).Customers {
		all = append(all, customer.Sales...)
	}
	slices.SortFunc(all, func(a, b retail.SaleRecord) int { return cmp.Compare(a.Price+a.Event, b.Price+b.Event) })
	return all
}

// pickSale returns a sale that fits, and calls arrange while there is none. It does not sync.
func (c *computer) pickSale(fits func(retail.SaleRecord) bool, arrange func()) retail.SaleRecord {
	for !slices.ContainsFunc(c.listSales(), fits) {
		arrange()
	}
	return pick(c.world, filter(c.listSales(), fits))
}

func payable(r retail.SaleRecord) bool { return r.Price != "" && (r.Clash == "" || r.Waiting != "") }

func (c *computer) pay() {
	if len(must(c.open().Book.Outbox())) > 0 { // it locks its items
		c.look()
	}
	r := c.pickSale(payable, c.sell)
	s := c.sales[r.Price]
	request := retail.PaymentRequest{
		Item: must(ledger.ParseItemID(r.Item)), Sale: cmp.Or(r.Waiting, r.Event), Payment: c.newPayment(s),
	}
	c.log("%s for the sale at %s", request.Note, r.Price)
	c.request(func() { must(c.Payments.Pay(c.ctx, request)) })
	s.payments[request.Note] = acknowledged
}

func (c *computer) cancelSale() {
	r := c.pickSale(func(r retail.SaleRecord) bool { return r.Waiting != "" }, func() { c.sellFromMemo(c.memoGoods()) })
	c.log("cancel the sale at %s", r.Price)
	c.request(func() { must(c.Memos.CancelMemoSale(c.ctx, must(ledger.ParseItemID(r.Item)), r.Waiting)) })
	s := c.sales[r.Price]
	s.state = canceled
	for _, p := range r.Payments {
		s.payments[p.Note] = canceled
	}
}

func (c *computer) fileDocument() {
	item := c.goods()
	name := fmt.Sprintf("invoice-%d.txt", c.next())
	file := book.File{Name: name, Data: contentOf(name)}
	sum := sha256.Sum256(file.Data)
	c.files[name] = attempted
	c.commit(c.Documents.PlanDocument(c.ctx, stock.Target{Item: item}, origin.Document{
		Kind: custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, SHA256: sum[:], File: &file,
		Claims: []string{"origin"}, Countries: "BW", Issuer: "Example Issuer", Number: fmt.Sprint(c.serial),
	}))
	c.files[name] = acknowledged
}

// recordAgain works through the first lost entries. The others stay listed, as do those that wait for another
// business, and those that the rules refuse because the goods have moved on.
func (c *computer) recordAgain() {
	const entriesMax = 20
	c.sibling().syncBook()
	c.syncBook()
	var rows []string
	for _, l := range must(c.Book.Losses()) {
		if l.Imported && !l.Settled {
			number := must(c.Book.PrivateOf(l.Item)).Stock
			rows = append(rows, filter(c.lists, func(row string) bool { return strings.HasPrefix(row, number+",") })...)
		}
	}
	if slices.Sort(rows); len(rows) > 0 {
		c.importRows(slices.Compact(rows))
		c.look()
	}
	losses := filter(must(c.Recovery.FindLosses(c.ctx)), func(l lostentries.Loss) bool { return l.Needs == "" })
	c.request(func() {
		for _, l := range losses[:min(len(losses), entriesMax)] {
			c.recordLoss(l)
		}
	})
}

func (c *computer) recordLoss(l lostentries.Loss) bool {
	plan, err := c.Recovery.PlanAgain(c.ctx, l.Event)
	if err == nil {
		_, err = c.tryCommit(plan)
	}
	if err == nil && plan.Item != (ledger.ItemID{}) {
		c.ruleAgain(plan.Item)
	}
	c.log("again: %s: %v", l.Text, err)
	refused, ok := errors.AsType[*client.Refused](err)
	byRules := ok && slices.Contains(ledger.Reasons, refused.Reason)
	lockedOut := ok && c.Mail.KeyLog().LockedOut()
	if code := fault.CodeOf(err); byRules || lockedOut || code == lostentries.LossWaits || code == stock.SoldAlready {
		return false
	}
	noError(err)
	c.done[recordedAgain]++
	return true
}
