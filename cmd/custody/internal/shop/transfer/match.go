package transfer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// match is goods in the book, with the declared lines that they are or may be.
type match struct {
	own   *book.Row
	lines []*Line
	// same means that the goods were registered from this very line.
	same bool
	// fit compares the amount of the lines with that of the goods: negative if it is less, positive if it is more.
	fit int
}

// Decision is a person's word on the lines of an invoice whose goods the book has under other numbers.
type Decision struct {
	Same    map[string]string // the business's stock numbers, by the supplier's
	Further bool              // the other lines are further goods
}

// confirmedNote is by item: the supplier's number that a person has matched it with.
const confirmedNote book.Kind = "number confirmed"

// matchPurchases finds the goods that were entered in another way, by supplier, invoice and number. It notes the goods
// of the invoice that no line fits.
func (r *planner) matchPurchases(lines []*Line) (matches []*match, _ error) {
	purchases, err := r.purchases()
	if err != nil {
		return nil, err
	}
	var index inquiry.Index[*Line]
	for _, l := range lines {
		index.Add(l.invoice, l.Stock, l)
	}
	confirmed, confirmedErr := r.book.Notes(confirmedNote)
	decided, err := r.decidedNumbers(purchases, &index)
	if err := cmp.Or(confirmedErr, err); err != nil {
		return nil, err
	}
	amounts := map[**Line]amount{} // of the goods that have the same lines
	for _, p := range purchases {
		m := &match{own: p.Row}
		number := cmp.Or(decided[p.ID], p.SupplierStock, p.Stock)
		isDecided := decided[p.ID] != "" || number != "" && confirmed[p.ID.String()] == number
		asked, isTold := r.replied.Sold[p.ID]
		if isTold && !isDecided && inquiry.InvoiceKey(asked.SupplierStock) == inquiry.InvoiceKey(p.SupplierStock) { // else it was corrected since
			m.lines = index.Find(asked.SoldOn, asked.SoldAs)
		}
		if m.lines == nil && number != "" && (p.Invoice != "" || r.declaration.isReply) {
			m.lines = index.Find(p.Invoice, number)
		}
		if m.lines != nil && !slices.ContainsFunc(m.lines, r.mayBeCorrected(p)) {
			if m.lines[0].remark("Your " + r.core.RowLabel(p.Row) + " seems to be meant, but has other materials, fineness, weight or stones."); !isDecided {
				m.lines = nil
			}
		}
		switch {
		case m.lines != nil:
			matches = append(matches, m)
			r.replied.NoSale = slices.DeleteFunc(r.replied.NoSale, func(stock string) bool { return stock == r.core.RowLabel(p.Row) })
			amounts[&m.lines[0]] = amounts[&m.lines[0]].plus(rules.Registered(p.ID, p.View.Registration))
		case p.Invoice != "" && index.Find(p.Invoice, inquiry.Any) != nil:
			r.Unmatched = append(r.Unmatched, r.core.RowLabel(p.Row))
			r.unmatchedOn[inquiry.InvoiceKey(p.Invoice)] = p.ID
		case r.Invoice == "" && !r.declaration.isReply && number != "" && index.Find(inquiry.Any, number) != nil:
			r.Notices = words.AppendOnce(r.Notices, "You have goods of this supplier under the same numbers. If these are the same, give their invoice.")
		}
	}
	fits := map[**Line]int{}
	for _, m := range matches {
		if _, known := fits[&m.lines[0]]; !known {
			var declared amount
			for _, l := range m.lines {
				declared = declared.plus(l.matter)
			}
			fits[&m.lines[0]] = declared.compare(amounts[&m.lines[0]])
		}
		m.fit = fits[&m.lines[0]]
	}
	return matches, nil
}

