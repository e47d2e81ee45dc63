package book

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// This file finds the trades with some suppliers or customers, without reading those with the others.

const (
	storedKey = `partner || ' ' || name`
	// correctedKey is the key of a trade whose name a note replaces.
	correctedKey = `partner || ' ' || value`
)

// Side chooses the suppliers or the customers.
type Side bool

// The sides.
const (
	Suppliers Side = true
	Customers Side = false
)

// Counterpart is the other business or person in a trade.
type Counterpart struct {
	Partner ledger.PartyID // zero unless that is a member
	Name    string

	key string
}

// Counterparts returns the distinct ones that the trades of a side have, and perhaps some that they had.
func (b *Book) Counterparts(side Side) (all []Counterpart, _ error) {
	// The recursion steps through the index from one key to the next, whereas DISTINCT would read every trade.
	keys, err := b.column(`WITH RECURSIVE stored (key) AS (SELECT '' UNION ALL
			SELECT (SELECT `+storedKey+` FROM trades WHERE purchase = ?1 AND `+storedKey+` > key ORDER BY 1 LIMIT 1) FROM stored WHERE key NOTNULL)
		SELECT key FROM stored WHERE key > ''
		UNION SELECT `+correctedKey+` FROM notes CROSS JOIN trades ON event = subject WHERE kind = ?2 AND +purchase = ?1`, bool(side), string(tradeName))
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		partner, name, _ := strings.Cut(key, " ")
		c := Counterpart{Name: words.CutName(name), key: key}
		if partner != "" {
			if c.Partner, err = ledger.ParsePartyID(partner); err != nil {
				return nil, b.failedRead(err)
			}
		}
		all = append(all, c)
	}
	return all, nil
}

// TradesWith returns the trades with the suppliers or customers that fit, in the order of the ledger.
func (b *Book) TradesWith(side Side, fits func(Counterpart) bool) ([]Trade, error) {
	all, err := b.Counterparts(side)
	if all = slices.DeleteFunc(all, func(c Counterpart) bool { return !fits(c) }); len(all) == 0 || err != nil {
		return nil, err
	}
	var keys []string
	for _, c := range all {
		keys = append(keys, hex.EncodeToString([]byte(c.key))) // JSON would alter a name that is not valid UTF-8
	}
	const isChosen = ` IN (SELECT CAST(unhex(chosen.value) AS TEXT) FROM json_each(?3) chosen)`
	return b.trades(`t.rowid IN (
		SELECT rowid FROM trades WHERE purchase = ?1 AND `+storedKey+isChosen+` AND `+rareNoteOf(tradeName.Kind(), "event")+` IS NULL
		UNION SELECT trades.rowid FROM notes CROSS JOIN trades ON event = subject WHERE kind = ?2 AND +purchase = ?1 AND `+correctedKey+isChosen+`)`,
		bool(side), string(tradeName), jsonList(keys))
}

// PurchasesFrom returns the purchases from a member, in the order of the ledger.
func (b *Book) PurchasesFrom(member ledger.PartyID) ([]Trade, error) {
	return b.TradesWith(Suppliers, func(c Counterpart) bool { return c.Partner == member })
}
