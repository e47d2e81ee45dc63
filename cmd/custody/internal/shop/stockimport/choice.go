package stockimport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Choice is a way to record a row that differs from its item.
type Choice string

// The choices.
const (
	Correction Choice = "correction" // the record was wrong
	Delivery   Choice = "delivery"   // the pieces beyond the stock are new
	Addition   Choice = "addition"   // all pieces of the row are new
	Nothing    Choice = "nothing"
)

// Choices lists them all.
var Choices = []Choice{Correction, Delivery, Addition, Nothing}

func (p *Plan) all() []*Change { return slices.Concat(p.Changes(), p.Outdated) }

// Choosable returns the rows that have Choices.
func (p *Plan) Choosable() []*Change {
	return slices.DeleteFunc(p.all(), func(c *Change) bool { return len(c.Choices) == 0 || c.Decision == Another || c.Decision == Skip })
}

// Choose sets the Choice if the row offers it, and reports that. It settles a doubt.
func (c *Change) Choose(choice Choice) bool {
	if choice != Nothing && !slices.Contains(c.Choices, choice) {
		return false
	}
	c.Choice = choice
	c.Withheld = false
	if c.Doubt != "" && choice != Nothing {
		c.Decision = Same
	}
	return true
}

// IsUsual reports whether a choice for all rows applies to this one.
func (c *Change) IsUsual(choice Choice) bool {
	return slices.Contains(c.usual, choice) && (c.match.by != byLikeness || c.IsItem())
}

// ChooseForAll gives each undecided row one of the choices that are usual for it. New pieces come first, since they
// say nothing about the old ones.
func (p *Plan) ChooseForAll(choices ...Choice) {
	for _, c := range p.Choosable() {
		for _, choice := range []Choice{Delivery, Addition, Correction} {
			if c.Choice == "" && slices.Contains(choices, choice) && c.IsUsual(choice) {
				c.Choose(choice)
			}
		}
		c.Withheld = c.Choice == "" && c.Invoiced > 0 && c.IsItem() &&
			slices.ContainsFunc(c.onTop, func(choice Choice) bool { return slices.Contains(choices, choice) })
	}
}

// Label words a choice for the row.
func (c *Change) Label(choice Choice) string {
	switch choice {
	case Correction:
		if slices.ContainsFunc(c.Differences, func(d Difference) bool { _, changes := c.fix[d.value]; return d.Fixed && changes }) {
			return "correct the record, which undoes your fix"
		}
		if c.fix["count"] == "" && c.Sale == nil && slices.ContainsFunc(c.Differences, func(d Difference) bool { return d.Field == Quantity }) {
			if c.Invoiced > 0 {
				return "correct the record, but not its quantity, which takes another import"
			}
			return "correct the record, but not its quantity"
		}
		return "correct the record"
	case Delivery:
		return "a delivery of " + telling.Count(int(c.Surplus), "piece")
	case Addition:
		return "a delivery of the whole line, beside the stock"
	}
	return "record nothing"
}

// InvoiceNote says that the row's invoice has arrived before with another count. It is empty if it has not.
func (c *Change) InvoiceNote() string {
	if c.Invoiced == 0 {
		return ""
	}
	return "this invoice has delivered " + telling.Count(int(c.Invoiced), "piece") + " of it already"
}

func (c *Change) delivers() bool { return c != nil && (c.Choice == Delivery || c.Choice == Addition) }

func (c *Change) registers() bool { return c.delivers() || c != nil && c.Decision == Another }

func (c *Change) offer(choice Choice, usual bool) {
	c.Choices = append(c.Choices, choice)
	if usual {
		c.usual = append(c.usual, choice)
	}
}

// offerPieces offers new pieces. Those that may come on top of their own invoice take a choice for the row.
func (c *Change) offerPieces(choice Choice, usual, onTop bool) {
	c.offer(choice, usual && !onTop)
	if usual && onTop {
		c.onTop = append(c.onTop, choice)
	}
}

// MayBeOtherPieces reports whether the row may be a delivery that is not recorded, beside goods that have their own invoice.
func (c *Change) MayBeOtherPieces() bool {
	return c.IsUsual(Addition) && !c.registers() && c.Choice != Correction && c.match.item.invoice() != invoice{} &&
		slices.ContainsFunc(c.Differences, func(d Difference) bool { return d.Field == Quantity })
}

