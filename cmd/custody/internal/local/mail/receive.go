package mail

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Listed is a waiting message, by the node's word.
type Listed struct {
	From   ledger.PartyID
	ID     ID
	Size   int64
	Stored time.Time

	at     Place
	object *custodyv1.MailObject
}

// List returns the waiting messages, oldest first.
func (b *Box) List(ctx context.Context) ([]Listed, error) {
	at, response, err := b.listHome(ctx, false)
	var all []Listed
	for _, o := range response.GetObjects() {
		l := Listed{Size: int64(o.Size), Stored: time.UnixMilli(int64(o.StoredMs)), at: at, object: o}
		copy(l.From[:], o.From)
		copy(l.ID[:], o.Id)
		all = append(all, l)
	}
	slices.SortStableFunc(all, func(a, b Listed) int { return a.Stored.Compare(b.Stored) })
	return all, err
}

type receipt struct {
	Certificate certificate `json:"certificate"`
	Signature   []byte      `json:"signature"`
}

func (b *Box) receiptMessage(from, to ledger.PartyID, id ID) []byte {
	ledgerID := b.config.Client.LedgerID()
	return sign.PAE(receiptType, slices.Concat(ledgerID[:], from[:], to[:], id[:]))
}

// Confirm deletes a message for all of the party's computers, and leaves a signed receipt for its sender. Call it
// once the contents are stored, also for a message that came as a file or came again.
func (b *Box) Confirm(ctx context.Context, from ledger.PartyID, id ID) error {
	if b == nil {
		return errNoBox()
	}
	me, err := b.identity()
	if err != nil {
		return err
	}
	encoded, err := json.Marshal(receipt{me.Certificate, me.subkey.Sign(b.receiptMessage(from, b.config.Party, id))})
	if err != nil {
		return err
	}
	return b.settle(ctx, from, id, encoded)
}

// Discard deletes a message without a receipt, so an honest sender posts it again.
func (b *Box) Discard(ctx context.Context, from ledger.PartyID, id ID) error {
	if b == nil {
		return errNoBox()
	}
	return b.settle(ctx, from, id, nil)
}

func (b *Box) settle(ctx context.Context, from ledger.PartyID, id ID, receipt []byte) error {
	_, err := call(ctx, b, b.config.Party, nil, custodyv1.MailServiceClient.ConfirmMail,
		&custodyv1.ConfirmMailRequest{From: from[:], Id: id[:], Receipt: receipt})
	return err
}
