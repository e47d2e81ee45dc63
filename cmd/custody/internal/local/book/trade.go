package book

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Trade is a sale or a purchase of one item, with a member or anybody else.
// The outbox stores it as JSON.
type Trade struct {
	Event    ledger.EventID `json:"event,omitzero"` // with a member: the offer
	Item     ledger.ItemID  `json:"item,omitzero"`
	Purchase bool           `json:"purchase,omitzero"`
	Partner  ledger.PartyID `json:"partner,omitzero"` // zero unless the other side is a member
	Name     string         `json:"name,omitzero"`    // of a customer or supplier who is not
	Address  string         `json:"address,omitzero"`
	At       time.Time      `json:"at,omitzero"`
	Part     uint64         `json:"part,omitzero"`  // micrograms, if a part of a parcel was sold
	Price    money.Price    `json:"price,omitzero"` // such as "4500 EUR" or "900 EUR/ct"
	Invoice  string         `json:"invoice,omitzero"`
	Note     string         `json:"note,omitzero"`
	Payments []Payment      `json:"payments,omitzero"` // oldest first
	// PartOf is an id that the trades of one sale share, if its pieces came from several items.
	PartOf string `json:"part_of,omitzero"`
	// SoldAs is the stock number that the seller gave, if that number stood for several items.
	SoldAs string `json:"sold_as,omitzero"`

	Entry     uint64    `json:"-"` // that completed it; 0 while an offer is open
	TakenBack time.Time `json:"-"` // zero unless the item came back
	Credits   []Credit  `json:"-"`
	// Lost marks a trade whose event the ledger has lost, until a person records it again or gives it up.
	Lost bool `json:"-"`
	// ReturnedPieces is set if a customer returned only some pieces of the item. The trade is then about those pieces.
	ReturnedPieces uint32 `json:"-"`
	// SetOffIn and SetOffOut are the cents of payments that a credit moves between the lines of an invoice.
	SetOffIn, SetOffOut uint64 `json:"-"`

	// A sale of memo goods that waits for the title has the memo's offer, and its Event is the book's own id.
	// One that waits for a node has that id in both.
	MemoOffer ledger.EventID `json:"-"`
	Queued    bool           `json:"-"` // it waits for a node
	Clash     string         `json:"-"` // the code of what a person must decide
}

// Waits reports whether the trade is a sale that is not on the ledger yet.
func (t Trade) Waits() bool { return t.MemoOffer != ledger.EventID{} }

// WithMember reports whether the other side is on the ledger.
func (t Trade) WithMember() bool { return t.Partner != ledger.PartyID{} }

// ItemsOf returns the item of each trade.
func ItemsOf(trades []Trade) []ledger.ItemID {
	items := make([]ledger.ItemID, len(trades))
	for i, t := range trades {
		items[i] = t.Item
	}
	return items
}

// Payment is all or a part of a price.
type Payment struct {
	ID     string      `json:"-"` // set it to have two books agree on a payment; by default it is random
	At     time.Time   `json:"at"`
	Amount money.Price `json:"amount"` // such as "500 EUR"
	Means  string      `json:"means"`  // such as cash or card
	Note   string      `json:"note,omitzero"`
	// ShareOf is an id that the shares of one payment have in common, if it was divided among the parts of a sale.
	// The book stores it as a part of the ID; see IsShareWith.
	ShareOf string `json:"share_of,omitzero"`
}

// shareMark joins Payment.ShareOf and the trade's event in the ID of a share.
const shareMark = " shared with "

// IsShareWith reports whether two stored payments are shares of the same payment.
func (p Payment) IsShareWith(other Payment) bool {
	whole, _, isShare := strings.Cut(p.ID, shareMark)
	return isShare && strings.HasPrefix(other.ID, whole+shareMark)
}

// Copy returns a stored payment as a new one for another trade. A share stays a share of the same payment.
func (p Payment) Copy() Payment {
	if whole, _, isShare := strings.Cut(p.ID, shareMark); isShare {
		p.ShareOf = whole
	}
	p.ID = ""
	return p
}