// mayBe returns a test of whether a line has all that the business has recorded of some goods. A wrong number must not
// give them the origin of others.
func mayBe(item ledger.ItemID, recorded *custodyv1.ItemRegister) func(*Line) bool {
	whole := rules.Registered(item, recorded)
	own := whole.Bill
	if whole.Form != custodyv1.Form_FORM_PIECE {
		own = []rules.Matter{whole}
	}
	return func(l *Line) bool {
		_, goods := l.item.Goods()
		return !weighsOtherwise(whole, goods) && !slices.ContainsFunc(own, func(m rules.Matter) bool {
			var found bool
			var stones uint32
			for _, d := range goods.Parts {
				isOtherAlloy := telling.AlloyName(m) != telling.AlloyName(d.Matter) && hasFineness(m) && hasFineness(d.Matter)
				if d.Unlisted || origin.SameStuff(origin.AskedName(m), origin.AskedName(d.Matter)) && !isOtherAlloy {
					found, stones = true, stones+cmp.Or(stonesPerPiece(d.Matter, goods.Matter), math.MaxUint16)
				}
			}
			return origin.IsAsked(m) && (!found || stonesPerPiece(m, whole) > stones)
		})
	}
}

// weighsOtherwise reports whether a piece has other metal than a declared one by weight, or heavier stones.
func weighsOtherwise(own rules.Matter, declared *summary.Summary) bool {
	if own.Form != custodyv1.Form_FORM_PIECE || declared.Matter.Form != custodyv1.Form_FORM_PIECE {
		return false
	}
	var theirs []rules.Matter
	for _, p := range declared.Parts {
		if theirs = append(theirs, p.Matter); p.Unlisted {
			return false
		}
	}
	isMetal := func(m custodyv1.Material) bool { return m == custodyv1.Material_MATERIAL_METAL }
	ourMetal, theirMetal := massPerPiece(own.Bill, own.Count, isMetal), massPerPiece(theirs, declared.Matter.Count, isMetal)
	ourStones, theirStones := massPerPiece(own.Bill, own.Count, telling.IsStone), massPerPiece(theirs, declared.Matter.Count, telling.IsStone)
	return !origin.FitsMass(ourMetal, theirMetal) || ourStones > theirStones && !origin.FitsMass(ourStones, theirStones)
}

// massPerPiece returns the mass of some materials in one of count pieces, or 0 if a part of them has none.
func massPerPiece(parts []rules.Matter, count uint32, counts func(custodyv1.Material) bool) (total uint64) {
	for _, m := range parts {
		if !counts(m.Material) {
			continue
		}
		if m.Mass == 0 {
			return 0
		}
		total += m.Mass
	}
	return total / uint64(max(count, 1))
}

func hasFineness(m rules.Matter) bool {
	return m.Material == custodyv1.Material_MATERIAL_METAL && (m.Fineness > 0 || len(m.Composition) > 0)
}

// unplacedNote is JSON by supplier and invoice: bad news on lines that may be goods of the business.
const unplacedNote book.Kind = "unplaced news"

// UnplacedNews is the code of the warning about it.
const UnplacedNews fault.Code = "news-unmatched"

type unplaced struct {
	Item    ledger.ItemID `json:"item"` // one of the goods that no line fits
	Numbers []string      `json:"numbers"`
}

// noteUnplaced has the book keep the stops and warnings of a reply that are filed on nothing, until a person decides.
func (r *planner) noteUnplaced() error {
	before, err := r.book.Notes(unplacedNote)
	all := map[string]*unplaced{}
	for _, l := range r.Lines {
		invoice := inquiry.InvoiceKey(l.invoice)
		item, isOpen := r.unmatchedOn[invoice]
		if all[invoice] = cmp.Or(all[invoice], &unplaced{Item: item}); isOpen && l.Outcome == Absent && len(l.Concerns) > 0 && !r.decision.Further {
			all[invoice].Numbers = append(all[invoice].Numbers, l.Stock)
		}
	}
	for invoice, u := range all {
		note := book.Note{Kind: unplacedNote, Subject: book.SupplierID(r.Supplier + " " + invoice)}
		if u.Numbers != nil {
			note.Value = book.JSONText(u)
		}
		if note.Value != before[note.Subject] {
			r.notes = append(r.notes, note)
		}
	}
	return err
}

