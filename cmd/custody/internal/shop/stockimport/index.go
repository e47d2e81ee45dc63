package stockimport

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// index has the items of the book by all that a row can be known by.
type index struct {
	secret      []byte
	lastEntry   uint64
	items       []*known
	canceled    []*known // by a person, as a duplicate is
	byStock     lookup   // by stockKey; a number may have been used again
	byReport    lookup
	bySerial    lookup
	byReference lookup
	byID        lookup
	splits      book.Splits
	madeOf      map[ledger.ItemID][]*known // the stones in stock that were made of an item alone
}

// known is what is held of an item of the book. A large stock has them all in memory.
type known struct {
	ID           ledger.ItemID
	claimed      bool // by a row
	archived     bool // it stayed in the records from before a move, so its id is not of this ledger
	sealed       bool // its description is not on the ledger, and no list may put it there
	Stock, Price string
	*standing
	encoded                     []byte    // its goods, with a line for all that is set in it
	setLines                    []setLine // the places of those further lines
	stockKey, report, reference string
	notes                       uint64                    // see hashNotes
	wrong                       []*custodyv1.ItemRegister // its goods before each fix
	earlierParcels              []*known                  // that a fixed parcel is the rest of
	traits                      traits
	count                       uint32
	purchase                    *book.Trade
	sent                        uint64 // micrograms that members took, while the rest kept its id
	isSet                       bool   // in a piece
	wasSplit                    bool   // a part was taken off it, or it was replaced by its parts
	registeredCount             uint32 // see addRegisteredCounts
	details                     string // only of jewelry, metal and goods with a purchase

	// These are set for jewelry and metal.
	name     string
	serial   string // see serialAsStock
	lot      *lot
	delivery *known // the item that it arrived as
}

// standing is shared by the many items that have the same.
type standing struct {
	State          book.State
	Layout, Source string
}

func newIndex(b *book.Book, secret []byte) (*index, error) {
	sealed, err := book.Sealed.All(b)
	if err != nil {
		return nil, err
	}
	wrong, err := b.WrongGoods()
	if err != nil {
		return nil, err
	}
	trades, err := b.Trades(book.Purchases)
	if err != nil {
		return nil, err
	}
	purchases := map[ledger.ItemID]*book.Trade{}
	for i, t := range trades {
		purchases[t.Item] = &trades[i]
	}
	var newer map[ledger.ItemID]book.Recorded
	if secret == nil { // the book was not refreshed
		if newer, err = sinceRefresh(b); err != nil {
			return nil, err
		}
	}
	x, shared := &index{secret: secret}, &standing{}
	if x.splits, err = b.Splits(); err != nil {
		return nil, err
	}
	var pieces setItems
	if pieces, err = b.SetItems(); err != nil {
		return nil, err
	}
	isSet := map[ledger.ItemID]bool{}
	for _, items := range pieces {
		for _, item := range items {
			isSet[item.ID] = true
		}
	}
	add := func(item book.Item) error {
		if now, found := newer[item.ID]; found {
			item.Recorded = now
		}
		goods, err := item.Decode()
		if err != nil || item.State == book.Signed {
			return err
		}
		if item.State == book.Void { // since the last refresh
			return x.addCanceled(item)
		}
		if isSet[item.ID] { // the row of its piece stands for it
			item.State = book.Left
		}
		var setLines []setLine
		earlier := wrong[item.ID]
		if pieces[item.ID] != nil {
			earlier = pieces.beforeFixes(item.ID, goods, wrong)
			goods, setLines = pieces.join(item.ID, goods)
			item.Goods, _ = proto.Marshal(goods) // its parts were just decoded
		}
		line := sealed[item.ID.String()]
		if line != "" {
			if said, err := typedgoods.ParseGoods(line); err == nil {
				goods.OutsideIds = said.OutsideIDs
				proto.Merge(goods, &custodyv1.ItemRegister{Description: said.Description})
			}
		}
		if own := (standing{item.State, item.Layout, item.Source}); own != *shared {
			shared = new(own)
		}
		k := &known{
			ID: item.ID, sealed: line != "", Stock: item.Stock, Price: item.Price.String(), standing: shared, encoded: item.Goods,
			stockKey: stockKey(item.Stock), report: typedgoods.ReportOf(goods), reference: string(goods.Reference),
			notes: hashNotes(item.Private), traits: traitsOf(goods, item.Name), wrong: earlier, setLines: setLines,
			isSet: isSet[item.ID], count: max(goods.Count, 1), purchase: purchases[item.ID], name: item.Name, serial: serialAsStock(item.Stock, goods),
		}
		if k.traits.name != 0 || k.purchase != nil {
			k.details = item.Details
		}
		x.items = append(x.items, k)
		x.lastEntry = max(x.lastEntry, item.Entry)
		return nil
	}
	archived, err := b.ArchivedItems()
	if err != nil {
		return nil, err
	}
	for _, item := range archived {
		item.Entry = 0
		if err := add(item); err != nil {
			return nil, err
		}
	}
	for _, k := range x.items {
		k.archived = true
		k.reference = ""
	}
	if err := b.Items(add); err != nil {
		return nil, err
	}
	if err := x.settleCanceled(b); err != nil {
		return nil, err
	}
	x.byStock = newLookup(x.items, func(k *known) string { return k.stockKey })
	x.byReport = newLookup(x.items, func(k *known) string { return k.report })
	x.bySerial = newLookup(x.items, func(k *known) string { return k.serial })
	x.byReference = newLookup(x.items, func(k *known) string { return k.reference })
	x.byID = newLookup(x.items, func(k *known) string { return string(k.ID[:]) })
	x.addEarlierParcels()
	if err := x.addDescents(b); err != nil {
		return nil, err
	}
	return x, x.addLots(b)
}

