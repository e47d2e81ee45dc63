package book

import (
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
)

// Reversal marks a sale as the return of goods for credit.
type Reversal struct {
	Offer ledger.EventID `json:"offer"`          // under which they were bought
	Whole bool           `json:"whole,omitzero"` // it is all that was bought
}

// storedReversal is a Reversal as its note has it. Queries read both fields.
type storedReversal struct {
	Offer string `json:"offer"`
	Whole bool   `json:"whole"`
}

// Note returns the note that marks the offer of the return.
func (r Reversal) Note(offer ledger.EventID) Note {
	return creditFor.Note(offer, storedReversal{Offer: r.Offer.String(), Whole: r.Whole})
}

// IsReturnForCredit reports whether an offer, by or to the business, returns goods for credit.
func (b *Book) IsReturnForCredit(offer ledger.EventID) (bool, error) {
	note, err := creditFor.Text(b, offer)
	return note != "", err
}

// Credit is an accepted return of the goods of a trade, or of a part of them.
type Credit struct {
	Amount       money.Price
	Number, Note string
	At           time.Time
	whole        bool
}

// Credits are all accepted returns for credit. The ledger has each as a sale, and the book shows it with the trade
// that it reverses. A return that is open, declined or withdrawn has no entry, and so changes nothing.
type Credits struct {
	byTrade map[string][]Credit
	returns map[string]bool
}

// Credits reads them.
func (b *Book) Credits() (Credits, error) {
	all := Credits{map[string][]Credit{}, map[string]bool{}}
	if err := b.addVendorCredits(all); err != nil {
		return all, err
	}
	var c Credit
	var event, reversed string
	var at int64
	return all, b.each(`SELECT t.event, o.event, coalesce(`+noteOf(tradePrice.Kind(), "t.event")+`, t.price), t.invoice, t.note, t.at,
			coalesce(n.value ->> 'whole', 0)
		FROM notes n CROSS JOIN trades t ON t.event = n.subject CROSS JOIN trades o ON o.event = n.value ->> 'offer'
		WHERE n.kind = ? AND t.entry > 0 AND o.entry > 0 AND o.partner = t.partner AND o.purchase != t.purchase
			AND `+noteOf(tradeMoved.Kind(), "t.event")+` IS NULL AND `+noteOf(tradeMoved.Kind(), "o.event")+` IS NULL ORDER BY t.entry`,
		[]any{&event, &reversed, &c.Amount, &c.Number, &c.Note, &at, &c.whole}, func() error {
			c.At = timeOf(at)
			all.byTrade[reversed] = append(all.byTrade[reversed], c)
			all.returns[event] = true
			return nil
		}, string(creditFor))
}

// Apply returns a trade with its credits. It counts as taken back once all of it is credited.
func (all Credits) Apply(t Trade) Trade {
	if t.Credits = all.byTrade[t.Event.String()]; t.Credits != nil {
		last := t.Credits[len(t.Credits)-1]
		if rest, ok := t.Net().Cents(); last.whole || ok && rest == 0 && !t.Net().Equal(t.Price) {
			t.TakenBack = last.At
		}
	}
	return t
}

// Net returns the price less the credits.
func (t Trade) Net() money.Price {
	price, ok := t.Price.Cents()
	if !ok || t.Credits == nil {
		return t.Price
	}
	for _, c := range t.Credits {
		if cents, ok := c.Amount.CentsIn(t.Price.Currency()); ok {
			price -= min(price, cents)
		}
	}
	return money.New(price, t.Price.Currency())
}

// trades returns the selected trades with their credits, and without the returns themselves.
func (b *Book) trades(where string, args ...any) ([]Trade, error) {
	all, err := b.storedTrades(where+` AND `+noteOf(tradeVoided.Kind(), "event")+` IS NOT 'yes'`, args...)
	if err != nil || !slices.ContainsFunc(all, func(t Trade) bool { return t.WithMember() || t.Purchase }) {
		return all, err
	}
	credits, err := b.Credits()
	for i, t := range all {
		all[i] = credits.Apply(t)
	}
	return slices.DeleteFunc(all, func(t Trade) bool { return credits.returns[t.Event.String()] }), err
}
