package business

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ShortDigits is the least that is shown of an id.
const ShortDigits = 6

// Namer words one answer, with one reading of the address book and the clock.
type Namer struct {
	*Business
	Known map[ledger.PartyID]string
	At    time.Time

	locale format.Locale
}

// Namer starts the wording of one answer.
func (s *Business) Namer() Namer {
	n := Namer{Business: s, Known: s.Contacts(), At: s.Now()}
	if !s.ForPrograms {
		n.locale = s.Locale()
	}
	return n
}

// Contacts is the address book with the ledger's associations. A partner without a name has "".
func (s *Business) Contacts() map[ledger.PartyID]string {
	names, _ := s.Book.Contacts() // ids stand in for names that cannot be read
	for _, association := range s.Client.Members().Associations {
		names[association.ID] = association.Name
	}
	return names
}

// PartyName gives a party's name or, if it has none, as much of its id as has to be typed.
func (s *Business) PartyName(id ledger.PartyID) string { return s.Namer().PartyName(id) }

// PartyName is like Service.PartyName.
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

// ItemName gives an item's Label; its id if the book does not have it.
func (s *Business) ItemName(id ledger.ItemID) string {
	if rows, _ := s.Book.Rows(book.WithID(id).Brief()); len(rows) > 0 {
		return s.RowLabel(rows[0])
	}
	private, _ := s.Book.PrivateOf(id)
	return cmp.Or(words.OneLine(private.Stock), id.String())
}

// RowLabel returns the Line.Label of a row.
func (s *Business) RowLabel(row *book.Row) string {
	switch {
	case row.Stock != "":
		return words.OneLine(row.Stock)
	case row.Report != "" && row.Micrograms > 0 && !row.Contested && !strings.Contains(row.Report, ","):
		return row.Report
	}
	return s.ShortID(row.ID)
}

// ShortID gives the start of an item's id that no other item in the book shares.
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

// idInText leaves out ids that are part of a link or of a file's name.
const idInText = `[/:=-]?\b[0-9A-Z]{33}\b(\.\w|/)?`

// MayHaveID reports whether a text has a run of capitals and digits that is as long as an id.
func MayHaveID(text string) bool {
	run := 0
	for i := 0; i < len(text) && run < idLength; i++ {
		if run++; !IsDigit(text[i]) && (text[i] < 'A' || text[i] > 'Z') {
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
	withIDs, _ := s.Book.TypedTexts("*" + strings.Repeat("[0-9A-Z]", idLength) + "*") // an unreadable book has no names either
	var typed, patterns []string
	for _, t := range withIDs {
		if line := words.OneLine(t.Text); strings.Contains(text, line) {
			typed = words.AppendOnce(typed, line)
		}
	}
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

// When writes a moment of the past: "today at 04:17", "on 3 December 2026".
func (n Namer) When(ms uint64) string {
	text, near := n.moment(time.UnixMilli(int64(ms)))
	if near {
		return text
	}
	return "on " + text
}

// Deadline words a time by which something is due.
func (n Namer) Deadline(t time.Time) string {
	text, near := n.moment(t)
	// A day that was typed ends at midnight in UTC, which is the next day further east.
	if ms := uint64(t.UnixMilli()); !near && telling.Date(ms) != telling.Date(ms+1) {
		return n.locale.DayOf(ms)
	}
	return text
}

func (n Namer) moment(t time.Time) (text string, near bool) {
	t = t.In(n.At.Location())
	for i, day := range []string{"yesterday", "today", "tomorrow"} {
		if other := n.At.AddDate(0, 0, i-1); other.Year() == t.Year() && other.YearDay() == t.YearDay() {
			return day + " at " + n.locale.Clock(t), true
		}
	}
	return n.locale.Day(t), false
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

// Terms words the mode, due date and part of an offer.
func (n Namer) Terms(mode custodyv1.Mode, until time.Time, part *custodyv1.Portion, of *custodyv1.MatterView) string {
	text := ModeTexts[mode]
	if until.UnixMilli() > 0 {
		text += " until " + n.Deadline(until)
	}
	if part != nil {
		text += " (only " + format.PortionOf(part, of) + ")"
	}
	return text
}
