package intake

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/book"
	"github.com/custodyledger/custodyledger/cmd/custody/cell"
	"github.com/custodyledger/custodyledger/cmd/custody/describe"
	"github.com/custodyledger/custodyledger/cmd/custody/readable"
	"github.com/custodyledger/custodyledger/cmd/custody/stock"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// index has the items of the book by all that a row can be known by.
type index struct {
	secret      []byte
	items       []*known
	byStock     map[string][]*known // by stockKey; a number may have been used again
	byReport    map[string][]*known
	byReference map[ledger.Reference]*known
}

// known is an item of the book.
type known struct {
	book.Item
	report  string
	notes   uint64 // see hashNotes
	traits  traits
	claimed bool // by a row
	sealed  bool // its description is not on the ledger, and no list may put it there
}

func newIndex(b *book.Book, secret []byte) (*index, error) {
	x := &index{secret: secret, byStock: map[string][]*known{}, byReport: map[string][]*known{}, byReference: map[ledger.Reference]*known{}}
	sealed, err := b.Notes(book.Sealed)
	if err != nil {
		return nil, err
	}
	return x, b.Items(func(item book.Item) error {
		goods, err := item.Decode()
		if err != nil || item.State == book.Signed {
			return err
		}
		line := sealed[item.ID.String()]
		if said, err := describe.Parse(line); line != "" && err == nil {
			goods.OutsideIds = said.OutsideIDs
			proto.Merge(goods, &custodyv1.ItemRegister{Description: said.Description})
		}
		k := &known{Item: item, sealed: line != "", report: stock.ReportOf(goods), notes: hashNotes(item.Private), traits: traitsOf(goods)}
		k.Name, k.Details = "", "" // they can be long, and the hash tells a change
		x.items = append(x.items, k)
		if key := stockKey(k.Stock); key != "" {
			x.byStock[key] = append(x.byStock[key], k)
		}
		if k.report != "" {
			x.byReport[k.report] = append(x.byReport[k.report], k)
		}
		if len(goods.Reference) == len(ledger.Reference{}) {
			x.byReference[ledger.Reference(goods.Reference)] = k
		}
		return nil
	})
}

var seed = maphash.MakeSeed()

// hashNotes covers what a list changes in the book unasked.
func hashNotes(p book.Private) uint64 {
	return maphash.Comparable(seed, [...]string{p.Name, p.Customer, p.Details, p.Layout})
}

// stockKey is a stock number without what spreadsheets and typists change: 007, 7 and 7.0 are one.
func stockKey(number string) string {
	if whole, err := cell.WholeNumber(number); err == nil {
		number = whole
	}
	return cmp.Or(strings.TrimLeft(cell.Key(number), "0"), number)
}

func (k *known) goods() *custodyv1.ItemRegister {
	goods, _ := k.Decode() // newIndex has decoded it
	return goods
}

func (k *known) entry() Entry {
	return Entry{Stock: k.Stock, Item: k.ID.String(), Goods: readable.Brief(k.goods())}
}

// identity is what a row's reference is made of. It does not depend on the file, so the ledger
// refuses the same stone from a second computer, or from a run that was killed a moment ago.
func identity(row *stock.Row) string {
	if row.Stock != "" {
		return "stock\n" + row.Stock
	}
	if report := stock.ReportOf(row.Register); report != "" {
		return "report\n" + report
	}
	g, d := row.Register, row.Register.Description
	return fmt.Sprintf("goods\n%d,%d,%d,%s,%s,%s,%s,%s,%d,%d,%d,%d,%d", g.Mass.Micrograms, g.Count, g.Nature, d.GetSpecies(), d.GetShape(), d.GetColour(), d.GetClarity(), d.GetCut(),
		d.GetLengthUm(), d.GetWidthUm(), d.GetHeightUm(), d.GetDepthPermyriad(), d.GetTablePermyriad())
}

// reference gives that of the nth stone with an identity, from 0.
func (x *index) reference(identity string, n uint32) ledger.Reference {
	if n > 0 {
		identity += fmt.Sprintf("\n%d", n)
	}
	return client.Reference(x.secret, identity)
}

// numbered gives the items that have, or were registered under, a row's stock number.
func (x *index) numbered(row *stock.Row, list *stock.List) (exact, similar []*known) {
	if row.Stock == "" { // earlier versions knew such a row by file and line
		line := binary.BigEndian.AppendUint64(append([]byte("row\n"), list.SHA256[:]...), uint64(row.Line))
		if k := x.byReference[x.reference(string(line), 0)]; k != nil {
			exact = append(exact, k)
		}
		return exact, nil
	}
	for _, k := range x.byStock[stockKey(row.Stock)] {
		if k.Stock == row.Stock {
			exact = append(exact, k)
		} else {
			similar = append(similar, k)
		}
	}
	for n := uint32(0); ; n++ {
		k := x.byReference[x.reference(identity(row), n)]
		if k == nil && n > 0 { // the first may be void
			return exact, similar
		}
		if k != nil && k.Stock == "" {
			exact = append(exact, k)
		}
	}
}
