package book

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OutdateGemNames forgets an item's gem names, once for each entry after which other gems may have taken the place of
// the named ones. That needs both a removal and an addition, because a removal alone leaves only named gems, and an
// addition alone leaves more gems than names. A revision needs nothing here: the fix itself stores the new names.
func (t *Tx) OutdateGemNames(item ledger.ItemID, history []client.Entry) {
	var (
		hasRemoval, isAmended bool
		added                 format.GemNames
		last                  uint64 // the index of the last entry that amended the item or added a gem
	)
	for _, entry := range history {
		var lines []*custodyv1.BillLine
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Amend:
			if body.Revision == nil {
				isAmended, last = true, entry.Index
			}
		case *custodyv1.Downgrade:
			if body.Nature != 0 { // a gem may have left one nature for another
				hasRemoval, last = true, entry.Index
				added = added.With(custodyv1.Material_MATERIAL_GEM, "other", body.Nature, "")
			}
		case *custodyv1.Specify:
			lines = body.Added
		case *custodyv1.Transform:
			if len(body.Inputs) > 0 && bytes.Equal(body.Inputs[0].Item, item[:]) {
				hasRemoval = hasRemoval || body.LineRemoval != nil
				lines = body.Additions
			}
		}
		if gems := format.NameGems(&custodyv1.ItemRegister{Bill: lines}, func(int) string { return "" }); gems != nil {
			added, last = append(added, gems...), entry.Index
		}
	}

	mayBeReplaced := isAmended || hasRemoval && added != nil
	index := fmt.Sprint(last)
	if !mayBeReplaced || t.exists(`notes WHERE kind = ? AND subject = ? AND value = ?`, string(partsChanged), item.String(), index) {
		return
	}
	partsChanged.Put(t, item, index)
	if isAmended {
		t.DropGemNames(item)
		return
	}
	var details string
	t.each(`SELECT details FROM items WHERE item = ?`, []any{&details}, func() bool { return false }, item.String())
	names := format.GemNamesIn(details)
	if kept := names.Against(added); !slices.Equal(kept, names) {
		DetailNote(format.GemNamesKey).Put(t, item, kept.String())
	}
}

// DropGemNames empties the detail, if the item has it.
func (t *Tx) DropGemNames(item ledger.ItemID) {
	if t.exists(`items WHERE item = ? AND details ->> ? != ''`, item.String(), `$."`+format.GemNamesKey+`"`) {
		t.SetPrivate(item, Private{Details: JSONText(map[string]string{format.GemNamesKey: ""})})
	}
}

func (t *Tx) exists(rows string, args ...any) (found bool) {
	t.each(`SELECT EXISTS (SELECT 1 FROM `+rows+`)`, []any{&found}, func() bool { return false }, args...)
	return found
}
