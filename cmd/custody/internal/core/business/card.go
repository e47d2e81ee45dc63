package business

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Card is how a business introduces itself: one line that survives e-mail and shells.
//
//	custody-card:PARTY:North+Gems:%2B32+3+555+0100:LEDGER
//
// Like a printed card it proves nothing, so it never replaces a name that the book has.
type Card struct {
	Party           ledger.PartyID
	Name, Telephone string
	Ledger          string // the first 8 digits of its id; older cards have none
}

// String returns the card as one line.
func (c Card) String() string {
	name := url.QueryEscape(c.Name)
	telephone := url.QueryEscape(c.Telephone)
	return strings.TrimRight(fmt.Sprintf("custody-card:%s:%s:%s:%s", c.Party, name, telephone, c.Ledger), ":")
}

var cardInText = lazyregexp.New(`custody-card:(\w+):([\w%+.~-]+)(?::([\w%+.~-]*)(?::([0-9a-f]{8}))?)?`)

// Cards returns the first intact card of each party in a text, such as an e-mail.
func Cards(text string) (cards []Card) {
	text = parse.EmailText([]byte(text))
	seen := map[ledger.PartyID]bool{}
	for _, m := range cardInText.FindAllStringSubmatch(text, -1) {
		party, err := ledger.ParsePartyID(m[1])
		if err != nil || seen[party] {
			continue
		}
		name, err := url.QueryUnescape(m[2])
		if err != nil {
			continue
		}
		telephone, err := url.QueryUnescape(m[3])
		if err != nil {
			continue
		}
		seen[party] = true
		cards = append(cards, Card{party, words.OneLine(name), words.OneLine(telephone), m[4]})
	}
	return cards
}

// Card returns the business's own card.
func (s *AddressBook) Card() (Card, error) {
	if s.core.IsSelfKept() {
		return Card{}, ErrSelfKept
	}
	own, err := s.core.Book.Business()
	if err == nil && own.Name == "" {
		err = fault.New(NoLetterhead, "", "your private book does not have your name and address yet")
	}
	return Card{Party: s.core.Book.Party, Name: own.Name, Telephone: own.Telephone, Ledger: s.ledgerMark()}, err
}

// CardOfOtherLedger is the code of the error for the card of a business that is not on this ledger.
const CardOfOtherLedger fault.Code = "card-of-other-ledger"

func (s *AddressBook) ledgerMark() string { return fmt.Sprintf("%x", s.core.Book.Ledger[:4]) }

// CheckCard returns an error if a card names another ledger.
func (s *AddressBook) CheckCard(c Card) error {
	if c.Ledger == "" && !s.core.IsSelfKept() || c.Ledger == s.ledgerMark() {
		return nil
	}
	return fault.New(CardOfOtherLedger, "", "the card of %.60q is of another ledger; "+
		"sell to that business as a non-member, and give it a declaration to import", c.Name)
}

// AddCard puts a card into the address book. It keeps any name and telephone number that the party has there.
func (s *AddressBook) AddCard(c Card) error {
	if err := s.CheckCard(c); err != nil {
		return err
	}
	if s.core.Contacts()[c.Party] == "" {
		if err := s.AddContact(c.Party, c.Name); err != nil {
			return err
		}
	}
	known, err := book.Telephone.Get(s.core.Book, c.Party)
	if err != nil {
		return err
	}
	if known != "" || c.Telephone == "" || s.core.DryRun {
		return nil
	}
	return book.Telephone.Set(s.core.Book, c.Party, c.Telephone)
}