// settleCanceled leaves in x.canceled the imported items that were canceled other than by an undo of their import.
func (x *index) settleCanceled(b *book.Book) error {
	if err := b.CanceledImports(x.addCanceled); err != nil || x.canceled == nil {
		return err
	}
	isUndone, err := b.UndoneRegistrations()
	x.canceled = slices.DeleteFunc(x.canceled, func(k *known) bool { return k.Source == "" || isUndone[k.ID] })
	return err
}

func (x *index) addCanceled(item book.Item) error {
	goods, err := item.Decode()
	x.canceled = append(x.canceled, &known{
		ID: item.ID, Stock: item.Stock, standing: &standing{State: book.Void, Source: item.Source}, encoded: item.Goods, name: item.Name,
		traits: traitsOf(goods, item.Name), report: typedgoods.ReportOf(goods), count: max(goods.Count, 1),
	})
	return err
}

// sinceRefresh returns what syncs have learned since the last import, such as sales.
func sinceRefresh(b *book.Book) (map[ledger.ItemID]book.Recorded, error) {
	rows, err := b.Rows(book.SinceRefresh())
	newer := map[ledger.ItemID]book.Recorded{}
	for _, row := range rows {
		goods, _ := proto.Marshal(row.Goods) // it was just decoded
		newer[row.ID] = book.Recorded{State: b.StateOf(row.View), Entry: row.Entry, Goods: goods}
	}
	return newer, err
}

// lookup has items sorted by a key, which takes less memory than a map.
type lookup struct {
	items []*known
	key   func(*known) string
}

func newLookup(items []*known, key func(*known) string) lookup {
	items = slices.DeleteFunc(slices.Clone(items), func(k *known) bool { return key(k) == "" })
	slices.SortStableFunc(items, func(a, b *known) int { return strings.Compare(key(a), key(b)) })
	return lookup{items, key}
}

// find gives the items with a key, oldest first, or nil.
func (l lookup) find(key string) (found []*known) {
	at, _ := slices.BinarySearchFunc(l.items, key, func(k *known, key string) int { return strings.Compare(l.key(k), key) })
	for ; at < len(l.items) && l.key(l.items[at]) == key; at++ {
		found = append(found, l.items[at])
	}
	return found
}

