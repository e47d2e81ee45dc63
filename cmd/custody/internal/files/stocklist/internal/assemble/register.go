package assemble

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// registrar turns a final bill into what the ledger records.
type registrar struct{ *draft.Bill }

// register turns the bill into a registration: metal if it is one known alloy and no finished piece, else a piece.
func (b registrar) register() {
	count := b.settleAmounts()
	if b.Loose {
		b.registerLoose(count)
		return
	}
	mustBeLoose := b.MeantLoose && b.Mapping.Rows.IsLoose() && len(b.Metals) == 0 && len(b.Problems) == 0
	if mustBeLoose {
		b.Fail(nil, "one kind of stone with its weight, since these are loose stones")
		return
	}
	if b.Form == terms.Bulk && count > 1 {
		b.DoubtCell(readout.UnclearAmount, b.QuantityColumn)
		count = 1
	}
	if count > 1 {
		b.Each = true
		if hasWeights(b.Bill) && !b.isEach() {
			b.Each = false
			b.divide(count)
		}
	}
	b.requireAssay()
	b.weighMetal()
	if len(b.Problems) > 0 {
		return
	}
	if b.isMetal() {
		b.registerMetal(count)
	} else {
		b.registerPiece(count)
		b.doubtFineWeight()
	}
	if count > 1 {
		b.Register.Count = count
	}
}

func mayBeLoose(b *draft.Bill) bool {
	return len(b.Metals) == 0 && len(b.Stones) == 1 && b.AnyMetal == 0 && b.Stones[0].Material != custodyv1.Material_MATERIAL_OTHER
}

func hasWeights(b *draft.Bill) bool {
	known, _ := b.Weighed()
	return known+b.Gross+b.Fine+b.AnyMetal > 0 || slices.ContainsFunc(b.Stones, func(s *draft.StoneLine) bool { return s.Count > 0 })
}

// divide makes the weights and counts those of one piece.
func (b registrar) divide(count uint32) {
	n := uint64(count)
	b.Gross, b.Fine, b.AnyMetal = b.Gross/n, b.Fine/n, b.AnyMetal/n
	for _, m := range b.Metals {
		m.Micrograms /= n
	}
	for _, s := range b.Stones {
		if s.Count%count != 0 {
			b.Fail(b.QuantityColumn, fmt.Sprintf("equal pieces, but %d stones cannot be in %d; give each piece its own row", s.Count, count))
		}
		s.Micrograms, s.Count = s.Micrograms/n, s.Count/count
	}
}

// scale returns a×b/c, rounded. It saturates above the largest mass, which the rules then refuse.
func scale(a, b, c uint64) uint64 {
	high, low := bits.Mul64(a, b)
	if high >= c {
		return ledger.MassMicrogramsMax + 1
	}
	quotient, rest := bits.Div64(high, low, c)
	return min(quotient, ledger.MassMicrogramsMax+1) + rest*2/c
}

func (b registrar) registerPiece(count uint32) {
	g := b.Register
	g.Form, g.BillIncomplete = terms.Finished, b.Incomplete
	for _, m := range b.Metals {
		g.Bill = append(g.Bill, b.metalLine(m, count))
		if m.Plating {
			b.Plating = words.Join(" and ", b.Plating, words.Of(m.Metal))
			b.Warn("plated or filled: the surface is recorded without weight or fineness, beside the metal under it", terms.Quoted(b.Name))
		}
	}
	for _, s := range b.Stones {
		b.countCenterStone(s)
		g.Bill = append(g.Bill, b.stoneLine(s, count))
		b.StoneGroups = append(b.StoneGroups, s.Slot)
	}
	known, unknown := b.Weighed()
	if b.Gross == 0 && unknown == 0 && !b.Incomplete {
		b.Gross, g.Mass.Basis = known, terms.Calculated
	}
	g.Mass = b.massOf(b.Gross, count, g.Mass.Basis == terms.Calculated)
	if count > 1 {
		g.OutsideIds = nil
	}
	if len(g.Bill) == 0 && b.Blocking == nil {
		b.Warn("no material is named, so all are recorded as unknown", terms.Quoted(b.Name))
	}
}

// massOf returns the mass of so many equal things, or nil if it is unknown.
func (b registrar) massOf(micrograms uint64, count uint32, isCalculated bool) *custodyv1.Mass {
	if micrograms == 0 {
		return nil
	}
	mass := &custodyv1.Mass{Micrograms: scale(micrograms, uint64(count), 1), Basis: b.Basis}
	if isCalculated {
		mass.Basis = terms.Calculated
	}
	return mass
}