// mergeTrade ends an upsert. The ledger supplies entry, time and part, and the computer that
// signed supplies the rest, in either order.
const mergeTrade = ` ON CONFLICT DO UPDATE SET at = iif(entry = 0 AND excluded.entry > 0, excluded.at, at), ` + completeTrade

const completeTrade = `entry = max(entry, excluded.entry), part = max(part, excluded.part), price = max(price, excluded.price),
	invoice = max(invoice, excluded.invoice), note = max(note, excluded.note),
	taken_back = max(taken_back, excluded.taken_back), forgotten = max(forgotten, excluded.forgotten)`

// AddTrade stores a trade, or completes the stored one. It counts once it has an entry.
func (t *Tx) AddTrade(r Trade) {
	partner := ""
	if r.WithMember() {
		partner = r.Partner.String()
	}
	t.exec(`INSERT INTO trades (event, item, purchase, partner, name, address, at, part, price, invoice, note, entry)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`+mergeTrade,
		r.Event.String(), r.Item.String(), r.Purchase, partner, r.Name, r.Address, r.At.UnixMilli(), r.Part, r.Price, r.Invoice, r.Note, r.Entry)
	if r.PartOf != "" {
		tradePartOf.Put(t, r.Event, r.PartOf)
	}
	if r.SoldAs != "" {
		tradeSoldAs.Put(t, r.Event, r.SoldAs)
	}
	for _, p := range r.Payments {
		t.AddPayment(r.Event, p)
	}
}

// FillPrices gives sales to members the prices of their offers, which books before version 3
// kept only as openings. It reads all openings.
func (t *Tx) FillPrices() {
	t.exec(`UPDATE main.trades SET price = value FROM main.openings
		WHERE openings.event = trades.event AND field = 'price' AND price = '' AND partner != ''`)
}

// AddPayment links a payment to a trade.
func (t *Tx) AddPayment(trade ledger.EventID, p Payment) {
	if p.ShareOf != "" {
		p.ID = p.ShareOf + shareMark + trade.String()
	}
	t.exec(`INSERT INTO payments VALUES (?, ?, ?, ?, ?, ?)`,
		cmp.Or(p.ID, rand.Text()), trade.String(), p.At.UnixMilli(), p.Amount, p.Means, p.Note)
}

// AdoptPayments counts for a trade the payments under another event, also those that a later merge brings.
func (t *Tx) AdoptPayments(trade, under ledger.EventID) {
	paidUnder.Put(t, trade, under)
}

// CancelWaiting notes that a waiting sale is canceled, in case another computer has recorded it.
func (t *Tx) CancelWaiting(sale ledger.EventID) { saleCanceled.Put(t, sale, true) }

// CanceledSales returns the sales that one computer recorded and another canceled, unless they were taken back or upheld.
func (b *Book) CanceledSales() ([]Trade, error) {
	return b.trades(`taken_back = 0 AND event IN (SELECT subject FROM notes n
		WHERE kind = ? AND `+noteOf(saleCanceled.Kind(), "n.value")+` != '')`, string(paidUnder))
}

// UpholdSale takes a sale out of CanceledSales.
func (t *Tx) UpholdSale(trade ledger.EventID) {
	t.exec(`UPDATE notes SET value = '', changed_at = changed_at + 1
		WHERE kind = ? AND value != '' AND subject = `+noteOf(paidUnder.Kind(), "?"), string(saleCanceled), trade.String())
}

// PaymentsUnder returns the payments under an event that is no trade yet, oldest first.
func (b *Book) PaymentsUnder(event ledger.EventID) (all []Payment, err error) {
	var p Payment
	var at int64
	err = b.each(`SELECT id, at, amount, means, note FROM payments p WHERE trade = ? AND `+noteOf(paymentRemoved.Kind(), "p.id")+` IS NULL ORDER BY at, rowid`,
		[]any{&p.ID, &at, &p.Amount, &p.Means, &p.Note}, func() error {
			p.At = timeOf(at)
			all = append(all, p)
			return nil
		}, event.String())
	return all, err
}

