// Package assemble is the third step of reading a stock list. It turns the cells of a row into goods: Loose for loose
// stones, and Bill for jewelry and metal. After the checks of package doubt, FinishLoose and FinishBill complete the registration.
package assemble

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Bill reads a row of jewelry or metal into its materials. It returns nil if the row has no goods that can be
// read. The caller has the bill checked, and then calls FinishBill.
func Bill(r *draft.Reading) *draft.Bill {
	r.Goods = true
	r.Register = &custodyv1.ItemRegister{
		Acquisition: readChoice(r, "acquired", r.Acquisition),
		Mass:        &custodyv1.Mass{Basis: readChoice(r, "basis", r.Basis)},
	}
	if !r.CheckCells() || r.IsNoteRow(r.Cells) && !r.MarksGoods(r.Cells) {
		return nil
	}
	gatherCaptions(r)
	r.ReadStock()
	if _, number := r.RoleCell("stock"); r.Column("stock") == nil {
		r.Stock = number
	}
	_, r.Customer = r.Cell("customer")
	if names := r.Labels("name", "kind", "description"); len(names) > 0 {
		r.Name = words.OneLine(FirstLine(names[0]))
	}
	isProse := func(text string) bool { return len(text) >= terms.NameBytesMax }
	r.ProposedFrom = words.OneLine(cmp.Or(strings.Join(slices.DeleteFunc(r.Labels("name", "description"), isProse), ", "), r.Name))
	b := &draft.Bill{Reading: r, Form: r.Form()}
	obeyRowKind(b)
	assembleParts(b)
	return b
}

// FinishBill applies the shop's edit to a checked bill, and makes the row's registration of it.
func FinishBill(b *draft.Bill) {
	r := b.Reading
	readVariations(b)
	settleLoose(b)
	noteSource(b)
	billEditor{b}.confirm()
	r.Materials.Text = materialsText(b)
	registrar{b}.register()
	if b.Typed.Quantity == 0 {
		assumeQuantity(r)
	}
	trade := tradeReader{r}
	trade.readPrice()
	trade.readPurchase()
	trade.checkOwnerHints()
	trade.readOwner()
	if len(b.Stones) == 0 && slices.ContainsFunc(r.Names(), noJewelry.MatchString) {
		r.Skip = "not jewelry"
	}
}

// assembleParts assembles the bill from the piece's rows.
func assembleParts(b *draft.Bill) {
	metals, stones, weights, texts := metalReader{b}, stoneReader{b}, weightReader{b}, proseReader{b}
	texts.readClaims()
	first, line := b.Cells, b.Line
	for i, row := range slices.Concat([]sheet.Row{first}, b.More) {
		b.Cells, b.Line = row, row.Line
		isRepeated := func(c *table.Column) bool { return i > 0 && !b.IsLong && row.Cell(c.Index) == first.Cell(c.Index) }
		firstMetal, firstStone := len(b.Metals), len(b.Stones)
		metals.readMetals(isRepeated)
		unnamed := stones.readStones()
		if i == 0 {
			texts.propose()
		}
		stones.placeUnnamed(unnamed, firstStone)
		if i == 0 {
			weights.placeTotalWeight()
		}
		weights.readWeights(isRepeated, b.Metals[firstMetal:], b.Stones[firstStone:])
		stones.readSources(b.Metals[firstMetal:], b.Stones[firstStone:])
		if i > 0 {
			stones.mergeCounts(firstStone)
		}
	}
	b.Cells, b.Line = first, line
	if len(b.More) > 0 {
		b.Warn("the rows below it without a number of their own are read as further parts", "")
	}
	texts.settleUnlisted()
	texts.readRemarks()
	texts.readPassedOver()
	texts.dropMovement()
	metals.settleMetals()
	weights.readTextWeights()
}

var noJewelry = lazyregexp.New(`(?i)^\W*(\S+ ){0,2}(gift ?(cards?|certificates?|vouchers?|wrap(ping)?)|(polishing|cleaning) (cloth|kit)|cleaner|ring sizer|jewel(le)?ry box)\W*$`)

// FirstLine keeps a name that is taken from a long description short.
func FirstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	runes := []rune(line)
	return string(runes[:min(len(runes), 2*terms.NameBytesMax)])
}

// noteSource fills in the source text, and the doubts that the bill itself shows.
func noteSource(b *draft.Bill) {
	for _, c := range b.Columns {
		isSource := func(k draft.Claim) bool {
			return k.Column == c && (k.Rank < table.InAside || k.Metals != nil || k.Parts != nil || k.Growth != nil)
		}
		text := b.Text(c)
		isShown := text != "" && (c.Plays("name", "fineness") || slices.Contains(b.Heeded, c) ||
			c.Plays(dialog.PartMeanings...) || b.AnyClaim(isSource))
		if isShown {
			b.Materials.Source = append(b.Materials.Source, readout.SourceCell{Header: c.Name(), Text: words.OneLine(terms.PlainText(text))})
		}
	}
	switch {
	case b.IsExported() || b.Loose:
	case len(b.Metals) == 0:
		b.Doubt(readout.NoMetalIsNamed)
	case b.Incomplete && b.Materials.Sure():
		b.Doubt(readout.UnnamedParts)
	}
}

// materialsText returns the bill as setMaterials reads it. Weights and counts are as listed.
func materialsText(b *draft.Bill) string {
	var parts []string
	for _, m := range b.Metals {
		parts = append(parts, m.Text())
	}
	for _, s := range b.Stones {
		parts = append(parts, s.Text())
	}
	if b.Incomplete && !b.Loose {
		parts = append(parts, parse.MoreParts)
	}
	return strings.Join(parts, "; ")
}