// hasOnlyTextWeights reports whether every weight and count of the row comes from a name or description.
func (b registrar) hasOnlyTextWeights() bool {
	return !dialog.IsTyped(b.Answer) && !slices.ContainsFunc(b.Columns, func(c *table.Column) bool {
		text := b.Text(c)
		return text != "" && c.Plays("gross-weight", "metal-weight", "fine-weight", "weight", "carat", "pieces") ||
			c.Plays("materials", "stones") && slices.ContainsFunc(c.StonesIn(text), terms.HasAmount) ||
			c.Plays("materials", "metal") && slices.ContainsFunc(c.MetalsIn(text), func(a parse.Alloy) bool { return a.Micrograms != 0 })
	})
}

// isEach reports whether the weights of a row of several pieces are those of one. It asks if that is open.
func (b registrar) isEach() bool {
	c := b.QuantityColumn
	switch answer := b.List.Answers[dialog.KeyQuantity]; {
	case b.WeighsOnePiece:
		return true
	case b.IsExported():
		return false
	case answer != "":
		return answer == "each"
	case c.Means("in-stock"): // a shop describes one of what it sells
		return true
	}
	q := &dialog.Question{
		Key: dialog.KeyQuantity, Choices: []string{"each", "all"}, Labels: dialog.EachOrAll,
		Column: c.Number,
		Text:   "Where " + c.Name() + " is above 1, are the weights those of each piece, or of all together?",
	}
	if b.hasOnlyTextWeights() {
		b.DropWeights()
		b.Assume(dialog.KeyWeighs, "weights in the names of several equal pieces are not recorded", "they may be of each or of all", q)
	} else {
		b.Blocking = append(b.Blocking, q)
	}
	return true
}

// readAmount returns how many equal pieces the row stands for. A quantity in grams or carats becomes its weight.
func (b registrar) readAmount() uint32 {
	unitColumn, unit := quantityUnit(b.Reading)
	c, text := b.RoleCell("quantity")
	countsSinglePieces := unit.Pieces == 1 || text == "" || strings.HasPrefix(text, "-") || b.IsLong
	if countsSinglePieces {
		return readQuantity(b.Reading)
	}
	b.PricedByUnit = true
	if hasWeights(b.Bill) && !dialog.IsTyped(b.Answer) { // they may be those of a piece, of a unit or of the row
		b.DoubtCell(readout.UnclearAmount, unitColumn)
		b.Warn("weights beside a quantity that does not count single pieces are not recorded", b.Cite(unitColumn))
		b.DropWeights()
		b.Fine, b.AnyMetal = 0, 0
	}
	switch {
	case unit.Pieces > 1:
		b.QuantityColumn = c
		return timesPieces(readQuantity(b.Reading), unit.Pieces)
	case unit.Mass == parse.AnyOunce:
		b.AskCell(unitColumn, "ozt for troy ounces, or avdp for ordinary ones", "ozt", "avdp")
	case unit.Mass != "":
		style := c.RoleStyle
		style.Unit = unit.Mass
		if mass, err := parse.Mass(text, style); b.Accept(c, err) {
			b.Gross = mass
		}
	default:
		b.Warn("a length is recorded as one piece", text+" "+b.Text(unitColumn))
	}
	return 1
}

// settleAmounts returns how many equal pieces the row stands for, and puts typed amounts in place of the listed ones.
func (b registrar) settleAmounts() uint32 {
	problems, questions := b.Problems, b.Questions
	count := b.readAmount()
	if b.Typed.HasGross {
		if b.Gross = b.Typed.Gross; b.Loose && b.Gross != 0 {
			b.Fail(nil, `no gross weight for loose stones; put their weight after their name, as in "ruby 1.20 ct"`)
		}
	}
	quantity := b.Typed.Quantity
	if quantity == 0 {
		return count
	}
	c, listed := b.ListedQuantity()
	isUnexplained := b.Typed.Corrects == 0 && listed != 0 && listed != quantity
	switch {
	case b.Typed.Corrects != 0 && b.Typed.Corrects != listed:
		b.Warn("the quantity that you typed is not used, because the list has another quantity now", b.Stock)
		b.Typed.Quantity = 0
	case isUnexplained:
		b.Fail(nil, fmt.Sprintf(`"quantity %d%s%d", if the list's quantity is wrong`, quantity, dialog.InsteadOf, listed))
	case quantity > 1 && b.Loose:
		b.Fail(nil, `no quantity for loose stones; put their number before their name, as in "3 rubies 1.20 ct"`)
	case quantity > 1 && b.Form == terms.Bulk:
		b.Fail(nil, "no quantity for grain, wire or scrap; give its whole weight")
	default:
		if c != nil && listed == 0 { // the cell may speak of several, so it is open whether the weights are of each
			b.QuantityColumn = c
		}
		b.WeighsOnePiece = count == 1 && b.QuantityColumn == nil
		b.Problems, b.Questions = problems, questions // the cell's faults no longer matter
		return quantity
	}
	return count
}
