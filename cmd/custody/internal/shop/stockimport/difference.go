package stockimport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Update is a way to bring an item in line with its row.
type Update string

// The updates. The first two are events on the ledger; the others change the book only.
const (
	Correct  Update = "correct"
	Reweigh  Update = "reweigh"
	Reprice  Update = "price"
	Renumber Update = "number"
)

// Updates lists them all.
var Updates = []Update{Correct, Reweigh, Reprice, Renumber}

// Difference is one thing that a row says otherwise than its item. An empty cell differs from nothing.
type Difference struct {
	Field string `json:"field"`
	Was   string `json:"was"`
	Now   string `json:"now"`
	// Update is empty if it takes a Choice.
	Update Update `json:"update,omitempty"`
	// Fixed means that the row still has a value that was put right on the ledger.
	Fixed bool `json:"fixed,omitempty"`
	// ReplacesFix means that a correction by the row would undo a fix, which may have been a person's.
	ReplacesFix bool `json:"replaces_fix,omitempty"`

	ofPart   bool // it is in a line of a bill
	named    bool // it follows from the words for the parts alone
	isForced bool // the value cannot stay with the row's nature, whoever gave it
	subject  subject
	value    string // its name in a fix; empty if it is about whole parts
}

// updateOf says how each fact is changed. An import changes no others.
var updateOf = map[string]Update{
	"carat": Reweigh, "species": Correct, "shape": Correct, "colour": Correct, "clarity": Correct, "cut": Correct, "grade": Correct, "length": Correct, "width": Correct,
	"height": Correct, "depth %": Correct, "table %": Correct, "lab": Correct, "report": Correct, "inscription": Correct,
}

// valueOfFact has the facts that a fix calls by another name.
var valueOfFact = map[string]string{
	"species": "material", "carat": "weight", "pieces": "count", "depth %": "depth", "table %": "table", "lab": "report", "treatment": "treatments",
}

func differencesFrom(row *readout.Row, k *known, goods *custodyv1.ItemRegister) (found []Difference) {
	row = inFormOf(row, goods)
	line := typedgoods.AsLine(goods)
	becomesGrown := row.Register.Nature == custodyv1.Nature_NATURE_LAB_GROWN && goods.Nature != row.Register.Nature
	for _, fact := range format.Facts {
		d := Difference{Field: fact.Name, Was: fact.Of(goods), Now: fact.Of(row.Register), Update: updateOf[fact.Name], subject: subjectOf(fact.Name, line)}
		d.value = cmp.Or(valueOfFact[fact.Name], fact.Name)
		if fact.Name == "origin" && d.Was != "" && becomesGrown {
			d.Now, d.isForced = cmp.Or(d.Now, "unknown"), true
		}
		if d.Now == "" || d.Now == d.Was || k.sealed && d.Update == Correct {
			continue
		}
		if (d.Field == "pieces" || d.Field == "origin") && format.IsJewelryOrMetal(goods) {
			continue
		}
		if k.State != book.InStock || d.Update == Reweigh && !rules.WithinTolerance(k.traits.micrograms, row.Register.Mass.GetMicrograms()) ||
			d.Field == "species" && vocabulary.SpeciesGroup(d.Was) != vocabulary.SpeciesGroup(d.Now) {
			d.Update = ""
		}
		found = append(found, d)
	}
	if format.IsJewelryOrMetal(goods) && format.IsJewelryOrMetal(row.Register) {
		found = append(found, materialDifferences(row, k, goods)...)
	}
	if becomesRough(goods, row.Register) {
		found = append(found, Difference{Field: "stage", Was: "polished", Now: "rough", value: "stage"})
	}
	if price := priceFor(row.Price, row, k.count); price != "" && k.Price != "" && !samePrice(k.Price, price) && !samePrice(k.Price, row.Price) {
		found = append(found, Difference{Field: "price", Was: k.Price, Now: price, Update: Reprice})
	}
	hasOtherNumber := row.Stock != "" && k.Stock != "" && stockKey(row.Stock) != stockKey(k.Stock) && !k.isBarOf(row)
	if hasOtherNumber && (k.lot == nil || !book.IsNumberOf(k.Stock, row.Stock)) {
		found = append(found, Difference{Field: "stock number", Was: k.Stock, Now: row.Stock, Update: Renumber})
	}
	return found
}

