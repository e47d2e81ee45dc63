package business

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Settings are the business's own details and preferences.
type Settings struct{ book *book.Book }

// Letterhead returns the business's own details.
func (s Settings) Letterhead() (book.Business, error) { return s.book.Business() }

// SetLetterhead changes the business's own details, and returns them. Empty fields change nothing.
func (s Settings) SetLetterhead(change book.Business) (book.Business, error) {
	if err := s.book.SetBusiness(change); err != nil {
		return book.Business{}, err
	}
	return s.book.Business()
}

// Association returns the name of the business's association, or "".
func (s Settings) Association() (string, error) {
	return book.Association.Get(s.book, s.book.Party)
}

// NameMember sets an association's name for one of its members.
func (s Settings) NameMember(party ledger.PartyID, name string) error {
	return book.PartyName.Set(s.book, party, name)
}

// TableFormat returns the format of the shop's spreadsheet.
func (s Settings) TableFormat() (sheet.Format, error) { return s.book.LastFormat() }

// Position returns the saved position of a watcher, or "".
func (s Settings) Position(watcher book.Setting) (string, error) { return s.book.Setting(watcher) }

// SetPosition saves the position of a watcher.
func (s Settings) SetPosition(watcher book.Setting, position string) error {
	return s.book.Update(func(tx *book.Tx) error {
		tx.SetSetting(watcher, position)
		return nil
	})
}

// ComputerName returns the name of the computer that has a key, or "".
func (s Settings) ComputerName(key sign.KeyID) (string, error) {
	return book.ComputerName.Get(s.book, ledger.KeyIDText(key))
}

// NameComputer sets a ComputerName.
func (s Settings) NameComputer(key sign.KeyID, name string) error {
	return book.ComputerName.Set(s.book, ledger.KeyIDText(key), name)
}