// offerChoices compares the quantity and sets the Choices. It reports whether these pieces were listed and recorded before.
func (p *Plan) offerChoices(c *Change, stock []*known) (repeated bool) {
	k, row := c.match.item, c.row
	if c.match.by == byTakenReport || c.Shortfall != nil {
		return false
	}
	if k.lot != nil && format.IsJewelryOrMetal(row.Register) {
		repeated = p.offerDelivery(c, stock)
	}
	has := func(fits func(Difference) bool) bool { return slices.ContainsFunc(c.Differences, fits) }
	bought := has(Difference.isOfPurchase)
	// The row may be about other pieces than those in stock.
	ofOthers := bought && c.match.open > 0 || has(func(d Difference) bool { return d.Field == Invoice && d.Was != "" }) ||
		k.lot.agreed(func(l listing) bool {
			return l.delivery != k.delivery && l.repeats(p.listingOf(row)) && row.Wording.SameGoods(l.Wording)
		})
	// The same invoice and cells that a delivery came with are about its pieces, whatever else they cover.
	if k.lot != nil && k.arrivedAs(row) && k.hasAnyOtherReading(row, c.Differences) {
		ofOthers = false
	}
	usual := !ofOthers && !c.match.outdated
	switch {
	case k.State != book.InStock:
		// Loose stones keep their purchase when they are set, split or sold. A row of jewelry may be a new delivery.
		isOwnStone := k.lot == nil && !k.archived
		areOtherGoods := has(func(d Difference) bool { return d.isOfGoods() && !d.Fixed })
		if isOwnStone && has(Difference.isOfSource) && !areOtherGoods {
			c.offer(Correction, !ofOthers && (k.isSet || k.wasSplit)) // sold stones may have been bought again
		}
	case has(func(d Difference) bool { return d.isOfGoods() && d.Update == "" }):
		parts := compareParts(row, k.goods(), k)
		c.fix, c.joined = parts.fix, parts.joined
		if k.sealed {
			maps.DeleteFunc(c.fix, func(name, _ string) bool {
				return slices.Contains(typedgoods.GradeNames, name) || slices.Contains(typedgoods.NumberNames, name)
			})
		}
		if names := c.rereadValues(); names != nil {
			maps.DeleteFunc(c.fix, func(name, _ string) bool { return !slices.Contains(names, name) })
			usual = !ofOthers
		}
		// Only a row that is an earlier record in full can undo a fix. Any other would do so when an import is repeated.
		if has(func(d Difference) bool { return d.isOfGoods() && !d.Fixed }) || !k.wasRecordedAs(row) {
			c.keepFixedValues()
		}
		if len(c.fix) > 0 {
			c.offer(Correction, usual)
		}
	case has(Difference.isOfSource), bought && !p.correctsInvoice(c):
		c.offer(Correction, usual)
	case len(stock) == 1 && !repeated && k.count != max(row.Register.Count, 1) &&
		inFormOf(row, k.goods()).Register.Form == custodyv1.Form_FORM_PIECE:
		count := int64(max(row.Register.Count, 1))
		if p.correctsInvoice(c) { // its count includes what was sold since
			count += int64(k.count) - int64(c.Invoiced)
		}
		if count > 0 {
			c.fix = typedgoods.Values{"count": fmt.Sprint(count)}
			c.offer(Correction, false) // missing pieces were more likely sold
		}
	}
	return repeated
}

// correctsInvoice reports whether the row counts the pieces of an earlier invoice anew, and not those in stock.
func (p *Plan) correctsInvoice(c *Change) bool { return c.Invoiced > 0 && p.invoice != invoice{} }

func (p *Plan) offerDelivery(c *Change, stock []*known) (repeated bool) {
	k, now := c.match.item, p.listingOf(c.row)
	onHand := piecesOf(stock)
	if onHand != now.Count {
		c.Differences = append(c.Differences, Difference{Field: Quantity, Was: fmt.Sprint(onHand), Now: fmt.Sprint(now.Count)})
	}
	surplus := now.Count - min(onHand, now.Count)
	invoiced := k.lot.invoiced(p.invoiceOf(c.row))
	if invoiced != now.Count && onHand != now.Count {
		c.Invoiced = invoiced
	}
	if p.correctsInvoice(c) {
		surplus = now.Count - min(invoiced, now.Count)
	}
	open := surplus // sales since the row was first seen add nothing to it
	var sameFile, delivered bool
	for _, l := range k.lot.listings {
		if l.repeats(now) {
			open = min(open, l.Open)
			repeated = repeated || l.Open == 0 && !l.Differs
			sameFile = sameFile || l.Source == now.Source && l.Open == 0 && !l.Differs
		}
	}
	for _, item := range k.lot.items {
		sameFile = sameFile || item.Source == now.Source
		delivered = delivered || item == item.delivery && item.count == now.Count && purchaseDifferences(c.row, item) == nil &&
			!slices.ContainsFunc(k.lot.listings, func(l listing) bool { return l.delivery == item && l.Source == item.Source })
	}
	isCorrectedAlready := invoiced == now.Count && k.delivery.correctedCount() == now.Count
	sameFile = sameFile || isCorrectedAlready
	if sameFile || delivered || c.row.Item == k.ID { // delivered: by hand, or by a version without listings
		open = 0
		repeated = true
	}
	c.match.open = open
	if !sameFile && !c.match.outdated && !k.lot.wasFixedFrom(c.row) && len(c.row.Register.OutsideIds) == 0 {
		if surplus > 0 {
			c.Surplus = cmp.Or(open, surplus)
			c.offerPieces(Delivery, open > 0, p.correctsInvoice(c) && invoiced != onHand)
		}
		c.offerPieces(Addition, !repeated, invoiced > 0)
		p.list.Preview.NoteDeliveries()
	}
	return repeated && surplus > 0
}

