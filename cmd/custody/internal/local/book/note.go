package book

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Kind is the stored name of a NoteKind.
type Kind string

const (
	now = `CAST(unixepoch('subsec') * 1000 AS INTEGER)`
	// A change outranks what it replaces, even if that came from a computer whose clock is ahead.
	replaceNote = ` ON CONFLICT DO UPDATE SET value = excluded.value, changed_at = max(changed_at + 1, excluded.changed_at) WHERE value != excluded.value`
)

// setNote sets a value; an empty one deletes it. The note of an item's detail also changes that detail.
func (t *Tx) setNote(kind Kind, subject, value string) {
	t.exec(`INSERT INTO notes VALUES (?, ?, ?, `+now+`)`+replaceNote, string(kind), subject, value)
	if key, isDetail := strings.CutPrefix(string(kind), detailPrefix); isDetail {
		t.exec(`UPDATE items SET details = json_patch(details, json_object(?, nullif(?, ''))) WHERE item = ?`, key, value, subject)
	}
}

// note gives a value, or "".
func (b *Book) note(kind Kind, subject string) (value string, err error) {
	err = b.one(&value, `SELECT value FROM notes WHERE kind = ? AND subject = ?`, string(kind), subject)
	return value, err
}

// notes gives all values of a kind, by subject.
func (b *Book) notes(kind Kind) (map[string]string, error) {
	all := map[string]string{}
	var subject, value string
	return all, b.each(`SELECT subject, value FROM notes WHERE kind = ?`, []any{&subject, &value}, func() error {
		all[subject] = value
		return nil
	}, string(kind))
}

// marks is like notes, and says only whether each note has a value.
func (b *Book) marks(kind Kind) (map[string]bool, error) {
	all := map[string]bool{}
	var subject string
	var isSet bool
	return all, b.each(`SELECT subject, value != '' FROM notes WHERE kind = ?`, []any{&subject, &isSet}, func() error {
		all[subject] = isSet
		return nil
	}, string(kind))
}

// Deletions returns the notes that delete all values of some kinds whose subjects begin with a prefix.
func (b *Book) Deletions(prefix string, kinds ...Kind) (notes []Note, _ error) {
	for _, kind := range kinds {
		all, err := b.marks(kind)
		if err != nil {
			return nil, err
		}
		for subject := range all {
			if strings.HasPrefix(subject, prefix) {
				notes = append(notes, Note{Kind: kind, Subject: subject})
			}
		}
	}
	return notes, nil
}

// Stored returns the text of the note in a slot, or "".
func (b *Book) Stored(slot Slot) (string, error) { return b.note(slot.Kind, slot.Subject) }

// WriteNote stores a note as it is. Unlike Note.Write, it queues no message.
func (t *Tx) WriteNote(n Note) { t.setNote(n.Kind, n.Subject, n.Value) }

// Contacts is the address book. It has the owner's own name too, and "" for a partner in trade
// that has no name yet.
func (b *Book) Contacts() (map[ledger.PartyID]string, error) {
	contacts := map[ledger.PartyID]string{}
	names, err := PartyName.All(b)
	for id, name := range names {
		if party, err := ledger.ParsePartyID(id); err == nil {
			contacts[party] = name
		}
	}
	return contacts, err
}

// Business is the owner's letterhead.
type Business struct {
	Name      string `json:"name"`
	Address   string `json:"address"`
	Telephone string `json:"telephone"`
	Country   string `json:"country"` // ISO 3166-1
}

func (own *Business) notes() map[Kind]*string {
	return map[Kind]*string{PartyName.Kind(): &own.Name, Address.Kind(): &own.Address, Telephone.Kind(): &own.Telephone, Country.Kind(): &own.Country}
}

// Business gives the letterhead, as far as it is filled in.
func (b *Book) Business() (own Business, err error) {
	for kind, value := range own.notes() {
		if *value, err = b.note(kind, b.Party.String()); err != nil {
			break
		}
		*value = words.CutName(*value)
	}
	return own, err
}

// SuggestBusiness is SetBusiness with values that yield to any others in a merge.
func (b *Book) SuggestBusiness(own Business) error {
	return b.Update(func(t *Tx) error {
		for kind, value := range own.notes() {
			if *value != "" {
				t.SuggestNote(Note{kind, b.Party.String(), *value})
			}
		}
		return nil
	})
}

// SetBusiness changes the fields that are not empty.
func (b *Book) SetBusiness(own Business) error {
	return b.Update(func(t *Tx) error {
		for kind, value := range own.notes() {
			if *value != "" {
				t.setNote(kind, b.Party.String(), *value)
			}
		}
		return nil
	})
}

// LocaleOf returns the conventions of the business's country.
func LocaleOf(b *Book) format.Locale {
	country, _ := Country.Get(b, b.Party) // without a book, the zero locale is safe
	return format.Locale(country)
}

// notesAbout is like notes for those whose subjects are some items.
func (b *Book) notesAbout(kind Kind, items []ledger.ItemID) (map[string]string, error) {
	all := map[string]string{}
	var subject, value string
	chosen := oneOf("subject", items)
	return all, b.each(`SELECT subject, value FROM notes WHERE kind = ? AND `+chosen.where, []any{&subject, &value}, func() error {
		all[subject] = value
		return nil
	}, append([]any{string(kind)}, chosen.args...)...)
}

// SuggestNote sets a note that the book lacks. It yields to any other value in a merge.
func (t *Tx) SuggestNote(n Note) {
	t.exec(`INSERT OR IGNORE INTO notes VALUES (?, ?, ?, 1)`, string(n.Kind), n.Subject, n.Value)
}

// MarkOfNotes returns a text that changes with any note of some kinds.
func (b *Book) MarkOfNotes(kinds ...Kind) (mark string, err error) {
	err = b.one(&mark, `SELECT count(*) || ':' || total(changed_at % 1000003) FROM notes WHERE kind IN (SELECT value FROM json_each(?))`, JSONText(kinds))
	return mark, err
}
