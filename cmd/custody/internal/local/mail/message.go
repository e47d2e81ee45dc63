package mail

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ID identifies a message among those from one sender to one receiver. The sender chooses it.
type ID [contract.MailIDBytes]byte

// IDOf derives an ID from a text that is unique to the message.
func IDOf(text string) ID {
	sum := sha256.Sum256([]byte("custody/mail-id/v1\n" + text))
	return ID(sum[:])
}

// Message is an opened message or book object. Its sender, receiver and body are verified.
// It may be a replay: receivers remember From and ID.
type Message struct {
	From  ledger.PartyID
	ID    ID             // zero for a book object
	Trade ledger.EventID // as the sender named it; zero for a book object
	Body  []byte
	Files []FileInfo
	// Revoked is set if the key behind it has been revoked since the node accepted it.
	Revoked bool

	mu       sync.Mutex
	envelope *envelope // guarded by mu
	offsets  []int64
}

// ReadFile fetches and verifies Files[i]. It uses the context or reader that the message was opened with,
// and must come before Confirm. Reading in order takes the fewest round trips.
func (m *Message) ReadFile(i int) ([]byte, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.envelope.part(m.offsets[i], m.envelope.Files[i])
}

// open opens an envelope if its header is the expected one.
func (b *Box) open(ctx context.Context, r io.ReaderAt, size int64, expected func(*header) bool) (*Message, error) {
	e, err := unseal(r, size, b.config.Client.LedgerID(), b.config.Party, b.decrypters())
	if err != nil {
		return nil, err
	}
	if !expected(&e.header) {
		return nil, altered("it is something else than it is labeled as")
	}
	m := &Message{From: ledger.PartyID(e.From), Files: append([]FileInfo(nil), e.Files...), envelope: e}
	copy(m.ID[:], e.ID)
	copy(m.Trade[:], e.Trade)
	if m.Revoked, err = b.checkSigner(ctx, m.From, e.Trade, e.Certificate); err != nil {
		return nil, err
	}
	if m.Body, err = e.part(0, e.Body); err != nil {
		return nil, err
	}
	offset := e.Body.Size
	for _, f := range e.Files {
		m.offsets = append(m.offsets, offset)
		offset += f.Size
	}
	return m, nil
}

func (b *Box) openRemote(ctx context.Context, at Place, object *custodyv1.MailObject, expected func(*header) bool) (*Message, error) {
	if b == nil {
		return nil, errNoBox()
	}
	m, err := b.open(ctx, &remote{ctx: ctx, box: b, at: at, object: object}, int64(object.GetSize()), expected)
	if err == nil {
		err = b.checkNotRevived(m, object)
	}
	if err != nil {
		return nil, err
	}
	return m, nil
}

func (h *header) isMessage() bool {
	return h.Name == "" && len(h.ID) == len(ID{}) && len(h.Trade) == len(ledger.EventID{})
}

// Open opens a file that Seal wrote. No node has checked that the sender trades with this party: the caller
// checks the contents against the ledger. A file signed by a revoked key is refused.
func (b *Box) Open(ctx context.Context, r io.ReaderAt, size int64) (*Message, error) {
	if b == nil {
		return nil, errNoBox()
	}
	m, err := b.open(ctx, r, size, (*header).isMessage)
	if err == nil && m.Revoked {
		return nil, fault.New(Stranger, "", "it is signed by a computer that its sender has removed")
	}
	return m, err
}

// Fetch opens a waiting message. It downloads the body, and leaves the files to ReadFile.
func (b *Box) Fetch(ctx context.Context, l Listed) (*Message, error) {
	return b.openRemote(ctx, l.at, l.object, func(h *header) bool {
		return h.isMessage() && bytes.Equal(h.From, l.From[:]) && bytes.Equal(h.ID, l.ID[:])
	})
}
