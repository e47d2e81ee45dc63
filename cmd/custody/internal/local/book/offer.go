package book

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func decodeSigned(signed []byte) (*ledger.Event, error) {
	var encoded ledger.SignedEvent
	if err := json.Unmarshal(signed, &encoded); err != nil {
		return nil, err
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, encoded)
	if rejection != nil {
		return nil, rejection
	}
	return event, nil
}

// AddOffer copies a recorded offer.
func (t *Tx) AddOffer(event *ledger.Event, offer *custodyv1.Offer, entry, atMs uint64) {
	signed, err := json.Marshal(event.Signed)
	t.err = cmp.Or(t.err, err)
	t.exec(`INSERT INTO offers (event, shipment, item, entry, at, signed) VALUES (?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET entry = excluded.entry, at = excluded.at WHERE entry != excluded.entry`,
		event.ID.String(), ShipmentID(event, offer), event.Items[0].Item.String(), entry, atMs, signed)
	t.exec(`INSERT INTO notes SELECT ?, event, json_object('shipment', shipment, 'item', item, 'entry', entry, 'at', at,
			'signed', CAST(signed AS TEXT), 'recoveries', (SELECT recoveries FROM synced)), `+now+`
		FROM offers WHERE event = ?`+replaceNote+` AND nullif(value, '') ->> 'entry' IS NOT excluded.value ->> 'entry'`,
		string(offerCopy), event.ID.String())
}

// Offer returns the book's copy of an offer, or nil.
func (t *Tx) Offer(id ledger.EventID) (offer *custodyv1.Offer) {
	var signed []byte
	t.each(`SELECT signed FROM offers WHERE event = ?`, []any{&signed}, func() bool {
		if event, err := decodeSigned(signed); err == nil {
			offer, _ = event.Body.(*custodyv1.Offer)
		}
		return false
	}, id.String())
	return offer
}

// AnswerOffer copies an offer's outcome. Withdrawing a declined offer leaves it declined.
func (t *Tx) AnswerOffer(offer ledger.EventID, outcome Outcome, atMs uint64, received ledger.ItemID) {
	item := ""
	if received != (ledger.ItemID{}) {
		item = received.String()
	}
	t.exec(`UPDATE offers SET outcome = ?, answered_at = ?, received = ? WHERE event = ? AND outcome = ''`,
		string(outcome), atMs, item, offer.String())
	t.noteAnswer(offer)
}

// ReopenOffer notes that the ledger shows an offer as open, as it does again after losing its acceptance or withdrawal.
func (t *Tx) ReopenOffer(offer ledger.EventID) {
	t.exec(`UPDATE offers SET outcome = '', answered_at = 0, received = '' WHERE event = ? AND outcome NOT IN ('', ?)`,
		offer.String(), string(Declined))
	t.noteAnswer(offer)
}

func (t *Tx) noteAnswer(offer ledger.EventID) {
	t.exec(`INSERT INTO notes SELECT ?, event, json_object('outcome', outcome, 'at', answered_at, 'received', received), `+now+`
		FROM offers WHERE event = ? AND (outcome != '' OR `+noteOf(offerAnswer.Kind(), "event")+` IS NOT NULL)`+replaceNote,
		string(offerAnswer), offer.String())
}

// NoteMissedOffers sets Offer.Missed for the unanswered offers of items that were not open at a size of the ledger.
// In a merge the earliest time wins.
func (t *Tx) NoteMissedOffers(items []ledger.ItemID, open []ledger.EventID, size uint64, at time.Time) {
	t.exec(`INSERT OR IGNORE INTO notes SELECT ?1, event, ?2, -?2 FROM offers
		WHERE item IN (SELECT value FROM json_each(?3)) AND outcome = '' AND entry < ?4
		AND event NOT IN (SELECT value FROM json_each(?5))`,
		string(offerMissed), at.UnixMilli(), jsonList(items), size, jsonList(open))
}

// mergeOffers brings the table offers in line with the notes that have just been merged.
func (t *Tx) mergeOffers() {
	const merged = `kind = ?1 AND subject IN (SELECT subject FROM other.notes WHERE kind IN (?1, ?2))`
	t.exec(`DELETE FROM main.offers WHERE event IN (SELECT subject FROM main.notes WHERE value = '' AND `+merged+`)`,
		string(offerCopy), string(offerAnswer))
	t.exec(`INSERT INTO main.offers (event, shipment, item, entry, at, signed)
		SELECT subject, value ->> 'shipment', value ->> 'item', value ->> 'entry', value ->> 'at', CAST(value ->> 'signed' AS BLOB)
		FROM main.notes WHERE json_valid(value) AND `+merged+` ON CONFLICT DO UPDATE SET entry = excluded.entry, at = excluded.at`,
		string(offerCopy), string(offerAnswer))
	t.exec(`UPDATE main.offers SET outcome = value ->> 'outcome', answered_at = value ->> 'at', received = value ->> 'received'
		FROM main.notes WHERE subject = event AND json_valid(value) AND `+merged, string(offerAnswer), string(offerCopy))
}

// goodsRank spaces the dates of the notes that FixGoods writes. They are no times, and lie before all real ones.
const goodsRank = `10000000000`

// UnfixedOffers returns the offers that need a call of FixGoods: they had none, or their manifest has come since.
func (b *Book) UnfixedOffers() ([]*Offer, error) {
	return b.offers(`NOT EXISTS (SELECT 1 FROM notes n WHERE n.kind = ? AND n.subject = o.event AND (n.changed_at > `+goodsRank+`
		OR NOT EXISTS (SELECT 1 FROM notes m WHERE m.kind = ? AND m.subject = o.shipment)))`, string(OfferedGoods), string(Manifest))
}

// FixGoods sets the note OfferedGoods from what the ledger shows. It yields to one that was set at sending. Of two
// others the earlier wins, unless only the later had the manifest, which may open a description.
func (t *Tx) FixGoods(o *Offer, value string) {
	t.exec(`INSERT INTO notes SELECT ?, ?, ?, `+goodsRank+` * (1 + EXISTS (SELECT 1 FROM notes WHERE kind = ? AND subject = ?)) - unixepoch()
		`+greaterCounts("changed_at", "value"), string(OfferedGoods), o.Event.ID.String(), value, string(Manifest), o.Shipment)
}

// UnnamedParts returns the accepted offers of parts that had no call of SetPartNamed, on any computer.
func (b *Book) UnnamedParts() ([]*Offer, error) {
	return b.offers(`received NOT IN ('', item) AND ` + noteOf(partNamed.Kind(), "o.event") + ` IS NULL`)
}

// SetPartNamed notes that the part that an offer made needs nothing more from its parcel.
func (t *Tx) SetPartNamed(offer ledger.EventID) { partNamed.Put(t, offer, true) }

// FillPrivate gives an item the number, price, name and details that it lacks. They are first values,
// which yield to a person's edit on any computer.
func (t *Tx) FillPrivate(item ledger.ItemID, p Private) {
	t.Add(Item{ID: item, Recorded: Recorded{State: Signed}})
	t.exec(`UPDATE items SET stock = iif(stock = '', ?, stock), price = iif(price = '', ?, price), name = iif(name = '', ?, name),
		details = json_patch(?, details) WHERE item = ?`, p.Stock, p.Price, p.Name, cmp.Or(p.Details, "{}"), item.String())
}
