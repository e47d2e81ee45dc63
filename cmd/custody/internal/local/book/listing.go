package book

import (
	"bytes"
	"cmp"
	"math/big"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/ledger"
)

// Listing is what lists choose, order and add up a line by. What they show of it comes from its Row.
type Listing struct {
	Item     ledger.ItemID
	Position []byte // in the usual order
	Keys     [OrdersCount][]byte
	Kind     string
	Mass     uint64 // micrograms; 0 if unknown
	Stones   uint64 // Copy.Micrograms
	Currency string // "" if the price is in no sum
	Cents    uint64
	Marks    Marks
	Supplier string
	Number   string // the stock number, as searches compare it
	Report   string
	Specs    string // Row.ShortSpecs
	// Words and TradeWords are what searches look in.
	Words, TradeWords string
}

// Marks is a set of facts about a line's concerns.
type Marks int

// The marks.
const (
	MarkToCheck Marks = 1 << iota
	MarkAdvised
	MarkPrivate
)

// Order is an index of Listing.Keys. The first byte of a key ascends in either direction.
type Order int

// The orders. Usual has no key.
const (
	Usual Order = iota
	ByNumber
	ByGoods
	ByWeight
	BySupplier
	ByPrice
	OrdersCount
)

var orderColumns = [OrdersCount]string{"x''", "by_number", "by_goods", "by_weight", "by_supplier", "by_price"}

