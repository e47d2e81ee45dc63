package transfer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
)

// match is goods in the book, with the declared lines that they are or may be.
type match struct {
	own *book.Row
	*lineGroup
	// same means that the goods were registered from this very line.
	same   bool
	amount matching.Amount
	// revised means that a person has just chosen the lines, so that what other lines said no longer holds.
	revised bool
}

// lineGroup is shared by all goods that have the same lines, so that the work on those lines is done once.
type lineGroup struct {
	all []*Line
	// lines leaves out each line that says the same as an earlier one. See newsPlanner.condense.
	lines  []*Line
	marked Outcome
	// goodsCount is the number of entered goods that share the lines.
	goodsCount int
}

func groupOf(l *Line) *lineGroup { return &lineGroup{all: []*Line{l}, lines: []*Line{l}} }

func (g *lineGroup) mark(outcome Outcome) {
	if g.marked == outcome {
		return
	}
	g.marked = outcome
	for _, l := range g.all {
		l.Outcome = outcome
	}
}

// lineIndex finds declared lines.
type lineIndex struct {
	*matching.Index
	lines  []*Line
	groups map[*matching.Set]*lineGroup
}

// indexLines indexes lines under their declared facts, and under the further descriptions that also returns.
func indexLines(lines []*Line, also func(*Line) []matching.Facts) *lineIndex {
	described := make([]matching.Line, len(lines))
	for i, l := range lines {
		described[i] = matching.Line{Invoice: l.invoice, Number: l.SupplierStock, Facts: l.facts, Earlier: also(l)}
	}
	return &lineIndex{matching.NewIndex(described), lines, map[*matching.Set]*lineGroup{}}
}

func (x *lineIndex) group(set *matching.Set) *lineGroup {
	if x.groups[set] == nil {
		x.groups[set] = &lineGroup{}
		for _, at := range set.Positions() {
			x.groups[set].all = append(x.groups[set].all, x.lines[at])
		}
	}
	return x.groups[set]
}

// loadPurchases reads the supplier's goods from the book.
func (r *planner) loadPurchases() error {
	all, err := r.purchases.PurchasedFrom(r.Supplier)
	if err != nil {
		return err
	}
	received, err := book.ReceivedItem.Texts(r.book)
	if err != nil {
		return err
	}
	if len(all) > 0 && !slices.ContainsFunc(all, func(p origin.Purchased) bool { return parse.Key(p.Supplier) == parse.Key(r.Supplier) }) {
		r.Supplier = all[0].Supplier // the book's spelling
	}
	imported := map[string]bool{}
	for identity, item := range received {
		imported[item] = imported[item] || strings.HasPrefix(identity, r.declaration.Ledger+" ")
	}
	r.invoiceOf, r.invoices, r.returned = map[ledger.ItemID]string{}, map[string]bool{}, map[ledger.ItemID]bool{}
	for _, p := range all {
		if _, isListed := r.invoiceOf[p.ID]; isListed {
			continue
		}
		r.invoiceOf[p.ID], r.invoices[matching.InvoiceKey(p.Invoice)] = p.Invoice, true
		left, err := r.book.OutgoingOf(p.Copy)
		if err != nil {
			return err
		}
		r.returned[p.ID] = left != nil && left.Purpose == book.ForReturn
		if r.returned[p.ID] {
			r.soldAs[p.ID] = p.SupplierStock
		}
		if !imported[p.ID.String()] { // otherwise the goods are known by their id on the supplier's ledger
			r.entered = append(r.entered, p)
		}
	}
	return nil
}

