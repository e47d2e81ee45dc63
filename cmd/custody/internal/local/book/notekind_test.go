package book

import (
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// Released programs read and merge the same rows, so each type of key and value keeps its text.
func TestNotesAreStoredAsReleasesStoreThem(t *testing.T) {
	b := open(t, Owner{})
	item, event, party, source := ledger.ItemID{1}, ledger.EventID{2}, ledger.PartyID{3}, ledger.LedgerID{4}
	for got, want := range map[Note]Note{
		PartyName.Note(party, `Example "Gems"`):     {"party name", party.String(), `Example "Gems"`},
		CarriedFrom.Note(source, "complete"):        {"carried from", source.String(), "complete"},
		CheckSite.Note(NoKey{}, "example.org"):      {"check site", "", "example.org"},
		DetailNote("Size").Note(item, "7"):          {"detail Size", item.String(), "7"},
		Rest.Note(item, true):                       {"rest", item.String(), "yes"},
		Keeping.Note(event, false):                  {"keeping", event.String(), ""},
		ReceivedItem.Note("line", item):             {"received item", "line", item.String()},
		lastOutgoing.Note(item, event):              {"last outgoing", item.String(), event.String()},
		InvoiceText.Note("2026-03-31", ""):          {"invoice text", "2026-03-31", `""`},
		DeclinedProposal.Note("proposal", 0):        {"proposal decided", "proposal", "0"},
		linesRemoved.Note(item, RemovedLines{1, 3}): {"lines removed", item.String(), "[1,3]"},
		ContraryAnswers.Deletion("part"):            {"contrary answers", "part", ""},
		Reversal{Offer: event}.Note(event):          {"credit for", event.String(), `{"offer":"` + event.String() + `","whole":false}`},

		CustomerReplied.Note("customer", time.Unix(0, 0).UTC()): {"customer replied", "customer", `"1970-01-01T00:00:00Z"`},
	} {
		must(t, b.Update(func(tx *Tx) error { tx.WriteNote(got); return nil }))
		stored, err := b.Stored(want.Slot())
		if got != want || stored != want.Value || err != nil {
			t.Errorf("note %q is stored as %q (%v), want %q", got, stored, err, want)
		}
	}
	if name := string(earlierNote(SalePrice)); !strings.HasPrefix(name, "earlier "+string(SalePrice)+" ") {
		t.Errorf("the kind of an earlier price is %q", name)
	}
}

// checkKind writes, reads and deletes a value.
func checkKind[K NoteKey, V comparable](t *testing.T, kind NoteKind[K, V], key K, value V) {
	t.Helper()
	b := open(t, Owner{})
	check := func(want V, wantAny bool) {
		t.Helper()
		one, oneErr := kind.Get(b, key)
		all, allErr := kind.All(b)
		hasAny, anyErr := kind.Any(b)
		must(t, oneErr, allErr, anyErr)
		if one != want || all.Of(key) != want || hasAny != wantAny {
			t.Errorf("%s: Get gives %v, All %v and Any %t; want %v", kind, one, all, hasAny, want)
		}
	}
	var zero V
	check(zero, false)
	must(t, kind.Set(b, key, value))
	check(value, true)
	must(t, kind.Clear(b, key))
	check(zero, false)
}

func TestNotesGiveBackTheirValues(t *testing.T) {
	checkKind(t, PartyName, ledger.PartyID{1}, "Example Gems")
	checkKind(t, Rest, ledger.ItemID{1}, true)
	checkKind(t, ReceivedAs, ledger.ItemID{1}, ledger.ItemID{2})
	checkKind(t, paidUnder, ledger.EventID{1}, ledger.EventID{2})
	checkKind(t, InvoiceText, "2026-03-31", "Thank you.")
	checkKind(t, delivered, ledger.ItemID{1}, Delivery{Product: ledger.ItemID{2}, Order: 3})
}

// checkDamage cuts off the end of a stored value.
func checkDamage[V any](t *testing.T, kind NoteKind[ledger.ItemID, V], value V) {
	t.Helper()
	b, item := open(t, Owner{}), ledger.ItemID{1}
	note := kind.Note(item, value)
	note.Value = note.Value[:len(note.Value)-1]
	must(t, b.Update(func(tx *Tx) error { tx.WriteNote(note); return nil }))
	_, oneErr := kind.Get(b, item)
	_, allErr := kind.All(b)
	_, readErr := kind.Read(b, item, &value)
	for _, err := range []error{oneErr, allErr, readErr} {
		if fault.CodeOf(err) != BadBook {
			t.Errorf("reading a damaged note (%s) gives %v", kind, err)
		}
	}
}

func TestDamagedNoteIsAnError(t *testing.T) {
	checkDamage(t, ReceivedAs, ledger.ItemID{2})
	checkDamage(t, linesRemoved, RemovedLines{1})
	checkDamage(t, delivered, Delivery{Order: 1})
}

func TestPlainNotesAreDecodedWithoutAllocating(t *testing.T) {
	b := open(t, Owner{})
	allocations := testing.AllocsPerRun(1000, func() {
		name, _ := PartyName.decode(b, "Example Gems")
		isRest, _ := Rest.decode(b, "yes")
		if name == "" || !isRest {
			t.Fatal("a value is lost")
		}
	})
	if allocations > 0 {
		t.Errorf("decoding a text and a mark takes %v allocations", allocations)
	}
}