// SetListing stores a row of Listings.
func (t *Tx) SetListing(l *Listing) {
	t.exec(`REPLACE INTO cache_lines VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
		l.Item.String(), l.Position, l.Kind, int64(l.Mass), int64(l.Stones), l.Currency, int64(l.Cents), int(l.Marks), l.Supplier, l.Number,
		l.Report, l.Keys[ByNumber], l.Keys[ByGoods], l.Keys[ByWeight], l.Keys[BySupplier], l.Keys[ByPrice], l.Specs, l.Words, l.TradeWords)
}

// Search finds a line that has all Terms, or whose id begins with ID.
type Search struct {
	Terms []string // each with a space before it; see reportDigitsMin
	ID    string
	// Number is the whole text as the ledger would record a document's number, with a space on each side, or "".
	Number string
	Trades bool // TradeWords count too
}

// reportDigitsMin is the length from which a term also finds the end of a report number.
const reportDigitsMin = 4

// Finds reports whether the search finds a line. A nil search finds all.
func (s *Search) Finds(l *Listing) bool {
	if s == nil || s.ID != "" && strings.HasPrefix(l.Item.String(), s.ID) {
		return true
	}
	if s.Number != "" && strings.Contains(l.Words, s.Number) {
		return true
	}
	return len(s.Terms) > 0 && !slices.ContainsFunc(s.Terms, func(term string) bool {
		return !strings.Contains(l.Words, term) && !(s.Trades && strings.Contains(l.TradeWords, term)) &&
			!(len(term) > reportDigitsMin && strings.HasSuffix(l.Report, term[1:]))
	})
}

// selection is Finds in SQL.
func (s *Search) selection() Selection {
	chosen := s.having(s.Terms)
	if s.Number != "" {
		chosen = chosen.Or(Selection{where: `instr(words, ?)`, args: []any{s.Number}})
	}
	if s.ID != "" {
		return chosen.Or(Selection{where: `substr(item, 1, ?) = ?`, args: []any{len(s.ID), s.ID}})
	}
	return chosen
}

// having selects by terms. It halves them, because SQLite limits the depth of an expression.
func (s *Search) having(terms []string) Selection {
	if len(terms) == 0 {
		return Selection{where: `false`}
	} else if half := len(terms) / 2; half > 0 {
		return s.having(terms[:half]).And(s.having(terms[half:]))
	}
	term := terms[0]
	chosen := Selection{where: `instr(words, ?)`, args: []any{term}}
	if s.Trades {
		chosen = chosen.Or(Selection{where: `instr(trade_words, ?)`, args: []any{term}})
	}
	if len(term) > reportDigitsMin {
		chosen = chosen.Or(Selection{where: `substr(report, ?) = ?`, args: []any{-utf8.RuneCountInString(term[1:]), term[1:]}})
	}
	return chosen
}

// ListingQuery chooses and orders listings. Zero values choose all.
type ListingQuery struct {
	Search *Search
	Marks  Marks // all of them
	Except []ledger.ItemID

	// The fields below do not narrow Found.Suppliers.
	Kind, NotKind, Supplier string
	Among                   []ledger.ItemID

	Order      Order
	Descending bool
	First      string         // a Number that comes before the usual order
	After      *ledger.ItemID // if set, the order is by id, and the hits follow this one
	Limit      int            // of hits; 0 for none

	WithSums, WithSuppliers bool
}

// Admits reports whether a listing fits the fields that do not narrow Found.Suppliers, except Among.
func (q *ListingQuery) Admits(l *Listing) bool {
	return (q.Kind == "" || q.Kind == l.Kind) && q.NotKind != l.Kind && (q.Supplier == "" || q.Supplier == l.Supplier)
}

// Hit is a listing's place in the order of a query.
type Hit struct {
	Item          ledger.ItemID
	key, position []byte
	later         bool // it is not the query's First
}

// Hit returns the place of a listing.
func (q *ListingQuery) Hit(l *Listing) Hit {
	return Hit{l.Item, l.Keys[q.Order], l.Position, q.First == "" || l.Number != q.First}
}

// Compare is the order of the query.
func (q *ListingQuery) Compare(a, b Hit) int {
	if q.After != nil {
		return bytes.Compare(a.Item[:], b.Item[:])
	}
	if order := bytes.Compare(a.key, b.key); order != 0 {
		if q.Descending && a.key[0] == b.key[0] {
			return -order
		}
		return order
	}
	switch {
	case a.later == b.later:
		return bytes.Compare(a.position, b.position)
	case a.later:
		return 1
	}
	return -1
}

// orderBy is Compare in SQL. It leaves out what is equal in all rows, so that the usual order can use its index.
func (q *ListingQuery) orderBy() string {
	if q.After != nil {
		return "item"
	}
	var terms []string
	if q.Order != Usual {
		terms = append(terms, "substr(key, 1, 1)", "key")
		if q.Descending {
			terms[1] += " DESC"
		}
	}
	if q.First != "" {
		terms = append(terms, "later")
	}
	return strings.Join(append(terms, "position"), ", ")
}

// Sums adds up the listings of one kind and currency.
type Sums struct {
	Kind, Currency   string
	Count, Unweighed int
	Mass, Stones     uint64
	Cents            *big.Int
	HasPrivate       bool
}

// Found is the answer to a ListingQuery.
type Found struct {
	Hits      []Hit
	Sums      []Sums // of all listings, whatever After and Limit
	Suppliers []string
	Outdated  []ledger.ItemID // they are in none of the above
}

// FindListings answers a query from the stored rows.
func (b *Book) FindListings(q *ListingQuery) (found Found, err error) {
	err = b.read(func(t *Tx) {
		found.Outdated = t.items(outdatedQuery, int(Listings))
		chosen := t.matching(q)
		if q.WithSuppliers {
			var name string
			t.each(`SELECT DISTINCT supplier FROM cache_lines WHERE `+chosen.where, []any{&name}, func() bool {
				found.Suppliers = append(found.Suppliers, name)
				return true
			}, chosen.args...)
		}
		for _, f := range [][2]string{{"kind = ?", q.Kind}, {"kind != ?", q.NotKind}, {"supplier = ?", q.Supplier}} {
			if f[1] != "" {
				chosen = chosen.And(Selection{where: f[0], args: []any{f[1]}})
			}
		}
		if len(q.Among) > 0 {
			chosen = chosen.And(oneOf("item", q.Among))
		}
		if q.WithSums {
			found.Sums = t.sums(chosen)
		}
		found.Hits = t.hits(q, chosen)
	})
	return found, err
}

// matching returns the selection by Search, Marks and Except. It runs a search, so that later queries need not.
func (t *Tx) matching(q *ListingQuery) Selection {
	chosen := Selection{where: `true`}
	if q.Search != nil {
		search := q.Search.selection()
		var rows string
		t.each(`SELECT json_group_array(rowid) FROM cache_lines WHERE `+search.where, []any{&rows}, func() bool { return false }, search.args...)
		chosen = Selection{where: `rowid IN (SELECT value FROM json_each(?))`, args: []any{rows}}
	}
	if q.Marks != 0 {
		chosen = chosen.And(Selection{where: `marks & ? = ?`, args: []any{int(q.Marks), int(q.Marks)}})
	}
	if left := oneOf("item", q.Except); len(q.Except) > 0 {
		chosen = chosen.And(Selection{where: `NOT ` + left.where, args: left.args})
	}
	return chosen
}

func (t *Tx) sums(chosen Selection) (all []Sums) {
	var s Sums
	var mass, stones, cents [2]uint64 // in halves, so that no sum overflows
	halves := func(column string) string {
		return `sum(` + column + ` >> 32 & 0xffffffff), sum(` + column + ` & 0xffffffff), `
	}
	t.each(`SELECT kind, currency, count(*), sum(mass = 0), `+halves("mass")+halves("stones")+halves("cents")+`max(marks & ?) != 0
		FROM cache_lines WHERE `+chosen.where+` GROUP BY kind, currency`,
		[]any{&s.Kind, &s.Currency, &s.Count, &s.Unweighed, &mass[0], &mass[1], &stones[0], &stones[1], &cents[0], &cents[1], &s.HasPrivate},
		func() bool {
			s.Mass, s.Stones = mass[0]<<32+mass[1], stones[0]<<32+stones[1]
			s.Cents = new(big.Int).SetUint64(cents[0])
			s.Cents.Lsh(s.Cents, 32).Add(s.Cents, new(big.Int).SetUint64(cents[1]))
			all = append(all, s)
			return true
		}, append([]any{int(MarkPrivate)}, chosen.args...)...)
	return all
}

func (t *Tx) hits(q *ListingQuery, chosen Selection) (hits []Hit) {
	if q.After != nil {
		after := ""
		if *q.After != (ledger.ItemID{}) {
			after = q.After.String()
		}
		chosen = chosen.And(Selection{where: `item > ?`, args: []any{after}})
	}
	var h Hit
	var id string
	t.each(`SELECT item, `+orderColumns[q.Order]+` AS key, position, ? OR number != ? AS later
		FROM cache_lines WHERE `+chosen.where+` ORDER BY `+q.orderBy()+` LIMIT ?`,
		[]any{&id, &h.key, &h.position, &h.later}, func() bool {
			if h.Item, t.err = ledger.ParseItemID(id); t.err == nil {
				hits = append(hits, h)
			}
			return t.err == nil
		}, slices.Concat([]any{q.First == "", q.First}, chosen.args, []any{cmp.Or(q.Limit, -1)})...)
	return hits
}
