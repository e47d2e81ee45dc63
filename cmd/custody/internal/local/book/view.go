package book

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Place sorts items, so that most questions read only a few of them.
type Place string

// The places.
const (
	Shelf   Place = "shelf"   // held and owned, with nothing open
	Busy    Place = "busy"    // held or owned, and sent, lent, borrowed or in trouble
	Offered Place = "offered" // sent to the party, which neither holds nor owns it
	Gone    Place = "gone"    // sold, returned, set in a piece, used up or taken back
)

// Copy is the book's copy of what the ledger shows of an item.
type Copy struct {
	ID         ledger.ItemID
	Entry      uint64 // the last one on the item
	Place      Place
	Contested  bool   // it, or a stone set in it
	Stone      string // the description of any goods, such as "round diamond 1.01 ct G VS1"
	Report     string // "GIA 2141438171"; several with ", " between
	Keywords   string // what else it can be found by
	Micrograms uint64 // 0 for what is not sold by the carat
	// View is the node's answer, and Goods the description as it is now. See Selection.Brief.
	View  *custodyv1.ItemView
	Goods *custodyv1.ItemRegister
}

// Row is all that the book has on an item.
type Row struct {
	Copy
	Private
	HasPicture bool
	Advisories Advisories
	Cached     Cached
	// ShortSpecs is what a list shows of a brief row in place of Stone, if that differs.
	ShortSpecs string
}

// Selection chooses rows.
type Selection struct {
	where string
	args  []any
	brief bool
}

// In selects the items in some places.
func In(places ...Place) Selection { return oneOf("place", places) }

// WithID selects items by id.
func WithID(ids ...ledger.ItemID) Selection { return oneOf("v.item", ids) }

func oneOf[T any](column string, values []T) Selection {
	return Selection{where: column + ` IN (SELECT value FROM json_each(?))`, args: []any{jsonList(values)}}
}

// jsonList writes values that need no escaping as an array of strings.
func jsonList[T any](values []T) string {
	list := []byte("[")
	for _, value := range values {
		list = fmt.Appendf(list, `"%v",`, value)
	}
	return string(bytes.TrimSuffix(list, []byte(","))) + "]"
}

// WithPrefix selects items by the start of their id.
func WithPrefix(prefix string) Selection {
	return Selection{where: `v.item BETWEEN ?1 AND ?1 || '~'`, args: []any{prefix}}
}

// WithStock selects items by their stock number, in capitals or not.
func WithStock(number string) Selection {
	return Selection{where: `v.item IN (SELECT item FROM items WHERE stock = ? COLLATE NOCASE)`, args: []any{number}}
}

// WithStocks is WithStock for several numbers.
func WithStocks(numbers []string) Selection {
	return Selection{
		where: `v.item IN (SELECT item FROM json_each(?) CROSS JOIN items ON stock = value COLLATE NOCASE)`, args: []any{JSONText(numbers)},
	}
}

// PresentWithStock is WithStock without the goods that are gone. A lot leaves one of those behind with each sale.
func PresentWithStock(number string) Selection { return WithStock(number).At(Shelf, Busy, Offered) }

// WithReport selects items by a report number, with or without its laboratory and a space before it.
func WithReport(number string) Selection {
	return Selection{where: `v.item IN (SELECT item FROM views WHERE report > '' AND instr(report, ?1) AND instr(' ' || report || ',', ' ' || ?1 || ','))`, args: []any{number}}
}

// WithReference selects the items that were registered under a reference.
func WithReference(reference ledger.Reference) Selection {
	return Selection{where: `reference = ?`, args: []any{reference[:]}}
}

// Everything selects all items, also those that are gone.
func Everything() Selection { return Selection{where: `true`} }

// SinceRefresh selects the items whose copy is newer than what Refresh has stored.
func SinceRefresh() Selection { return Selection{where: `v.entry > items.entry`} }

// Contested selects the party's items whose number another item has too.
func Contested() Selection { return Selection{where: `place = 'busy' AND contested`} }

// GoneUnsold selects the items that are gone, and of which the book has no sale that stands.
func GoneUnsold() Selection {
	return Selection{where: `place = 'gone' AND v.item NOT IN (SELECT item FROM trades WHERE NOT purchase AND taken_back = 0)`}
}

// Or selects what either selects. Neither may number its parameters.
func (s Selection) Or(other Selection) Selection {
	return Selection{where: `(` + s.where + `) OR (` + other.where + `)`, args: slices.Concat(s.args, other.args)}
}

