package stocklist

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file keeps what the Jewelry Guides ask a paper to say of a row, and the record cannot hold.

// filledCells yields the cells of all lines of the row, each with its column.
func (r bookRow) filledCells(yield func(*table.Column, string) bool) {
	for n := -1; n < len(r.More); n++ {
		cells := r.Cells
		if n >= 0 {
			cells = r.More[n]
		}
		for _, c := range r.Columns {
			if text := cells.Cell(c.Index); text != "" && !c.Ignored && !yield(c, text) {
				return
			}
		}
	}
}

// keepApproximations adds a detail if the row gives a weight as approximate, or carats as a fraction.
func (r bookRow) keepApproximations(row *readout.Row) {
	var notes telling.ShopNotes
	for c, text := range r.filledCells {
		isCarats := c.Plays("carat", "total-carat") || c.Means("carat") && !r.Goods
		isWeightOfMetal := r.Goods && c.Plays("weight", "gross-weight", "metal-weight", "fine-weight")
		switch {
		case isCarats && !c.IsEmpty(text):
			notes.ApproximateStones = notes.ApproximateStones || parse.AreApproximateCarats(text) || parse.SaysApproximate(c.Text)
		case isWeightOfMetal && parse.HasApproximateCarats(text):
			notes.ApproximateStones = true
		case isWeightOfMetal && !c.IsEmpty(text):
			notes.ApproximateItem = notes.ApproximateItem || parse.SaysApproximate(text) || parse.SaysApproximate(c.Text)
		case r.Goods && len(text) > detailBytesMax && c.Plays("name", "description", "materials", "stones"): // papers read shorter cells themselves
			notes.ApproximateStones = notes.ApproximateStones || parse.HasApproximateCarats(text)
			notes.ApproximateItem = notes.ApproximateItem || parse.HasApproximateGrams(text)
		case r.Goods && r.More != nil:
			notes.ApproximateStones = notes.ApproximateStones || parse.HasApproximateCarats(text)
		}
	}
	if caveat := notes.WeightCaveat(); caveat != "" {
		row.Details[format.ApproximateKey] = caveat
	}
}

// keepKaratOfPlating adds the karat of a gold plating to the details, if papers could not read it from them.
// That karat may stand in a column of its own, or in a cell that is too long to keep.
func (r bookRow) keepKaratOfPlating(row *readout.Row) {
	if !strings.Contains(row.Plating, words.Of(terms.Gold)) {
		return
	}
	var karats []int
	for c, text := range r.filledCells {
		if !c.Plays("metal", "fineness", "materials", "name", "description") {
			continue
		}
		for _, a := range c.MetalsIn(text) {
			isOfPlating := a.Metal == terms.Gold && (a.Plating || c.Plays("fineness"))
			if karat := telling.Karats[uint64(a.Fineness/10)]; isOfPlating && karat != 0 && !slices.Contains(karats, karat) {
				karats = append(karats, karat)
			}
		}
	}
	if len(karats) == 1 {
		row.Details[format.PlatingKaratKey] = fmt.Sprintf("%dK", karats[0])
	}
}

// descriptionsOf returns the description of loose stones, or those of the lines of a bill. Some may be nil.
func descriptionsOf(g *custodyv1.ItemRegister) []*custodyv1.Description {
	all := []*custodyv1.Description{g.GetDescription()}
	for _, line := range g.GetBill() {
		all = append(all, line.Description)
	}
	return all
}

// nameTrueSpecies corrects a misnomer whose color and variety stand in different cells.
func nameTrueSpecies(g *custodyv1.ItemRegister) {
	for _, d := range descriptionsOf(g) {
		if d != nil {
			d.Species = parse.TrueSpecies(d.Species, d.Colour)
		}
	}
}

// misnamedGoods returns the row's goods under the misnomers in its cells, or nil if it has none.
func (r bookRow) misnamedGoods() (misnamed *custodyv1.ItemRegister) {
	for i, d := range descriptionsOf(r.Register) {
		for _, m := range parse.Misnomers {
			if d.GetSpecies() != m.Species || !r.hasMisnomer(m, d.Colour) {
				continue
			}
			if misnamed == nil {
				misnamed = proto.CloneOf(r.Register)
			}
			descriptionsOf(misnamed)[i].Species = m.Variety
		}
	}
	return misnamed
}

// hasMisnomer reports whether a cell has a misnomer, or its variety for stones of its color.
func (r bookRow) hasMisnomer(m parse.Misnomer, color string) bool {
	for c, text := range r.filledCells {
		namesVarietyOfColor := color == m.Color && !c.Means("shape") && parse.Mentions(text).Species == m.Variety
		if m.IsIn(text) || namesVarietyOfColor {
			return true
		}
	}
	return false
}