// materialDifferences compares jewelry or metal. What only the ledger knows, perhaps from later evidence, is no difference.
func materialDifferences(row *readout.Row, k *known, goods *custodyv1.ItemRegister) (found []Difference) {
	if was, now := weightOfOne(goods), weightOfOne(row.Register); now != 0 && was != now {
		d := Difference{Field: fieldWeight, value: "weight", Now: vocabulary.Format(now, custodyv1.Unit_UNIT_GRAM)}
		if was != 0 {
			d.Was = vocabulary.Format(was, custodyv1.Unit_UNIT_GRAM)
		}
		if k.State == book.InStock && was != 0 && rules.WithinTolerance(was, now) && goods.Count == row.Register.Count {
			d.Update = Reweigh
		}
		found = append(found, d)
	}
	parts := compareParts(row, goods, k).found
	was, now := format.Materials(goods), format.Materials(row.Register)
	if slices.ContainsFunc(now, func(name string) bool { return !slices.Contains(was, name) }) {
		found = append(found, Difference{Field: fieldMaterials, Was: strings.Join(was, ", "), Now: strings.Join(now, ", "), named: true})
		parts = slices.DeleteFunc(parts, func(d Difference) bool { return d.Field == fieldPart })
	}
	for _, d := range parts {
		d.ofPart = true
		found = append(found, d)
	}
	return found
}

// priceFor returns a row's price for another number of equal pieces.
func priceFor(text string, row *readout.Row, count uint32) string {
	listed := max(row.Register.Count, 1)
	if count == listed || !format.IsJewelryOrMetal(row.Register) {
		return text
	}
	return cmp.Or(money.Stored(text).Share(uint64(count), uint64(listed)).String(), text)
}

// isOfGoods reports whether a difference is in what the ledger says of one piece.
func (d Difference) isOfGoods() bool {
	return d.Update != Reprice && d.Update != Renumber && d.Field != Quantity && !d.isOfPurchase()
}

func (d Difference) isOfPurchase() bool { return d.isOfSource() || d.Field == fieldCost }

func (d Difference) isOfSource() bool { return d.Field == Supplier || d.Field == Invoice }

// Shortfall is what has left a parcel since it was registered.
type Shortfall struct {
	Pieces     uint32 `json:"pieces"`
	Micrograms uint64 `json:"micrograms"`
}

// shortfall returns nil unless the row is the known parcel with fewer stones and less weight.
func shortfall(row *readout.Row, k *known, found []Difference) *Shortfall {
	was := k.goods()
	count := max(row.Register.Count, 1)
	mass := row.Register.Mass.GetMicrograms()
	others := slices.DeleteFunc(slices.Clone(found), func(d Difference) bool { return d.Field == "pieces" || d.Field == "carat" })
	if slices.ContainsFunc(found, func(d Difference) bool { return d.Fixed }) {
		return nil
	}
	if k.State != book.InStock || format.IsJewelryOrMetal(was) || count >= was.Count || mass >= was.Mass.GetMicrograms() || isAnotherStone(others) {
		return nil
	}
	return &Shortfall{was.Count - count, was.Mass.Micrograms - mass}
}

// samePrice allows for earlier versions, which kept "326.5 USD" as it was typed.
func samePrice(was, now string) bool {
	amount, rest, _ := strings.Cut(was, " ")
	cell, err := parse.Price(amount, parse.Style{Decimal: parse.Point})
	return was == now || err == nil && money.Decimal(cell.Cents)+" "+rest == now
}

// isAnotherStone tells whether differences are more than a slip of the pen.
func isAnotherStone(found []Difference) bool {
	count := 0
	for _, d := range found {
		switch {
		case d.Fixed, d.ofPart, d.isOfPurchase():
		case d.Was == "" || d.Update == Reprice || d.Update == Renumber || d.Field == "origin" || d.Field == "treatment" || d.Field == "stage" || d.Field == Quantity:
		case d.Update == "":
			return true
		case d.Field == "shape" || d.Field == "report":
			count += 3
		default:
			count++
		}
	}
	return count > 3
}
