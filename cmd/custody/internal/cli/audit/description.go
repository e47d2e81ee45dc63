package audit

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// KeepDescription puts a disclosed description into a partner's book. It needs no proof: the
// item's id is made from the very event that commits to the description.
func KeepDescription(b *book.Book, item ledger.ItemID, path string) error {
	content, err := keyfile.ReadText(path, 1<<20)
	if err != nil {
		return err
	}
	d, ok, err := parseDisclosure(content)
	if !ok || err != nil {
		return fmt.Errorf("%s is not a disclosure; ask the sender for the file that 'custody disclose ITEM FILE --field description' writes", path)
	}
	_, event, err := d.check()
	if err != nil || ledger.NewItemID(event.ID, 0) != item || d.Field != words.Of(custodyv1.PrivateField_PRIVATE_FIELD_DESCRIPTION) {
		return &cli.ExitError{Code: cli.ExitTampered, Err: fmt.Errorf("%s is not the description that was registered for this item", path), Hint: "Nothing was signed. Ask the sender for the right file."}
	}
	return b.SetNote(book.Sealed, item.String(), d.Value)
}

// eventMeant reads an event id, or an item for the party's last event on it that hides such a value.
func eventMeant(a *cli.App, text string, field custodyv1.PrivateField) (ledger.EventID, error) {
	id, err := ledger.ParseEventID(text)
	if err == nil || a.BookPath() == "" {
		return id, err
	}
	item, err := a.Item(text)
	if err != nil {
		return id, err
	}
	s, err := a.Shop()
	if err != nil {
		return id, err
	}
	return s.Book.LastHiding(item, field)
}
