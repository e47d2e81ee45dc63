package book

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
)

func TestTypedIDsAreThoseOfAFullSearch(t *testing.T) {
	b := open(t, Owner{})
	id := ledger.ItemID{9}.String()
	for n, p := range []Private{{Name: "like " + id}, {Stock: id}, {Customer: id + "."}, {Name: id[:20], Stock: id[20:]}, {Name: "ring"}} {
		must(t, add(b, byte(n), p))
	}
	must(t, b.Update(func(tx *Tx) error {
		for n, column := range []string{"name", "address", "invoice", "note", "price"} {
			event := ledger.EventID{byte(n)}.String()
			tx.exec(`INSERT INTO trades (event, item, at, name, address, price, invoice, note) VALUES (?, ?, 0, '', '', '', '', '')`, event, id)
			tx.exec(`UPDATE trades SET `+column+` = ? WHERE event = ?`, column+" "+id, event)
		}
		return nil
	}))
	got, err := b.TypedIDs()
	want, wantErr := b.TypedTexts(hasID)
	must(t, err, wantErr)
	if len(got) != 7 || slices.ContainsFunc(want, func(text TypedText) bool { return !slices.Contains(got, text) }) {
		t.Errorf("got %v, want %v", got, want)
	}
}
