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

// OutdateGemNames drops an item's gem names once for each entry after which its gems may be other ones.
func (t *Tx) OutdateGemNames(item ledger.ItemID, history []client.Entry) {
	for _, entry := range slices.Backward(history) {
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Downgrade:
		case *custodyv1.Amend:
			if body.Revision != nil { // the fix itself drops the names if it changes a gem, so that others survive it
				continue
			}
		case *custodyv1.Transform:
			if body.LineRemoval == nil || len(body.Inputs) == 0 || !bytes.Equal(body.Inputs[0].Item, item[:]) {
				continue
			}
		default:
			continue
		}
		if index := fmt.Sprint(entry.Index); !t.exists(`notes WHERE kind = ? AND subject = ? AND value = ?`, string(partsChanged), item.String(), index) {
			partsChanged.Put(t, item, index)
			t.DropGemNames(item)
		}
		return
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
