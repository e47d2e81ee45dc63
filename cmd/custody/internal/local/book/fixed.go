package book

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FixedNote returns the note that adds wrong goods to an item's earlier ones.
func (b *Book) FixedNote(item ledger.ItemID, wrong *custodyv1.ItemRegister) (Note, error) {
	var all [][]byte
	_, readErr := fixed.Read(b, item, &all)
	encoded, err := proto.Marshal(wrong)
	return fixed.Note(item, append(all, encoded)), cmp.Or(readErr, err)
}

// GoodsBeforeFix returns the goods that the step's restatement has replaced, or nil if the step does not have them.
func (s Step) GoodsBeforeFix() (*custodyv1.ItemRegister, error) {
	for _, e := range s.Edits {
		if e.Slot != fixed.Slot(s.Item) {
			continue
		}
		versions, err := decodeJSON[[][]byte](e.Now)
		if err != nil || len(versions) == 0 {
			return nil, err
		}
		return Recorded{Goods: versions[len(versions)-1]}.Decode()
	}
	return nil, nil
}

// WrongGoods returns what fixed items, and the parts that were split off them since, were recorded as before.
func (b *Book) WrongGoods() (map[ledger.ItemID][]*custodyv1.ItemRegister, error) {
	notes, err := fixed.All(b)
	if len(notes) == 0 {
		return nil, err
	}
	splits, err := b.Splits()
	all := map[ledger.ItemID][]*custodyv1.ItemRegister{}
	for subject, versions := range notes {
		item, idErr := ledger.ParseItemID(subject)
		for _, encoded := range versions {
			goods, decodeErr := Recorded{Goods: encoded}.Decode()
			err = cmp.Or(err, idErr, decodeErr)
			for _, part := range splits.From(item) {
				all[part] = append(all[part], goods)
			}
		}
	}
	return all, err
}

// FixedItems returns the items whose own record was corrected.
func (b *Book) FixedItems() (map[ledger.ItemID]bool, error) {
	notes, err := fixed.Texts(b)
	all := map[ledger.ItemID]bool{}
	for subject := range notes {
		item, idErr := ledger.ParseItemID(subject)
		all[item], err = true, cmp.Or(err, idErr)
	}
	return all, err
}
