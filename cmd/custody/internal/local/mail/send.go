package mail

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FileSuffix ends the name of a file that Seal wrote.
const FileSuffix = ".custodymail"

// Letter is a message to send. The sender keeps what it is made from until the receiver has confirmed.
type Letter struct {
	To ledger.PartyID
	ID ID // never reused for other contents
	// Trade is a recorded offer or acceptance between the two parties, in either direction.
	Trade ledger.EventID
	Body  []byte
	Files []File
}

// State is what became of a message.
type State string

// The states of a message.
const (
	Absent    State = "absent"    // never posted, lost, discarded or expired
	Waiting   State = "waiting"   // by the node's word
	Confirmed State = "confirmed" // by the receiver's signature
)

func (b *Box) headerOf(l Letter) header {
	id := b.config.Client.LedgerID()
	return header{Ledger: id[:], From: b.config.Party[:], To: l.To[:], ID: l.ID[:], Trade: l.Trade[:]}
}

// Status reports what became of a letter. It reads only To, ID and Trade.
func (b *Box) Status(ctx context.Context, l Letter) (State, error) {
	state, _, err := b.status(ctx, l)
	return state, err
}

func (b *Box) status(ctx context.Context, l Letter) (state State, audience []byte, err error) {
	if b == nil {
		return Absent, nil, errNoBox()
	}
	response, err := call(ctx, b, l.To, l.Trade[:], custodyv1.MailServiceClient.GetMailStatus,
		&custodyv1.GetMailStatusRequest{To: l.To[:], Id: l.ID[:]})
	if err != nil {
		return Absent, nil, err
	}
	if len(response.Receipt) == 0 {
		if len(response.Audience) == 0 {
			return Absent, nil, nil
		}
		return Waiting, response.Audience, nil
	}
	var r receipt
	if json.Unmarshal(response.Receipt, &r) != nil || r.Certificate.Subkey.IsZero() ||
		sign.Verify(r.Certificate.Subkey, b.receiptMessage(b.config.Party, l.To, l.ID), r.Signature) != nil {
		return Absent, nil, errFalseReceipt()
	}
	if _, err := b.checkSigner(ctx, l.To, l.Trade[:], r.Certificate); err != nil {
		switch fault.CodeOf(err) {
		case Stranger:
			err = errFalseReceipt()
		case ReadOnly:
			err = fault.New(ReadOnly, "", "they were fetched by a computer of the receiver that may only read")
		}
		return Absent, nil, err
	}
	return Confirmed, nil, nil
}

func errFalseReceipt() error {
	return fault.New(Altered, "", "the receiver's node shows a confirmation that the receiver did not sign")
}

// Send makes sure that a letter is waiting or confirmed. It seals and posts it if the node does not have it, or if
// the receiver's computers have changed since. Call it again from time to time, until it returns Confirmed.
func (b *Box) Send(ctx context.Context, l Letter) (State, error) {
	state, sealedTo, err := b.status(ctx, l)
	if err != nil || state == Confirmed {
		return state, err
	}
	certificates, err := b.certificates(ctx, l.To, l.Trade[:])
	if err != nil {
		return state, err
	}
	to, err := b.recipients(ctx, l.To, l.Trade[:], certificates)
	if err != nil {
		return state, err
	}
	if audience := to.audience(); bytes.Equal(sealedTo, audience[:]) {
		return Waiting, nil
	}
	if err := b.post(ctx, to, b.headerOf(l), l.Body, l.Files); err != nil {
		return state, err
	}
	return Waiting, nil
}

// Seal writes a letter as one file, which Open reads. It also works if the receiver's mailbox is off or out of
// reach: the file is then sealed to the receiver's keys on the ledger. After an error, discard what was written.
func (b *Box) Seal(ctx context.Context, w io.Writer, l Letter) error {
	if b == nil {
		return errNoBox()
	}
	id, err := b.identity()
	if err := cmp.Or(b.CheckWrite(), err); err != nil {
		return err
	}
	certificates, err := b.certificates(ctx, l.To, l.Trade[:])
	if err != nil && fault.CodeOf(err) != NoMailbox && !errors.Is(err, client.ErrUnreachable) {
		return err
	}
	to, err := b.recipients(ctx, l.To, l.Trade[:], certificates)
	if err != nil {
		return err
	}
	return seal(w, id, to, b.headerOf(l), l.Body, l.Files)
}

// post seals into a temporary file, because the node must be told size and digest first, and uploads that.
func (b *Box) post(ctx context.Context, to recipients, h header, body []byte, files []File) error {
	id, err := b.identity()
	if err != nil {
		return err
	}
	sealed, err := os.CreateTemp(b.config.Dir, "sending-")
	if err != nil {
		return err
	}
	if os.Remove(sealed.Name()) != nil { // Windows removes no open file
		defer os.Remove(sealed.Name())
	}
	defer sealed.Close()
	digest := sha256.New()
	if err := seal(io.MultiWriter(sealed, digest), id, to, h, body, files); err != nil {
		return err
	}
	size, err := sealed.Seek(0, io.SeekCurrent)
	if err != nil {
		return err
	}
	audience := to.audience()
	request := &custodyv1.PutMailRequest{Name: h.Name, Size: uint64(size), Digest: digest.Sum(nil), Audience: audience[:]}
	if h.isMessage() {
		request.To, request.Id, request.Trade = h.To, h.ID, h.Trade
	}
	node, err := b.homeOf(ctx, ledger.PartyID(h.To), h.Trade)
	if err != nil {
		return err
	}
	return b.upload(ctx, Place{Node: node}, request, sealed)
}