// Warnings returns one for each invoice with such news.
func (s *Service) Warnings() (warnings []business.Warning, _ error) {
	all, err := book.JSONNotes[unplaced](s.book, unplacedNote)
	for _, subject := range slices.Sorted(maps.Keys(all)) {
		from, fromErr := s.core.Lineage.SupplierOf(all[subject].Item)
		warnings = append(warnings, business.Warning{Code: UnplacedNews, Message: fmt.Sprintf(
			"A reply (%s) has a stop or warning on the supplier's %s, which may be your %s or other goods of that invoice. Import it again, and say which.",
			from, words.Some(all[subject].Numbers, 5, "and"), s.core.ItemName(all[subject].Item))})
		err = cmp.Or(err, fromErr)
	}
	return warnings, err
}

// purchases returns the supplier's goods, except those that a declaration of the same ledger has brought: those are
// known by their ids there.
func (r *planner) purchases() ([]origin.Purchased, error) {
	all, allErr := r.supplier.PurchasedFrom(r.Supplier)
	received, err := r.book.Notes(book.ReceivedItem)
	known := map[string]bool{}
	for identity, item := range received {
		known[item] = known[item] || strings.HasPrefix(identity, r.declaration.Ledger+" ")
	}
	if len(all) > 0 && !slices.ContainsFunc(all, func(p origin.Purchased) bool { return parse.Key(p.Supplier) == parse.Key(r.Supplier) }) {
		r.Supplier = all[0].Supplier // the book's spelling
	}
	return slices.DeleteFunc(all, func(p origin.Purchased) bool { return known[p.ID.String()] }), cmp.Or(allErr, err)
}

// decidedNumbers returns the supplier's numbers that a person has given, by item. The book is to keep them.
func (r *planner) decidedNumbers(purchases []origin.Purchased, index *inquiry.Index[*Line]) (map[ledger.ItemID]string, error) {
	numbers := map[ledger.ItemID]string{}
	for _, theirs := range slices.Sorted(maps.Keys(r.decision.Same)) {
		ours, before := r.decision.Same[theirs], len(numbers)
		if index.Find(inquiry.Any, theirs) == nil {
			return nil, fault.New(fault.Invalid, "match", "the declaration has no line %.40q that could be goods of yours", theirs)
		}
		for _, p := range purchases {
			if words.Lower(r.core.RowLabel(p.Row)) == words.Lower(ours) && numbers[p.ID] == "" && index.Find(p.Invoice, theirs) != nil {
				numbers[p.ID] = words.OneLine(theirs)
				for _, kind := range []book.Kind{book.SupplierStock, confirmedNote} {
					r.notes = append(r.notes, book.Note{Kind: kind, Subject: p.ID.String(), Value: numbers[p.ID]})
				}
			}
		}
		if len(numbers) == before {
			return nil, fault.New(fault.Invalid, "match", "your book has no %.40q on that invoice of %s, or it is named twice", ours, r.Supplier)
		}
	}
	return numbers, nil
}

// amount is how much some goods are.
type amount struct {
	count, micrograms uint64
	byCount           bool // some are pieces, or have no weight
}

func (a amount) plus(m rules.Matter) amount {
	return amount{a.count + uint64(max(m.Count, 1)), a.micrograms + m.Mass, a.byCount || m.Form == custodyv1.Form_FORM_PIECE || m.Mass == 0}
}

// compare takes weights within a twentieth as equal.
func (a amount) compare(b amount) int {
	switch {
	case a.byCount || b.byCount:
		return cmp.Compare(a.count, b.count)
	case max(a.micrograms, b.micrograms)-min(a.micrograms, b.micrograms) <= b.micrograms/20:
		return 0
	}
	return cmp.Compare(a.micrograms, b.micrograms)
}
