package book

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Purpose says why goods go to a business that is not a member. The ledger records a return and scrap as sold.
type Purpose string

// The purposes. They are also kinds of shipments.
const (
	ForSale    Purpose = "sale"
	ForMemo    Purpose = "memo"
	ForService Purpose = "service"
	ForReturn  Purpose = "return"
	ForScrap   Purpose = "scrap"
)

// ReleaseEnd is what followed a release.
type ReleaseEnd string

// The ends.
const (
	CameBack     ReleaseEnd = "came back"
	SoldToHolder ReleaseEnd = "sold"
	NeverLeft    ReleaseEnd = "never left"
)

// Outgoing is a line of an invoice, memo or return to a non-member. Each line repeats the heading.
type Outgoing struct {
	Shipment string    `json:"shipment"`
	Number   string    `json:"number,omitzero"`
	Purpose  Purpose   `json:"purpose"`
	To       string    `json:"to,omitzero"`
	Address  string    `json:"address,omitzero"`
	Country  string    `json:"country"`
	At       time.Time `json:"at"`
	Until    time.Time `json:"until,omitzero"`

	Stock      string      `json:"stock,omitzero"`
	Name       string      `json:"name,omitzero"`
	Goods      string      `json:"goods"`
	NamedGoods string      `json:"named_goods,omitzero"` // Goods with the shop's names of gems, if it has any
	Report     string      `json:"report,omitzero"`
	Treatments string      `json:"treatments,omitzero"`
	Rate       money.Price `json:"rate,omitzero"`
	Price      money.Price `json:"price,omitzero"`
	Reverses   Reversal    `json:"reverses,omitzero"` // the purchase, for a return

	Item  ledger.ItemID  `json:"item,omitzero"`
	Event ledger.EventID `json:"event,omitzero"`
	Entry uint64         `json:"entry,omitzero"`
	End   ReleaseEnd     `json:"-"` // empty while the release stands
}

// AddOutgoing stores the line of a recorded release.
func (t *Tx) AddOutgoing(o Outgoing, item ledger.ItemID, release ledger.Receipt) {
	o.Item = item
	o.Event = release.Event
	o.Entry = release.Index
	outgoing.Put(t, o.Event, o)
	lastOutgoing.Put(t, item, o.Event)
	if o.Reverses != (Reversal{}) {
		vendorCredit.Put(t, o.Event, o.Reverses.Offer)
	}
}

// moveOutgoing moves the line of a lost release to the one that replaces it.
func (t *Tx) moveOutgoing(lost ledger.EventID, item ledger.ItemID, by ledger.Receipt) {
	var text []byte
	t.each(`SELECT value FROM notes WHERE kind = ? AND subject = ?`, []any{&text}, func() bool { return false },
		string(outgoing), lost.String())
	var o Outgoing
	if json.Unmarshal(text, &o) == nil {
		outgoing.Delete(t, lost)
		t.AddOutgoing(o, item, by)
	}
}

// EndRelease copies from the ledger what followed a release. It ignores the zero event.
func (t *Tx) EndRelease(release ledger.EventID, end ReleaseEnd) {
	if release != (ledger.EventID{}) {
		releaseEnded.Put(t, release, string(end))
	}
}

// OutgoingLines returns the lines of a shipment, in order.
func (b *Book) OutgoingLines(shipment string) ([]Outgoing, error) {
	return b.outgoing(`instr(n.value, ?) = 1`, `{"shipment":`+JSONText(shipment))
}

// OutgoingHeads returns the first line of each shipment, oldest first.
func (b *Book) OutgoingHeads() ([]Outgoing, error) {
	return b.outgoing(`n.subject IN (SELECT subject FROM (SELECT subject, min(value ->> 'entry') FROM notes
		WHERE kind = ? AND value != '' GROUP BY value ->> 'shipment'))`, string(outgoing))
}

