package stock

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SetItems returns the items that are set directly in a piece, as far as the book has them.
func (item *Item) SetItems() (ids []ledger.ItemID) {
	for _, part := range item.recordedParts().Parts {
		ids = append(ids, part.ID)
	}
	return ids
}

// Subtitle returns what the shop app shows below a name. It is SpecsIn, except that a piece with set items reads like
// any other piece: "14K yellow · diamond 0.72 ct · 2.01 dwt".
func (item *Item) Subtitle(tag telling.Tag) string {
	if item.Name != "" && item.HasSetItems() {
		if piece, isWhole := item.WithGoods().flattened(); isWhole {
			return item.withFigures(format.Specs(piece, item.Name+"\n"+item.Details, tag))
		}
	}
	return item.SpecsIn(tag)
}

// IsPlainMetal reports whether a piece is known to have no stones or pearls.
func (item *Item) IsPlainMetal() bool {
	piece, isWhole := item.Goods.ItemRegister, true
	if item.HasSetItems() {
		piece, isWhole = item.WithGoods().flattened()
	}
	return isWhole && len(piece.GetBill()) > 0 && !piece.BillIncomplete && !slices.ContainsFunc(piece.Bill, isStoneLine)
}

func isStoneLine(line *custodyv1.BillLine) bool { return telling.IsStone(line.Material) }

// flattened returns a piece whose bill also has all that is set in the piece, with the stones last.
// isWhole is false if the book lacks a part that the Description mentions.
func (item *Item) flattened() (piece *custodyv1.ItemRegister, isWhole bool) {
	if item.Goods.ItemRegister == nil {
		return nil, false
	}
	whole := item.recordedParts()
	if !item.isDescribedBy(whole) {
		return nil, false
	}
	piece = proto.CloneOf(whole.Goods)
	var stones, others []*custodyv1.BillLine
	for record := range eachRecord(whole) {
		piece.BillIncomplete = piece.BillIncomplete || record.Goods.GetBillIncomplete()
		for _, line := range item.linesOf(record) {
			if isStoneLine(line) {
				stones = append(stones, line)
			} else {
				others = append(others, line)
			}
		}
	}
	piece.Bill = append(others, stones...)
	return piece, true
}

// linesOf returns the bill of a piece, or loose goods as one line. Gems have the shop's names.
func (item *Item) linesOf(record *records.Record) []*custodyv1.BillLine {
	goods := item.gemNamesOf(record.ID).Goods(record.Goods)
	if goods == nil || goods.Form == custodyv1.Form_FORM_PIECE {
		return goods.GetBill()
	}
	return []*custodyv1.BillLine{typedgoods.AsLine(goods)}
}
