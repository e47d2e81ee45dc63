package book

import "slices"

// Conditions on a trade's row. Each takes a kind of note, and a stock number.
const (
	isSoldAs   = `event IN (SELECT subject FROM notes WHERE kind = ? AND value = ? COLLATE NOCASE)`
	isSentPart = `item IN (SELECT item FROM items WHERE stock COLLATE NOCASE IN
		(SELECT subject FROM notes WHERE kind = ? AND value = ? COLLATE NOCASE))`
)

// SalesUnder is like Trades for the sales of a stock number whose pieces are in several items. These are the sales that
// were made under the number (see Trade.SoldAs), the sales of the parts that were split off to be sent, and the sales of
// the items that have the number. If there are only sales of the last kind, it returns none.
func (b *Book) SalesUnder(number string) ([]Trade, error) {
	if number == "" {
		return nil, nil
	}
	const ofSeveral = isSoldAs + ` OR ` + isSentPart
	args := []any{string(tradeSoldAs), number, string(sentPart), number}
	var found bool
	err := b.one(&found, `SELECT EXISTS (SELECT 1 FROM trades WHERE `+string(Sales)+` AND (`+ofSeveral+`))`, args...)
	if err != nil || !found {
		return nil, err
	}
	const hasNumber = `item IN (SELECT item FROM items WHERE stock = ? COLLATE NOCASE)`
	return b.trades(string(Sales)+` AND (`+ofSeveral+` OR `+hasNumber+`)`, slices.Concat(args, []any{number})...)
}

// SoldAs selects the items that were ever sold under a stock number, even if the sale was voided; see Trade.SoldAs.
func SoldAs(number string) Selection {
	return Selection{where: `v.item IN (SELECT item FROM trades WHERE ` + isSoldAs + `)`, args: []any{string(tradeSoldAs), number}}
}

// PartsOfSale returns the trades with an id as their PartOf, including those that were voided.
func (b *Book) PartsOfSale(id string) ([]Trade, error) {
	return b.storedTrades(`event IN (SELECT subject FROM notes WHERE kind = ? AND value = ?)`, string(tradePartOf), id)
}