// OutgoingOf returns the line on which an item is with a non-member, or nil.
func (b *Book) OutgoingOf(item Copy) (*Outgoing, error) {
	outside := item.View.GetCustody().GetOutside()
	if outside == nil || outside.Reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
		return nil, nil
	}
	found, err := b.outgoing(`n.subject = `+noteOf(lastOutgoing.Kind(), "?"), item.ID.String())
	if len(found) == 0 || found[0].Entry != outside.SinceIndex {
		return nil, err
	}
	return &found[0], err
}

// outgoing returns the selected lines, with the corrections of their sales.
func (b *Book) outgoing(where string, args ...any) (all []Outgoing, err error) {
	columns := "n.value"
	for _, kind := range []Kind{releaseEnded.Kind(), tradeVoided.Kind(), tradePrice.Kind(), tradeName.Kind(), tradeAddress.Kind(), tradeInvoice.Kind()} {
		columns += ", coalesce(" + noteOf(kind, "n.subject") + ", '')"
	}
	var text []byte
	var voided string
	var later Outgoing
	targets := []any{&text, &later.End, &voided, &later.Price, &later.To, &later.Address, &later.Number}
	err = b.each(`SELECT `+columns+` FROM notes n WHERE n.kind = '`+string(outgoing)+`' AND n.value != '' AND `+where, targets, func() error {
		o := Outgoing{End: later.End}
		err := json.Unmarshal(text, &o)
		if voided != "" {
			o.End = NeverLeft
		}
		if !later.Price.IsZero() {
			o.Price = later.Price
			o.Rate = money.Price{}
		}
		o.To = cmp.Or(words.OneLine(later.To), o.To)
		o.Address = cmp.Or(later.Address, o.Address)
		o.Number = cmp.Or(words.OneLine(later.Number), o.Number)
		all = append(all, o)
		return err
	}, args...)
	slices.SortFunc(all, func(a, b Outgoing) int { return cmp.Compare(a.Entry, b.Entry) })
	return all, err
}

// addVendorCredits adds the returns to non-members, unless their goods are back.
func (b *Book) addVendorCredits(all Credits) error {
	returns, err := b.outgoing(`n.subject IN (SELECT subject FROM notes WHERE kind = ?)`, string(vendorCredit))
	for _, o := range returns {
		if purchase := o.Reverses.Offer.String(); o.End == "" {
			credit := Credit{Amount: o.Price, Number: o.Number, At: o.At, whole: o.Reverses.Whole}
			all.byTrade[purchase] = append(all.byTrade[purchase], credit)
		}
	}
	return err
}

// outgoingMentions finds a non-member among those who got goods. The lines stay, without the name.
func (b *Book) outgoingMentions(wanted []string) (found []Mention, err error) {
	var kind, subject, name, address string
	err = b.each(`SELECT kind, subject, coalesce(value ->> 'to', value ->> 'with', ''), coalesce(value ->> 'address', '')
		FROM notes WHERE kind IN (?, ?) AND json_valid(value)`, []any{&kind, &subject, &name, &address}, func() error {
		if names(name+" "+address, wanted) {
			found = append(found, Mention{
				Field: "receiver of goods", Value: name, inSentences: true, args: []any{kind, subject},
				query: `UPDATE notes SET value = json_remove(value, '$.to', '$.with', '$.address'),
					changed_at = max(changed_at + 1, ` + now + `) WHERE kind = ? AND subject = ?`,
			})
		}
		return nil
	}, string(outgoing), string(Outwork))
	return found, err
}

// OutsideReceivers returns the names of all non-members that goods were sold or sent to.
func (b *Book) OutsideReceivers() ([]string, error) {
	var names []string
	var name string
	err := b.each(`SELECT name FROM trades WHERE `+string(CustomerSales)+` AND name != ''
		UNION SELECT coalesce(value ->> 'to', '') FROM notes WHERE kind = ? AND value != ''`,
		[]any{&name}, func() error {
			names = append(names, name)
			return nil
		}, string(outgoing))
	return names, err
}