// referenced gives the latest item that was registered under a reference, or nil.
func (x *index) referenced(reference ledger.Reference) *known {
	if found := x.byReference.find(string(reference[:])); found != nil {
		return found[len(found)-1]
	}
	return nil
}

var seed = maphash.MakeSeed()

// hashNotes covers what a list changes in the book unasked.
func hashNotes(p book.Private) uint64 {
	return maphash.Comparable(seed, [...]string{p.Name, p.Customer, p.Details, p.Layout})
}

// stockKey is a stock number without what spreadsheets and typists change: 007, 7 and 7.0 are one.
func stockKey(number string) string {
	if whole, err := parse.WholeNumber(number); err == nil {
		number = whole
	}
	return cmp.Or(strings.TrimLeft(parse.Key(number), "0"), number)
}

func (k *known) goods() *custodyv1.ItemRegister {
	goods, _ := book.Recorded{Goods: k.encoded}.Decode() // newIndex has decoded it
	return goods
}

func (k *known) entry() Entry {
	return Entry{Stock: k.Stock, Name: words.OneLine(k.name), Item: k.ID.String(), Goods: format.Brief(k.goods())}
}

// identity is what a row's reference is made of. It does not depend on the file, so the ledger
// refuses the same stone from a second computer, or from a run that was killed a moment ago.
func identity(row *readout.Row) string {
	if row.Stock != "" {
		return "stock\n" + row.Stock
	}
	if report := typedgoods.ReportOf(row.Register); report != "" {
		return "report\n" + report
	}
	g := cmp.Or(row.Misnamed, row.Register) // the reference must be the one that earlier releases made
	d := g.Description
	if format.IsJewelryOrMetal(g) {
		return fmt.Sprintf("piece\n%d,%d,%s\n%s", g.Mass.GetMicrograms(), g.Count, format.Materials(g), cmp.Or(row.Category, row.Name))
	}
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

// isPart reports whether an item was split off another.
func (x *index) isPart(k *known) bool { return x.splits.LotOf(k.ID) != k.ID }

// successors returns what was cut from the stones with one number, if they have all left.
func (x *index) successors(numbered []*known) (found []*known) {
	for _, k := range numbered {
		if k.State == book.InStock || k.lot != nil {
			return nil
		}
		found = append(found, x.madeOf[k.ID]...)
	}
	return found
}

// addDescents sets madeOf.
func (x *index) addDescents(b *book.Book) error {
	descents, err := b.Descents()
	x.madeOf = map[ledger.ItemID][]*known{}
	for _, k := range x.items {
		if k.State != book.InStock || k.lot != nil {
			continue
		}
		for _, step := range descents.Of(k.ID) {
			x.madeOf[step.From] = append(x.madeOf[step.From], k)
		}
	}
	return err
}

// numbered gives the items that have, or were registered under, a row's stock number.
func (x *index) numbered(row *readout.Row, list *stocklist.List) (exact, similar []*known) {
	if row.Stock == "" { // earlier versions knew such a row by file and line
		line := binary.BigEndian.AppendUint64(append([]byte("row\n"), list.SHA256[:]...), uint64(row.Line))
		if k := x.referenced(x.reference(string(line), 0)); k != nil {
			exact = append(exact, k)
		}
		return exact, nil
	}
	if bars := x.bySerial.find(serialAsStock(row.Stock, row.Register)); bars != nil {
		return slices.DeleteFunc(slices.Clone(bars), func(k *known) bool { return !k.isBarOf(row) }), nil
	}
	_, listedSuffix := book.CutPartSuffix(row.Stock)
	for _, k := range x.byStock.find(stockKey(row.Stock)) {
		_, suffix := book.CutPartSuffix(k.Stock)
		if k.Stock == row.Stock {
			exact = append(exact, k)
		} else if suffix == listedSuffix || !x.isPart(k) { // C-11 is no spelling of C-1.1
			similar = append(similar, k)
		}
	}
	for n := uint32(0); ; n++ {
		k := x.referenced(x.reference(identity(row), n))
		if k == nil && n > 0 { // the first may be void
			return exact, similar
		}
		if k != nil && k.Stock == "" {
			exact = append(exact, k)
		}
	}
}