// matchPurchases finds the lines of the goods that were entered in another way. It asks about the goods that no line fits.
func (r *planner) matchPurchases(lines []*Line) (matches []*match, _ error) {
	index := indexLines(lines, r.earlierFacts)
	// A reply no longer has the lines of returned goods.
	purchases := slices.DeleteFunc(slices.Clone(r.entered), func(p origin.Purchased) bool { return r.IsReply && r.returned[p.ID] })
	choices, err := r.handMatches(purchases, index)
	if err != nil {
		return nil, err
	}
	wanted := make([]matching.Goods, len(purchases))
	for i, p := range purchases {
		wanted[i] = r.wantedAs(p, choices[p.ID], index)
	}
	var open, forced []openGoods
	for i, v := range index.Match(wanted) {
		p, choice := purchases[i], choices[purchases[i].ID]
		if v.ByFacts() && !r.factsSuffice(v, index) {
			v = matching.Verdict{Reason: matching.OtherAmount, Fitting: v.Lines}
		}
		switch {
		case choice.None:
			if index.Has(p.Invoice, matching.Any) {
				r.Revisable = append(r.Revisable, r.question(MatchedByHand, p, matching.Verdict{}, index))
			}
			if choice.isNew {
				matches = append(matches, &match{own: p.Row, revised: true})
			}
		case v.Lines == nil:
			open = append(open, openGoods{p, v})
			continue
		default:
			matches = append(matches, &match{own: p.Row, lineGroup: index.group(v.Lines), amount: v.Amount, revised: choice.isNew})
			index.group(v.Lines).goodsCount++
			_, hasNotice := r.unplacedBefore[p.ID.String()]
			if isForced := r.reviewMatch(p, v, index); isForced && (choice.isNew || hasNotice) {
				forced = append(forced, openGoods{p, v})
			}
		}
		r.settled[p.ID] = true
	}
	r.askAbout(open, forced, index)
	return matches, nil
}

// wantedAs says where goods are looked for: where a person has put them, or else where the supplier's workbook says,
// under the supplier's number, under the business's own number, and last on their whole invoice.
func (r *planner) wantedAs(p origin.Purchased, choice handMatch, index *lineIndex) matching.Goods {
	g := matching.Goods{Facts: matching.OfRegistration(p.View.Registration), Word: choice.word}
	if choice.None {
		return g
	}
	if choice.word != matching.Unconfirmed {
		g.Places = []matching.Place{choice.Lines}
		return g
	}
	if told, ok := r.toldPlace(p, index); ok {
		g.Places = append(g.Places, told)
	}
	if p.Invoice == "" && !r.IsReply {
		return g
	}
	g.Places = append(g.Places, index.Cited(p.Invoice, cmp.Or(p.SupplierStock, p.Stock)))
	if p.SupplierStock == "" && p.Invoice != "" {
		g.Places = append(g.Places, matching.Place{Invoice: p.Invoice})
	}
	return g
}

// toldPlace returns the lines that the workbook of a reply gives for goods.
func (r *planner) toldPlace(p origin.Purchased, index *lineIndex) (matching.Place, bool) {
	row, isTold := r.replied.Sold[p.ID]
	if !isTold {
		return matching.Place{}, false
	}
	key := matching.InvoiceKey
	isCorrectedSince := key(row.SupplierStock) != key(p.SupplierStock) || key(row.Invoice) != key(p.Invoice)
	// A saved reply of an earlier release may apply the match of one delivery to every reorder.
	isOtherDelivery := p.Invoice != "" && key(row.SoldOn) != key(p.Invoice) && r.invoices[key(row.SoldOn)]
	if isCorrectedSince || isOtherDelivery {
		return matching.Place{}, false
	}
	if row.SoldOn == matching.Any && p.Invoice != "" {
		place, ok := index.Resolve(p.Invoice, row.SoldAs)
		return place, ok && (key(place.Invoice) == key(p.Invoice) || !r.invoices[key(place.Invoice)])
	}
	return index.Locate(row.SoldOn, row.SoldAs)
}

// factsSuffice reports whether goods without a number can be taken for the lines that fit them. That needs the whole
// invoice. Outside a reply the amounts must be equal too, since any surplus is goods to register.
func (r *planner) factsSuffice(v matching.Verdict, index *lineIndex) bool {
	declarant := index.lines[v.Lines.Positions()[0]].from.Declarant
	isWholeInvoice := declarant.Shipment.Invoice != "" && len(declarant.Omitted) == 0
	return isWholeInvoice && (r.IsReply || v.Amount == matching.Equal)
}

// reviewMatch lists a match that a person has made, or could narrow. It reports whether the match overrules the facts.
func (r *planner) reviewMatch(p origin.Purchased, v matching.Verdict, index *lineIndex) (isForced bool) {
	lines := index.group(v.Lines).all
	switch {
	case v.ByHand:
		r.Revisable = append(r.Revisable, r.question(MatchedByHand, p, v, index))
		if reason := matching.Compare(matching.OfRegistration(p.View.Registration), lines[0].facts); reason != "" {
			lines[0].remark("You have matched this line with your " + r.core.RowLabel(p.Row) + ", although " + reason.Text() +
				". Check the goods, and correct the match or your record.")
			return true
		}
	case len(lines) > 1 && v.ByFacts():
		r.Revisable = append(r.Revisable, r.question(FitsSeveral, p, v, index))
	}
	return false
}
