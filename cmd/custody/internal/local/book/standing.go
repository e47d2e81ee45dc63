package book

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Standing says where an item is and who has it, but not what it is.
type Standing struct {
	Place Place
	View  *custodyv1.ItemView // without Registration and Matter
}

// Standings returns the standings of those items that the book has. It takes a fraction of the time and memory of Rows.
func (b *Book) Standings(items []ledger.ItemID) (map[ledger.ItemID]Standing, error) {
	all := make(map[ledger.ItemID]Standing, len(items))
	chosen := WithID(items...)
	var id, place string
	var encoded []byte
	// Selecting by rowid reads the table in the order of its pages.
	query := `SELECT item, place, view FROM views WHERE rowid IN (SELECT rowid FROM views v WHERE ` + chosen.where + `)`
	err := b.each(query, []any{&id, &place, &encoded}, func() error {
		item, err := ledger.ParseItemID(id)
		if err != nil {
			return err
		}
		view, err := decodeWithoutDescription(encoded)
		if err != nil {
			return err
		}
		all[item] = Standing{Place(place), view}
		return nil
	}, chosen.args...)
	return all, err
}

// The numbers of the fields of an ItemView that describe the goods.
const (
	registrationField protowire.Number = 11
	matterField       protowire.Number = 14
)

func decodeWithoutDescription(encoded []byte) (*custodyv1.ItemView, error) {
	kept := make([]byte, 0, len(encoded))
	for len(encoded) > 0 {
		number, _, size := protowire.ConsumeField(encoded)
		if size < 0 {
			return nil, protowire.ParseError(size)
		}
		if number != registrationField && number != matterField {
			kept = append(kept, encoded[:size]...)
		}
		encoded = encoded[size:]
	}
	view := &custodyv1.ItemView{}
	return view, proto.Unmarshal(kept, view)
}
