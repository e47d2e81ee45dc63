package stockimport

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A row describes a whole piece, while the ledger has a record for the piece and one for each item that is set in it.
// This file joins those records for the comparison, and divides a correction among them again.

// setLine says where a line of a whole piece is recorded, if that is in an item that is set in the piece.
type setLine struct {
	item   ledger.ItemID
	prefix string // of the line's values in that item; empty for loose goods
}

// setItems has the items that are set in each piece.
type setItems map[ledger.ItemID][]book.SetItem

// join returns a piece's goods with further lines for all that is set in it, and the places of those lines.
func (all setItems) join(piece ledger.ItemID, goods *custodyv1.ItemRegister) (whole *custodyv1.ItemRegister, places []setLine) {
	whole = proto.CloneOf(goods)
	for _, item := range all[piece] {
		if item.Goods.Form != custodyv1.Form_FORM_PIECE {
			whole.Bill = append(whole.Bill, typedgoods.AsLine(item.Goods))
			places = append(places, setLine{item: item.ID})
			continue
		}
		inner, innerPlaces := all.join(item.ID, item.Goods)
		whole.Bill = append(whole.Bill, inner.Bill...)
		whole.BillIncomplete = whole.BillIncomplete || inner.BillIncomplete
		for i := range item.Goods.Bill {
			places = append(places, setLine{item.ID, typedgoods.LinePrefix(i + 1)})
		}
		places = append(places, innerPlaces...)
	}
	return whole, places
}

// beforeFixes returns what a whole piece was before each fix of the piece, and before each fix of an item in it.
func (all setItems) beforeFixes(
	piece ledger.ItemID, goods *custodyv1.ItemRegister, wrong map[ledger.ItemID][]*custodyv1.ItemRegister,
) (versions []*custodyv1.ItemRegister) {
	for _, own := range wrong[piece] {
		whole, _ := all.join(piece, own)
		versions = append(versions, whole)
	}
	present, places := all.join(piece, goods)
	for i, place := range places {
		at := len(goods.Bill) + i
		for _, item := range wrong[place.item] {
			line := typedgoods.AsLine(item)
			if number, _ := lineOf(place.prefix); number > len(item.Bill) {
				continue // the fix added this line
			} else if number > 0 {
				line = item.Bill[number-1]
			}
			whole := proto.CloneOf(present)
			if whole.Mass.GetMicrograms() > 0 {
				whole.Mass.Micrograms += line.Mass.GetMicrograms() - whole.Bill[at].Mass.GetMicrograms()
			}
			whole.Bill[at] = line
			versions = append(versions, whole)
		}
	}
	return versions
}

// lineOf splits the name of a value, such as "2.nature". The line is 0 for a value of the piece itself.
func lineOf(name string) (line int, value string) {
	number, value, isOfLine := strings.Cut(name, ".")
	if !isOfLine {
		return 0, name
	}
	line, _ = strconv.Atoi(number)
	return line, value
}

// itemValues is the fix of one record.
type itemValues struct {
	item   ledger.ItemID
	values typedgoods.Values
	isSet  bool // the item is set in the row's piece
}

// divideFix gives each value of a correction to the record that has it. The row's own item comes last.
// It refuses a value that cannot be given to one record without a guess.
func (c *Change) divideFix() ([]itemValues, error) {
	k := c.match.item
	if len(c.fix) == 0 {
		return nil, nil
	}
	if k.setLines == nil && c.joined == nil {
		return []itemValues{{item: k.ID, values: c.fix}}, nil
	}
	whole := k.goods()
	present, ownLines := typedgoods.ValuesOf(whole), len(whole.Bill)-len(k.setLines)
	byItem := map[ledger.ItemID]typedgoods.Values{}
	weighsSetItem := false
	for _, name := range slices.Sorted(maps.Keys(c.fix)) {
		first, value := lineOf(name)
		for _, line := range append([]int{first}, c.joined[first]...) {
			item, ownName := k.ID, name
			isSet := ownLines < line && line <= len(whole.Bill)
			isAmount := value == "weight" || value == "count"
			switch {
			case line != first && (isAmount || present[typedgoods.LinePrefix(line)+value] != present[name]):
				return nil, fault.New(registry.NotFixable, "",
					"the %s of %s is in several parts, and the row does not say which of them has another %s; fix that part by itself",
					nounOf(whole.Bill[line-1]), cmp.Or(c.Stock, c.Goods), value)
			case isSet && value == "material" && c.fix[name] == "":
				return nil, fault.New(registry.NotFixable, "",
					"the row lacks the %s that is set in %s; record the bench work that took it out, or fix it by itself",
					nounOf(whole.Bill[line-1]), cmp.Or(c.Stock, c.Goods))
			case isSet:
				place := k.setLines[line-ownLines-1]
				item, ownName = place.item, place.prefix+value
				weighsSetItem = weighsSetItem || value == "weight"
			case line > ownLines: // the row adds this line
				ownName = typedgoods.LinePrefix(line-len(k.setLines)) + value
			case line > 0:
				ownName = typedgoods.LinePrefix(line) + value
			}
			if byItem[item] == nil {
				byItem[item] = typedgoods.Values{}
			}
			byItem[item][ownName] = c.fix[name]
		}
	}

	// The ledger gives a piece the change in weight of an item that is set in it.
	followsFromParts := typedgoods.BillMass(whole.Bill) != nil && !whole.BillIncomplete
	if own := byItem[k.ID]; weighsSetItem && followsFromParts || len(own) == 1 && own["weight"] == present["weight"] {
		delete(own, "weight")
	}
	var fixes []itemValues
	for _, place := range append(slices.Clip(k.setLines), setLine{item: k.ID}) {
		if len(byItem[place.item]) > 0 {
			fixes = append(fixes, itemValues{place.item, byItem[place.item], place.item != k.ID})
			delete(byItem, place.item)
		}
	}
	return fixes, nil
}