// delivered returns the row of the new pieces.
func (c *Change) delivered(row *readout.Row) (_ *readout.Row, err error) {
	if row.AcquisitionAssumed { // a further delivery is not the stock that the shop joined with
		row.Register.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
	}
	if c.Choice != Delivery || c.Surplus == max(row.Register.Count, 1) {
		return row, nil
	}
	values := typedgoods.Values{"count": fmt.Sprint(c.Surplus)}
	if row.Register.Form != custodyv1.Form_FORM_PIECE {
		values["weight"] = vocabulary.Decimal(weightOfOne(row.Register)*uint64(c.Surplus), custodyv1.Unit_UNIT_GRAM) + " g"
	}
	part := *row
	part.Price = priceFor(row.Price, row, c.Surplus)
	part.Purchase.Cost = priceFor(row.Purchase.Cost, row, c.Surplus)
	part.Register, err = typedgoods.Edit(row.Register, values, false)
	return &part, err
}

// NoteCorrection gives a corrected item the row's words and purchase, and logs them with the step, if that has a verb.
func (p *Plan) NoteCorrection(t *book.Tx, action *book.Action, c *Change, step book.Step) {
	k, row := c.match.item, c.row
	items := []ledger.ItemID{k.ID}
	if k.purchase != nil {
		items = append(items, k.purchase.Item)
	}
	notes := p.private(row)
	steps := t.Edits(items, func() {
		t.SetPrivate(k.ID, book.Private{Name: notes.Name, Details: notes.Details})
		if k.purchase != nil && p.correctsInvoice(c) && c.fix["count"] != "" {
			count := max(row.Register.Count, 1)
			cost := cmp.Or(money.Stored(row.Purchase.Cost), k.purchase.Price.Share(uint64(count), uint64(c.Invoiced)))
			t.CorrectInvoiced(*k.purchase, count, cost)
		} else if at := slices.IndexFunc(c.Differences, func(d Difference) bool { return d.Field == fieldCost }); at >= 0 {
			t.CorrectTrade(k.purchase.Event, money.Stored(c.Differences[at].Now), "")
		}
		if slices.ContainsFunc(c.Differences, Difference.isOfSource) {
			t.CorrectPurchase(k.purchase.Event, row.Purchase.Supplier, row.Purchase.Invoice, row.Purchase.Day)
		}
	})
	if step.Verb != "" {
		if len(steps) > 0 && steps[0].Item == k.ID { // the old words return only with the old record
			step.Edits = append(step.Edits, steps[0].Edits...)
			steps = steps[1:]
		}
		steps = append(steps, step)
	}
	t.Log(action, steps...)
}

// NeedsChoice reports whether the row has a difference that no Update covers, and that no sale explains.
func (c *Change) NeedsChoice() bool { return slices.ContainsFunc(c.Differences, c.needsChoiceFor) }

func (c *Change) needsChoiceFor(d Difference) bool {
	return d.Update == "" && !c.IsSettledBySale(d)
}

// IsSettledBySale reports whether the chosen sale ends a difference.
func (c *Change) IsSettledBySale(d Difference) bool {
	return c.Sale != nil && (d.Field == Quantity || c.Shortfall != nil && (d.Field == "pieces" || d.Field == "carat"))
}

// isNews reports whether a difference is not explained by a fix or a sale since the row was written.
func (c *Change) isNews(d Difference) bool { return !d.Fixed && (d.Field != Quantity || !c.isRepeated) }

// ToAsk returns the rows for which a person should make a Choice. What a fix or a sale explains is not asked about.
func (p *Plan) ToAsk() []*Change {
	return slices.DeleteFunc(p.Choosable(), func(c *Change) bool {
		isOpen := func(d Difference) bool { return c.isNews(d) && c.needsChoiceFor(d) }
		return !c.IsItem() || !slices.ContainsFunc(c.Differences, isOpen)
	})
}
