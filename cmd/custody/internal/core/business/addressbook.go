package business

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// AddressBook looks up and edits the names of other businesses.
type AddressBook struct {
	core *Business
}

const nameBytesMax = 256

// AddContact names a party. It refuses a name that another party has, because goods might then go to the wrong party.
func (s *AddressBook) AddContact(party ledger.PartyID, name string) error {
	name = words.OneLine(name)
	if parse.Key(name) == "" || len(name) > nameBytesMax {
		return fmt.Errorf("%.40q cannot be a name: expected letters or digits, at most %d", name, nameBytesMax)
	}
	contacts, err := s.core.readContacts()
	if err != nil {
		return err
	}
	for other, taken := range contacts {
		if other != party && parse.Key(taken) == parse.Key(name) {
			return fault.New(NameTaken, "", "your address book has another business called %q (%.8s, not %.8s); "+
				"call them to find out which is right", taken, other, party)
		}
	}
	if s.core.DryRun {
		return nil
	}
	return book.PartyName.Set(s.core.Book, party, name)
}

// ResolveParty finds the party that a person means: by its id, its name, the first words of its
// name, or the start of its id. A card, or NAME=ID, also goes into the address book.
func (s *AddressBook) ResolveParty(text string) (ledger.PartyID, error) {
	return s.ResolveAmong(text, s.core.Contacts)
}

// ResolveAmong is ResolveParty with other names than those of the address book. It calls names only if it needs them.
func (s *AddressBook) ResolveAmong(text string, names func() map[ledger.PartyID]string) (ledger.PartyID, error) {
	if cards := Cards(text); len(cards) == 1 {
		return cards[0].Party, s.AddCard(cards[0])
	}
	at := strings.LastIndex(text, "=")
	id, idErr := ledger.ParsePartyID(words.Unspaced(text[at+1:]))
	switch {
	case idErr == nil && at > 0:
		return id, s.AddContact(id, text[:at])
	case idErr == nil:
		return id, nil
	}

	// The text is not a whole id, so search the address book. An exact name wins over partial matches.
	prefix := IDPrefix(text)
	mayStartID := prefix != "" && len(prefix) < NearlyID
	contacts := names()
	var choices []string
	for party, name := range contacts {
		if fitsName(text, name) || mayStartID && strings.HasPrefix(party.String(), prefix) {
			id = party
			choices = append(choices, fmt.Sprintf("%q (%.8s)", name, party))
		}
	}
	slices.Sort(choices)
	switch exact := exactly(text, contacts); {
	case len(exact) == 1:
		return exact[0], nil
	case len(choices) == 1:
		return id, nil
	case len(choices) > 1:
		return id, fmt.Errorf("%.60q fits %d businesses; name one of them: %s", text, len(choices),
			words.Some(choices, 5, "or"))
	case DamagedID(text[at+1:]):
		return id, fault.New(UnknownPartner, "", "%w", idErr)
	}
	return id, fault.New(UnknownPartner, "", "%w: your address book has no %.60q%s",
		ErrUnknown, text, words.Suggest(text, slices.Collect(maps.Values(contacts))))
}

// exactly returns the contacts whose name equals text, apart from case and punctuation.
func exactly(text string, contacts map[ledger.PartyID]string) (found []ledger.PartyID) {
	for party, name := range contacts {
		if name != "" && parse.Key(name) == parse.Key(text) {
			found = append(found, party)
		}
	}
	return found
}

var legalForms = strings.Fields("ab ag bv bvba co company corp corporation dmcc gmbh inc incorporated " +
	"limited llc llp ltd nv plc pty pvtltd sa sarl sas spa srl")

// withoutLegalForm returns the key of a name without endings such as "L.L.C." or "Co., Ltd.".
func withoutLegalForm(name string) string {
	parts := parse.Words(name)
	for i := max(1, len(parts)-4); i < len(parts); i++ { // S.A.R.L. has four parts
		if slices.Contains(legalForms, strings.Join(parts[i:], "")) {
			return withoutLegalForm(strings.Join(parts[:i], " "))
		}
	}
	return strings.Join(parts, "")
}

// SameBusiness reports whether two names differ at most in case, punctuation and legal form.
func SameBusiness(a, b string) bool {
	return parse.Key(a) != "" && (parse.Key(a) == parse.Key(b) || withoutLegalForm(a) == withoutLegalForm(b))
}

// fitsName accepts the first words of a name, and a name with a legal form added.
func fitsName(typed, name string) bool {
	key := parse.Key(typed)
	if key == "" || name == "" {
		return false
	}
	rest, longer := strings.CutPrefix(key, parse.Key(name))
	isWholeName := longer && (rest == "" || slices.Contains(legalForms, rest))
	return isWholeName || strings.HasPrefix(Fold(name), Fold(typed))
}

// WhomToCall names associations, with their telephone numbers where the book has them.
func (s *AddressBook) WhomToCall(associations ...[]byte) string {
	var names []string
	for _, id := range associations {
		name := s.core.PartyName(wire.PartyID(id))
		if telephone, _ := book.Telephone.Get(s.core.Book, wire.PartyID(id)); telephone != "" {
			name += " (" + telephone + ")"
		}
		names = append(names, name)
	}
	return cmp.Or(telling.List(names, "or"), "your association")
}

// Contact is a line of the address book.
type Contact struct {
	Party     string `json:"party"`
	Name      string `json:"name"`
	Telephone string `json:"telephone,omitempty"`
}

// Line writes a contact for people, with its whole id or the start of it.
func (c Contact) Line(wholeID bool) string {
	if !wholeID {
		c.Party = c.Party[:8]
	}
	return words.OneLine(words.Join(", ", cmp.Or(c.Name, "no name yet"), c.Telephone) + " (" + c.Party + ")")
}

// FindContacts searches the address book; empty text finds all.
func (s *AddressBook) FindContacts(text string) []Contact {
	found := []Contact{}
	wanted := strings.TrimSuffix(Fold(text), " ")
	prefix := IDPrefix(text)
	for party, name := range s.core.Contacts() {
		matchesName := len(wanted) > len(" f") && strings.Contains(Fold(name), wanted) // one letter is too little
		matchesID := prefix != "" && strings.HasPrefix(party.String(), prefix)
		fits := text == "" || matchesName || matchesID
		if fits && party != s.core.Book.Party {
			telephone, _ := book.Telephone.Get(s.core.Book, party)
			found = append(found, Contact{party.String(), name, telephone})
		}
	}
	slices.SortFunc(found, func(a, b Contact) int {
		return cmp.Or(cmp.Compare(Fold(a.Name), Fold(b.Name)), cmp.Compare(a.Party, b.Party))
	})
	return found
}

// RemoveContact deletes a party's name, address and telephone number, and overwrites them in the book's file.
func (s *AddressBook) RemoveContact(party ledger.PartyID) error {
	return s.core.Book.ForgetContact(party)
}

// Names is ReadNames for a text in which ids may stand in for names. If the book cannot be read, it is empty.
func (s *Business) Names() map[ledger.PartyID]string {
	names, _ := s.ReadNames()
	return names
}

// ReadNames returns the names in the address book, the business's own included.
func (s *Business) ReadNames() (map[ledger.PartyID]string, error) {
	names, err := s.Book.Contacts()
	maps.DeleteFunc(names, func(_ ledger.PartyID, name string) bool { return name == "" })
	return names, err
}
