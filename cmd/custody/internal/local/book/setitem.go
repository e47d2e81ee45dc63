package book

import (
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SetItem is an item that is set in a piece.
type SetItem struct {
	ID    ledger.ItemID
	Goods *custodyv1.ItemRegister
}

// SetItems returns the items that are set in each piece, in the order of their ids, as the last sync copied them.
func (b *Book) SetItems() (map[ledger.ItemID][]SetItem, error) {
	byPiece := map[ledger.ItemID][]SetItem{}
	var encodedView, encodedGoods []byte
	err := b.each(`SELECT view, goods FROM views WHERE place = 'gone' ORDER BY +item`, []any{&encodedView, &encodedGoods}, func() error {
		view := &custodyv1.ItemView{}
		if err := proto.Unmarshal(encodedView, view); err != nil || len(view.Within) == 0 {
			return err
		}
		goods, err := Recorded{Goods: encodedGoods}.Decode()
		piece := wire.ItemID(view.Within)
		byPiece[piece] = append(byPiece[piece], SetItem{wire.ItemID(view.Item), goods})
		return err
	})
	return byPiece, err
}
