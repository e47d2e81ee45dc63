package business

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ShortDigits is the fewest characters that are shown of an id.
const ShortDigits = 6

// Namer formats names and times for one response, from a single reading of the address book and the clock.
type Namer struct {
	*Business
	Known map[ledger.PartyID]string
	At    time.Time
	// Err is the error of reading the address book or the business's country. Ids and neutral formats then stand in,
	// which will do for a message but not for an item.
	Err error

	locale format.Locale
}

// Namer returns a Namer with the current address book and time.
func (s *Business) Namer() Namer {
	n := Namer{Business: s, At: s.Now()}
	n.Known, n.Err = s.readContacts()
	if !s.ForPrograms && n.Err == nil {
		var country string
		country, n.Err = book.Country.Get(s.Book, s.Book.Party)
		n.locale = format.Locale(country)
	}
	return n
}

// Contacts is the address book with the ledger's associations. A partner without a name has "".
func (s *Business) Contacts() map[ledger.PartyID]string {
	names, _ := s.readContacts() // ids stand in for names that cannot be read
	return names
}

func (s *Business) readContacts() (map[ledger.PartyID]string, error) {
	names, err := s.Book.Contacts()
	for _, association := range s.Client.Members().Associations {
		names[association.ID] = association.Name
	}
	return names, err
}

// PartyName returns a party's name or, if it has none, as much of its id as has to be typed.
func (s *Business) PartyName(id ledger.PartyID) string { return s.Namer().PartyName(id) }

// PartyName is like Business.PartyName, but does not read the address book again.
func (n Namer) PartyName(id ledger.PartyID) string {
	name, known := n.Known[id]
	switch {
	case name != "":
		return words.OneLine(name)
	case id == n.Book.Party:
		return "you"
	case id == ledger.PartyID{}: // concealed under confidential trade
		return "another business"
	case !known:
		return id.String()
	}
	var others []string
	for other := range n.Known {
		if other != id && other[0] == id[0] {
			others = append(others, other.String())
		}
	}
	return shorten(id.String(), others)
}

// NamedTrade returns a trade with its partner's name, if that is a member.
func (n Namer) NamedTrade(t book.Trade) book.Trade {
	if t.WithMember() {
		t.Name = n.PartyName(t.Partner)
	}
	return t
}

// ItemName returns the RowLabel of an item. If the book has no row for it, it returns its stock number or id.
func (s *Business) ItemName(id ledger.ItemID) string {
	if rows, _ := s.Book.Rows(book.WithID(id).Brief()); len(rows) > 0 {
		return s.RowLabel(rows[0])
	}
	private, _ := s.Book.PrivateOf(id)
	return cmp.Or(words.OneLine(private.Stock), id.String())
}

// RowLabel returns the short name of an item: its stock number, else its only report number, else its ShortID.
func (s *Business) RowLabel(row *book.Row) string {
	hasOneReport := row.Report != "" && !strings.Contains(row.Report, ",")
	switch {
	case row.Stock != "":
		return words.OneLine(row.Stock)
	case hasOneReport && row.Micrograms > 0 && !row.Contested:
		return row.Report
	}
	return s.ShortID(row.ID)
}

// ShortID returns a prefix of an item's id that no other item in the book shares.
func (s *Business) ShortID(id ledger.ItemID) string {
	others, err := s.Book.Neighbours(id)
	if err != nil {
		return id.String()
	}
	return shorten(id.String(), others)
}

func shorten(id string, others []string) string {
	length := ShortDigits
	for _, other := range others {
		for length < len(id) && strings.HasPrefix(other, id[:length]) {
			length++
		}
	}
	return id[:length]
}

const idLength = 33

// idInText matches an id. The match includes the punctuation of a link or a file name, so that such ids stay unnamed.
const idInText = `[/:=-]?\b[0-9A-Z]{33}\b(\.\w|/)?`

// MayHaveID reports whether a text has a run of capitals and digits that is as long as an id.
func MayHaveID(text string) bool {
	run := 0
	for i := 0; i < len(text) && run < idLength; i++ {
		run++
		if !IsDigit(text[i]) && (text[i] < 'A' || text[i] > 'Z') {
			run = 0
		}
	}
	return run == idLength
}

