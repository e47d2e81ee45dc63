package audit

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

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
	return s.Lookups.LastHiding(item, field)
}
