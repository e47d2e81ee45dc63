package shoplives

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (w *world) check() {
	for _, s := range w.shops {
		s.checkBooks()
	}
}

// checkBooks syncs a shop's computers, and compares them with each other, the model and the ledger.
func (s *firm) checkBooks() {
	s.converge()
	var keys []string
	for _, c := range s.all() {
		c.checkStock()
		keys = append(keys, ledger.KeyIDText(c.key))
		by := must(markNote.Get(c.Book, forged))
		require(by == "" || c == s.reader, "%s has merged a change by %s", c.name, by)
	}
	first := s.computers[0]
	requireSame("the computers and the ledger's keys", keys, first.ledgerKeys())
	first.checkSales()
	first.checkFiles()
	for _, c := range s.all() {
		c.checkSummaries()
		kept, fresh := c.KeptAndFreshModel()
		requireSame("the kept and the fresh read model of "+c.name, kept, fresh)
	}
}

// converge syncs until a round changes nothing, and returns what all computers must then show.
func (s *firm) converge() []string {
	const roundsMax = 8
	last := map[*computer][]string{}
	for round, changed := 0, true; changed; round++ {
		require(round < roundsMax, "the books of %s keep changing", s.letter)
		changed = false
		for _, c := range s.all() {
			c.syncBook()
			now := c.contents()
			changed = changed || round == 0 || !slices.Equal(now, last[c])
			last[c] = now
		}
	}
	first := s.computers[0]
	for _, c := range s.all() {
		requireSame(first.name+" and "+c.name, last[first], last[c])
	}
	return last[first]
}

// contents returns what a person sees in the book.
func (c *computer) contents() (lines []string) {
	add := func(values ...any) { lines = append(lines, fmt.Sprintln(values...)) }
	for _, l := range must(c.Stock.List(stock.Query{})).Items {
		add("stock", l.ID, l.Stock, l.State)
	}
	for _, r := range c.listSales() {
		add("sale", r.Price, r.Customer, r.Invoice, r.Item, r.Event, r.Waiting, r.Clash)
		for _, p := range r.Payments {
			add(p.Note, p.Amount, r.Price)
		}
	}
	for _, r := range must(c.Trades.Purchases(retail.SalesQuery{})) {
		add("purchase", r.Cost, r.Invoice, r.Item, r.Event)
	}
	for _, f := range must(c.Files.List(ledger.ItemID{})) {
		add("file", f)
	}
	for _, l := range lostentries.LostEntries(must(c.Recovery.Losses())) {
		add("lost", l.Event, l.Text)
	}
	slices.Sort(lines)
	return lines
}

func requireSame(what string, a, b []string) {
	only := func(in, other []string) []string {
		return filter(in, func(line string) bool { return !slices.Contains(other, line) })
	}
	require(slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b))),
		"%s differ:\nonly the first: %q\nonly the second: %q", what, only(a, b), only(b, a))
}

func (c *computer) checkSales() {
	lost := map[string]bool{}
	for _, l := range lostentries.LostEntries(must(c.Recovery.Losses())) {
		lost[l.Event.String()] = true
	}
	byPrice := map[string][]retail.SaleRecord{}
	for _, r := range c.listSales() {
		// A memo whose manifest was lost with a computer has no prices, and so neither has its invoice.
		require(c.sales[r.Price] != nil || r.Price == "" && r.Party != "", "nobody entered %+v", r)
		byPrice[r.Price] = append(byPrice[r.Price], r)
		if r.Clash != "" {
			c.done[string(r.Clash)]++
		}
		if r.Waiting != "" {
			continue
		}
		receipt, _, err := c.Client.Receipt(c.ctx, must(ledger.ParseEventID(r.Event)), client.Linearizable)
		noError(err)
		require(lost[r.Event] == (receipt == nil), "%s has a sale with receipt %v, reported as lost: %t: %+v",
			c.name, receipt, lost[r.Event], r)
	}
	for price, s := range c.sales {
		c.checkSale(s, byPrice[price], lost)
	}
}