// And selects what both select. Neither may number its parameters.
func (s Selection) And(other Selection) Selection {
	return Selection{where: `(` + s.where + `) AND (` + other.where + `)`, args: slices.Concat(s.args, other.args)}
}

// At narrows a selection by id to some places. The plus keeps SQLite from walking their index.
func (s Selection) At(places ...Place) Selection { return s.And(oneOf("+place", places)) }

// Brief leaves out View and Goods of items that have a Listing and no news, which is several times faster.
func (s Selection) Brief() Selection {
	s.brief = true
	return s
}

// Rows gives the rows of a selection, in no order.
func (b *Book) Rows(s Selection) (rows []*Row, err error) {
	blobs, listed := `view, v.goods, ''`, ``
	if s.brief {
		const calm = `specs NOTNULL AND mark ISNULL AND found ISNULL AND (c.at IS NOT 0 OR concerns = '[]')`
		blobs = `iif(` + calm + `, NULL, view), iif(` + calm + `, NULL, v.goods), coalesce(specs, '')`
		listed = `LEFT JOIN (SELECT item, specs FROM cache_lines) USING (item)`
	}
	var r Row
	var id string
	var entry, micrograms int64
	var view, goods, advisories, concerns, route []byte
	err = b.each(`SELECT v.item, v.entry, place, contested, stone, report, keywords, micrograms, `+blobs+`,
		coalesce(stock, ''), coalesce(price, ''), coalesce(name, ''), coalesce(customer, ''), coalesce(details, '{}'),
		v.item IN (SELECT item FROM pictures), found, nullif(concerns, '[]'), route, coalesce(c.at, 0), coalesce(mark, 0)
		FROM views v LEFT JOIN items USING (item) LEFT JOIN advisories USING (item)
		LEFT JOIN cache_summaries c USING (item) LEFT JOIN cache_stale USING (item) `+listed+` WHERE `+s.where,
		[]any{&id, &entry, (*string)(&r.Place), &r.Contested, &r.Stone, &r.Report, &r.Keywords, &micrograms, &view, &goods, &r.ShortSpecs,
			&r.Stock, &r.Price, &r.Name, &r.Customer, &r.Details, &r.HasPicture, &advisories,
			&concerns, &route, &r.Cached.At, &r.Cached.Stale},
		func() (err error) {
			row := r
			row.cut()
			rows = append(rows, &row)
			row.Entry, row.Micrograms = uint64(entry), uint64(micrograms)
			if advisories != nil || concerns != nil || route != nil {
				err := cmp.Or(decode(advisories, &row.Advisories), decode(concerns, &row.Cached.Concerns), decode(route, &row.Cached.Route))
				if err != nil {
					return err
				}
			}
			if row.ID, err = ledger.ParseItemID(id); err != nil || view == nil {
				return err
			}
			row.View, row.Goods = &custodyv1.ItemView{}, &custodyv1.ItemRegister{}
			return errors.Join(proto.Unmarshal(view, row.View), proto.Unmarshal(goods, row.Goods))
		}, s.args...)
	return rows, err
}

// decode reads a column of JSON that may be null.
func decode(column []byte, into any) error {
	if column == nil {
		return nil
	}
	return json.Unmarshal(column, into)
}

// Goods calls found for each item of a selection by id or place. found must not call the Book.
func (b *Book) Goods(s Selection, found func(ledger.ItemID, *custodyv1.ItemRegister)) error {
	var id string
	var encoded []byte
	return b.each(`SELECT item, goods FROM views v WHERE `+s.where, []any{&id, &encoded}, func() error {
		item, err := ledger.ParseItemID(id)
		goods := &custodyv1.ItemRegister{}
		if err = errors.Join(err, proto.Unmarshal(encoded, goods)); err == nil {
			found(item, goods)
		}
		return err
	}, s.args...)
}

// PrivateOf gives what the book knows of an item, whether or not the ledger was asked about it.
func (b *Book) PrivateOf(item ledger.ItemID) (p Private, err error) {
	err = b.each(`SELECT stock, price, name, customer, details FROM items WHERE item = ?`,
		[]any{&p.Stock, &p.Price, &p.Name, &p.Customer, &p.Details}, func() error { return nil }, item.String())
	p.cut()
	return p, err
}