// RemovePayment removes a payment for good.
func (t *Tx) RemovePayment(id string) { paymentRemoved.Delete(t, id) }

// CorrectTrade replaces a trade's price and invoice. An empty value changes nothing.
func (t *Tx) CorrectTrade(trade ledger.EventID, price money.Price, invoice string) {
	if !price.IsZero() {
		tradePrice.Put(t, trade, price.String())
	}
	if invoice != "" {
		tradeInvoice.Put(t, trade, invoice)
	}
}

// noteOf returns the subquery for the note about a column's value.
func noteOf(kind Kind, column string) string {
	return `(SELECT value FROM notes WHERE kind = '` + string(kind) + `' AND subject = ` + column + `)`
}

// ConfirmSale sets the entry of a sale. Books before version 3 stored a sale before it was sent.
func (t *Tx) ConfirmSale(event ledger.EventID, entry uint64) {
	t.exec(`UPDATE trades SET entry = ? WHERE event = ?`, entry, event.String())
}

// TakeBack notes that an item came back from its customer by an entry.
func (t *Tx) TakeBack(item ledger.ItemID, entry, atMs uint64) {
	t.exec(`UPDATE trades SET taken_back = ? WHERE item = ? AND entry BETWEEN 1 AND ? AND taken_back = 0 AND `+string(CustomerSales),
		atMs, item.String(), entry)
}

// TradeKind selects trades.
type TradeKind string

// The kinds.
const (
	AllTrades     TradeKind = `true`
	Sales         TradeKind = `NOT purchase`
	CustomerSales TradeKind = `NOT purchase AND partner = ''`
	Purchases     TradeKind = `purchase`
)

// Trades returns the completed trades of a kind, in the order of the ledger.
func (b *Book) Trades(kind TradeKind) ([]Trade, error) {
	last, _ := b.lastTrades.LoadOrStore(kind, &remembered[[]Trade]{})
	all, err := last.(*remembered[[]Trade]).get(b, func() ([]Trade, error) { return b.trades(string(kind)) })
	if err != nil {
		return nil, err
	}
	all = slices.Clone(all)
	for i, t := range all {
		all[i].Payments, all[i].Credits = slices.Clone(t.Payments), slices.Clone(t.Credits)
	}
	return all, nil
}

// TradesOf is like Trades for one item.
func (b *Book) TradesOf(item ledger.ItemID, kind TradeKind) ([]Trade, error) {
	return b.trades(string(kind)+` AND item = ?`, item.String())
}