func (c *computer) checkSale(s *sale, found []retail.SaleRecord, lost map[string]bool) {
	count := len(found)
	switch {
	case count == 0 && c.isUndone(s.offer, lost):
		return
	case count == 1 && s.state == canceled && found[0].Clash != "": // a person is asked to decide
		count = 0
	case count > 1 && found[0].Party != "": // the owner wrote a second invoice, and is told that the first is lost
		count = max(1, len(filter(found, func(r retail.SaleRecord) bool { return !lost[r.Event] })))
	}
	require(s.state.allows(count), "%s has the %s sale at %s %d times: %+v", c.name, s.state, s.price, count, found)
	var notes []string
	for _, r := range found {
		for _, p := range r.Payments {
			notes = append(notes, p.Note)
		}
	}
	c.checkCounts(s.payments, notes)
}

// isUndone reports whether the shop is told that an offer, or the one that replaced it, is lost or waits for the buyer again.
func (c *computer) isUndone(offer ledger.EventID, lost map[string]bool) bool {
	waits := func(l *stock.Item) bool { return l.Offer == offer }
	replaced := func(l book.Loss) bool { return l.Event == offer && c.isUndone(l.Replacement, lost) }
	return lost[offer.String()] || slices.ContainsFunc(must(c.Stock.List(stock.Query{State: stock.Sent})).Items, waits) ||
		slices.ContainsFunc(must(c.Book.Losses()), replaced)
}

func (c *computer) checkFiles() {
	var names []string
	for _, f := range must(c.Files.List(ledger.ItemID{})) {
		file := must(c.Book.File(f.SHA256))
		if strings.HasPrefix(f.Name, "declaration-") { // of a supplier's reply
			require(file.SHA256() == f.SHA256, "%s has changed", f.Name)
			continue
		}
		require(bytes.Equal(file.Data, contentOf(f.Name)), "%s has changed", f.Name)
		names = append(names, f.Name)
	}
	c.checkCounts(c.files, names)
}

func (c *computer) checkCounts(want map[string]state, found []string) {
	for _, name := range slices.AppendSeq(slices.Clone(found), maps.Keys(want)) {
		count := len(filter(found, func(other string) bool { return other == name }))
		require(want[name].allows(count), "%s has %s (%s) %d times", c.name, name, want[name], count)
	}
}

// onLedger returns the last entry of each item that the node lists, except stones within a piece.
func (c *computer) onLedger(queries ...client.ItemQuery) map[ledger.ItemID]uint64 {
	items := map[ledger.ItemID]uint64{}
	for _, query := range queries {
		for view, err := range c.Client.ListItems(c.ctx, query, client.Linearizable) {
			if noError(err); view.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE && len(view.Within) == 0 {
				items[ledger.ItemID(view.Item)] = view.LastIndex
			}
		}
	}
	return items
}

func (c *computer) checkStock() {
	var inBook, onLedger []string
	for _, l := range must(c.Stock.List(stock.Query{})).Items {
		inBook = append(inBook, fmt.Sprint(l.ID, l.Raw().View.GetLastIndex()))
	}
	for item, entry := range c.onLedger(client.ItemQuery{Owner: &c.party}, client.ItemQuery{Holder: &c.party}) {
		onLedger = append(onLedger, fmt.Sprint(item, entry))
	}
	requireSame("the stock of "+c.name+" and the ledger's", inBook, onLedger)
}

// outgrowSeen adds entries until the computer gets proofs. By design, only the record of a recovery makes a client
// accept a proof of fewer entries than it has seen as final.
func (c *computer) outgrowSeen() {
	for c.look(); c.Client.FinalSeen() > c.host.running.Replica().Size(); c.look() {
		c.importList()
	}
}

func (c *computer) checkDeclaration() {
	c.outgrowSeen()
	owned := c.onLedger(client.ItemQuery{Owner: &c.party})
	d, err := c.Papers.Declare(c.ctx, papers.DeclareRequest{})
	if len(owned) == 0 && fault.CodeOf(err) == business.NothingToDeclare {
		return
	}
	require(err == nil, "%s cannot declare its stock: %v", c.name, err)
	require(d.Counts.Items == len(owned) && len(d.Omitted) == 0,
		"%s owns %d items, declares %d and leaves out %v", c.name, len(owned), d.Counts.Items, d.Omitted)
}