// Named replaces the ids of items and parties in a text with what the shop calls them.
func (s *Business) Named(text string) string {
	n := s.Namer()
	return s.nameIDs(text, func(id string) string {
		if party, err := ledger.ParsePartyID(id); err == nil && id[0] != '-' {
			return n.PartyName(party)
		}
		if item, err := ledger.ParseItemID(id); err == nil && id[0] != '-' {
			return s.ItemName(item)
		}
		return id
	})
}

// PartnersNamed replaces only the ids of partners that the address book has a name for.
func (s *Business) PartnersNamed(text string) string {
	names, _ := s.Book.Contacts()
	delete(names, s.Book.Party)
	return s.nameIDs(text, func(id string) string {
		party, _ := ledger.ParsePartyID(id)
		return cmp.Or(words.OneLine(names[party]), id)
	})
}

// quotedText matches a value that a message repeats with %q.
const quotedText = `\B"(?:[^"\\\n]|\\.)*"`

// nameIDs applies name to each id in a text, except within quotes and what the shop has typed into its book.
func (s *Business) nameIDs(text string, name func(id string) string) string {
	if !MayHaveID(text) {
		return text
	}
	// Find the typed texts that contain an id. The error is ignored, because an unreadable book has no names either.
	withIDs, _ := s.Book.TypedIDs()
	var typed, patterns []string
	for _, t := range withIDs {
		if line := words.OneLine(t.Text); strings.Contains(text, line) {
			typed = words.AppendOnce(typed, line)
		}
	}

	// Match typed texts, longest first, and quoted texts as a whole, so that the ids within them are skipped.
	slices.SortFunc(typed, func(a, b string) int { return len(b) - len(a) })
	for _, line := range typed {
		patterns = append(patterns, regexp.QuoteMeta(line))
	}
	pattern, err := regexp.Compile(strings.Join(append(patterns, quotedText, idInText), "|"))
	if err != nil {
		return text
	}
	return pattern.ReplaceAllStringFunc(text, func(match string) string {
		if match[0] == '"' || slices.Contains(typed, match) {
			return match
		}
		return name(match)
	})
}

// ModeTexts say how goods are sent or held.
var ModeTexts = map[custodyv1.Mode]string{
	custodyv1.Mode_MODE_SALE:         "as a sale",
	custodyv1.Mode_MODE_MEMO:         "on memo",
	custodyv1.Mode_MODE_RETURN:       "as a return",
	custodyv1.Mode_MODE_MEMO_TO_SALE: "as a sale of memo goods",
	custodyv1.Mode_MODE_SERVICE:      "for service",
	custodyv1.Mode_MODE_CARRIER:      "for transport",
	custodyv1.Mode_MODE_LOAN:         "on loan",
	custodyv1.Mode_MODE_TITLE:        "as a sale of ownership alone",
}

// Purpose is why goods are sent. The ledger records a return for credit as a sale, so only the book tells them apart.
type Purpose struct {
	Mode      custodyv1.Mode
	ForCredit bool
}

// PurposeOf returns the purpose of a recorded offer.
func (s *Business) PurposeOf(offer ledger.EventID, mode custodyv1.Mode) (purpose Purpose, err error) {
	purpose.Mode = mode
	if wire.MovesTitle(mode) {
		purpose.ForCredit, err = s.Book.IsReturnForCredit(offer)
	}
	return purpose, err
}

func (p Purpose) String() string {
	if p.ForCredit {
		return "as a return for credit"
	}
	return ModeTexts[p.Mode]
}

// Terms describes the purpose, due date and part of an offer.
func (n Namer) Terms(purpose Purpose, until time.Time, part *custodyv1.Portion, of *custodyv1.MatterView) string {
	text := purpose.String()
	if until.UnixMilli() > 0 {
		text += " until " + n.Deadline(until)
	}
	if part != nil {
		text += " (only " + format.PortionOf(part, of) + ")"
	}
	return text
}