// storedTrades includes voided trades and returns for credit.
func (b *Book) storedTrades(where string, args ...any) (all []Trade, err error) {
	var (
		r                     Trade
		p                     Payment
		event, item, partner  string
		at, takenBack, paidAt int64
	)
	targets := []any{
		&event, &item, &r.Purchase, &partner, &r.Name, &r.Address, &at, &r.Part, &r.Price, &r.Invoice, &r.Note, &r.Entry, &takenBack,
		&r.PartOf, &r.SoldAs, &r.ReturnedPieces, &r.Lost, &p.ID, &paidAt, &p.Amount, &p.Means, &p.Note,
	}
	err = b.each(`SELECT event, item, purchase, partner, coalesce(`+rareNoteOf(tradeName.Kind(), "event")+`, name),
		coalesce(`+rareNoteOf(tradeAddress.Kind(), "event")+`, address),
		coalesce(CAST(`+rareNoteOf(tradeDay.Kind(), "event")+` AS INTEGER), t.at), part,
		coalesce(`+rareNoteOf(tradePrice.Kind(), "event")+`, price), coalesce(`+rareNoteOf(tradeInvoice.Kind(), "event")+`, invoice),
		t.note, entry, taken_back,
		coalesce(`+rareNoteOf(tradePartOf.Kind(), "event")+`, ''), coalesce(`+rareNoteOf(tradeSoldAs.Kind(), "event")+`, ''),
		coalesce(CAST(`+rareNoteOf(tradeReturnedPieces.Kind(), "event")+` AS INTEGER), 0),
		coalesce(`+rareNoteOf(lostEvent.Kind(), "event")+`, '') != '' AND coalesce(`+rareNoteOf(lossSettled.Kind(), "event")+`, '') = '',
		coalesce(p.id, ''), coalesce(p.at, 0), coalesce(amount, ''), coalesce(means, ''), coalesce(p.note, '')
		FROM trades t LEFT JOIN payments p ON trade IN (event, `+rareNoteOf(paidUnder.Kind(), "event")+`) AND `+rareNoteOf(paymentRemoved.Kind(), "p.id")+` IS NULL
		WHERE entry > 0 AND `+rareNoteOf(tradeMoved.Kind(), "event")+` IS NULL AND `+where+` ORDER BY entry, event, p.at, p.rowid`,
		targets, func() error {
			var errs [3]error
			r := r
			r.Event, errs[0] = ledger.ParseEventID(event)
			r.Item, errs[1] = ledger.ParseItemID(item)
			if partner != "" {
				r.Partner, errs[2] = ledger.ParsePartyID(partner)
			}
			r.cut()
			p.Note = words.CutText(p.Note)
			r.At = timeOf(at)
			r.TakenBack = timeOf(takenBack)
			p.At = timeOf(paidAt)
			if len(all) == 0 || all[len(all)-1].Event != r.Event {
				all = append(all, r)
			}
			if last := &all[len(all)-1]; p.Means != "" {
				last.Payments = append(last.Payments, p)
			}
			return errors.Join(errs[:]...)
		}, args...)
	return all, err
}

// rareNoteOf is noteOf for a kind that many books lack, which SQLite then finds out once.
func rareNoteOf(kind Kind, column string) string {
	return `iif(` + hasNotes(kind) + `, ` + noteOf(kind, column) + `, NULL)`
}

func hasNotes(kind Kind) string {
	return `EXISTS (SELECT 1 FROM notes WHERE kind = '` + string(kind) + `')`
}

func timeOf(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}

// HasOfferedSale reports whether the business has offered goods for sale to a member, whatever its answer.
func (b *Book) HasOfferedSale(to ledger.PartyID) (offered bool, err error) {
	err = b.one(&offered, `SELECT EXISTS (SELECT 1 FROM trades WHERE NOT purchase AND partner = ?)`, to.String())
	return offered, err
}

// PartnerOf returns the member on the other side of a trade, or zero.
func (b *Book) PartnerOf(trade ledger.EventID) (ledger.PartyID, error) {
	all, err := b.trades(`event = ?`, trade.String())
	if len(all) == 0 {
		return ledger.PartyID{}, err
	}
	return all[0].Partner, err
}

// TradesAbout is like Trades for some items.
func (b *Book) TradesAbout(items []ledger.ItemID, kind TradeKind) ([]Trade, error) {
	chosen := oneOf("item", items)
	return b.trades(string(kind)+` AND `+chosen.where, chosen.args...)
}

// piecesInvoiced is the detail of an item whose invoice was corrected to another number of pieces.
const piecesInvoiced = "pieces on the corrected invoice"

// CorrectInvoiced gives a purchase the count and cost of its corrected invoice.
func (t *Tx) CorrectInvoiced(purchase Trade, count uint32, cost money.Price) {
	t.CorrectTrade(purchase.Event, cost, "")
	t.SetPrivate(purchase.Item, Private{Details: JSONText(map[string]string{piecesInvoiced: fmt.Sprint(count)})})
}

// PiecesInvoiced returns the count that CorrectInvoiced has recorded, or "".
func (p Private) PiecesInvoiced() string {
	var details map[string]string
	if strings.Contains(p.Details, piecesInvoiced) {
		_ = json.Unmarshal([]byte(p.Details), &details) // the book wrote it
	}
	return details[piecesInvoiced]
}
