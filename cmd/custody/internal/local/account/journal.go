package account

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Journal remembers an event of the account's party that was recorded without the outbox, in case the ledger loses
// it. The event stands either way, so a failure is a warning.
func (a *Account) Journal(c *client.Client, signed ledger.SignedEvent, receipt ledger.Receipt) {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if party, err := a.OwnParty(); rejection != nil || err != nil || party != event.Party {
		return
	}
	if err := a.journal(c, event, receipt); err != nil && a.BookPath() != "" {
		a.Warn(fmt.Errorf("it is recorded, but this computer could not keep a copy: %w", err))
	}
}

func (a *Account) journal(c *client.Client, event *ledger.Event, receipt ledger.Receipt) error {
	b, err := a.Book()
	if err != nil {
		return err
	}
	defer b.Close()
	if ofKey, err := a.Mail(c).KeyLog().Note(event.Signed, receipt); ofKey {
		return err
	}
	return b.Update(func(t *book.Tx) error {
		t.Journal(book.Loss{
			Event: event.ID, Entry: receipt.Index, At: a.Now(), Title: journalTitle(event), Signed: event.Signed.Event,
		})
		if _, admits := event.Body.(*custodyv1.PartyAdmit); admits {
			t.KeepSignatures(event.Signed)
		}
		return nil
	})
}

func journalTitle(event *ledger.Event) string {
	switch body := event.Body.(type) {
	case *custodyv1.PartyAdmit:
		key, _ := sign.ParsePublicKey(body.Key) // the ledger has accepted it
		return "Admit " + ledger.NewPartyID(key.ID()).String()
	case *custodyv1.PolicyApprove:
		return fmt.Sprintf("Approved the proposal %x", body.Proposal)
	}
	return telling.Capital(format.EventText(event.Body))
}