// Neighbours gives the ids just before and after an item's, which decide how short it can be written.
func (b *Book) Neighbours(item ledger.ItemID) ([]string, error) {
	var both string
	err := b.one(&both, `SELECT concat((SELECT max(item) FROM views WHERE item < ?1), ' ', (SELECT min(item) FROM views WHERE item > ?1))`, item.String())
	return strings.Fields(both), err
}

// Count gives the number of rows.
func (b *Book) Count() (count uint64, err error) {
	err = b.one(&count, `SELECT count(*) FROM views`)
	return count, err
}

// Synced gives the size of the ledger that the copy is complete for; 0 if there is no copy.
func (b *Book) Synced() (size uint64, err error) {
	err = b.one(&size, `SELECT size FROM synced`)
	return size, err
}

// Uncopied returns the titles of the party's entries on goods that are newer than the copy, oldest first.
func (b *Book) Uncopied() ([]string, error) {
	return b.column(`WITH copied AS (SELECT max(size, coalesce((SELECT max(size) FROM views), 0)) AS size FROM synced)
		SELECT title FROM (
			SELECT title, entry FROM journal, copied
				WHERE entry >= size AND item != ? AND `+noteOf(lostEvent.Kind(), "event")+` IS NULL
			UNION ALL SELECT trim('Import ' || stock), entry FROM items, copied WHERE entry >= size AND source != '')
		ORDER BY entry`, ledger.ItemID{}.String())
}

// ReadAllAgain makes the next sync read every item and its documents again. It drops the cached summaries.
func (t *Tx) ReadAllAgain() {
	t.exec(`DELETE FROM filings`)
	t.exec(`UPDATE views SET size = 0, entry = 0`)
	t.exec(`UPDATE synced SET size = min(size, 1)`)
}

// UpdateCopy is Update for what the ledger can tell again. It works on an absent book too.
func (b *Book) UpdateCopy(change func(*Tx) error) error { return b.transact(change) }

// SetSynced notes that the copy is complete for a size of the ledger. since is what Synced gave when the sync began.
// If another program has invalidated an item meanwhile, the next sync still reads that item again.
func (t *Tx) SetSynced(size, since uint64) {
	t.exec(`UPDATE synced SET size = CASE
		WHEN size <= 1 AND (?2 > 1 OR EXISTS (SELECT 1 FROM views WHERE entry = 0 AND place != ?3)) THEN 1 ELSE ?1 END`,
		size, since, string(Gone))
}

// SetCopy keeps what was asked for at a size of the ledger, unless another process asked later.
func (t *Tx) SetCopy(v Copy, size uint64) {
	if v.Place == Gone && v.View.GetNews() != nil { // no sync would renew it; Advisories has that of customers' goods
		v.View = proto.CloneOf(v.View)
		v.View.News = nil
	}
	view, viewErr := proto.Marshal(v.View)
	goods, goodsErr := proto.Marshal(v.Goods)
	t.err = cmp.Or(t.err, viewErr, goodsErr)
	t.exec(`INSERT OR REPLACE INTO views SELECT ?1, ?2, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?
		WHERE NOT EXISTS (SELECT 1 FROM views WHERE item = ?1 AND size > ?2)`,
		v.ID.String(), size, v.Entry, string(v.Place), v.Contested, v.Stone, v.Report, v.Keywords, v.Micrograms, v.Goods.Reference, view, goods)
}

// SetDescription replaces the Stone of an item's row.
func (t *Tx) SetDescription(item ledger.ItemID, description string) {
	t.exec(`UPDATE views SET stone = ?2 WHERE item = ?1 AND stone != ?2`, item.String(), description)
}

// AddPartner puts a party into the address book, without a name.
func (t *Tx) AddPartner(party ledger.PartyID) {
	t.exec(`INSERT OR IGNORE INTO notes VALUES (?, ?, '', 0)`, string(PartyName), party.String())
}

// RowsByID returns the rows of those items that the book has.
func (b *Book) RowsByID(items []ledger.ItemID) (map[ledger.ItemID]*Row, error) {
	rows, err := b.Rows(WithID(items...))
	byID := make(map[ledger.ItemID]*Row, len(rows))
	for _, row := range rows {
		byID[row.ID] = row
	}
	return byID, err
}

// PricedWeight returns the micrograms that a price by weight applies to. Only loose stones go by the carat.
func PricedWeight(price money.Price, row *Row) uint64 {
	if price.Is(money.PerGram) {
		return row.View.GetMatter().GetMicrograms()
	}
	return row.Micrograms
}
